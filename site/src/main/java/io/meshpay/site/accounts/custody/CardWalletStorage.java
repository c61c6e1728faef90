package io.meshpay.site.accounts.custody;

import io.meshpay.client.wallet.WalletStorage;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Sql;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The wallet of one card while it is in use: a row of the ledger, without the private key. A wallet
 * file takes nine fsyncs for a payment, five of them on the client's event loop; this takes two
 * group commits.
 *
 * <p>A newly signed order is durable before it is sent. Everything else waits until the wallet is
 * closed. A crash in between leaves a pending order that a copy of the wallet seems to have
 * finished, and the {@link WalletSynchronizer} fetches the outcome from the authorities.
 */
final class CardWalletStorage implements WalletStorage, CustodialAccount.Bookkeeper {
  /** What all cards' wallets share. */
  record Table(
      TransactionRunner ledger,
      GroupCommit commits,
      ActionLog actions,
      CustodialAccounts.SigningGuard guard) {
    /** Returns the serials of the cards that have an order to finish. */
    List<String> unfinished() throws LedgerException {
      return ledger.query(
          "SELECT serial FROM card_wallet WHERE unfinished = 1", row -> row.getString(1));
    }

    List<String> signersOf(UUID orderId) throws LedgerException {
      return ledger.query(
          "SELECT serial FROM card_order WHERE order_id = ?",
          row -> row.getString(1),
          orderId.toString());
    }

    CardWalletStorage load(String serial, PublicKey account) throws LedgerException {
      List<CardWalletStorage> found =
          ledger.query(
              "SELECT restores, document, history FROM card_wallet WHERE serial = ?",
              row ->
                  new CardWalletStorage(
                      this, serial, row.getInt(1), row.getString(2), row.getBytes(3)),
              serial);
      return found.isEmpty()
          ? new CardWalletStorage(this, serial, 0, keyless(account), new byte[0])
          : found.getFirst();
    }
  }

  private final Table table;
  private final String serial;
  private final int siteRestores;
  private final boolean isRestoreConfirmed;
  private int restores;
  private byte[] document;
  private byte[] nextDocument;
  private byte[] history;

  /** The fields of {@link #document}, which {@code WalletDocument} describes. */
  private JsonNode fields;

  private JsonNode savedFields;
  private int savedRestores;
  private @Nullable UUID intended;
  private boolean hasFailed;

  private CardWalletStorage(
      Table table, String serial, int restores, String document, byte[] history) {
    this.table = table;
    this.serial = serial;
    this.restores = restores;
    this.document = document.getBytes(StandardCharsets.UTF_8);
    this.history = history;
    nextDocument = this.document;
    SiteState site = table.actions().state();
    siteRestores = site.restores();
    isRestoreConfirmed = !site.isRestoreUnconfirmed();
    fields = CustodyJson.MAPPER.readTree(document);
    savedFields = fields;
    savedRestores = restores;
  }

  /** Returns the JSON of a new wallet without its private key, which the caller supplies. */
  private static String keyless(PublicKey account) {
    ObjectNode json =
        CustodyJson.object()
            .put("format", "meshpay-wallet")
            .put("version", 1)
            .put("address", Address.format(account))
            .put("nextSequenceNumber", "0")
            .put("historyBytes", "0");
    json.putObject("key").put("version", 1).put("publicKey", account.toHex());
    return json.toString();
  }

  /** Returns whether the ledger has been restored since this wallet was compared with the mesh. */
  boolean mayHaveLostOrder() {
    return restores < siteRestores;
  }

  @Override
  public void intend(UUID orderId, String caller) throws SiteRefusal, LedgerException, IOException {
    table.actions().refresh().requireRestoreConfirmed();
    table.guard().check();
    intended = orderId;
  }

  @Override
  public void conclude(List<Order> sent) throws LedgerException {
    if (intended == null && nextNumber(fields) > nextNumber(savedFields)) {
      save();
    }
    // The organiser starts all authorities before confirming, so an earlier check can miss a vote.
    if (isRestoreConfirmed) {
      restores = siteRestores;
    }
  }

  private void save() throws LedgerException {
    hasFailed = true;
    if (intended == null && nextNumber(fields) > nextNumber(savedFields) && !mayHaveLostOrder()) {
      // The mesh had orders that the ledger lacked, so the ledger may lack blocks and PINs too.
      table.actions().suspectRollback();
    }
    boolean isUnfinished =
        Stream.of("pending", "unconfirmedFrom", "withdrawal", "thaw").anyMatch(fields::has);
    UUID signed = hasNewOrder() ? intended : null;
    String text = fields.toString();
    table
        .commits()
        .commit(
            connection -> {
              if (signed != null) {
                Sql.update(
                    connection,
                    "INSERT INTO card_order (order_id, serial) VALUES (?, ?) ON CONFLICT DO NOTHING",
                    signed.toString(),
                    serial);
              }
              return Sql.update(
                  connection,
                  """
                  INSERT INTO card_wallet (serial, unfinished, restores, document, history)
                  VALUES (?, ?, ?, ?, ?) ON CONFLICT (serial) DO UPDATE SET
                    unfinished = excluded.unfinished, restores = excluded.restores,
                    document = excluded.document, history = excluded.history""",
                  serial,
                  isUnfinished ? 1 : 0,
                  restores,
                  text,
                  history);
            });
    savedFields = fields;
    savedRestores = restores;
    hasFailed = false;
  }

  private static long nextNumber(JsonNode fields) {
    return fields.path("nextSequenceNumber").asLong(0);
  }

  private boolean hasNewOrder() {
    return Stream.of("/pending/order", "/thaw/order")
        .anyMatch(at -> fields.at(at).isString() && !fields.at(at).equals(savedFields.at(at)));
  }

  private void saveOrFail() throws IOException {
    try {
      save();
    } catch (LedgerException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public String name() {
    return "the wallet of card " + serial + " in the ledger's table card_wallet";
  }

  /** {@link CustodialAccounts} has locked the account. */
  @Override
  public void lock() {}

  @Override
  public boolean exists() {
    return true;
  }

  @Override
  public byte[] read() {
    return document;
  }

  @Override
  public void writeNext(byte[] next) {
    nextDocument = next;
  }

  @Override
  public void syncNext() {}

  @Override
  public void replaceWithNext() {
    document = nextDocument;
    fields = CustodyJson.MAPPER.readTree(document);
  }

  @Override
  public void syncDirectory() throws IOException {
    if (hasNewOrder()) {
      saveOrFail();
    }
  }

  @Override
  public long historyBytes() {
    return history.length;
  }

  @Override
  public int readHistory(long position, byte[] into, int length) {
    int start = Math.clamp(position, 0, history.length);
    int count = Math.min(length, history.length - start);
    System.arraycopy(history, start, into, 0, count);
    return count;
  }

  @Override
  public void appendHistory(byte[] bytes) {
    history = Arrays.copyOf(history, history.length + bytes.length);
    System.arraycopy(bytes, 0, history, history.length - bytes.length, bytes.length);
  }

  @Override
  public void syncHistory() {}

  @Override
  public void cutHistory(long bytes) {
    history = Arrays.copyOf(history, Math.toIntExact(bytes));
  }

  /** A card that has never paid gets no row, so looking at cards does not fill the ledger. */
  @Override
  public void close() throws IOException {
    boolean hasChanged = !fields.equals(savedFields) || restores != savedRestores;
    if (hasChanged && !hasFailed && nextNumber(fields) > 0) {
      saveOrFail();
    }
  }
}

package io.meshpay.site.accounts.custody;

import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves the wallets of version 1.0.0 into the {@link Outbox}: the cards' from the ledger, and the
 * stalls' from their directory. A wallet is deleted after its orders are committed, and adds only
 * orders beyond the outbox's, so an import can be repeated after a kill or a restore.
 */
record WalletImport(OutboxWallet.Site site, CustodialKeys keys) {
  private static final Logger LOG = LoggerFactory.getLogger(WalletImport.class);
  private static final int CARDS_PER_COMMIT = 200;
  private static final String SUFFIX = ".wallet";

  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  private record Stored(String name, byte[] document, byte[] history) {}

  /**
   * @param directory need not exist; null if the site has no files
   */
  void run(@Nullable Path directory) throws LedgerException, IOException {
    TransactionRunner ledger = site.ledger().transactions();
    for (List<Stored> cards = nextCards(); !cards.isEmpty(); cards = nextCards()) {
      List<Stored> batch = cards;
      var _ =
          ledger.atomically(
              () -> {
                for (Stored each : batch) {
                  var _ = merge(each);
                  ledger.update("DELETE FROM held_import WHERE account = ?", each.name());
                }
                return batch;
              });
    }
    if (directory != null && Files.isDirectory(directory)) {
      importFiles(directory);
    }
    if (!ledger.query("SELECT 1 FROM held_import LIMIT 1", _ -> true).isEmpty()) {
      ledger.update("DELETE FROM held_import");
    }
  }

  private List<Stored> nextCards() throws LedgerException {
    return site.ledger()
        .transactions()
        .query(
            "SELECT account, document, history FROM held_import WHERE document IS NOT NULL LIMIT ?",
            row ->
                new Stored(
                    row.getString(1),
                    row.getString(2).getBytes(StandardCharsets.UTF_8),
                    Objects.requireNonNullElse(row.getBytes(3), new byte[0])),
            CARDS_PER_COMMIT);
  }

  private void importFiles(Path directory) throws LedgerException, IOException {
    for (Path file : list(directory)) {
      String fileName = String.valueOf(file.getFileName());
      if (fileName.endsWith(SUFFIX)) {
        Path history = Path.of(file + ".history");
        Stored wallet =
            new Stored(
                fileName.substring(0, fileName.length() - SUFFIX.length()),
                Files.readAllBytes(file),
                Files.exists(history) ? Files.readAllBytes(history) : new byte[0]);
        if (merge(wallet)) {
          Files.delete(file);
        }
      }
    }
    for (Path file : list(directory)) {
      String wallet = file.toString().replaceFirst("\\.(history|next)$", "");
      if (wallet.endsWith(SUFFIX) && !Files.exists(Path.of(wallet))) {
        Files.delete(file);
      }
    }
    if (list(directory).isEmpty()) {
      Files.delete(directory);
    }
  }

  private static List<Path> list(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }

  /** Returns false if the wallet is unusable. Its orders then come from the mesh. */
  private boolean merge(Stored stored) throws LedgerException, IOException {
    String name = stored.name();
    PublicKey account = keys.key(name).publicKey();
    try (Wallet old =
            Wallet.open(new MemoryWalletStorage(name, stored.document(), stored.history()));
        OutboxWallet wallet = new OutboxWallet(site, name, account)) {
      old.checkLedger(site.calls().committee());
      if (!old.account().equals(account)) {
        throw new WalletException(
            WalletException.Reason.UNSUITABLE, "it belongs to another account");
      }
      site.ledger()
          .transactions()
          .query(
              "SELECT order_id, caller FROM held_import WHERE account = ? AND order_id <> ''",
              row -> new OutboxWallet.Intent(UUID.fromString(row.getString(1)), row.getString(2)),
              name)
          .forEach(wallet::intend);
      wallet.merge(old);
      return true;
    } catch (WalletException e) {
      LOG.warn(
          "cannot import the wallet of {}, so its orders come from the authorities: {}",
          name,
          e.getMessage());
      return false;
    }
  }
}

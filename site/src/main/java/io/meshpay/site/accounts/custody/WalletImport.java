package io.meshpay.site.accounts.custody;

import io.meshpay.client.wallet.History;
import io.meshpay.client.wallet.HistoryEntry;
import io.meshpay.client.wallet.OpenWithdrawal;
import io.meshpay.client.wallet.PendingOrder;
import io.meshpay.client.wallet.PendingThaw;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.client.wallet.Withdrawal;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.protocol.certificate.Certificate;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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
record WalletImport(CustodyContext site) {
  private static final Logger LOG = LoggerFactory.getLogger(WalletImport.class);
  private static final int CARDS_PER_COMMIT = 200;
  private static final String SUFFIX = ".wallet";

  /**
   * @param directory need not exist; null if the site has no files
   */
  void run(@Nullable Path directory) throws LedgerException, IOException {
    TransactionRunner ledger = site.ledger().transactions();
    for (List<ImportedWallet> cards = nextCards(); !cards.isEmpty(); cards = nextCards()) {
      List<ImportedWallet> batch = cards;
      var _ =
          ledger.atomically(() -> {
            for (ImportedWallet each : batch) {
              var _ = merge(each);
              ledger.update("DELETE FROM held_import WHERE account = ?", each.name());
            }
            return batch;
          });
    }
    if (directory != null && Files.isDirectory(directory)) {
      importFiles(directory);
    }
    if (ledger.exists("SELECT 1 FROM held_import LIMIT 1")) {
      ledger.update("DELETE FROM held_import");
    }
  }

  private List<ImportedWallet> nextCards() throws LedgerException {
    return site.ledger()
        .transactions()
        .query(
            "SELECT account, document, history FROM held_import WHERE document IS NOT NULL LIMIT ?",
            row ->
                new ImportedWallet(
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
        ImportedWallet wallet =
            new ImportedWallet(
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
  private boolean merge(ImportedWallet stored) throws LedgerException, IOException {
    String name = stored.name();
    try (Wallet old = Wallet.open(stored)) {
      old.checkLedger(site.calls().committee());
      if (!old.account().equals(site.keys().key(name).publicKey())) {
        throw new WalletException(
            WalletException.Reason.UNSUITABLE, "it belongs to another account");
      }
      copyOrders(name, old);
      return true;
    } catch (WalletException e) {
      LOG.warn(
          "cannot import the wallet of {}, so its orders come from the authorities: {}",
          name,
          e.getMessage());
      return false;
    }
  }

  private void copyOrders(String name, Wallet old)
      throws LedgerException, IOException, WalletException {
    TransactionRunner ledger = site.ledger().transactions();
    Map<UUID, String> callers = new HashMap<>();
    ledger
        .query(
            "SELECT order_id, caller FROM held_import WHERE account = ? AND order_id <> ''",
            row -> Map.entry(UUID.fromString(row.getString(1)), row.getString(2)),
            name)
        .forEach(each -> callers.put(each.getKey(), each.getValue()));
    AccountOrders orders =
        new AccountOrders(site, name, new AccountOrders.Imported(callers, old.view().references()));
    PendingThaw thaw = old.view().thaw();
    if (old.nextSequenceNumber() <= orders.nextNumber() && thaw == null) {
      return;
    }
    PendingOrder pending = old.pendingOrder();
    OpenWithdrawal open = old.openWithdrawal();
    long end = pending == null ? old.nextSequenceNumber() : pending.order().sequenceNumber();
    long openNumber = open == null ? end : open.certificate().order().sequenceNumber();
    long finishedBelow =
        Math.min(Objects.requireNonNullElse(old.unconfirmedFrom(), end), openNumber);
    List<Certificate> sent = new ArrayList<>();
    History.Reader reader = old.view().history().read();
    for (HistoryEntry entry = reader.next(); entry != null; entry = reader.next()) {
      if (entry instanceof HistoryEntry.Sent(Certificate each)) {
        sent.add(each);
      }
    }
    List<Withdrawal> withdrawals = old.view().withdrawals();
    site.commits()
        .commit(() -> {
          orders.certify(sent, finishedBelow);
          if (pending != null && orders.signed() == null && end >= orders.nextNumber()) {
            orders.adopt(pending.order());
          }
          if (thaw != null
              && orders.signedThaw() == null
              && thaw.order().sequenceNumber() >= orders.nextNumber()) {
            orders.adopt(thaw.order());
          }
          for (Withdrawal each : withdrawals) {
            if (each.receipt() != null && each.order().sequenceNumber() != openNumber) {
              site.outbox().end(name, each.receipt());
            }
          }
        });
  }
}

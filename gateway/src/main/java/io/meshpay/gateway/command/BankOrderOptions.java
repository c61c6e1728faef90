package io.meshpay.gateway.command;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.gateway.bank.BankOrders;
import io.meshpay.gateway.bank.BankRecipient;
import io.meshpay.gateway.bank.CreditTransfer;
import io.meshpay.gateway.bank.CreditTransfer.Debtor;
import io.meshpay.gateway.ledger.ActionTable;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * Command-line options that write a bank payment order (pain.001) for payable withdrawals. Each
 * withdrawal is included in only one order.
 */
final class BankOrderOptions {
  private static final String BIC = "[A-Z0-9]{4}[A-Z]{2}[A-Z0-9]{2}([A-Z0-9]{3})?";

  @Option(
      names = "--pain001",
      paramLabel = "FILE",
      description =
          "Write a bank payment order (credit transfer, pain.001.001.09) for the"
              + " withdrawals whose recipient is an IBAN, and exclude them from later orders."
              + " \"gateway credit --file\" later marks them as paid from the bank statement"
              + " (camt.053).")
  @Nullable Path file;

  @Option(
      names = "--debtor-name",
      paramLabel = "NAME",
      description = "With --pain001: the holder of the paying bank account.")
  @Nullable String debtorName;

  @Option(
      names = "--debtor-iban",
      paramLabel = "IBAN",
      description = "With --pain001: the IBAN of the paying account.")
  @Nullable String debtorIban;

  @Option(
      names = "--debtor-bic",
      paramLabel = "BIC",
      description =
          "With --pain001: the BIC of the paying account, if the bank requires it; not"
              + " needed in SEPA.")
  @Nullable String debtorBic;

  @Option(
      names = "--again",
      paramLabel = "ORDER",
      description =
          "With --pain001: also include the withdrawals of this earlier bank order. Use"
              + " it only if the bank did not accept that order; otherwise they are paid"
              + " twice.")
  @Nullable String again;

  @Option(
      names = "--only",
      paramLabel = "NUMBER",
      split = ",",
      description =
          "With --again: only these withdrawals of that order, if the bank has rejected just their transfers.")
  List<Long> only = new ArrayList<>();

  /** Validates the options before anything is changed. */
  void check() throws CommandFailure {
    if (again == null && !only.isEmpty()) {
      throw CommandFailure.usage("--only requires --again");
    }
    if (file == null) {
      if (debtorName != null || debtorIban != null || debtorBic != null || again != null) {
        throw CommandFailure.usage(
            "--debtor-name, --debtor-iban, --debtor-bic and --again require --pain001");
      }
      return;
    }
    // The existing order may not have been submitted yet; overwriting it would leave its recipients
    // unpaid.
    if (Files.exists(file)) {
      throw CommandFailure.usage(file + " already exists; choose another file name");
    }
    var _ = debtor();
  }

  private Debtor debtor() throws CommandFailure {
    BankRecipient account = debtorIban == null ? null : BankRecipient.find(debtorIban);
    if (debtorName == null || debtorName.isBlank() || debtorIban == null) {
      throw CommandFailure.usage(
          "--pain001 requires --debtor-name and --debtor-iban to identify the paying" + " account");
    }
    if (account == null || !account.name().isEmpty()) {
      throw CommandFailure.usage(
          "--debtor-iban: " + debtorIban + " is not a valid IBAN; check it for typing errors");
    }
    if (debtorBic != null && !debtorBic.matches(BIC)) {
      throw CommandFailure.usage(
          "--debtor-bic: " + debtorBic + " is not a valid BIC, such as BYLADEM1001");
    }
    try {
      return new Debtor(debtorName, account.iban(), debtorBic);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(
          "--debtor-name: %s; give the account holder's name in at most 70 Latin characters"
              .formatted(FailureText.describe(e)));
    }
  }

  /**
   * Writes the order file. The order is recorded in the ledger first, so an interruption cannot
   * cause a double payment.
   *
   * @return null if there are no withdrawals to order
   */
  @Nullable CreditTransfer write(BankOrders orders)
      throws CommandFailure, IOException, LedgerException {
    Path file = this.file;
    if (file == null) {
      return null;
    }
    Debtor debtor = debtor();
    String caller = ActionTable.commandLineUser();
    DurableFiles.keepRoom(file);
    BankOrders.Written written = null;
    try {
      written =
          orders
              .ledger()
              .transactions()
              .atomically(() -> {
                if (again != null) {
                  reject(orders, again, caller);
                }
                return Optional.ofNullable(
                    orders.create(UUID.randomUUID().toString().replace("-", ""), caller, debtor));
              })
              .orElse(null);
    } finally {
      if (written == null) {
        Files.delete(DurableFiles.draftOf(DurableFiles.target(file)));
      }
    }
    if (written == null) {
      return null;
    }
    CreditTransfer order = written.transfer();
    try {
      DurableFiles.replace(file, order.write());
    } catch (IOException e) {
      throw new IOException(
          "%s; when the file can be written, repeat the command with --again %s"
              .formatted(FailureText.describe(e), order.id()),
          e);
    }
    return order;
  }

  private void reject(BankOrders orders, String order, String caller)
      throws CommandFailure, LedgerException {
    int failed = orders.reject(order, id -> only.isEmpty() || only.contains(id), caller);
    if (failed == 0) {
      throw CommandFailure.usage("--again: order " + order + " has no withdrawals left to pay");
    }
    if (failed < Set.copyOf(only).size()) {
      throw CommandFailure.usage(
          "--only: not all of these withdrawals are waiting in order "
              + order
              + "; nothing was changed");
    }
  }
}

package io.meshpay.gateway.command;

import io.meshpay.command.CommandFailure;
import io.meshpay.gateway.bank.BankRecipient;
import io.meshpay.gateway.bank.CreditTransfer;
import io.meshpay.gateway.bank.CreditTransfer.Debtor;
import io.meshpay.gateway.bank.CreditTransfer.Payment;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.WithdrawalRepository;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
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

  /** Whether the payment is in no earlier order that the bank may have accepted. */
  private boolean isOrderable(Payment payment) {
    String order = payment.withdrawal().reference();
    return order.isEmpty() || order.equals(again);
  }

  /** Validates the options before anything is changed. */
  void check() throws CommandFailure {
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
  @Nullable CreditTransfer write(List<Payment> payable, WithdrawalRepository withdrawals)
      throws CommandFailure, IOException, LedgerException {
    List<Payment> orderable = payable.stream().filter(this::isOrderable).toList();
    if (again != null
        && orderable.stream().allMatch(each -> each.withdrawal().reference().isEmpty())) {
      throw CommandFailure.usage("--again: order " + again + " has no withdrawals left to pay");
    }
    if (file == null || orderable.isEmpty()) {
      return null;
    }
    LocalDateTime now = LocalDateTime.now(ZoneId.systemDefault());
    String id = CreditTransfer.newId(now, orderable);
    DurableFiles.keepRoom(file);
    List<Payment> ordered = new ArrayList<>();
    for (Payment each : orderable) {
      if (withdrawals.ordered(each.withdrawal().id(), each.withdrawal().reference(), id)) {
        ordered.add(each);
      }
    }
    CreditTransfer order = new CreditTransfer(id, debtor(), now, ordered);
    if (ordered.isEmpty()) {
      Files.delete(DurableFiles.draftOf(DurableFiles.target(file)));
      return null;
    }
    try {
      DurableFiles.replace(file, order.write());
    } catch (IOException e) {
      throw new IOException(
          "%s; when the file can be written, repeat the command with --again %s"
              .formatted(FailureText.describe(e), id),
          e);
    }
    return order;
  }
}

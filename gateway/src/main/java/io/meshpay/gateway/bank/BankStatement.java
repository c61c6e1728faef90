package io.meshpay.gateway.bank;

import io.meshpay.gateway.document.EncodingChoice;
import io.meshpay.gateway.ledger.BankLine.Kind;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.protocol.committee.Committee;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A parsed bank statement, from one or more camt.052, camt.053 or camt.054 files, that can be
 * reconciled with the gateway's ledger.
 */
public final class BankStatement {
  final CamtParser contents;

  private BankStatement(CamtParser contents) {
    this.contents = contents;
  }

  /**
   * Parses a statement that may span several files, such as one per day.
   *
   * @throws IllegalArgumentException if a file is not a bank statement; the message says why
   */
  public static BankStatement read(
      Collection<byte[]> files, EncodingChoice encoding, Committee committee) {
    CamtParser reader = new CamtParser(committee);
    for (byte[] file : files) {
      reader.read(file, encoding);
    }
    return new BankStatement(reader);
  }

  /**
   * Stores the lines, books payouts and returns, and works out which credits are due. The caller
   * books those; if it is interrupted first, the next reading finds them again.
   *
   * @param isDryRun whether to leave the ledger unchanged
   */
  public Reconciliation reconcile(PrimaryLedger ledger, boolean isDryRun) throws LedgerException {
    return new StatementImporter(this, ledger, isDryRun, null).run();
  }

  /** Records that an import is complete. */
  @FunctionalInterface
  public interface Completion {
    /**
     * Runs in the import's last transaction.
     *
     * @param credited the credits that the import has added
     * @param hasChanges whether it has stored or booked anything
     */
    void run(List<Credit> credited, boolean hasChanges) throws LedgerException;
  }

  /** Like {@link #reconcile}, and books the credits too. */
  public Reconciliation book(PrimaryLedger ledger, Completion completion) throws LedgerException {
    return new StatementImporter(this, ledger, false, completion).run();
  }

  /** Returns the bank accounts that the files are about. */
  public Set<String> accounts() {
    return contents.accounts;
  }

  /** Works out what the files mean for the ledger as it is now, and changes nothing. */
  WaitingList match(PrimaryLedger ledger, Reconciliation result) throws LedgerException {
    contents.problems.forEach(result::problem);
    if (contents.pending > 0) {
      result.note("Entries that the bank has not booked yet: %,d.".formatted(contents.pending));
    }
    WaitingList list = new WaitingList(ledger, contents.committee, "", contents.movements, result);
    Set<StatementEntry> seen = new HashSet<>();
    for (ImportedBankLine each : contents.movements) {
      if (each.line().kind() != Kind.DEBIT && seen.add(list.history.entry(each.line()))) {
        report(each, list.history.entry(each.line()), result);
      }
    }
    long waiting =
        list.waiting().stream().filter(each -> each.reason() != WaitReason.INTERRUPTED).count();
    if (waiting > 0) {
      result.advise(
          "Entries that wait for your decision: %,d. See \"meshpay gateway bank\"."
              .formatted(waiting));
    }
    accounts().stream()
        .filter(list::isOtherAccount)
        .forEach(each ->
            result.advise("Warning: " + each + " is not the account that your bank orders debit."));
    return list;
  }

  /** As in all releases, only entries that concern a top-up or a known payout fail the command. */
  private static void report(ImportedBankLine read, StatementEntry entry, Reconciliation result) {
    WaitReason reason = entry.reason();
    Kind kind = read.line().kind();
    if (reason == null
        || reason == WaitReason.INTERRUPTED
        || reason == WaitReason.UNKNOWN_PAYOUT
        || (reason == WaitReason.POSSIBLE_REPEAT
            && (kind == Kind.PAYOUT || (kind == Kind.REVERSAL && entry.remark.isEmpty())))) {
      return;
    }
    String why = entry.remark.isEmpty() ? read.remark() : entry.remark;
    if (why.isEmpty() || (entry.remark.isEmpty() && reason != WaitReason.UNKNOWN_CREDIT)) {
      why += (why.isEmpty() ? "" : "; ") + reason.text;
    }
    if ((kind == Kind.TOP_UP || kind == Kind.UNASSIGNED) && !entry.wasBooked()) {
      why +=
          ". If it is a top-up, credit it with --to, --amount and --id "
              + entry.creditKeys.getFirst().substring(CreditIndex.MANUAL.length());
    }
    result.waiting(read.describe() + ": " + why);
  }
}

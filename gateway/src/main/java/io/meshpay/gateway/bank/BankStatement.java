package io.meshpay.gateway.bank;

import io.meshpay.gateway.document.FileKind;
import io.meshpay.gateway.ledger.BankLine;
import io.meshpay.gateway.ledger.BankLineRepository;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.protocol.committee.Committee;
import java.nio.charset.Charset;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A parsed bank statement, from one or more camt.052, camt.053 or camt.054 files, that can be
 * reconciled with the gateway's ledger.
 */
public final class BankStatement {
  private final CamtParser contents;
  private final Committee committee;

  private BankStatement(CamtParser contents, Committee committee) {
    this.contents = contents;
    this.committee = committee;
  }

  /**
   * Parses a statement that may span several files, such as one per day.
   *
   * @param encoding null to use the encoding that each file declares
   * @throws IllegalArgumentException if a file is not a bank statement; the message says why
   */
  public static BankStatement read(
      Collection<byte[]> files, @Nullable Charset encoding, Committee committee) {
    CamtParser reader = new CamtParser(committee);
    for (byte[] file : files) {
      reader.read(file, encoding);
    }
    return new BankStatement(reader, committee);
  }

  /**
   * Returns the statements in an unpacked archive.
   *
   * @throws IllegalArgumentException if it has other files too
   */
  public static List<byte[]> filesIn(Map<String, byte[]> files) {
    // Banks zip the statements of several days. Skip directory entries and macOS metadata.
    List<byte[]> statements =
        files.entrySet().stream()
            .filter(each -> !each.getKey().startsWith("__MACOSX/") && each.getValue().length > 0)
            .map(Map.Entry::getValue)
            .toList();
    if (statements.stream().anyMatch(each -> FileKind.of(each) != FileKind.XML)) {
      throw new IllegalArgumentException(
          "it is an archive with files other than bank statements; import the files one"
              + " at a time");
    }
    return statements;
  }

  /**
   * Stores the lines, books payouts and returns, and works out which credits are due. The caller
   * books those; if it is interrupted first, the next reading finds them again.
   *
   * @param isDryRun whether to leave the ledger unchanged
   */
  public Reconciliation reconcile(PrimaryLedger ledger, boolean isDryRun) throws LedgerException {
    BankLineRepository repository = new BankLineRepository(ledger);
    List<BankLine> lines = contents.movements().stream().map(ImportedBankLine::line).toList();
    if (!isDryRun) {
      // Stored before the history is loaded, so the later of two concurrent readers sees both
      // files.
      repository.add(lines);
    }
    Map<String, BankLine> known = new LinkedHashMap<>();
    repository.all().forEach(each -> known.put(each.key(), each));
    lines.forEach(each -> known.put(each.key(), each));
    BankHistory history = new BankHistory(known.values(), contents.movements());

    Reconciliation result = new Reconciliation();
    contents.problems().forEach(result::problem);
    if (contents.pending() > 0) {
      result.note("Entries that the bank has not booked yet: %,d.".formatted(contents.pending()));
    }
    CreditIndex credits = new CreditIndex(ledger, committee);
    ReversalMatcher reversals = new ReversalMatcher(history);
    new TopUpMatcher(history, reversals, credits, result).match(ledger);
    new UnassignedPaymentReporter(history, reversals, credits, result).match();
    new PayoutMatcher(ledger, committee, isDryRun, result).match(history);
    return result;
  }
}

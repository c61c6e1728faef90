package io.meshpay.site.accounts.payout;

import static io.meshpay.gateway.ledger.ActionKind.IMPORT_STATEMENT;

import io.meshpay.gateway.bank.BankStatement;
import io.meshpay.gateway.bank.Reconciliation;
import io.meshpay.gateway.bank.WaitingList;
import io.meshpay.gateway.document.EncodingChoice;
import io.meshpay.gateway.document.StatementFiles;
import io.meshpay.gateway.ledger.ActionKind;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.SiteAction;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.contract.PayoutRequest;
import io.meshpay.site.contract.PayoutRequest.ImportStatement;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;

/** Books a bank statement that the treasurer has uploaded in the console. */
record StatementImport(Custody site) {
  /** The result must fit on a screen, even if the account has many other payments. */
  private static final int LISTED_MAX = 200;

  /** The limit on the contents of an archive. 100,000 short entries take about half of it. */
  static final int UNPACKED_BYTES_MAX = 64 << 20;

  /** A gateway that runs out of memory stops all card payments. */
  private static final int HEAP_BYTES_PER_BYTE = 12;

  /** Refuses with {@code NOT_A_STATEMENT} if it is another kind of file, or too large. */
  BankStatement parse(ImportStatement request) throws SiteRefusal {
    try {
      byte[] file = Base64.getDecoder().decode(request.file());
      if (file.length > ImportStatement.BYTES_MAX) {
        throw new IllegalArgumentException(
            "it is larger than %d MiB; put it into a ZIP file, or download a shorter period"
                .formatted(ImportStatement.BYTES_MAX >> 20));
      }
      long fitting = Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_BYTE;
      List<byte[]> files =
          StatementFiles.of(
              file, Math.clamp(fitting, ImportStatement.BYTES_MAX, UNPACKED_BYTES_MAX));
      return BankStatement.read(files, EncodingChoice.NONE, site.committee());
    } catch (IllegalArgumentException e) {
      throw new SiteRefusal(
          "NOT_A_STATEMENT", "cannot import this file: " + FailureText.describe(e));
    }
  }

  /** What an import has booked. */
  record Booked(Reconciliation found, int topUps, long units, List<String> warnings) {}

  /** Books its payouts, returns and top-ups. Call it outside of a transaction. */
  Booked book(String caller, BankStatement statement) throws LedgerException {
    List<Credit> topUps = new ArrayList<>();
    Reconciliation found =
        statement.book(
            site.ledger().ledger(),
            (credited, hasChanges) -> {
              topUps.addAll(credited);
              if (hasChanges || isFirstSinceRestore()) {
                site.actions()
                    .record(IMPORT_STATEMENT.key(), caller, IMPORT_STATEMENT, "", units(topUps));
              }
            });
    return new Booked(found, topUps.size(), units(topUps), found.warnings());
  }

  private long units(List<Credit> credits) {
    return credits.stream()
        .filter(each -> each.token().equals(site.token().symbol()))
        .mapToLong(Credit::amount)
        .sum();
  }

  /** The action shows that the statements have been imported again, even if nothing was lost. */
  private boolean isFirstSinceRestore() throws LedgerException {
    SiteAction restore = site.actions().table().last("", ActionKind.RESTORE);
    SiteAction imported = site.actions().table().last("", IMPORT_STATEMENT);
    return restore != null && (imported == null || imported.id() < restore.id());
  }

  PayoutRequest.ImportedStatement describe(BankStatement statement, Booked booked)
      throws LedgerException {
    Reconciliation found = booked.found();
    WaitingList list = BankOperations.bookings(site).list();
    List<String> problems = new ArrayList<>(booked.warnings());
    List<String> others = statement.accounts().stream().filter(list::isOtherAccount).toList();
    int waiting = list.waiting().size();
    if (waiting > 0) {
      problems.addFirst("entries that wait for your decision under Payouts: " + waiting);
    }
    others.forEach(each -> problems.addFirst(each + " is not the event's bank account"));
    return new PayoutRequest.ImportedStatement(
        booked.topUps(),
        booked.units(),
        found.paid().size(),
        found.returned().stream()
            .map(each ->
                new PayoutRequest.ReturnedTransfer(
                    Long.toString(each.id()),
                    each.withdrawal().visibleRecipient(),
                    each.withdrawal().amount()))
            .toList(),
        listed(problems),
        listed(found.entryNotes()),
        waiting,
        others,
        listed(booked.warnings()));
  }

  private static List<String> listed(List<String> messages) {
    return messages.size() <= LISTED_MAX
        ? messages
        : Stream.concat(
                messages.stream().limit(LISTED_MAX),
                Stream.of(
                    "%,d more; import a shorter period to see them"
                        .formatted(messages.size() - LISTED_MAX)))
            .toList();
  }
}

package io.meshpay.site.accounts.payout;

import static io.meshpay.gateway.ledger.ActionKind.IMPORT_STATEMENT;

import io.meshpay.gateway.bank.BankStatement;
import io.meshpay.gateway.bank.Reconciliation;
import io.meshpay.gateway.bank.WaitingList;
import io.meshpay.gateway.document.StatementFiles;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditBooking;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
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

  /** Refuses with {@code NOT_A_STATEMENT} if it is another kind of file, or too large. */
  BankStatement parse(ImportStatement request) throws SiteRefusal {
    try {
      byte[] file = Base64.getDecoder().decode(request.file());
      if (file.length > ImportStatement.BYTES_MAX) {
        throw new IllegalArgumentException(
            "it is larger than %d MiB; download a shorter period"
                .formatted(ImportStatement.BYTES_MAX >> 20));
      }
      List<byte[]> files = StatementFiles.of(file, ImportStatement.BYTES_MAX);
      return BankStatement.read(files, null, site.committee());
    } catch (IllegalArgumentException e) {
      throw new SiteRefusal(
          "NOT_A_STATEMENT", "cannot import this file: " + FailureText.describe(e));
    }
  }

  /** What an import has booked. */
  record Booked(Reconciliation found, int topUps, long units, List<String> warnings) {}

  /** Books its payouts, returns and top-ups. Call it in a transaction. */
  Booked book(String caller, BankStatement statement) throws LedgerException {
    PrimaryLedger ledger = site.ledger().ledger();
    Reconciliation found = statement.reconcile(ledger, /* isDryRun= */ false);
    List<String> problems = new ArrayList<>(found.warnings());
    List<Credit> credits = found.keyedCredits();
    List<CreditBooking> bookings = ledger.book(credits, Channel.BANK);
    int topUps = 0;
    long units = 0;
    for (int i = 0; i < credits.size(); i++) {
      Credit credit = credits.get(i);
      if (bookings.get(i).isNew()) {
        topUps++;
        units += credit.token().equals(site.token().symbol()) ? credit.amount() : 0;
      } else if (!bookings.get(i).credit().equals(credit)) {
        problems.add(
            "%s: another credit has this payment's idempotency key"
                .formatted(found.credits().lines().get(i).location()));
      }
    }
    if (topUps + found.paid().size() + found.returned().size() > 0) {
      site.actions().record(IMPORT_STATEMENT.key(), caller, IMPORT_STATEMENT, "", units);
    }
    return new Booked(found, topUps, units, problems);
  }

  /** Call it after the transaction, which holds up every sale. */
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
            .map(
                each ->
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

package io.meshpay.site.accounts.desk;

import io.meshpay.gateway.ledger.BookedWithdrawal;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditBooking;
import io.meshpay.gateway.ledger.CreditLimits;
import io.meshpay.gateway.ledger.CreditRefusedException;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.Payouts;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.site.Requests;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.contract.CashierRequest;
import io.meshpay.site.contract.CashierRequest.Completed;
import io.meshpay.site.contract.CashierRequest.DeskEntry;
import io.meshpay.site.contract.CashierRequest.EntryKind;
import io.meshpay.site.contract.DeskNodeRequest.CashierLogin;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What cashiers do: top-ups, cash-outs, corrections, reversals and closing a shift.
 *
 * <ul>
 *   <li>Limit, credit and drawer are one transaction, so concurrent top-ups cannot exceed the limit
 *       together. With a balance cap they also take turns at the quorum.
 *   <li>Cash leaves a drawer only after {@link Payouts#reserve} has granted it.
 *   <li>A login is checked again in the transaction, so a revocation stops waiting requests.
 * </ul>
 */
final class Desk {
  private static final long ARRIVAL_WAIT_MILLIS = 2_000;

  private final DeskLedger desk;
  private final DeskOperations.Host host;
  private final DeskQueries queries;
  private final CardCounter cards;
  private final PrimaryLedger ledger;

  Desk(DeskLedger desk, DeskOperations.Host host, DeskQueries queries, CardCounter cards) {
    this.desk = desk;
    this.host = host;
    this.queries = queries;
    this.cards = cards;
    ledger = desk.site().ledger();
  }

  Completed topUp(String login, CashierRequest.TopUp request)
      throws SiteRefusal, LedgerException, IOException {
    CashierLogin cashier = desk.authenticate(login);
    DeskEntry draft =
        new EntryDraft(EntryKind.TOP_UP, request.key(), cashier)
            .address(Address.format(request.address()))
            .units(request.units())
            .serial(request.serial())
            .onTerminal(request.onTerminal())
            .build();
    Long capUnits = queries.capUnits(request.policy(), cashier);
    Requests.Outcome<DeskRecord> outcome;
    try (var _ =
        desk.site().locks().acquire(capUnits == null ? "top-up " + draft.key() : "balance cap")) {
      outcome =
          desk.perform(
              draft,
              _ -> {
                host.ledgerCheck().requireNotBehind();
                Long roomUnits =
                    capUnits == null || host.hasSalesEnded()
                        ? null
                        : queries.roomUnits(request.address(), cashier, capUnits);
                return () -> book(desk.authenticate(login), draft, request.card(), roomUnits);
              });
    }
    return completeTopUp(outcome);
  }

  /** The withdrawal is settled and stays paid, so a new credit from the terminal offsets it. */
  Completed reverseRefund(String login, CashierRequest.ReverseRefund request)
      throws SiteRefusal, LedgerException, IOException {
    DeskEntry draft =
        new EntryDraft(EntryKind.TOP_UP, request.key(), desk.authenticate(login))
            .address(Address.format(request.address()))
            .units(request.units())
            .sequenceNumber(request.sequenceNumber())
            .serial(request.serial())
            .reverses(new DeskEntry.RefundKey(request.refund()))
            .onTerminal(true)
            .build();
    return completeTopUp(
        desk.perform(
            draft,
            _ -> {
              host.ledgerCheck().requireNotBehind();
              return () -> book(desk.authenticate(login), draft, null, null);
            }));
  }

  /** Returns the refund that a top-up reverses, or null if it is an ordinary top-up. */
  private @Nullable DeskEntry reversedRefund(DeskEntry draft) throws SiteRefusal, LedgerException {
    DeskEntry.RefundKey key = draft.reversedRefund();
    if (key == null) {
      return null;
    }
    DeskRecord refund = desk.tables().find(key.text());
    if (refund == null
        || !queries.level().allows(FormatLevel.V1_2)
        || !refund.isPayout()
        || refund.channel() != Channel.TERMINAL
        || !refund.entry().cashier().equals(draft.cashier())
        || refund.shift() != desk.tables().openShift(draft.cashier())
        || !refund.entry().address().equals(draft.address())
        || !Objects.equals(refund.entry().serial(), draft.serial())
        || refund.entry().units() != draft.units()
        || refund.entry().sequenceNumber() != draft.sequenceNumber()
        || desk.tables().correctedUnits(key.text()) > 0) {
      throw new SiteRefusal(
          "NOT_REVERSIBLE",
          "you can reverse a refund on the terminal only once, in your own open shift, and after an upgrade is finalized; check the account's balance");
    }
    return refund.entry();
  }

  private Completed completeTopUp(Requests.Outcome<DeskRecord> outcome) {
    host.onCreditBooked().run();
    return new Completed(
        outcome.reply().entry(), outcome.isRepeat(), awaitArrival(outcome.reply()), null);
  }

  private DeskRecord book(
      CashierLogin cashier, DeskEntry draft, @Nullable String card, @Nullable Long roomUnits)
      throws SiteRefusal, LedgerException {
    DeskEntry reversed = reversedRefund(draft);
    long remainingUnits = desk.remainingUnits(cashier);
    DeskRecord record = desk.add(draft);
    Credit credit = record.credit();
    String violation = CreditLimits.violation(host.calls().committee(), credit);
    if (violation != null) {
      throw new SiteRefusal("CREDIT_REJECTED", violation);
    }
    CreditBooking booking;
    try {
      booking = ledger.book(List.of(credit), record.channel(), record.account()).getFirst();
    } catch (CreditRefusedException e) {
      throw new SiteRefusal("CREDIT_REJECTED", FailureText.describe(e));
    }
    if (!booking.credit().equals(credit)) {
      throw SiteRefusal.keyReused();
    }
    if (!booking.isNew()) {
      // Its entry was lost with a machine. The money is issued, so no rule may refuse it now.
      desk.reassign(record);
      return record;
    }
    Token token = queries.token(cashier);
    if (reversed == null && host.hasSalesEnded()) {
      throw new SiteRefusal("SALES_ENDED", "sales have ended, so the desk only pays out");
    }
    if (record.channel() == Channel.TERMINAL && !host.hasTerminal()) {
      throw new SiteRefusal("CREDIT_REJECTED", "this site has no card terminal; take cash");
    }
    if (draft.serial() != null) {
      cards.admitTopUp(draft, card);
    }
    // A correction has freed its part of the limit, so its reversal takes that again.
    boolean isLimited = reversed == null || reversed.kind() == EntryKind.CORRECTION;
    if (isLimited && draft.units() > remainingUnits) {
      throw new SiteRefusal(
          "LIMIT_EXCEEDED",
          "the top-up exceeds your limit for 24 hours: %s %s remain"
              .formatted(token.format(remainingUnits), token.symbol()));
    }
    if (roomUnits != null && draft.units() > roomUnits) {
      throw new SiteRefusal(
          "CAP_EXCEEDED",
          "the top-up exceeds the balance cap: this account can take %s %s more"
              .formatted(token.format(roomUnits), token.symbol()));
    }
    return record;
  }

  /** The top-up is booked, so a failure here must not make its outcome look unknown. */
  private boolean awaitArrival(DeskRecord topUp) {
    try {
      return desk.site().await(() -> desk.tables().hasArrived(topUp), ARRIVAL_WAIT_MILLIS);
    } catch (LedgerException _) {
      return false;
    }
  }

  Completed cashOut(String login, CashierRequest.CashOut request)
      throws SiteRefusal, LedgerException, IOException {
    DeskEntry draft =
        new EntryDraft(EntryKind.CASH_OUT, request.key(), desk.authenticate(login))
            .address(Address.format(request.address()))
            .units(request.units())
            .sequenceNumber(request.sequenceNumber())
            .serial(request.serial())
            .onTerminal(request.onTerminal())
            .build();
    String recipient =
        draft.serial() == null
            ? DeskQueries.pickupRecipient(request.secret())
            : CashRecipients.CARD_RECIPIENT;
    return payOut(login, draft, CardHolder.of(request), recipient);
  }

  /** The visitor has confirmed the correction by signing a withdrawal that names the top-up. */
  Completed correct(String login, CashierRequest.Correct request)
      throws SiteRefusal, LedgerException, IOException {
    CashierLogin cashier = desk.authenticate(login);
    // Money that came by bank card goes back the same way, and never out of the drawer.
    DeskRecord topUp = desk.tables().find(request.topUp());
    DeskEntry draft =
        new EntryDraft(EntryKind.CORRECTION, request.key(), cashier)
            .address(Address.format(request.address()))
            .units(request.units())
            .sequenceNumber(request.sequenceNumber())
            .corrects(new DeskEntry.TopUpKey(request.topUp()))
            .onTerminal(topUp == null ? null : topUp.entry().onTerminal())
            .serial(request.serial())
            .build();
    return payOut(
        login, draft, CardHolder.of(request), CashRecipients.correctionRecipient(request.topUp()));
  }

  /**
   * Only the cashier of a top-up may correct it, because a mistyped amount moves no cash and would
   * otherwise leave two drawers wrong.
   */
  private void requireCorrectable(DeskEntry draft) throws SiteRefusal, LedgerException {
    DeskEntry.TopUpKey key = draft.correctedTopUp();
    if (key == null) {
      return;
    }
    DeskRecord found = desk.tables().find(key.text());
    DeskEntry topUp = found == null ? null : found.entry();
    if (topUp == null
        || topUp.kind() != EntryKind.TOP_UP
        || !topUp.cashier().equals(draft.cashier())
        || !cards.accounts(draft.address(), draft.serial()).contains(topUp.address())
        || draft.units() > queries.correctableUnits(topUp, draft.address(), draft.serial())) {
      throw new SiteRefusal(
          "NOT_CORRECTABLE",
          "you can correct only your own completed top-ups, by at most what is left of them");
    }
  }

  /** Only money that came by bank card may go back to one. */
  private void requireRefundable(DeskEntry draft) throws SiteRefusal, LedgerException {
    if (draft.kind() == EntryKind.CASH_OUT
        && draft.onTerminal() != null
        && draft.units() > queries.terminalUnits(draft.address(), draft.serial(), draft.token())) {
      throw new SiteRefusal(
          "NOT_REFUNDABLE",
          "the card terminal refunds only what this account has topped up there, and only once an upgrade is finalized; pay cash");
    }
  }

  /**
   * A refusal frees the desk for top-ups, but a request that may have emptied a card stays open.
   */
  private void requireCurrentMachine(Requests.Attempt attempt) throws SiteRefusal, IOException {
    try {
      host.ledgerCheck().requireCurrentMachine();
    } catch (SiteRefusal e) {
      if (attempt.isResumed()) {
        throw new IOException(e.getMessage(), e);
      }
      throw e;
    }
  }

  /**
   * Cashiers who have scanned one card at the same time name the same sequence number, so there is
   * one withdrawal, and one of them is granted it.
   */
  private Completed payOut(String login, DeskEntry draft, CardHolder holder, String recipient)
      throws SiteRefusal, LedgerException, IOException {
    Requests.Outcome<DeskRecord> outcome =
        desk.perform(
            draft,
            attempt -> {
              requireCorrectable(draft);
              requireRefundable(draft);
              // A ledger that has lost entries lists withdrawals as payable that may have been
              // paid.
              host.ledgerCheck().requireVerified();
              requireCurrentMachine(attempt);
              if (draft.serial() != null) {
                cards.withdraw(draft, holder, recipient, attempt);
              }
              // Version 1.0 has checked the pickup secret of a request that it left open.
              boolean isMatched = attempt.isResumed() && draft.serial() == null;
              return () -> {
                var _ = desk.authenticate(login);
                requireCorrectable(draft);
                requireRefundable(draft);
                return reserve(
                    draft,
                    withdrawal ->
                        isMatched
                            ? withdrawal.isForDesk()
                            : withdrawal.recipient().equals(recipient));
              };
            });
    return new Completed(outcome.reply().entry(), outcome.isRepeat(), null, null);
  }

  private DeskRecord reserve(DeskEntry draft, Predicate<WithdrawalRecord> isCollected)
      throws SiteRefusal, LedgerException {
    BookedWithdrawal booked = ledger.withdrawals().find(draft.address(), draft.sequenceNumber());
    if (booked != null
        && isCollected.test(booked.withdrawal())
        && booked.withdrawal().token().equals(draft.token())
        && booked.withdrawal().amount() == draft.units()
        && !queries.handedOut(draft.address()).containsKey(draft.sequenceNumber())) {
      DeskRecord record = desk.add(draft);
      if (ledger.payouts().reserve(booked.id(), record.payer())) {
        return record;
      }
      if (booked.reference().equals(record.payer().reference())) {
        ledger.payouts().reassign(booked.id(), record.payer()); // Version 1.0 has granted it.
        return record;
      }
    }
    String message = "do not hand out cash: no payable cash withdrawal matches this request";
    boolean isWrongSecret =
        draft.kind() == EntryKind.CASH_OUT
            && draft.serial() == null
            && booked != null
            && !isCollected.test(booked.withdrawal());
    throw isWrongSecret
        ? SiteRefusal.ofProof("NOT_PAYABLE", message)
        : new SiteRefusal("NOT_PAYABLE", message);
  }

  Completed changeCard(String login, CashierRequest.ChangeCard request)
      throws SiteRefusal, LedgerException, IOException {
    PublicKey wallet = request.kind() == EntryKind.CARD_MOVE ? request.address() : null;
    DeskEntry draft =
        new EntryDraft(request.kind(), request.key(), desk.authenticate(login))
            .address(wallet == null ? "" : Address.format(wallet))
            .serial(request.serial())
            .build();
    Requests.Outcome<DeskRecord> outcome =
        desk.perform(
            draft,
            attempt -> {
              cards.prepareChange(draft, request, attempt);
              return () -> {
                cards.commitChange(draft, request);
                return desk.add(draft);
              };
            });
    return new Completed(outcome.reply().entry(), outcome.isRepeat(), null, null);
  }

  Completed closeShift(String login, CashierRequest.CloseShift request)
      throws SiteRefusal, LedgerException, IOException {
    CashierLogin cashier = desk.authenticate(login);
    DeskEntry draft =
        new EntryDraft(EntryKind.CLOSE_SHIFT, request.key(), cashier)
            .countedUnits(request.countedUnits())
            .terminalUnits(request.terminalUnits(), request.terminalRefundUnits())
            .build();
    Requests.Outcome<DeskRecord> outcome = desk.perform(draft, _ -> () -> desk.add(draft));
    return new Completed(
        outcome.reply().entry(),
        outcome.isRepeat(),
        null,
        desk.drawers().totals(cashier.name(), cashier.token(), outcome.reply().shift()));
  }
}

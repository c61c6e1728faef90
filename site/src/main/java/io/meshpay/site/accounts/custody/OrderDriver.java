package io.meshpay.site.accounts.custody;

import io.meshpay.client.NotPaidException;
import io.meshpay.client.flow.ConflictOutcome;
import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.flow.PaymentOutcome.Refused;
import io.meshpay.client.flow.QueryOutcome.Answered;
import io.meshpay.client.flow.SettlementOutcome;
import io.meshpay.client.flow.UnfreezePlan;
import io.meshpay.client.history.HistoryPager;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.gateway.credit.CreditIssuer;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningContext;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.site.accounts.custody.Outbox.Entry;
import java.io.IOException;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Brings a custodial account's {@link AccountOrders} and the committee in sync. This gateway has
 * signed every order for a valid request, so each is finished if it can be, and a frozen account is
 * thawed by paying them all.
 *
 * <p>Each step queries a quorum and applies the first rule that fits. A step depends only on the
 * rows, that answer and the previous step's refusal, so a crash needs no other recovery.
 *
 * <pre>
 * 1. a used number has no certificate here  -> fetch it; without it, sign nothing
 * 2. a thaw is signed                       -> send it; if it is refused, replace or drop it
 * 3. a certified order is not finished      -> deliver it, and have a withdrawal ended
 * 4. the account is frozen                  -> sign a thaw
 * 5. an order is signed                     -> send it, its rival, or a placeholder
 * 6. an authority holds an unknown order    -> adopt it
 * 7. otherwise the account is in sync
 * </pre>
 */
final class OrderDriver {
  /** An account needs each rule about once, and a lasting refusal must end the attempt. */
  private static final int STEPS_MAX = 12;

  private static final String STALLED =
      "the authorities disagree about it. If this lasts while all are up, run \"meshpay committee change\"";

  private final CustodyContext site;
  private final ClientCalls calls;
  private final AccountOrders orders;
  private final Signer key;
  private final List<Certificate> received = new ArrayList<>();

  OrderDriver(CustodyContext site, AccountOrders orders, Signer key) {
    this.site = site;
    this.orders = orders;
    this.key = key;
    calls = site.calls();
  }

  /**
   * Finishes all orders, which usually takes one query.
   *
   * @return the account's state after exactly those orders
   * @throws IOException if that is not possible now
   */
  Answered synchronize() throws IOException, LedgerException {
    Refused refusal = null;
    for (int step = 0; step < STEPS_MAX; step++) {
      if (!(calls.query(key.publicKey()) instanceof Answered state)) {
        throw noQuorum();
      }
      Order signed = orders.signed();
      ThawOrder thaw = orders.signedThaw();
      Entry last = orders.last(Entry::isCertified);
      long usedBelow = usedBelow(state, signed, thaw);
      if (usedBelow > orders.nextNumber()) {
        catchUp(state, usedBelow);
        refusal = null;
      } else if (thaw != null) {
        refusal = resumeThaw(state, thaw, refusal);
      } else if (last != null
          && (!last.isFinished() || state.nextSequenceNumber() <= last.number())) {
        finish(state, Objects.requireNonNull(last.certificate()));
        refusal = null;
      } else if (state.isFrozen()
          || is(refusal, ErrorCode.SEVERAL_CARRIED, ErrorCode.THAW_PENDING)) {
        signThaw(state, null);
        refusal = null;
      } else if (signed != null) {
        refusal = send(choose(state, signed, refusal));
      } else if (!adoptUnknown(state)) {
        orders.markChecked();
        return state;
      }
    }
    throw blocked(refusal == null ? STALLED : describe(refusal));
  }

  /** A signed order proves that the numbers before it are used, even if a quorum lags. */
  private static long usedBelow(Answered state, @Nullable Order signed, @Nullable ThawOrder thaw) {
    // One of a thaw's transfers may have been executed alone. The thaw still pays the others.
    if (thaw != null && state.nextSequenceNumber() <= thaw.sequenceNumber()) {
      return thaw.thawedSequenceNumber();
    }
    return Math.max(state.nextSequenceNumber(), signed == null ? 0 : signed.sequenceNumber());
  }

  /**
   * Commits all missing certificates or none, because a missing one may be a thaw that has paid the
   * signed order.
   */
  private void catchUp(Answered state, long end) throws IOException, LedgerException {
    long next = orders.nextNumber();
    Order signed = orders.signed();
    List<Certificate> found = fetch(Math.max(0, next - 1), end);
    if (orders.nextNumberWith(found) >= end) {
      boolean isWaiting = signed != null || orders.signedThaw() != null;
      for (Certificate each : List.copyOf(found)) {
        long number = each.order().sequenceNumber();
        if (each instanceof ThawCertificate thaw
            && isWaiting
            && number >= next
            && number <= next + 1) {
          found.addAll(receipts(thaw));
        }
      }
      orders.certify(found, state.nextSequenceNumber());
      return;
    }
    orders.noteGap(end);
    // Authorities vote again for the withdrawal that they hold open, even without its history.
    if (signed == null || signed.sequenceNumber() != next || send(signed) != null) {
      throw new MissingPaymentsException();
    }
  }

  /** Sequence numbers are consecutive, so no authority has to be trusted to omit nothing. */
  private List<Certificate> fetch(long first, long end) throws IOException {
    List<Certificate> found = new ArrayList<>(calls.findSent(key.publicKey(), first, end));
    for (int authority = 0; authority < calls.committee().members().size(); authority++) {
      HistoryQuestion newest =
          new HistoryQuestion(
              key.publicKey(), HistoryRoles.SENT, authority, 0, HistoryQuestion.PAYMENTS_MAX);
      HistoryPager pager = new HistoryPager(calls::history, newest);
      long oldest = Long.MAX_VALUE;
      while (orders.nextNumberWith(found) < end
          && pager.next() instanceof HistoryOutcome.Answered page) {
        long before = oldest;
        for (ExecutedPayment each : page.payments()) {
          long number = each.certificate().order().sequenceNumber();
          oldest = Math.min(oldest, number);
          if (number < end) {
            found.add(each.certificate());
          }
        }
        // A Byzantine authority could repeat the same payments at ever lower positions.
        if (oldest == before || oldest < first) {
          break;
        }
      }
    }
    return found;
  }

  private @Nullable Refused resumeThaw(Answered state, ThawOrder thaw, @Nullable Refused refusal)
      throws IOException, LedgerException {
    if (state.nextSequenceNumber() == thaw.sequenceNumber()
        && is(
            refusal,
            ErrorCode.THAW_INCOMPLETE,
            ErrorCode.CONFLICTING_ORDER,
            ErrorCode.SEVERAL_CARRIED)) {
      orders.drop(thaw); // One order was executed alone, and the account has moved on.
      return null;
    }
    if (is(refusal, ErrorCode.THAW_INCOMPLETE, ErrorCode.THAW_PENDING)) {
      signThaw(state, thaw);
      return null;
    }
    return send(thaw);
  }

  /** Delivering the last certificate also delivers those before it. */
  private void finish(Answered state, Certificate last) throws IOException, LedgerException {
    // An earlier epoch's history may be gone, but no other order can have used a certified number.
    boolean isExecuted =
        state.nextSequenceNumber() == orders.nextNumber()
            && (state.isAgreed() || last.epoch() < calls.committee().epoch());
    if (!isExecuted) {
      deliver(last);
    }
    Entry open =
        orders.last(
            each -> !each.isFinished() && each.certificate() instanceof WithdrawalCertificate);
    if (open == null || !(open.certificate() instanceof WithdrawalCertificate withdrawal)) {
      orders.finish(null);
    } else if (calls.settle(withdrawal, open.details()) instanceof SettlementOutcome.Ended ended) {
      orders.finish(ended.receipt());
    } else {
      throw new IOException(
          "a withdrawal of the held account is not settled yet, and the gateway keeps trying. If"
              + " this lasts, check that it accepts withdrawals at its address in committee.json");
    }
  }

  private void deliver(Certificate certificate) throws IOException {
    PaymentOutcome outcome = calls.deliver(certificate, evidence(orders.recent()));
    if (!(outcome instanceof PaymentOutcome.Confirmed)) {
      throw outcome instanceof Refused refusal ? blocked(describe(refusal)) : noQuorum();
    }
  }

  /**
   * Signs nothing if one of the orders can still be completed alone.
   *
   * @param refused the signed thaw, which omits an order or has lost to another thaw; null if none
   *     is signed
   */
  private void signThaw(Answered state, @Nullable ThawOrder refused)
      throws IOException, LedgerException {
    String change = "it is frozen, and can be thawed only after \"meshpay committee change\"";
    if (!calls.committee().requiresEpochs()) {
      throw blocked(change);
    }
    if (!(conflicts() instanceof ConflictOutcome.Found found)) {
      return;
    }
    UnfreezePlan plan = UnfreezePlan.of(found, orders.signed());
    boolean hasWithdrawal = found.orders().stream().anyMatch(WithdrawalOrder.class::isInstance);
    if (plan.obstacle() == UnfreezePlan.Obstacle.NO_CONFLICT
        || (hasWithdrawal && !state.isFrozen() && plan.adopted() == null)) {
      if (refused != null) {
        orders.drop(refused);
      }
      return;
    }
    if (plan.obstacle() != null) {
      throw blocked(change);
    }
    BigInteger missing = plan.shortfall(state).get(site.token().id());
    if (missing != null) {
      throw blocked(
          "it is frozen, and lacks %s to pay all conflicting orders. Top it up at %s"
              .formatted(site.token().format(missing), Address.format(key.publicKey())));
    }
    List<TransferOrder> listed = plan.orders().isEmpty() ? List.of(placeholder()) : plan.orders();
    ThawOrder thaw =
        plan.adopted() != null
            ? plan.adopted()
            : ThawOrder.signMerged(key, calls.committee().signingContext(), listed);
    if (refused == null) {
      orders.adopt(thaw);
    } else if (plan.adopted() == null
        ? refused.orders().containsAll(listed)
        : thaw.equals(refused)) {
      throw blocked(STALLED); // A second thaw that adds nothing could only split the votes.
    } else {
      orders.replace(refused, thaw);
    }
  }

  /**
   * Returns the order to send under the signed one's number. The votes must not be split, which
   * would freeze the account.
   */
  private Order choose(Answered state, Order signed, @Nullable Refused refusal) throws IOException {
    if (refusal != null && isLasting(refusal) && canReplace(state)) {
      return placeholder();
    }
    Order leading =
        state.pendingOrders().stream()
            .filter(each -> each.sequenceNumber() == signed.sequenceNumber())
            .findFirst()
            .orElse(signed);
    return leading.equals(signed)
            && refusal != null
            && refusal.code() == ErrorCode.CONFLICTING_ORDER
        ? Objects.requireNonNullElse(refusal.conflicting(), signed)
        : leading;
  }

  private boolean canReplace(Answered state) throws IOException {
    return state.balance(site.token().id()).signum() > 0
        && (state.pendingOrders().isEmpty()
            || (calls.committee().requiresEpochs()
                && conflicts() instanceof ConflictOutcome.Found found
                && found.hasQuorumWithout(_ -> true)));
  }

  /**
   * Signs a transfer that uses the next number and moves no money. Its bytes are always the same,
   * so it needs no commit.
   */
  private TransferOrder placeholder() {
    SigningContext context = calls.committee().signingContext();
    return TransferOrder.sign(
        key,
        context,
        new UUID(0, 0),
        key.publicKey(),
        site.token().id(),
        1,
        orders.nextNumber(),
        0);
  }

  /** Returns false if the authorities hold no order that the ledger lacks. */
  private boolean adoptUnknown(Answered state) throws IOException, LedgerException {
    List<Order> held = new ArrayList<>(state.pendingOrders());
    // A query ends with the first quorum, and can miss a lost order that reached only a minority.
    if (orders.mayHaveLostOrder() && calls.committee().requiresEpochs()) {
      if (!(conflicts() instanceof ConflictOutcome.Found found)) {
        return true;
      }
      held.addAll(found.orders());
    }
    held.removeIf(each -> each.sequenceNumber() < orders.nextNumber());
    if (!held.isEmpty()) {
      orders.adopt(held.getFirst());
    }
    return !held.isEmpty();
  }

  /** Sends an order, and commits its certificate. Returns null unless the authorities refuse it. */
  @Nullable Refused send(Order order) throws IOException, LedgerException {
    PaymentOutcome outcome = calls.submit(order, evidence(orders.recent()));
    if (outcome instanceof Refused lag && lag.code() == ErrorCode.SEQUENCE_TOO_HIGH) {
      outcome = calls.submit(order, evidence(site.outbox().since(orders.name(), lag.detail())));
    }
    switch (outcome) {
      case PaymentOutcome.Confirmed(Certificate made, _) -> {
        List<Certificate> all = new ArrayList<>(List.of(made));
        if (made instanceof ThawCertificate thaw) {
          all.addAll(
              calls.findSent(
                  key.publicKey(),
                  thaw.order().thawedSequenceNumber(),
                  thaw.order().sequenceNumber() + 1));
          all.addAll(receipts(thaw));
        }
        orders.certify(all, made.order().sequenceNumber() + 1);
      }
      // A committee change can still drop a thaw that no quorum has executed.
      case PaymentOutcome.Certified made when !(order instanceof ThawOrder) ->
          orders.certify(List.of(made.certificate()), 0);
      case PaymentOutcome.Certified _, PaymentOutcome.NoQuorum _ -> throw noQuorum();
      case Refused refusal -> {
        return refusal;
      }
    }
    return null;
  }

  /**
   * Makes a thaw final, and delivers a certificate for each of its payments, because payees see
   * only those.
   */
  private List<Certificate> receipts(ThawCertificate thaw) throws IOException {
    if (thaw.epoch() < calls.committee().epoch()) {
      return List.of(); // A later committee issues none.
    }
    deliver(thaw);
    List<Certificate> receipts = new ArrayList<>();
    for (TransferOrder each : thaw.order().orders()) {
      if (!thaw.order().isMerged(each)) {
        switch (calls.submit(each, evidence(orders.recent()))) {
          case PaymentOutcome.Confirmed made -> receipts.add(made.certificate());
          case PaymentOutcome.Certified _, PaymentOutcome.NoQuorum _ -> throw noQuorum();
          case Refused _ -> {}
        }
      }
    }
    return List.copyOf(receipts);
  }

  /** Delivers a payment to this account, and keeps it for authorities that lack those funds. */
  PaymentOutcome receive(Certificate payment) throws IOException {
    received.add(payment);
    return calls.deliver(payment);
  }

  private ConflictOutcome conflicts() throws IOException {
    ConflictOutcome outcome = calls.conflicts(key.publicKey(), orders.nextNumber());
    if (outcome instanceof ConflictOutcome.NoQuorum) {
      throw noQuorum();
    }
    return outcome;
  }

  private Evidence evidence(List<Entry> rows) {
    return new HeldCertificates(
        rows.stream().map(Entry::certificate).filter(Objects::nonNull).toList(), received);
  }

  /**
   * Returns whether an order would be refused again, so that a placeholder must take its number.
   */
  static boolean isLasting(Refused refusal) {
    return CreditIssuer.isRefusalOfOrder(
        new NotPaidException(refusal.code().name(), describe(refusal)));
  }

  private static boolean is(@Nullable Refused refusal, ErrorCode... codes) {
    return refusal != null && List.of(codes).contains(refusal.code());
  }

  static String describe(Refused refusal) {
    return "the authorities refuse the order with "
        + refusal.code()
        + ". "
        + refusal.code().advice();
  }

  private static IOException blocked(String why) {
    return new IOException("the held account cannot pay at the moment: " + why);
  }

  static IOException noQuorum() {
    return new IOException("too few authorities responded; check the network and try again");
  }
}

package io.meshpay.client.session;

import io.meshpay.client.flow.AuthorityAnswer;
import io.meshpay.client.flow.ConflictOutcome;
import io.meshpay.client.flow.QueryOutcome;
import io.meshpay.client.flow.UnfreezePlan;
import io.meshpay.client.wallet.PendingOrder;
import io.meshpay.client.wallet.PendingThaw;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds out which payments an unfreeze would pay, and whether it is possible. Signs nothing. */
final class UnfreezePlanner {
  private final Wallet wallet;
  private final SharedDeadlineCalls calls;
  private final WalletReconciler reconciler;
  private final String resumeCommand;

  UnfreezePlanner(
      Wallet wallet, SharedDeadlineCalls calls, WalletReconciler reconciler, String resumeCommand) {
    this.wallet = wallet;
    this.calls = calls;
    this.reconciler = reconciler;
    this.resumeCommand = resumeCommand;
  }

  UnfreezeResult plan() throws IOException, WalletException {
    wallet.checkLedger(calls.committee());
    return switch (calls.query(wallet.account())) {
      case QueryOutcome.NoQuorum none ->
          noQuorum(none.answeredPower(), none.quorum(), none.answers());
      case QueryOutcome.Answered account -> plan(account);
    };
  }

  private UnfreezeResult plan(QueryOutcome.Answered account) throws IOException, WalletException {
    long next = account.nextSequenceNumber();
    PendingThaw stored = wallet.view().thaw();
    if (stored != null && (next > stored.order().thawedSequenceNumber() || isCertified(stored))) {
      return started(stored);
    }
    PendingOrder pending = wallet.pendingOrder();
    if (pending == null) {
      reconciler.importSent(wallet.nextSequenceNumber(), next, next);
    }
    boolean holdsCertificate =
        pending == null ? wallet.nextSequenceNumber() > next : pending.certificate() != null;
    if (stored == null
        && (holdsCertificate || (pending != null && pending.order().sequenceNumber() != next))) {
      return refused(
          "PAYMENT_PENDING",
          "the wallet is not in sync with the committee, and may not need unfreezing; first run: "
              + resumeCommand);
    }
    if (!calls.committee().requiresEpochs()) {
      return account.isFrozen()
          ? refused("UNFREEZE_DISABLED", "the account is frozen, but " + Wording.UNFREEZE_DISABLED)
          : new UnfreezeResult.NotFrozen();
    }
    return switch (calls.conflicts(wallet.account(), next)) {
      case ConflictOutcome.NoQuorum none ->
          noQuorum(none.answeredPower(), none.quorum(), none.answers());
      case ConflictOutcome.Spent _ ->
          stored == null ? new UnfreezeResult.NotFrozen() : started(stored);
      case ConflictOutcome.Found found ->
          plan(
              account,
              found,
              UnfreezePlan.of(found, pending == null ? null : pending.order()),
              stored);
    };
  }

  private UnfreezeResult plan(
      QueryOutcome.Answered account,
      ConflictOutcome.Found found,
      UnfreezePlan plan,
      @Nullable PendingThaw stored) {
    // A second thaw could split the votes, so it is signed only if the first misses a payment.
    if (stored != null
        && plan.adopted() == null
        && stored.order().orders().containsAll(plan.orders())) {
      return started(stored);
    }
    List<WithdrawalOrder> withdrawals =
        found.orders().stream()
            .filter(WithdrawalOrder.class::isInstance)
            .map(WithdrawalOrder.class::cast)
            .sorted(Comparator.comparingInt(Order::token))
            .toList();
    if (!withdrawals.isEmpty() && !account.isFrozen() && plan.adopted() == null) {
      return new UnfreezeResult.NotFrozen(); // One of the orders can still be completed.
    }
    UnfreezePlan.Obstacle obstacle = plan.obstacle();
    if (obstacle != null) {
      return obstructed(obstacle);
    }
    if (stored != null && stored.order().equals(plan.adopted())) {
      return started(stored);
    }
    UnfreezeResult.Planned planned =
        new UnfreezeResult.Planned(
            plan.orders(),
            plan.adopted(),
            false,
            account.isFrozen() || plan.adopted() != null,
            withdrawals);
    List<String> missing = new ArrayList<>();
    if (!calls.committee().issuers().contains(wallet.account())) {
      plan.shortfall(account)
          .forEach((token, units) -> missing.add(Wording.amount(calls.committee(), token, units)));
    }
    return missing.isEmpty()
        ? planned
        : refused(
            ErrorCode.INSUFFICIENT_BALANCE.name(),
            ("unfreezing pays all conflicting payments (%s), and the balance is %s"
                    + " short. Nothing was signed. The account still receives payments: top it"
                    + " up at %s, and unfreeze it again")
                .formatted(
                    Wording.payments(calls.committee(), planned.payments()),
                    String.join(" and ", missing),
                    Address.format(wallet.account())));
  }

  private boolean isCertified(PendingThaw stored) {
    Certificate certificate = stored.certificate();
    return certificate != null && certificate.epoch() == calls.committee().epoch();
  }

  private static UnfreezeResult started(PendingThaw stored) {
    return new UnfreezeResult.Planned(stored.order().orders(), stored.order(), true, true);
  }

  private UnfreezeResult obstructed(UnfreezePlan.Obstacle obstacle) {
    return switch (obstacle) {
      case NO_CONFLICT -> new UnfreezeResult.NotFrozen();
      case NOT_TRANSFERS ->
          refused(
              "WITHDRAWAL_CONFLICT",
              "one of the conflicting orders is a withdrawal, which unfreezing can cancel only after a committee change. Nothing was signed, and the balance is safe. Ask the operator to run \"meshpay committee change\" (it may keep all members); then run: "
                  + Wording.unfreezeCommand(resumeCommand));
      case TOO_MANY_ORDERS ->
          refused(
              "TOO_MANY_ORDERS",
              "more than "
                  + ThawOrder.ORDERS_MAX
                  + " payments conflict, and unfreezing cannot pay that many. Nothing was signed. Ask the operator to run \"meshpay committee change\" while all members are up, which drops orders that cannot have a certificate; then run: "
                  + Wording.unfreezeCommand(resumeCommand));
    };
  }

  private static UnfreezeResult refused(String code, String message) {
    return new UnfreezeResult.Failed(new PaymentResult.Refused(code, message));
  }

  private static UnfreezeResult noQuorum(
      long havePower, long needPower, List<AuthorityAnswer> answers) {
    return new UnfreezeResult.Failed(
        new PaymentResult.NoQuorum(
            havePower, needPower, answers, "nothing was signed; try again later"));
  }
}

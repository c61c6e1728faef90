package io.meshpay.simulator.world;

import io.meshpay.client.flow.SettlementOutcome;
import io.meshpay.client.request.PaymentRequest;
import io.meshpay.client.session.PaymentResult;
import io.meshpay.client.session.RequestPayments;
import io.meshpay.client.session.UnfreezeResult;
import io.meshpay.client.session.WalletSession;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.simulator.engine.SimulatedThread;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.invariant.InvariantChecker;
import io.meshpay.simulator.replica.SimulatedGenesis;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The person who uses a wallet. They make payments and withdrawals, accept receipts, resume
 * interrupted operations, and unfreeze a shared account. What they plan survives a crash.
 */
final class WalletOwner {
  /**
   * A pickup code's hash. Any other recipient gets a random salt, which no seed would reproduce.
   */
  private static final String RECIPIENT = "cash:" + "1".repeat(32);

  private static final long PATIENCE_MICROS = TimeUnit.MINUTES.toMicros(1);

  private static final long THINK_TIME_MICROS = TimeUnit.MILLISECONDS.toMicros(1);

  private final SimulatedWorld world;
  private final String name;
  private final Signer signer;
  private final SplittableRandom random;
  private final boolean isShared;
  private final Deque<PlannedPayment> unpaid = new ArrayDeque<>();
  private final Deque<PlannedWithdrawal> withdrawals = new ArrayDeque<>();

  /** Received receipts that a quorum is not yet known to have confirmed. */
  private final Deque<Certificate> unconfirmedReceipts = new ArrayDeque<>();

  /** Receipts that were accepted offline, and are not shown yet. */
  private final List<Certificate> pocket = new ArrayList<>();

  private final Deque<Certificate> forgeries = new ArrayDeque<>();

  /** The owner starts nothing new until this many changes have begun, in order to race with one. */
  private int awaitedChange;

  /** The wallet of a revoked gateway is given up with its pending payment. */
  private boolean isRevoked;

  /** Whether the account may have been frozen by copies of the wallet that are lost. */
  private boolean mustUnfreeze;

  /** The next payment, if the other device makes it too. */
  private @Nullable PaymentRequest shared;

  private boolean isSharedRequest;

  /** The id of the next order, if it must not be random. */
  private @Nullable UUID orderId;

  private boolean isCancelling;
  private boolean hasFinished;
  private @Nullable SimulatedThread running;

  WalletOwner(SimulatedWorld world, String name, SigningKey key, SplittableRandom random) {
    this.world = world;
    this.name = name;
    this.random = random;
    signer = world.scenario().signatures().signer(key);
    isShared = key == SimulatedGenesis.SHARED_ACCOUNT;
    if (!isShared) {
      world.changes().beforeEveryChange(() -> wakeAfter(ChangeSchedule.raceMicros(random) / 4));
      world.changes().inEveryEpoch(this::onEpoch);
      maybeAwaitChange();
    }
  }

  void plan(List<PlannedPayment> payments, Deque<PlannedWithdrawal> plannedWithdrawals) {
    unpaid.addAll(payments);
    withdrawals.addAll(plannedWithdrawals);
  }

  /** Returns whether another device uses the same account. */
  boolean isShared() {
    return isShared;
  }

  /** Returns whether this is a copy of the wallet of a gateway that pays credits itself. */
  boolean isPassive() {
    return world.has(Fault.REPEATED_CREDITS)
        && world.genesis().committee().issuers().contains(signer.publicKey());
  }

  /** Returns whether all planned operations are complete. */
  boolean hasFinished() {
    return isRevoked
        || (hasFinished
            && !mustUnfreeze
            && unpaid.isEmpty()
            && unconfirmedReceipts.isEmpty()
            && pocket.isEmpty());
  }

  /** A power cut may undo the wallet's last write, so only the next start can tell what is left. */
  void onWalletStopped() {
    hasFinished = false;
  }

  /** Pays a request, or else makes a plain payment with its id. */
  void payNow(PaymentRequest request, boolean isRequest) {
    shared = request;
    isSharedRequest = isRequest;
    payNow(new PlannedPayment(request.payee(), request.token(), request.amount()));
  }

  @Nullable UUID orderId() {
    return orderId;
  }

  void unfreezeNow() {
    mustUnfreeze = true;
    wakeAfter(0);
  }

  void payNow(PlannedPayment payment) {
    unpaid.add(payment);
    wakeAfter(0);
  }

  /**
   * Takes a receipt without asking the committee, and shows it in a later epoch, if there is one.
   */
  void acceptOffline(Certificate receipt) {
    if (world.changes().areComplete()) {
      accept(receipt);
    } else {
      pocket.add(receipt);
    }
  }

  private void accept(Certificate receipt) {
    unconfirmedReceipts.add(receipt);
    if (hasFinished) {
      wakeAfter(world.pauseMicros(THINK_TIME_MICROS, random));
    }
  }

  /** Hands over a receipt that was forged with retired keys. */
  void offerForgery(Certificate forged) {
    forgeries.add(forged);
    wakeAfter(0);
  }

  private void onEpoch(SimulatedEpoch epoch) {
    if (world.changes().areComplete() || random.nextBoolean()) {
      pocket.forEach(this::accept);
      pocket.clear();
    }
    List<Token> tokens = epoch.committee().tokens();
    boolean isGateway = epoch.committee().issuers().contains(signer.publicKey());
    if (isGateway && !isPassive() && tokens.size() > world.genesis().committee().tokens().size()) {
      payNow(
          new PlannedPayment(world.genesis().wallets().getLast().publicKey(), tokens.getLast(), 1));
    }
  }

  private void maybeAwaitChange() {
    ChangeSchedule changes = world.changes();
    if (!isShared && changes.begun() < changes.count() && random.nextBoolean()) {
      awaitedChange = changes.begun() + 1;
    }
  }

  private void wakeAfter(long micros) {
    world
        .scheduler()
        .after(
            micros,
            () -> {
              if (running != null) {
                running.wake();
              }
            });
  }

  /** Uses the wallet until the process ends. */
  void use(SimulatedThread thread, Wallet wallet, WalletSession session)
      throws IOException, WalletException, InterruptedException {
    running = thread;
    while (!isRevoked) {
      boolean isWithdrawing = wallet.openWithdrawal() != null;
      boolean isPending =
          wallet.pendingOrder() != null || (isShared && wallet.view().thaw() != null);
      hasFinished =
          unpaid.isEmpty()
              && withdrawals.isEmpty()
              && !isWithdrawing
              && !isPending
              && !mustUnfreeze
              && wallet.unconfirmedFrom() == null;
      if (hasFinished && unconfirmedReceipts.isEmpty() && forgeries.isEmpty()) {
        thread.sleepUntilWoken();
      } else {
        thread.sleepUntilWoken(world.pauseMicros(THINK_TIME_MICROS, random));
      }
      hasFinished &= unpaid.isEmpty();
      boolean hasStartedAll = unpaid.isEmpty() && withdrawals.isEmpty();
      if (isPending || (hasStartedAll && (!hasFinished || mustUnfreeze) && !isWithdrawing)) {
        PaymentResult result = session.resume();
        onResult("resumes", result);
        isRevoked |=
            result instanceof PaymentResult.Refused refused
                && refused.code().equals(ErrorCode.UNKNOWN_GATEWAY.name())
                && isRevokedGateway(session.committee());
        if (isShared
            && (mustUnfreeze || wallet.pendingOrder() != null || wallet.view().thaw() != null)) {
          unfreeze(session);
        }
      } else if (!forgeries.isEmpty()) {
        refuseForgery(session, forgeries.remove());
      } else if (awaitedChange > world.changes().begun() && !hasFinished) {
        thread.sleepUntilWoken();
      } else {
        takeNextStep(session, wallet, isWithdrawing);
      }
    }
    while (true) {
      thread.sleepUntilWoken();
    }
  }

  private boolean isRevokedGateway(Committee committee) {
    int gateway = committee.issuers().indexOf(signer.publicKey());
    return gateway >= 0 && committee.isRetired(gateway);
  }

  private void takeNextStep(WalletSession session, Wallet wallet, boolean isWithdrawing)
      throws IOException, WalletException {
    if (isWithdrawing && (unpaid.isEmpty() || random.nextBoolean())) {
      settle(session);
    } else if (!isWithdrawing
        && !withdrawals.isEmpty()
        && (unpaid.isEmpty() || random.nextBoolean())) {
      withdraw(session, wallet, withdrawals.remove());
      maybeAwaitChange();
    } else if (!unconfirmedReceipts.isEmpty() && !isShared) {
      receive(session);
    } else if (!unpaid.isEmpty()) {
      pay(session, wallet, unpaid.remove());
      maybeAwaitChange();
    }
  }

  private void pay(WalletSession session, Wallet wallet, PlannedPayment payment)
      throws IOException, WalletException {
    Token token = payment.token();
    if (session.committee().token(token.id()) == null) {
      var _ = session.query(); // Follows the chain, as "wallet pay" does for an unknown token.
      unpaid.addFirst(payment);
      return;
    }
    PaymentRequest request = shared;
    shared = null;
    orderId = request == null ? null : request.orderId();
    PaymentResult result =
        request != null && isSharedRequest
            ? new RequestPayments(wallet, session.committee(), session)
                .pay(signer, request)
                .payment()
            : session.pay(signer, payment.payee(), token.id(), payment.amount());
    onResult("pays " + payment.amount() + " " + token.symbol(), result);
    if (result instanceof PaymentResult.NoQuorum && wallet.pending() == null && !isShared) {
      unpaid.addFirst(payment); // Nothing was signed.
    }
  }

  private void withdraw(WalletSession session, Wallet wallet, PlannedWithdrawal wanted)
      throws IOException, WalletException {
    Token token = wanted.token();
    long startedMicros = world.scheduler().nowMicros();
    PaymentResult result =
        session.withdraw(signer, RECIPIENT, token.id(), wanted.amount(), wanted.validMicros());
    onResult("withdraws " + wanted.amount() + " " + token.symbol(), result);
    if (wallet.pendingOrder() != null && world.refusesWithdrawalsSince(startedMicros)) {
      throw Invariant.WALLET_USABLE.violation(
          name + " has signed a withdrawal although the authorities were partitioned");
    }
    isCancelling = wanted.isCancelled();
    if (result instanceof PaymentResult.NoQuorum && wallet.pendingOrder() == null) {
      withdrawals.addFirst(wanted); // Nothing was signed.
    }
  }

  private void settle(WalletSession session) throws IOException, WalletException {
    SettlementOutcome outcome = isCancelling ? session.cancel(signer) : session.settle();
    if (outcome != null && world.trace().isEnabled()) {
      trace("finishes its withdrawal: " + SimulatorMessages.describe(outcome));
    }
  }

  private void unfreeze(WalletSession session) throws IOException, WalletException {
    UnfreezeResult result = session.planUnfreeze();
    if (result instanceof UnfreezeResult.Planned plan
        && (plan.isFrozen() || random.nextInt(4) == 0 || hasLostPatience())) {
      result = session.unfreeze(signer, plan);
    }
    // A crash may have hidden the end of the thaw.
    mustUnfreeze &=
        !(result instanceof UnfreezeResult.NotFrozen)
            || world.checker().thawOf(new InvariantChecker.OrderNumber(signer.publicKey(), 0))
                == null;
    if (world.trace().isEnabled()) {
      trace(
          "unfreezes: "
              + (result instanceof UnfreezeResult.Failed(PaymentResult reason)
                  ? SimulatorMessages.describe(reason)
                  : result.getClass().getSimpleName()));
    }
    long carried =
        world.epoch().start().carried().stream()
            .filter(order -> order.payer().equals(signer.publicKey()))
            .count();
    mustUnfreeze &= carried > 1 && !(result instanceof UnfreezeResult.Unfrozen);
    if (result instanceof UnfreezeResult.Unfrozen done) {
      done.orders().forEach(world.checker()::promised);
      done.receipts().forEach(this::handToPayee);
    }
  }

  /**
   * Split votes and a silent faulty authority block an account that is not provably frozen. Only an
   * unfreeze ends that, so the end of a run must not depend on chance.
   */
  private boolean hasLostPatience() {
    return !world.isInFaultPhase() && world.microsSinceFaultPhase() > PATIENCE_MICROS;
  }

  private void receive(WalletSession session) throws IOException, WalletException {
    Certificate receipt = unconfirmedReceipts.getFirst();
    PaymentResult result = session.receive(receipt);
    trace("accepts a receipt", result);
    if (result instanceof PaymentResult.Refused refused
        && !refused.code().equals("ALREADY_RECEIVED")) {
      throw Invariant.CERTIFICATE_PAID.violation(
          "%s rejects the genuine receipt of %s: %s"
              .formatted(name, SimulatorMessages.describe(receipt.order()), refused.message()));
    }
    if (result instanceof PaymentResult.Confirmed
        || result instanceof PaymentResult.Refused
        || world.changes().lacksHistoryOf(receipt)) {
      unconfirmedReceipts.remove(receipt);
    }
  }

  private void refuseForgery(WalletSession session, Certificate forged)
      throws IOException, WalletException {
    PaymentResult result = session.receive(forged);
    if (result instanceof PaymentResult.Confirmed || result instanceof PaymentResult.Certified) {
      throw Invariant.ACCOUNTED.violation(
          name + " accepts a forged receipt of " + SimulatorMessages.describe(forged.order()));
    }
  }

  /** Traces the result and hands any receipt to the payee. */
  private void onResult(String what, PaymentResult result) {
    trace(what, result);
    switch (result) {
      case PaymentResult.Confirmed paid -> handToPayee(paid.certificate());
      case PaymentResult.Certified paid -> handToPayee(paid.certificate());
      case PaymentResult.NothingPending _, PaymentResult.Refused _, PaymentResult.NoQuorum _ -> {}
    }
  }

  private void handToPayee(Certificate receipt) {
    world.checker().certified(receipt);
    WalletNode payee = world.payee(receipt);
    if (payee == null || !receipt.order().payer().equals(signer.publicKey())) {
      return;
    }
    if (world.has(Fault.HIDDEN_CERTIFICATES) && random.nextInt(4) == 0) {
      payee.owner().acceptOffline(receipt);
    } else {
      payee.owner().accept(receipt);
    }
  }

  private void trace(String what, PaymentResult result) {
    if (world.trace().isEnabled()) {
      trace(what + ": " + SimulatorMessages.describe(result));
    }
  }

  private void trace(String what) {
    world.trace().log(name, what);
  }
}

package io.meshpay.simulator;

import io.meshpay.client.flow.AnswerCheck;
import io.meshpay.client.flow.Flow;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.SettlementOutcome;
import io.meshpay.client.net.FlowRunner;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.session.PaymentResult;
import io.meshpay.client.session.WalletSession;
import io.meshpay.client.wallet.SimulatedWalletStorage;
import io.meshpay.client.wallet.SimulatedWalletStorage.KilledError;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.crypto.VerifiedSignatures;
import io.meshpay.simulator.Network.Node;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A wallet and its owner: the product's session, wallet file and payment flows. He pays others,
 * takes in their receipts, and finishes whatever was interrupted.
 */
final class WalletNode implements Node {
  private static final int SIGNATURES_REMEMBERED = 64;
  private static final long THOUGHT_MICROS = TimeUnit.MILLISECONDS.toMicros(1);

  /** A wallet's process from its start to its end. */
  private static final class Life {
    final FlowRunner runner;
    final Person owner;
    long wakeAtMicros = Flow.NEVER;

    Life(FlowRunner runner, Person owner) {
      this.runner = runner;
      this.owner = owner;
    }
  }

  private final World world;
  private final int index;
  private final SplittableRandom random;
  private final Timeline.Clock clock;
  private final Signer signer;
  private final SimulatedWalletStorage storage;

  /** Receipts that he was shown, and of which he doesn't know that a quorum has them. */
  private final Deque<Certificate> shown = new ArrayDeque<>();

  private final Deque<PlannedPayment> unpaid;

  private final Deque<PlannedWithdrawal> withdrawals;

  private boolean isRegretting;
  private boolean hasFinished;
  private @Nullable Life life;

  WalletNode(World world, int index) throws IOException, WalletException {
    this.world = world;
    this.index = index;
    random = world.chance().of(name());
    clock = world.timeline().new Clock();
    unpaid =
        new ArrayDeque<>(
            PlannedPayment.of(world.scenario(), world.founding(), world.chance(), index));
    withdrawals = PlannedWithdrawal.of(world, index);
    SigningKey key = world.founding().wallets().get(index);
    signer = world.scenario().signatures().signer(key);
    storage = new SimulatedWalletStorage(random.split());
    Wallet.create(storage, key, null);
  }

  @Override
  public String name() {
    return "wallet-" + (index + 1);
  }

  @Override
  public int id() {
    return world.authorities().size() + index;
  }

  Timeline.Clock clock() {
    return clock;
  }

  /** Whether all that he wanted to do is done. */
  boolean hasFinished() {
    return hasFinished && shown.isEmpty();
  }

  /** Opens his wallet, once he has {@linkplain #end ended}. */
  Wallet open() throws IOException, WalletException {
    storage.startAgain();
    return Wallet.open(storage);
  }

  void start() {
    Committee committee = world.founding().committee();
    SignatureVerifier verifier = world.scenario().signatures().verifier();
    CertificateCheck check =
        new CertificateCheck(committee, verifier, new VerifiedSignatures(SIGNATURES_REMEMBERED));
    FlowRunner runner =
        new FlowRunner(
            committee,
            AnswerCheck.of(check),
            new FlowRunner.Setup(world.timeline()::nowMicros, random.nextLong())
                .withThrift(random.nextBoolean()),
            this::send);
    Person owner =
        new Person(world.timeline(), person -> live(person, runner, verifier), new Owner());
    Life born = new Life(runner, owner);
    life = born;
    owner.start();
  }

  private void send(int authority, DirectBuffer buffer, int length, boolean overStream) {
    if (life == null) {
      return;
    }
    byte[] message = new byte[length];
    buffer.getBytes(0, message);
    world.witness().asked(message);
    world.network().send(this, world.host(authority), message);
  }

  /** Ends the process that the wallet is open in. */
  void end() {
    Life ending = life;
    if (ending != null) {
      life = null;
      storage.kill();
      ending.owner.end();
    }
  }

  /** Has the process end, now or in the middle of what it does next. */
  void kill() {
    switch (random.nextInt(3)) {
      case 0 -> endForNow("is killed");
      case 1 -> {
        storage.crash();
        endForNow("loses its power");
      }
      default -> storage.killAfter(1 + random.nextInt(10));
    }
  }

  /** Has its disk fail once, or be full for now. */
  void troubleDisk() {
    if (random.nextBoolean()) {
      storage.failAfter(random.nextInt(10));
    } else {
      storage.fill();
      world
          .timeline()
          .after(Chance.spread(THOUGHT_MICROS, world.pauseMicrosMax(), random), this::mend);
    }
  }

  /** There is room on its disk. */
  void mend() {
    storage.limit(Long.MAX_VALUE);
  }

  /** The process ends; the wallet is opened again after a while. */
  private void endForNow(String why) {
    if (life != null) {
      tell(why);
      end();
      world
          .timeline()
          .after(Chance.spread(THOUGHT_MICROS, world.pauseMicrosMax(), random), this::start);
    }
  }

  @Override
  public void receive(Node from, byte[] message) {
    // For a client a gateway's place is behind the authorities.
    int node = from == world.gateway() ? world.authorities().size() : from.id();
    step(runner -> runner.onFrame(node, new UnsafeBuffer(message), 0, message.length));
  }

  /** An authority can be reached again. */
  void reaches(AuthorityNode authority) {
    step(runner -> runner.onReachable(authority.id()));
  }

  /** Something comes to its event loop, where it may be killed while it writes. */
  private void step(Consumer<FlowRunner> what) {
    Life living = life;
    if (living != null) {
      try {
        what.accept(living.runner);
        planWake();
      } catch (KilledError killed) {
        endForNow("is killed while it writes");
      }
    }
  }

  private void planWake() {
    Life living = life;
    long dueMicros = living == null ? Flow.NEVER : living.runner.wakeAtMicros();
    if (living != null && dueMicros < living.wakeAtMicros) {
      living.wakeAtMicros = dueMicros;
      world
          .timeline()
          .after(dueMicros - world.timeline().nowMicros(), () -> wake(living, dueMicros));
    }
  }

  private void wake(Life living, long dueMicros) {
    if (life == living && living.wakeAtMicros == dueMicros) {
      living.wakeAtMicros = Flow.NEVER;
      step(FlowRunner::onTime);
    }
  }

  private final class Owner implements Person.Observer {
    @Override
    public void waits() {
      planWake();
    }

    /** Whoever sees a command fail calls it again. */
    @Override
    public void ended(@Nullable Throwable why) {
      switch (why) {
        case KilledError _ -> endForNow("is killed while it writes");
        case IOException failed -> endForNow("fails: " + failed.getMessage());
        case WalletException failed -> endForNow("refuses: " + failed.getMessage());
        case null -> throw new IllegalStateException("owners never end by themselves");
        default -> throw Rule.NO_EXCEPTION.broken(name() + ": " + why, why);
      }
    }
  }

  private void live(Person owner, FlowRunner runner, SignatureVerifier verifier)
      throws IOException, WalletException, InterruptedException {
    try (Wallet wallet = open()) {
      ClientCalls calls =
          new ClientCalls(
              runner,
              FlowSettings.DEFAULT,
              world.timeline()::nowMicros,
              owner,
              ClientCalls.ProgressDisplay.NONE);
      WalletSession session =
          new WalletSession(wallet, calls, verifier, clock::epochMicros, this::orderId, "resume");
      while (true) {
        boolean isWithdrawing = wallet.openWithdrawal() != null;
        boolean hasAsked = unpaid.isEmpty() && withdrawals.isEmpty();
        hasFinished =
            hasAsked
                && !isWithdrawing
                && wallet.pendingOrder() == null
                && wallet.unconfirmedFrom() == null;
        owner.sleep(Chance.spread(THOUGHT_MICROS, world.pauseMicrosMax(), random));
        if (wallet.pendingOrder() != null || (hasAsked && !hasFinished && !isWithdrawing)) {
          done("resumes", session.resume());
        } else if (isWithdrawing && (unpaid.isEmpty() || random.nextBoolean())) {
          settle(session);
        } else if (!isWithdrawing
            && !withdrawals.isEmpty()
            && (unpaid.isEmpty() || random.nextBoolean())) {
          withdraw(session, wallet, withdrawals.remove());
        } else if (!shown.isEmpty()) {
          receive(session);
        } else if (!unpaid.isEmpty()) {
          pay(session, wallet, unpaid.remove());
        }
      }
    }
  }

  private UUID orderId() {
    return new UUID(random.nextLong(), random.nextLong());
  }

  private void pay(WalletSession session, Wallet wallet, PlannedPayment payment)
      throws IOException, WalletException {
    Token token = payment.token();
    PaymentResult result = session.pay(signer, payment.payee(), token.id(), payment.amount());
    done("pays " + payment.amount() + " " + token.symbol(), result);
    if (result instanceof PaymentResult.NoQuorum && wallet.pending() == null) {
      unpaid.addFirst(payment); // Nothing was signed.
    }
  }

  private void withdraw(WalletSession session, Wallet wallet, PlannedWithdrawal wanted)
      throws IOException, WalletException {
    Token token = wanted.token();
    PaymentResult result =
        session.withdraw(signer, "bank", token.id(), wanted.amount(), wanted.validMicros());
    done("withdraws " + wanted.amount() + " " + token.symbol(), result);
    isRegretting = wanted.isRegretted();
    if (result instanceof PaymentResult.NoQuorum && wallet.pendingOrder() == null) {
      withdrawals.addFirst(wanted); // Nothing was signed.
    }
  }

  private void settle(WalletSession session) throws IOException, WalletException {
    SettlementOutcome outcome = isRegretting ? session.cancel(signer) : session.settle();
    if (outcome != null && world.story().isRead()) {
      tell("has its withdrawal ended: " + Messages.describe(outcome));
    }
  }

  private void receive(WalletSession session) throws IOException, WalletException {
    Certificate receipt = shown.getFirst();
    PaymentResult result = session.receive(receipt);
    done("takes in a receipt", result);
    if (result instanceof PaymentResult.Confirmed || result instanceof PaymentResult.Refused) {
      shown.remove(receipt);
    }
  }

  /** Shows the receipt to whom it is for. */
  private void done(String what, PaymentResult result) {
    if (world.story().isRead()) {
      tell(what + ": " + Messages.describe(result));
    }
    switch (result) {
      case PaymentResult.Confirmed paid -> show(paid.certificate());
      case PaymentResult.Certified paid -> show(paid.certificate());
      case PaymentResult.NothingPending _, PaymentResult.Refused _, PaymentResult.NoQuorum _ -> {}
    }
  }

  private void show(Certificate receipt) {
    world.witness().certified(receipt);
    WalletNode payee = world.payee(receipt);
    if (payee != null && receipt.order().payer().equals(signer.publicKey())) {
      payee.shown.add(receipt);
    }
  }

  private void tell(String what) {
    world.story().tell(name(), what);
  }
}

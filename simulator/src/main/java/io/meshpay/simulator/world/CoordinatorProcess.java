package io.meshpay.simulator.world;

import static java.util.Objects.requireNonNull;

import io.meshpay.authority.change.coordinator.ChangeCoordinator;
import io.meshpay.authority.change.coordinator.ChangeFailedException;
import io.meshpay.authority.change.coordinator.ChangeOutcome;
import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.net.PaymentListener;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.message.Command;
import io.meshpay.core.change.net.ChangeNetwork;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.ChangeRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.simulator.engine.SignatureMode;
import io.meshpay.simulator.engine.SimulatedThread;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One run of {@code committee change apply}: the production coordinator on a simulated thread. */
final class CoordinatorProcess implements Node, ChangeNetwork {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final SimulatedWorld world;
  private final Node operator;
  private final SplittableRandom random;
  private final MemberDialer dialer;
  private final Queue<Reply> replies = new ArrayDeque<>();
  private final ChangeMessages sent = new ChangeMessages();
  private final SimulatedEpoch epoch;
  private final ClientProcess process;
  private final Consumer<Result> onEnd;

  /** The process is killed when it has sent this many more requests. */
  private int requestsLeft = Integer.MAX_VALUE;

  private boolean turnsByzantine;
  private Command.@Nullable Stop stop;
  private @Nullable SimulatedThread thread;
  private boolean isEnded;

  /** How a process has ended. */
  enum Result {
    APPLIED,
    KILLED,
    SUPERSEDED,
    FAILED
  }

  CoordinatorProcess(
      SimulatedWorld world,
      Node operator,
      ChangePlan plan,
      SplittableRandom random,
      Consumer<Result> onEnd) {
    this.world = world;
    this.operator = operator;
    this.random = random;
    this.onEnd = onEnd;
    dialer = new MemberDialer(world, this);
    epoch = world.epoch(plan.epoch());
    Committee base = epoch.committee();
    process =
        new ClientProcess(
            world,
            this,
            base,
            random,
            (running, _) -> apply(running, base, plan),
            this::onExit,
            null);
  }

  @Override
  public String name() {
    return operator.name();
  }

  @Override
  public int id() {
    return operator.id();
  }

  void killAfter(int requests) {
    requestsLeft = requests;
  }

  /** Lets a {@link ByzantineCoordinator} take over when the reports are complete. */
  void turnByzantine() {
    turnsByzantine = true;
  }

  void start() {
    process.start();
  }

  void end() {
    isEnded = true;
    process.end();
  }

  private void apply(SimulatedThread running, Committee base, ChangePlan plan)
      throws InvalidChangeException, ChangeFailedException, InterruptedException {
    thread = running;
    SignatureMode signatures = world.scenario().signatures();
    ChangeOutcome outcome =
        new ChangeCoordinator(
                base,
                plan,
                this,
                signatures.verifier(),
                random,
                (step, detail) -> trace(step + ": " + detail))
            .apply(world.signerOf(plan.coordinator()), TIMEOUT);
    world.changes().checkLink(outcome.next());
    if (random.nextBoolean()) {
      process.flows().adopt(outcome.next());
      for (Order order : outcome.opening().loneOrders()) {
        finish(order, running);
      }
    }
  }

  private void finish(Order order, SimulatedThread running) throws InterruptedException {
    CompletableFuture<Void> done = new CompletableFuture<>();
    PaymentListener listener =
        new PaymentListener() {
          @Override
          public void onCertified(Certificate certificate) {
            world.checker().certified(certificate);
          }

          @Override
          public void onOutcome(PaymentOutcome outcome) {
            done.complete(null);
          }

          @Override
          public void onFailed(Exception failure) {
            throw Invariant.NO_EXCEPTION.violation(name() + ": " + failure, failure);
          }
        };
    if (order instanceof WithdrawalOrder withdrawal) {
      process.flows().withdraw(withdrawal, Evidence.NONE, FlowSettings.DEFAULT, listener);
    } else {
      process.flows().pay((TransferOrder) order, Evidence.NONE, FlowSettings.DEFAULT, listener);
    }
    running.await(done, Long.MAX_VALUE);
  }

  private void onExit(@Nullable Throwable why) {
    switch (why) {
      case null -> ended(Result.APPLIED, "has applied the change");
      case ChangeFailedException failed ->
          ended(
              failed.reason() == ChangeFailedException.Reason.SUPERSEDED
                  ? Result.SUPERSEDED
                  : Result.FAILED,
              failed.getMessage());
      case Invariant.ViolationException broken -> throw broken;
      default -> throw Invariant.NO_EXCEPTION.violation(name() + ": " + why, why);
    }
  }

  private void ended(Result result, @Nullable String detail) {
    if (!isEnded) {
      end();
      trace(result + ": " + detail);
      onEnd.accept(result);
    }
  }

  @Override
  public void send(AuthorityMember to, Message.Request request) {
    if (requestsLeft > 0 && request instanceof ChangeRequest change) {
      observe(sent.assemble(change));
    }
    requestsLeft--;
    if (requestsLeft == 0) {
      world.scheduler().after(0, () -> ended(Result.KILLED, "is killed"));
    } else if (requestsLeft > 0 && !isEnded) {
      dialer.send(to, request);
    }
  }

  private void observe(@Nullable Command command) {
    if (command instanceof Command.Reconcile || command instanceof Command.Propose) {
      loseNewMembers(requireNonNull(stop).mandate().plan(), command instanceof Command.Propose);
    }
    switch (command) {
      case Command.Stop sending -> stop = sending;
      case Command.Seal seal -> epoch.seals().onSealCommand(seal.quorum());
      case Command.Propose propose when turnsByzantine -> {
        new ByzantineCoordinator(world, requireNonNull(stop), random.split())
            .start(propose.reports());
        killAfter(1);
      }
      case null, default -> {}
    }
  }

  private void loseNewMembers(ChangePlan plan, boolean isProposing) {
    ChangeSchedule changes = world.changes();
    if (changes.mayLoseNewMembers()
        && random.nextInt(8) == 0
        && changes.destroyNewMembers(plan)
        && random.nextBoolean()) {
      killAfter(1);
    }
    if (isProposing) {
      changes.proposed(plan.id());
    }
  }

  @Override
  public long nowMicros() {
    return world.scheduler().nowMicros();
  }

  @Override
  public @Nullable Reply receive(long deadlineMicros) throws InterruptedException {
    if (replies.isEmpty() && deadlineMicros > nowMicros()) {
      requireNonNull(thread).sleepUntilWoken(deadlineMicros - nowMicros());
    }
    return replies.poll();
  }

  @Override
  public void receive(Node from, byte[] message) {
    if (isEnded
        || !(SimulatorMessages.decodeOrNull(message) instanceof Message.Response response)) {
      return;
    }
    AuthorityMember member = dialer.askedFor(from, response);
    if (member == null) {
      process.receive(from, message);
    } else {
      replies.add(new Reply(member, response));
      requireNonNull(thread).wake();
    }
  }

  private void trace(String what) {
    world.trace().log(name(), what);
  }
}

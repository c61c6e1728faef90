package io.meshpay.simulator.world;

import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.simulator.world.SimulatedNetwork.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An operator who plans changes, collects the approvals, and repeats {@code apply} until the run
 * has had all its changes. After the fault phase, only the first attempt at each change meets a
 * second operator or a faulty coordinator.
 */
final class OperatorNode implements Node {
  private static final long PAUSE_MICROS = TimeUnit.MILLISECONDS.toMicros(20);

  /** About the number of requests that a change of four members takes. */
  private static final int REQUESTS_PER_CHANGE = 50;

  /** After this many failures, the operator writes a plan without the faulty members. */
  private static final int FAILURES_PER_PLAN = 2;

  private final SimulatedWorld world;
  private final int index;
  private final SplittableRandom random;
  private final List<CoordinatorProcess> processes = new ArrayList<>();
  private @Nullable ChangePlan plan;
  private long attemptedEpoch;
  private int failures;
  private boolean isBusy;

  OperatorNode(SimulatedWorld world, int index, SplittableRandom random) {
    this.world = world;
    this.index = index;
    this.random = random;
  }

  @Override
  public String name() {
    return "operator-" + (index + 1);
  }

  @Override
  public int id() {
    return world.topology().operatorId(index);
  }

  /** Responses go to the process that sent the request. */
  @Override
  public void receive(Node from, byte[] message) {}

  void start() {
    if (index == 0) {
      world.changes().inEveryEpoch(_ -> attemptAfter(world.pauseMicros(PAUSE_MICROS, random)));
    } else {
      world.changes().beforeEveryChange(() -> attemptAfter(ChangeSchedule.raceMicros(random)));
    }
  }

  private void attemptAfter(long micros) {
    world.scheduler().after(micros, this::attempt);
  }

  private void attempt() {
    if (isBusy || world.changes().areComplete() || (index > 0 && !mayMisbehave())) {
      return;
    }
    if (world.awaitsFirstBatch()) {
      attemptAfter(world.pauseMicros(PAUSE_MICROS, random));
      return;
    }
    SimulatedEpoch base = world.epoch();
    ChangePlan current = plan;
    if (current == null
        || current.epoch() != base.committee().epoch()
        || failures >= FAILURES_PER_PLAN) {
      current = newPlan(base);
    }
    if (!collectApprovals(base, current)) {
      attemptAfter(world.pauseMicros(PAUSE_MICROS, random) / 2);
      return;
    }
    isBusy = true;
    world.changes().begin();
    ChangePlan applied = current;
    world.scheduler().after(ChangeSchedule.raceMicros(random) / 4, () -> apply(applied));
  }

  /** Returns whether to apply the plan now. That is sometimes too early. */
  private boolean collectApprovals(SimulatedEpoch base, ChangePlan current) {
    boolean isComplete = true;
    for (AuthorityHost host : base.members()) {
      boolean continues = current.continues(host.name());
      if (continues && host.isDestroyed()) {
        failures = FAILURES_PER_PLAN;
      }
      // A leaving member need not approve.
      if (continues || !world.isInFaultPhase() || random.nextInt(8) != 0) {
        isComplete &= host.approve(base, current) || (!continues && host.isDestroyed());
      }
    }
    return isComplete || random.nextInt(16) == 0;
  }

  private ChangePlan newPlan(SimulatedEpoch base) {
    // Operators who plan at the same time can choose the same serial.
    long highest = world.changes().highestSerial();
    long serial = index > 0 && random.nextBoolean() ? Math.max(1, highest) : highest + 1;
    ChangePlan written =
        new ChangePlanner(world, random)
            .plan(
                serial,
                world.keys().fresh().publicKey(),
                failures >= FAILURES_PER_PLAN || random.nextInt(4) == 0);
    plan = written;
    failures = 0;
    if (world.trace().isEnabled()) {
      world.trace().log(name(), "plans #" + serial + " " + written.describe(base.committee()));
    }
    return written;
  }

  private void apply(ChangePlan applied) {
    CoordinatorProcess process =
        new CoordinatorProcess(world, this, applied, random.split(), this::onEnd);
    processes.add(process);
    if (mayMisbehave() && world.has(Fault.COORDINATOR_KILL) && random.nextBoolean()) {
      process.killAfter(1 + random.nextInt(REQUESTS_PER_CHANGE));
    }
    if (mayMisbehave() && world.has(Fault.TWO_OPENINGS) && random.nextBoolean()) {
      process.turnByzantine();
    }
    attemptedEpoch = applied.epoch();
    process.start();
  }

  private boolean mayMisbehave() {
    return world.isInFaultPhase() || attemptedEpoch < world.epoch().committee().epoch();
  }

  private void onEnd(CoordinatorProcess.Result result) {
    isBusy = false;
    switch (result) {
      case APPLIED -> failures = 0;
      case FAILED -> failures++;
      case SUPERSEDED -> plan = null;
      case KILLED -> plan = random.nextInt(3) == 0 ? null : plan; // It has lost its key.
    }
    // The second operator gives way at some point, as two people who talk to each other would.
    if (index == 0 || random.nextBoolean()) {
      attemptAfter(world.pauseMicros(PAUSE_MICROS, random));
    }
  }

  String describe() {
    return name() + (isBusy ? " is applying" : " has failed " + failures + " times");
  }

  void end() {
    processes.forEach(CoordinatorProcess::end);
  }
}

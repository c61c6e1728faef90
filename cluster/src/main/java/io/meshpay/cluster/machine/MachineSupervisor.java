package io.meshpay.cluster.machine;

import io.meshpay.authority.Authority;
import io.meshpay.authority.EpochContext;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.authority.state.ServiceState.Current;
import io.meshpay.cluster.replica.Replica;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The periodic work of a machine: it polls the others, lets the replicas start once they accept its
 * data, tracks the leaders, and publishes its state.
 */
final class MachineSupervisor {
  private static final Logger LOG = LoggerFactory.getLogger(Authority.class);
  private static final long STEP_MILLIS = 25;
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long COUNT_NANOS = TimeUnit.SECONDS.toNanos(2);
  private static final long REMINDER_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** The objects that the supervisor drives. */
  record Parts(
      MachineStorage storage,
      RunLog runs,
      PeerMonitor peers,
      MachineShards shards,
      Admission admission,
      ConsistencyCheck consistency,
      LeaderPlacement placement,
      MachineHealth health) {}

  private final EpochContext context;
  private final Parts parts;
  private final CountDownLatch closing = new CountDownLatch(1);
  private final Thread thread;
  private final Thread counter;
  private long polledNanos = System.nanoTime() - POLL_NANOS;
  private long remindedNanos = System.nanoTime();
  private volatile boolean isAdmitted;
  private boolean hasJoined;

  MachineSupervisor(EpochContext context, Parts parts) {
    this.context = context;
    this.parts = parts;
    String name = context.config().name();
    thread = Thread.ofPlatform().name(name + "-supervisor").unstarted(this::supervise);
    // A separate thread, so that a slow disk cannot delay the routing to a new leader.
    counter = Thread.ofPlatform().name(name + "-runs").unstarted(this::count);
  }

  void start() throws OperatorException {
    store(/* isCounting= */ false);
    thread.start();
    counter.start();
  }

  private void supervise() {
    try {
      do {
        step(System.nanoTime());
      } while (!closing.await(STEP_MILLIS, TimeUnit.MILLISECONDS));
    } catch (OperatorException | InterruptedException | RuntimeException | Error failure) {
      context.onFailure().accept(failure);
    }
  }

  private void step(long nowNanos) throws OperatorException {
    boolean isPollDue = nowNanos - polledNanos >= POLL_NANOS;
    if (isPollDue) {
      polledNanos = nowNanos;
      var _ = parts.peers().poll();
    }
    parts.shards().refresh();
    if (!isPollDue && context.serviceState().now().isReady()) {
      return;
    }
    String waitReason = isAdmitted ? null : obstacle(nowNanos);
    // Read after the obstacle, so that it covers every report on which the obstacle was based.
    String rejection = parts.admission().rejection();
    if (rejection != null) {
      throw parts.storage().markOutdated(rejection);
    }
    if (isAdmitted) {
      var _ = parts.consistency().step(nowNanos);
    } else if (waitReason == null) {
      parts.storage().beginRun();
      isAdmitted = true;
      parts.shards().replicas().forEach(Replica::admit);
    }
    parts.placement().step(nowNanos);
    if (waitReason == null) {
      waitReason = parts.placement().joinFailure();
    }
    Current state = parts.health().evaluate(waitReason, nowNanos, parts.placement().isClaiming());
    if (parts.health().hasStarted() && !hasJoined) {
      markJoined();
    }
    publish(state, nowNanos);
  }

  private @Nullable String obstacle(long nowNanos) throws OperatorException {
    String obstacle = parts.admission().obstacle();
    if (obstacle == null && !parts.consistency().step(nowNanos)) {
      obstacle = "it is comparing its journals with those of the other machines";
    }
    if (obstacle == null && parts.storage().isFirstStart()) {
      obstacle = parts.consistency().addressConflict();
    }
    for (Replica replica : parts.shards().replicas()) {
      if (obstacle == null && parts.storage().isFounder() && !replica.directory().hasStarted()) {
        obstacle = parts.admission().founderConflict(replica.status());
      }
    }
    return obstacle;
  }

  private void markJoined() {
    try {
      parts.storage().markJoined();
      hasJoined = true;
    } catch (IOException e) {
      LOG.debug("cannot record the completed join yet", e);
    }
  }

  private void publish(Current next, long nowNanos) {
    AuthorityState before = context.serviceState().now().state();
    if (before == AuthorityState.STOPPING
        || before == AuthorityState.FAILED
        || !context.serviceState().change(before, next.state(), next.reason())) {
      return;
    }
    boolean isReminderDue =
        next.state() == AuthorityState.STARTING && nowNanos - remindedNanos >= REMINDER_NANOS;
    if (next.state() != before || isReminderDue) {
      remindedNanos = nowNanos;
      LOG.info(
          "{} of {} is {}{}",
          parts.storage().peerId(),
          context.config().name(),
          next.state(),
          next.reason().isEmpty() ? "" : ": " + next.reason());
    }
  }

  private void count() {
    long countedNanos = System.nanoTime();
    boolean wasAdmitted = false;
    try {
      boolean isClosing = false;
      while (!isClosing) {
        isClosing = closing.await(POLL_NANOS, TimeUnit.NANOSECONDS);
        long nowNanos = System.nanoTime();
        boolean isDue = isAdmitted && (!wasAdmitted || nowNanos - countedNanos >= COUNT_NANOS);
        if (isClosing || isDue || parts.runs().hasNews()) {
          countedNanos = nowNanos;
          wasAdmitted = isAdmitted;
          store(wasAdmitted);
        }
      }
    } catch (OperatorException | InterruptedException | RuntimeException | Error failure) {
      context.onFailure().accept(failure);
    }
  }

  /** While the count stands still, a copy of the data cannot be told from the original. */
  private void store(boolean isCounting) throws OperatorException {
    try {
      parts.runs().store(isCounting, System.currentTimeMillis());
    } catch (IOException e) {
      throw OperatorException.refused(
          ("cannot write %s, without which a restored copy of this machine would go undetected: %s."
                  + " Free space on its disk or repair it, and start the machine again")
              .formatted(parts.runs().file(), FailureText.describe(e)));
    }
  }

  void close(long millis) throws InterruptedException, TimeoutException {
    closing.countDown();
    thread.join(millis);
    counter.join(millis);
    if (thread.isAlive() || counter.isAlive()) {
      throw new TimeoutException("a file is still being written");
    }
  }
}

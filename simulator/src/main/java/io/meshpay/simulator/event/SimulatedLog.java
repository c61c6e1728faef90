package io.meshpay.simulator.event;

import io.meshpay.gateway.replication.InMemoryLog;
import io.meshpay.gateway.replication.LedgerLog;
import io.meshpay.gateway.replication.LogAccess;
import io.meshpay.gateway.replication.LogCommand;
import io.meshpay.gateway.replication.LogPresence;
import io.meshpay.gateway.replication.LogState;
import io.meshpay.gateway.replication.LogUnavailableException;
import io.meshpay.gateway.replication.PayloadCipher;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.Fault;
import io.meshpay.site.witness.LeaderSearch;
import io.meshpay.site.witness.WitnessGroup.Member;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * The model of the ledger's log, behind a network that is slow, loses messages and has outages. The
 * production {@link LeaderSearch} finds its leader among four model witnesses.
 */
final class SimulatedLog {
  private static final long TIMEOUT_MILLIS = 6_000;
  private static final long ATTEMPT_MILLIS = 2_000;
  private static final InetSocketAddress NOWHERE = InetSocketAddress.createUnresolved("", 0);
  private static final List<Member> WITNESSES =
      IntStream.rangeClosed(1, DeskPaths.WITNESSES)
          .mapToObj(i -> new Member("witness " + i, NOWHERE, NOWHERE))
          .toList();

  private final EventWorld world;
  private final SplittableRandom random;
  private final InMemoryLog model = new InMemoryLog();
  private final PayloadCipher cipher = new PayloadCipher(EventWorld.KEYS.logKey());
  private final DeskPaths paths;
  private Member leader = WITNESSES.getFirst();
  private long outageEndMicros;

  /** The machine that has opened the current generation. */
  private int writer;

  SimulatedLog(EventWorld world, DeskPaths paths) {
    this.paths = paths;
    this.world = world;
    random = world.random("log");
    // A site that is being upgraded has no log at first.
    if (world.strikes(Fault.LOG_OUTAGE, 3, random)) {
      beginOutage();
    }
  }

  boolean isComplete() {
    return model.state().isComplete();
  }

  /** Makes all witnesses silent for a while, after which any of them leads. */
  void beginOutage() {
    world.log("log", "is silent");
    leader = EventWorld.any(WITNESSES, random);
    outageEndMicros =
        world.scheduler.nowMicros() + SeededRandom.logUniform(100_000, 30_000_000, random);
  }

  private boolean isDown() {
    return world.scheduler.nowMicros() < outageEndMicros;
  }

  /** Returns the access of a process on the machine with this number. */
  LogAccess access(int machine, MeshClient process) {
    return new LogAccess(
        new Client(machine, process),
        () -> model.state().isBegun() ? LogPresence.POSSIBLE : LogPresence.ABSENT,
        cipher,
        process,
        () -> TimeUnit.MICROSECONDS.toNanos(world.scheduler.nowMicros()),
        random);
  }

  private LogState apply(int machine, LogCommand command) {
    if (model.state().accepts(command)) {
      if (command instanceof LogCommand.Open) {
        world.log("log", "has a new generation on desk %d", machine);
        writer = machine;
      } else if (machine != writer) {
        throw Invariant.ONE_WRITER.violation(
            "desk %d writes after desk %d has taken over".formatted(machine, writer));
      }
    }
    return model.submit(command);
  }

  private final class Client implements LedgerLog {
    private final int machine;
    private final MeshClient process;
    private final LeaderSearch search;

    /** The pauses of the event loop, during which no simulated time passes. */
    private long skippedMicros;

    Client(int machine, MeshClient process) {
      this.machine = machine;
      this.process = process;
      search =
          new LeaderSearch(
              WITNESSES,
              (_, millis) -> pause(millis),
              () -> TimeUnit.MICROSECONDS.toNanos(world.scheduler.nowMicros() + skippedMicros));
    }

    private void pause(long millis) {
      long endMicros = world.scheduler.nowMicros() + TimeUnit.MILLISECONDS.toMicros(millis);
      process.pause(millis);
      skippedMicros += Math.max(0, endMicros - world.scheduler.nowMicros());
    }

    private void reachLeader() throws IOException {
      try {
        var _ = search.ask(this::follow);
      } catch (LogUnavailableException e) {
        throw Invariant.LIVENESS.violation(
            "one broken path stops desk %d: %s".formatted(machine, e.getMessage()));
      }
      transmit();
    }

    private Member follow(LeaderSearch.Route route) throws IOException {
      if (!paths.reachesWitness(WITNESSES.indexOf(route.witness()))) {
        pause(paths.isDropping() ? ATTEMPT_MILLIS : 0);
        throw new IOException("simulated: the path is broken");
      }
      if (!leader.equals(route.relayTo() == null ? route.witness() : route.relayTo())) {
        throw new LeaderSearch.DeclinedException("does not lead", leader);
      }
      return leader;
    }

    @Override
    public LogState submit(LogCommand command) throws IOException {
      if (world.strikes(Fault.LOG_OUTAGE, 30, random)) {
        world.scheduler.after(
            SeededRandom.logUniform(1_000, 20_000_000, random), () -> apply(machine, command));
      }
      reachLeader();
      LogState state = apply(machine, command);
      transmit();
      return state;
    }

    @Override
    public List<Entry> entriesAfter(long index) throws IOException {
      reachLeader();
      return model.entriesAfter(index);
    }

    @Override
    public List<Copy> copies() {
      return isDown() ? List.of() : model.copies();
    }

    private void transmit() throws IOException {
      process.requireAlive();
      if (world.strikes(Fault.LOG_OUTAGE, 400, random)) {
        beginOutage();
      }
      if (isDown() || world.strikes(Fault.LOG_OUTAGE, 100, random)) {
        process.pause(random.nextLong(TIMEOUT_MILLIS));
        throw new LogUnavailableException("simulated: the log does not answer");
      }
      if (SeededRandom.oneIn(8, random)) {
        process.pause(random.nextLong(20));
      }
    }
  }
}

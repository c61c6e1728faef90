package io.meshpay.simulator.event;

import io.meshpay.gateway.replication.InMemoryLog;
import io.meshpay.gateway.replication.LedgerLog;
import io.meshpay.gateway.replication.LogAccess;
import io.meshpay.gateway.replication.LogCommand;
import io.meshpay.gateway.replication.LogState;
import io.meshpay.gateway.replication.PayloadCipher;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.invariant.Invariant;
import io.meshpay.simulator.world.Fault;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/** The model of the ledger's log, behind a network that is slow, loses messages and has outages. */
final class SimulatedLog {
  private static final long TIMEOUT_MILLIS = 6_000;

  private final EventWorld world;
  private final SplittableRandom random;
  private final InMemoryLog model = new InMemoryLog();
  private final PayloadCipher cipher = new PayloadCipher(EventWorld.KEYS.logKey());
  private long outageEndMicros;

  /** The machine that has opened the current generation. */
  private int writer;

  SimulatedLog(EventWorld world) {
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

  private void beginOutage() {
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

    Client(int machine, MeshClient process) {
      this.machine = machine;
      this.process = process;
    }

    @Override
    public LogState submit(LogCommand command) throws IOException {
      if (world.strikes(Fault.LOG_OUTAGE, 30, random)) {
        world.scheduler.after(
            SeededRandom.logUniform(1_000, 20_000_000, random), () -> apply(machine, command));
      }
      transmit();
      LogState state = apply(machine, command);
      transmit();
      return state;
    }

    @Override
    public List<Entry> entriesAfter(long index) throws IOException {
      transmit();
      return model.entriesAfter(index);
    }

    @Override
    public List<Copy> copies() {
      return isDown() && !model.state().isBegun() ? List.of() : model.copies();
    }

    private void transmit() throws IOException {
      process.requireAlive();
      if (world.strikes(Fault.LOG_OUTAGE, 400, random)) {
        beginOutage();
      }
      if (isDown() || world.strikes(Fault.LOG_OUTAGE, 100, random)) {
        process.pause(random.nextLong(TIMEOUT_MILLIS));
        throw new IOException("simulated: the log does not answer");
      }
      if (SeededRandom.oneIn(8, random)) {
        process.pause(random.nextLong(20));
      }
    }
  }
}

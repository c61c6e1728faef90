package io.meshpay.simulator.world;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.simulator.engine.EventScheduler;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.engine.SimulatorMessages;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A simulated network that delivers messages between nodes and injects delay, duplication, loss and
 * partitions.
 */
final class SimulatedNetwork {
  /** A network endpoint that sends and receives messages. */
  interface Node {
    String name();

    /** Returns the zero-based index among all nodes. */
    int id();

    /** Receives a message, or ignores it if the node is not running. */
    void receive(Node from, byte[] message);
  }

  private static final long HOP_MICROS = 200;
  private static final long USUAL_MICROS_MAX = 5_000;

  private final EventScheduler timeline;
  private final SplittableRandom random;
  private final EventTrace trace;
  private final boolean[][] isCut;

  /** One in this many messages is lost; 0 for none. */
  private int lostOneIn;

  /** One in this many messages is duplicated; 0 for none. */
  private int duplicatedOneIn;

  /** One in this many messages is delayed by up to several seconds; 0 for none. */
  private int lateOneIn;

  /** One in this many requests gets a transient error; 0 for none. */
  private int refusedOneIn;

  /** Requests of this type from authorities always get a transient error; null for none. */
  private @Nullable Class<? extends Message.Request> refusedType;

  SimulatedNetwork(EventScheduler timeline, SplittableRandom random, EventTrace trace, int nodes) {
    this.timeline = timeline;
    this.random = random;
    this.trace = trace;
    isCut = new boolean[nodes][nodes];
  }

  void lose(int oneIn) {
    lostOneIn = oneIn;
  }

  void duplicate(int oneIn) {
    duplicatedOneIn = oneIn;
  }

  void delay(int oneIn) {
    lateOneIn = oneIn;
  }

  void refuse(int oneIn) {
    refusedOneIn = oneIn;
  }

  void refuseAll(Class<? extends Message.Request> type) {
    refusedType = type;
  }

  /** Drops all messages from one node to another until {@link #healPartitions} is called. */
  void cut(int from, int to) {
    isCut[from][to] = true;
  }

  /** Removes all partitions. */
  void healPartitions() {
    for (boolean[] row : isCut) {
      Arrays.fill(row, false);
    }
  }

  /** Removes all network faults, leaving only the normal latency. */
  void clearFaults() {
    lose(0);
    duplicate(0);
    delay(0);
    refuse(0);
    refusedType = null;
    healPartitions();
  }

  boolean connects(Node one, Node other) {
    return !isCut[one.id()][other.id()] && !isCut[other.id()][one.id()];
  }

  void send(Node from, Node to, byte[] message) {
    timeline.mixIntoDigest(Arrays.hashCode(message));
    if (isCut[from.id()][to.id()] || SeededRandom.oneIn(lostOneIn, random)) {
      trace.message(from, to, message, "lost");
      return;
    }
    trace.message(from, to, message, "");
    deliver(from, to, message);
    if (SeededRandom.oneIn(duplicatedOneIn, random)) {
      deliver(from, to, message);
    }
  }

  private void deliver(Node from, Node to, byte[] message) {
    long most =
        SeededRandom.oneIn(lateOneIn, random) ? TimeUnit.SECONDS.toMicros(5) : USUAL_MICROS_MAX;
    timeline.after(
        SeededRandom.logUniform(HOP_MICROS, most, random), () -> arrive(from, to, message));
  }

  private void arrive(Node from, Node to, byte[] message) {
    boolean isRefused =
        SeededRandom.oneIn(refusedOneIn, random)
            || (refusedType != null
                && from instanceof AuthorityHost
                && refusedType.isInstance(SimulatorMessages.decodeOrNull(message)));
    ErrorMessage error =
        isRefused ? SimulatorMessages.refusal(message, ErrorCode.OVERLOADED) : null;
    if (error == null) {
      to.receive(from, message);
    } else {
      ErrorCode code = random.nextBoolean() ? ErrorCode.OVERLOADED : ErrorCode.NOT_VOTING;
      send(
          to,
          from,
          SimulatorMessages.encode(
              new ErrorMessage(error.requestId(), code, error.requestTemplateId(), 0)));
    }
  }
}

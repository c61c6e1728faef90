package io.meshpay.simulator.world;

import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Simulates the thread that serves one of an authority's queues. It normally drains the queue
 * immediately. During a flood it serves at a finite rate, and the attacker refills the queue faster
 * than any other sender.
 */
final class QueueConsumer {
  /** The service rate during a flood: messages per heartbeat interval and committee member. */
  private static final int SERVED_PER_BEAT = 8;

  /** More than any queue holds; ends the refill of a queue that has no limit. */
  private static final int REFILL_MAX = 5_000;

  private final SimulatedWorld world;
  private final BooleanSupplier serveNext;
  private final BooleanSupplier isAlive;
  private final Runnable afterTurn;
  private List<BooleanSupplier> flood = List.of();

  /**
   * @param serveNext returns false if the queue is empty
   * @param afterTurn runs after each turn that the consumer takes on its own
   */
  QueueConsumer(
      SimulatedWorld world,
      BooleanSupplier serveNext,
      BooleanSupplier isAlive,
      Runnable afterTurn) {
    this.world = world;
    this.serveNext = serveNext;
    this.isAlive = isAlive;
    this.afterTurn = afterTurn;
  }

  boolean isFlooded() {
    return !flood.isEmpty();
  }

  /** Drains the queue, unless a flood is in progress. */
  void onOffered() {
    while (!isFlooded() && serveNext.getAsBoolean()) {}
  }

  /**
   * Starts a flood, unless one is in progress.
   *
   * @param offers each offers one message, and returns false once the queue refuses it
   */
  void flood(int beats, List<BooleanSupplier> offers) {
    if (!isFlooded()) {
      flood = offers;
      refill(beats * turnsPerBeat());
    }
  }

  private int turnsPerBeat() {
    return SERVED_PER_BEAT * world.epoch().members().size();
  }

  private void refill(int turnsLeft) {
    for (BooleanSupplier offer : flood) {
      for (int i = 0; i < REFILL_MAX && offer.getAsBoolean(); i++) {}
    }
    long micros = world.peerSettings().heartbeatMicros() / turnsPerBeat();
    world.scheduler().after(micros, () -> turn(turnsLeft));
  }

  private void turn(int turnsLeft) {
    if (!isAlive.getAsBoolean()) {
      return;
    }
    if (turnsLeft > 0 && world.isInFaultPhase()) {
      var _ = serveNext.getAsBoolean();
      refill(turnsLeft - 1);
    } else {
      flood = List.of();
      onOffered();
    }
    afterTurn.run();
  }
}

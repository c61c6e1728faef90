package io.meshpay.simulator.world;

import io.meshpay.authority.peer.PeerMessageHandler;
import io.meshpay.core.data.OpenedStorage;
import io.meshpay.core.lifecycle.Lifecycle;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.pipeline.driver.SteppingDriver;
import io.meshpay.pipeline.request.AuxiliaryService;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.replica.SteppedPipeline;
import io.meshpay.state.rules.Ledger;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * The in-memory state of one run of an authority, from start to crash. Its pipeline stages run as
 * separate events, so a crash can occur between any two of them.
 */
final class Incarnation {
  private static final long TURN_MICROS = 5;
  private static final long TURN_MICROS_MAX = 500;

  final Lifecycle lifecycle;
  final OpenedStorage state;
  final Pipeline pipeline;
  final SteppingDriver driver;
  final Ledger ledger;
  final FrameReceiver receiver;
  final SimulatedPeerServices peers;
  final CheckedHistoryQueue history;

  private final SimulatedWorld world;
  private final AuthorityNode node;
  private final SplittableRandom random;

  /** Whether the mark's fsync is an event of its own, so that a crash can come between the two. */
  private final boolean hasMarkTurn;

  /** Indexed by the group of stages. */
  private final boolean[] isTurnPlanned;

  Incarnation(
      SimulatedWorld world,
      AuthorityNode node,
      Lifecycle lifecycle,
      SteppedPipeline opened,
      CheckedHistoryQueue history,
      SimulatedPeerServices peers,
      SplittableRandom random) {
    this.world = world;
    this.node = node;
    this.history = history;
    this.peers = peers;
    this.random = random;
    this.lifecycle = lifecycle;
    state = opened.state();
    pipeline = opened.pipeline();
    driver = opened.driver();
    ledger = opened.ledger();
    hasMarkTurn = world.has(Fault.CORRUPT_COMMIT);
    isTurnPlanned = new boolean[driver.groups()];
    receiver =
        pipeline.receiver(
            Map.of(
                AuxiliaryService.HISTORY,
                history,
                AuxiliaryService.CHAINS,
                peers.chainMessages(),
                AuxiliaryService.PEERS,
                new PeerMessageHandler(
                    node.epoch().committee().epoch(),
                    peers.inbox()::offerHeartbeat,
                    peers.inbox()::offerGossip)));
  }

  /** Schedules a step of the first stages, if work is waiting. */
  void planTurn() {
    planTurn(0);
  }

  private void planTurn(int group) {
    if (driver.hasWork(group) && !isTurnPlanned[group]) {
      isTurnPlanned[group] = true;
      boolean writesToDisk = group >= driver.groups() - 2;
      long slowest = writesToDisk ? TURN_MICROS_MAX * node.host().diskSlowdown() : TURN_MICROS_MAX;
      world
          .scheduler()
          .after(SeededRandom.logUniform(TURN_MICROS, slowest, random), () -> turn(group));
    }
  }

  private void turn(int group) {
    if (!node.isCurrentIncarnation(peers)) {
      return;
    }
    isTurnPlanned[group] = false;
    boolean _ = driver.step(group);
    int next = group + 1;
    if (next == driver.groups() - 1 && !hasMarkTurn) {
      boolean _ = driver.step(next++);
    }
    planTurn(group);
    // The callbacks of the last group can submit requests to the first.
    planTurn(next % driver.groups());
  }
}

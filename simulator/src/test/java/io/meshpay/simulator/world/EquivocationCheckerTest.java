package io.meshpay.simulator.world;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.simulator.replica.SimulatedGenesis;
import io.meshpay.testing.Seed;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests split votes. A payer signs three orders with one sequence number and sends at most one to
 * each of four authorities. After the authorities have gossiped, the payer requests all votes from
 * all of them, so each order gets as many votes as it ever can.
 */
@Tag("slow")
final class EquivocationCheckerTest {
  private static final int AUTHORITIES = 4;
  private static final int QUORUM = 3;
  private static final int ORDERS = 3;

  /** Marks an authority that receives no order. */
  private static final int NONE = ORDERS;

  private static final long GOSSIP_MICROS_MAX = TimeUnit.MINUTES.toMicros(2);
  private static final long ANSWERS_MICROS = TimeUnit.SECONDS.toMicros(1);

  private final long seed = Seed.printed();

  /**
   * The outcome of a vote split.
   *
   * @param certified the order that reached a quorum, or -1
   */
  private record SplitOutcome(int certified, boolean isKnownToAll) {}

  /**
   * Sends authority {@code i} the order whose index is at position {@code i}; order 0 is the
   * earliest.
   */
  private SplitOutcome runSplit(int... shown) throws Exception {
    Scenario calm = Scenario.named("calm").with(AUTHORITIES, 1, 0);
    SimulatedWorld world =
        new SimulatedWorld(calm, SimulatedGenesis.of(AUTHORITIES, 1), seed, EventTrace.DISABLED);
    try {
      world.start();
      while (!world.epoch().isReady()) {
        assertTrue(world.scheduler().next());
      }
      EquivocatingPayer payer = new EquivocatingPayer(world, ORDERS);
      for (int authority = 0; authority < AUTHORITIES; authority++) {
        if (shown[authority] != NONE) {
          payer.requestVote(authority, shown[authority]);
        }
      }
      pass(world, ANSWERS_MICROS); // An authority that executes an order first never learns of the
      // conflicting order.
      payer.confirm();
      awaitGossip(world, isConflict(shown));
      List<Integer> questions = new ArrayList<>(everything());
      Collections.shuffle(questions, new Random(seed));
      questions.forEach(each -> payer.requestVote(each / ORDERS, each % ORDERS));
      pass(world, ANSWERS_MICROS);
      payer.confirm();
      pass(world, ANSWERS_MICROS);
      List<Integer> certified = payer.certified();
      assertTrue(certified.size() <= 1, "two certificates: " + certified);
      for (AuthorityNode authority : world.honestAuthorities()) {
        assertEquals(
            certified.isEmpty() ? 1 : 0, authority.pendingOrders().size(), "executed everywhere");
      }
      return new SplitOutcome(certified.isEmpty() ? -1 : certified.getFirst(), isKnownToAll(world));
    } finally {
      world.stop();
    }
  }

  /**
   * Runs until all authorities know of the conflict, if any, and have queried each other's votes.
   */
  private static void awaitGossip(SimulatedWorld world, boolean isConflict) {
    while (isConflict
        && !isKnownToAll(world)
        && world.scheduler().nowMicros() < GOSSIP_MICROS_MAX) {
      assertTrue(world.scheduler().next());
    }
    pass(world, 3 * world.peerSettings().heartbeatMicros());
  }

  private static boolean isKnownToAll(SimulatedWorld world) {
    return world.honestAuthorities().stream().allMatch(each -> !each.equivocators().isEmpty());
  }

  private static List<Integer> everything() {
    return IntStream.range(0, AUTHORITIES * ORDERS).boxed().toList();
  }

  private static void pass(SimulatedWorld world, long micros) {
    long runSplit = world.scheduler().nowMicros() + micros;
    while (world.scheduler().nowMicros() < runSplit && world.scheduler().next()) {}
  }

  @Test
  void threeOrFourVotesFormCertificate() throws Exception {
    assertEquals(0, runSplit(0, 0, 0, 0).certified());
    assertEquals(new SplitOutcome(0, true), runSplit(0, 0, 0, 1));
    assertEquals(new SplitOutcome(1, true), runSplit(0, 1, 1, 1));
  }

  @Test
  void splitWithoutQuorumFreezesAccount() throws Exception {
    assertEquals(new SplitOutcome(-1, true), runSplit(0, 0, 1, 1));
    assertEquals(new SplitOutcome(-1, true), runSplit(0, 0, 1, 2));
  }

  /**
   * Undecided authorities vote for an order that can still reach a quorum, and for the earlier
   * order if two can.
   */
  @Test
  void undecidedAuthoritiesChooseSameOrder() throws Exception {
    assertEquals(new SplitOutcome(0, true), runSplit(0, 0, 1, NONE));
    assertEquals(new SplitOutcome(1, true), runSplit(0, 1, 1, NONE));
    assertEquals(new SplitOutcome(0, true), runSplit(0, 1, NONE, NONE));
    assertEquals(new SplitOutcome(1, true), runSplit(NONE, 2, NONE, 1));
    assertEquals(new SplitOutcome(-1, true), runSplit(0, 1, 2, NONE));
  }

  /** Covers all splits, up to permutation of the authorities. */
  @Test
  void noSplitProducesTwoCertificates() throws Exception {
    for (int first = 0; first <= NONE; first++) {
      for (int second = first; second <= NONE; second++) {
        for (int third = second; third <= NONE; third++) {
          for (int fourth = third; fourth <= NONE; fourth++) {
            assertEnd(first, second, third, fourth);
          }
        }
      }
    }
  }

  private void assertEnd(int... shown) throws Exception {
    SplitOutcome runSplit = runSplit(shown);
    if (isConflict(shown)) {
      assertEquals(new SplitOutcome(expected(shown), true), runSplit, () -> Arrays.toString(shown));
    }
  }

  private static boolean isConflict(int[] shown) {
    return IntStream.of(shown).filter(order -> order != NONE).distinct().count() > 1;
  }

  /**
   * Returns the order with the most votes (the earliest on a tie), if the undecided authorities can
   * complete its quorum.
   */
  private static int expected(int[] shown) {
    long undecided = IntStream.of(shown).filter(order -> order == NONE).count();
    int best = 0;
    for (int order = 1; order < ORDERS; order++) {
      best = votes(shown, order) > votes(shown, best) ? order : best;
    }
    return votes(shown, best) + undecided >= QUORUM ? best : -1;
  }

  private static long votes(int[] shown, int order) {
    return IntStream.of(shown).filter(each -> each == order).count();
  }
}

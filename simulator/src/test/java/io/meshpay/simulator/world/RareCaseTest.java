package io.meshpay.simulator.world;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.AccountInfoResponse;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.invariant.InvariantChecker.OrderNumber;
import io.meshpay.simulator.invariant.WithdrawalChecker;
import io.meshpay.simulator.replica.SimulatedGenesis;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Regression tests for cases that random runs reach once in many thousands. A pinned seed would
 * stop replaying its case with the next change to the simulator. Each test therefore injects only
 * the faults that its case needs, scripts what it can, and tries seeds until it has observed the
 * case.
 */
@Tag("slow")
final class RareCaseTest {
  private static final int RUNS_MAX = 2000;
  private static final int PAYMENTS_MAX = 500;
  private static final long WAIT_MICROS_MAX = TimeUnit.MINUTES.toMicros(5);

  /** More requests than an authority's pipeline has slots. */
  private static final int FLOOD_REQUESTS = 100;

  /** Drives a started world until it is quiescent, and returns whether the case has occurred. */
  private interface Script {
    boolean play(SimulatedWorld world) throws Exception;
  }

  private final List<String> traced = new ArrayList<>();

  @Test
  void finalCheckWaitsForBusyAuthority() throws Exception {
    EventTrace refusals = new EventTrace(traced::add, line -> line.contains("OVERLOADED"));
    requireCase(
        Scenario.named("calm"),
        1,
        refusals,
        world -> {
          runUntil(world, world::isQuiescent);
          AccountInfoRequest query =
              new AccountInfoRequest(0, SimulatedGenesis.SPAMMER.publicKey());
          for (AuthorityNode authority : world.honestAuthorities()) {
            overload(world, authority, query);
            assertInstanceOf(AccountInfoResponse.class, authority.call(query));
            overload(world, authority, query);
          }
          return true;
        });
  }

  private void overload(SimulatedWorld world, AuthorityNode authority, AccountInfoRequest query) {
    traced.clear();
    for (int i = 0; i < FLOOD_REQUESTS && traced.isEmpty(); i++) {
      authority.receive(world.wallets().getFirst(), SimulatorMessages.encode(query));
    }
    assertFalse(traced.isEmpty(), "the authority refuses further requests");
  }

  /**
   * A device resumes a thaw that the other device has completed. Three authorities have pruned its
   * certificate, and the fourth does not answer.
   */
  @Test
  void deviceFinishesAPrunedThawWithoutOneAuthority() throws Exception {
    EventTrace devices = new EventTrace(traced::add, line -> line.contains("device-"));
    requireCase(only("two-devices").with(4, 1, 0), 9, devices, this::resumePrunedThaw);
  }

  private boolean resumePrunedThaw(SimulatedWorld world) {
    PublicKey account = SimulatedGenesis.SHARED_ACCOUNT.publicKey();
    WalletNode device = world.wallets().get(1);
    WalletNode other = world.wallets().get(2);
    List<AuthorityHost> all = world.epoch().members();

    // The votes split, and the device goes offline as it sends its thaw.
    traced.clear();
    runUntil(world, () -> hasTraced(device.name() + " +-> .* thaw of") || world.isQuiescent());
    if (world.isQuiescent() || world.checker().thawOf(new OrderNumber(account, 0)) != null) {
      runUntil(world, world::isQuiescent);
      return false;
    }
    Runnable offline = () -> disconnect(world, device, all);
    other.owner().unfreezeNow();
    runUntil(world, offline, other.owner()::hasFinished);

    // Further payments fill the journal segment that holds the thaw.
    WalletOwner payer = world.wallets().getFirst().owner();
    while (!hasPrunedThaw(world, account)) {
      assertTrue(world.checker().certificates().size() < PAYMENTS_MAX, "the thaw is never pruned");
      payer.payNow(new PlannedPayment(account, world.epoch().committee().tokens().getFirst(), 1));
      runUntil(world, offline, payer::hasFinished);
      world.forEachAuthority(AuthorityNode::pruneJournal);
    }

    traced.clear();
    world.network().healPartitions();
    runUntil(
        world, () -> disconnect(world, device, all.subList(3, 4)), device.owner()::hasFinished);
    boolean hasResumed = hasTraced("-> " + device.name() + " refuses: SEQUENCE_ALREADY_USED");
    world.network().healPartitions();
    runUntil(world, world::isQuiescent);
    return hasResumed;
  }

  /** A thaw has the sequence number after that of the orders that it pays. */
  private static boolean hasPrunedThaw(SimulatedWorld world, PublicKey account) {
    return world.honestAuthorities().stream()
        .allMatch(authority -> authority.storage().firstKeptSequenceNumber(account) > 1);
  }

  private static void disconnect(SimulatedWorld world, WalletNode node, List<AuthorityHost> hosts) {
    for (AuthorityHost host : hosts) {
      world.network().cut(node.id(), host.id());
      world.network().cut(host.id(), node.id());
    }
  }

  /** Returns whether a line that was traced since the last call contains the pattern. */
  private boolean hasTraced(String pattern) {
    boolean isFound = traced.stream().anyMatch(line -> line.matches(".*" + pattern + ".*"));
    traced.clear();
    return isFound;
  }

  /** Such a receipt ends nothing, so the final check must expect the amount to stay locked. */
  @Test
  void finalCheckIgnoresRevokedGatewaysReceiptForAbandonedWithdrawal() throws Exception {
    requireCase(
        only("committee-change, thief, withdrawal-conflict, leaked-keys").with(4, 1, 0),
        1482,
        EventTrace.DISABLED,
        world -> {
          runUntil(world, world::isQuiescent);
          return world.checker().certificates().stream()
              .anyMatch(each -> hasOnlyRevokedReceipts(world, each));
        });
  }

  private static boolean hasOnlyRevokedReceipts(SimulatedWorld world, Certificate certificate) {
    List<Settlement> receipts = world.checker().withdrawals().receipts(certificate.order());
    return WithdrawalChecker.isAbandoned(certificate.order())
        && !receipts.isEmpty()
        && receipts.stream().allMatch(each -> world.epoch().committee().isRetired(each.gateway()));
  }

  /**
   * The faults stop just before the final check would show a carried withdrawal, which an authority
   * refuses until it hears a quorum again.
   */
  @Test
  void finalCheckWaitsUntilAuthoritiesAdmitCarriedWithdrawal() throws Exception {
    requireCase(
        only("committee-change, hidden-certificates, withdrawal-conflict").with(4, 1, 0),
        2186,
        EventTrace.DISABLED,
        world -> {
          runUntil(world, world::isQuiescent);
          List<AuthorityHost> members = world.epoch().members();
          members.forEach(from -> members.forEach(to -> world.network().cut(from.id(), to.id())));
          runUntil(
              world,
              () ->
                  world.honestAuthorities().stream()
                      .allMatch(each -> each.isPartitionedSince(Long.MAX_VALUE)));
          world.network().healPartitions();
          boolean isWaiting = world.isIdle() && !world.isQuiescent();
          runUntil(world, world::isQuiescent);
          return isWaiting;
        });
  }

  private static Scenario only(String faults) {
    return Scenario.ALL.with(Scenario.troubles(faults));
  }

  /**
   * Plays a script with all faults of a scenario until its case occurs. Every run must pass the
   * final check.
   *
   * @param firstSeed only saves time; set it to the printed seed if the search has become slow
   */
  private static void requireCase(
      Scenario scenario, long firstSeed, EventTrace trace, Script script) throws Exception {
    SimulatedGenesis genesis = SimulatedGenesis.of(scenario.authorities(), scenario.wallets());
    long seed = firstSeed;
    for (int run = 1; run <= RUNS_MAX; run++, seed++) {
      while (!scenario.faults(new SeededRandom(seed)).keySet().equals(scenario.troubles())) {
        seed++;
      }
      SimulatedWorld world = new SimulatedWorld(scenario, genesis, seed, trace);
      try {
        world.start();
        boolean hasOccurred = script.play(world);
        var _ = new FinalStateChecker(world).check();
        if (hasOccurred) {
          System.out.println("run " + run + " has found the case, with the seed " + seed);
          return;
        }
      } finally {
        world.stop();
      }
    }
    fail("the case did not occur in " + RUNS_MAX + " runs");
  }

  private static void runUntil(SimulatedWorld world, BooleanSupplier isDone) {
    runUntil(world, () -> {}, isDone);
  }

  /** Applies a fault before every event, because the end of the fault phase would undo it. */
  private static void runUntil(SimulatedWorld world, Runnable fault, BooleanSupplier isDone) {
    long deadlineMicros = world.scheduler().nowMicros() + WAIT_MICROS_MAX;
    while (!isDone.getAsBoolean()) {
      fault.run();
      if (!world.scheduler().next() || world.scheduler().nowMicros() > deadlineMicros) {
        throw world.unfinished();
      }
    }
  }
}

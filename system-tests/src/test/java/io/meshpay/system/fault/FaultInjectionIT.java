package io.meshpay.system.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.error.ExitCode;
import io.meshpay.system.harness.NamespaceNetwork;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.LongRun;
import io.meshpay.testing.Seed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Injects crashes, pauses and network partitions into a committee of four under continuous payment
 * load. Afterwards the payers' recorded history must be consistent, and the authorities must
 * converge without further payments.
 *
 * <p>{@code -Dmeshpay.faults=NUMBER} sets the number of random faults, and {@code
 * -Dmeshpay.kills=NUMBER} the number of kills used to measure recovery time.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ResourceLock(NamespaceNetwork.LOCK)
final class FaultInjectionIT {
  private static final int AUTHORITIES = 4;
  private static final int WALLETS = 4;
  private static final long OPENING = 1_000_000;
  private static final int FAULTS = Integer.getInteger("meshpay.faults", LongRun.pick(1, 3));
  private static final int KILLS = Integer.getInteger("meshpay.kills", 1);
  private static final int CLIENTS = 0;

  /**
   * {@code -Dmeshpay.parted=NUMBER} lengthens the partition, so that the reconnection backoff
   * grows.
   */
  private static final int UNANSWERED = Integer.getInteger("meshpay.parted", 1);

  /** The faults chosen at random; each is temporary. */
  private enum InjectedFault {
    KILL,
    STANDSTILL,
    ONE_WAY,
    FLAPPING,
    TWO_AND_TWO,
    TWO_ONE_AND_ONE
  }

  private final SplittableRandom random = Seed.splittable();
  private NamespaceNetwork machines;
  private TestSite site;
  private PaymentWorkload payers;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    machines = new NamespaceNetwork(AUTHORITIES);
    site =
        TestSite.committee(folder)
            .wallets(WALLETS + 1)
            .openingCents(OPENING)
            .gateways(1)
            .on(machines)
            .start(TestSite::authorities);
    payers = new PaymentWorkload(site, WALLETS, OPENING, random.split());
  }

  @AfterAll
  void end() throws Exception {
    if (payers != null) {
      payers.close();
    }
    if (site != null) {
      site.close();
    }
    if (machines != null) {
      machines.close();
    }
  }

  @AfterEach
  void assertConsistentAndInSync() throws Exception {
    machines.heal(); // A failed test may leave the network partitioned.
    long startNanos = System.nanoTime();
    site.awaitEqualDigests();
    System.out.printf(
        "  all have the same %,d ms after the last payment%n",
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos));
    assertEquals(List.of(), payers.history().contradictions());
    awaitContact("CONNECTED");
  }

  @Test
  void isolatedAuthorityDetectsPartitionAndPaymentsContinue() throws Exception {
    payers.start();
    payers.awaitMore(20);
    machines.partition(List.of(List.of(CLIENTS, 1, 2, 3), List.of(4)));
    site.authority(4).awaitStatus("contact", "PARTITIONED");
    site.authority(1).awaitStatus("contact", "DEGRADED");
    payers.awaitMore(20);
    machines.heal();
    payers.stop();
  }

  /** Clients reach all authorities, but the authorities cannot reach each other. */
  @Test
  void partitionedAuthoritiesRefuseWithdrawalsButCertifyPayments() throws Exception {
    payers.start();
    for (int from = 1; from <= AUTHORITIES; from++) {
      for (int to = 1; to <= AUTHORITIES; to++) {
        if (from != to) {
          machines.cut(from, to);
        }
      }
    }
    awaitContact("PARTITIONED");
    String refused =
        withdraw(
            ExitCode.NO_QUORUM, "withdraw", "--to", "bank", "--amount", "20", "--timeout", "1");
    assertTrue(refused.contains("PARTITIONED"), refused);
    payers.awaitMore(20);
    machines.heal();
    awaitContact("CONNECTED");
    try (var _ = site.gateway().start()) {
      String resumed = withdraw(ExitCode.DONE, "resume");
      assertTrue(resumed.contains("nothing_pending"), "nothing was signed: " + resumed);
      String paidOut =
          withdraw(ExitCode.DONE, "withdraw", "--to", "bank", "--amount", "20", "--timeout", "60");
      assertTrue(paidOut.contains("\"status\":\"paid_out\""), paidOut);
      assertFalse(withdraw(ExitCode.DONE, "balance").contains("\"lockedUnits\":\"2000\""));
    }
    payers.stop();
  }

  /** Runs a command with a wallet that is separate from the payers'. */
  private String withdraw(int exitCode, String command, Object... options) {
    return site.runWallet(exitCode, WALLETS + 1, command, options).toString();
  }

  private void awaitContact(String contact) {
    site.authorities().forEach(each -> each.awaitStatus("contact", contact));
  }

  private long executions() {
    return site.authority(1).status().required("executions").asLong();
  }

  @Test
  void paymentsWaitForQuorumAndExecuteOnce() throws Exception {
    payers.start();
    payers.awaitMore(20);
    long partedNanos = System.nanoTime();
    machines.partition(List.of(List.of(CLIENTS, 1, 2), List.of(3, 4)));
    awaitContact("PARTITIONED");
    long executed = executions();
    payers.awaitUnanswered(UNANSWERED);
    assertEquals(executed, executions());
    machines.heal();
    long healedNanos = System.nanoTime();
    payers.awaitMore(20);
    long paidNanos = System.nanoTime();
    awaitContact("CONNECTED");
    System.out.printf(
        "parted for %d s: payments go on after %,d ms, all are in contact after %,d ms%n",
        TimeUnit.NANOSECONDS.toSeconds(healedNanos - partedNanos),
        TimeUnit.NANOSECONDS.toMillis(paidNanos - healedNanos),
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - healedNanos));
    payers.stop();
  }

  @Test
  void killedAuthorityDoesNotBlockPaymentsAndCatchesUp() throws Exception {
    List<Long> waits = new ArrayList<>();
    List<Long> returns = new ArrayList<>();
    for (int i = 0; i < KILLS; i++) {
      int authority = 1 + random.nextInt(AUTHORITIES);
      payers.start();
      payers.awaitMore(20);
      long killedNanos = System.nanoTime();
      site.authority(authority).kill();
      payers.awaitMore(100);
      payers.stop();
      waits.add(payers.longestNanosSince(killedNanos));
      long startedNanos = System.nanoTime();
      site.authority(authority).start();
      site.awaitEqualDigests();
      returns.add(System.nanoTime() - startedNanos);
    }
    System.out.printf(
        "%d kills: the longest that a payment took was %s; %s after its start the authority had the"
            + " same as the others%n",
        KILLS, medianAndMost(waits), medianAndMost(returns));
  }

  private static String medianAndMost(List<Long> nanos) {
    List<Long> sorted = nanos.stream().sorted().toList();
    return String.format(
        Locale.ROOT,
        "%,d ms (at most %,d)",
        TimeUnit.NANOSECONDS.toMillis(sorted.get(sorted.size() / 2)),
        TimeUnit.NANOSECONDS.toMillis(sorted.getLast()));
  }

  @Test
  void randomFaultsLoseNoPayments() throws Exception {
    for (int i = 0; i < FAULTS; i++) {
      InjectedFault fault = InjectedFault.values()[random.nextInt(InjectedFault.values().length)];
      int authority = 1 + random.nextInt(AUTHORITIES);
      payers.start();
      payers.awaitMore(20);
      long startNanos = System.nanoTime();
      inject(fault, authority);
      payers.awaitMore(20);
      payers.stop();
      System.out.printf(
          "%s of authority %d: nobody waited longer than %,d ms%n",
          fault, authority, TimeUnit.NANOSECONDS.toMillis(payers.longestNanosSince(startNanos)));
      assertConsistentAndInSync();
    }
  }

  private void inject(InjectedFault fault, int authority) throws Exception {
    int next = 1 + authority % AUTHORITIES;
    int third = 1 + next % AUTHORITIES;
    int last = 1 + third % AUTHORITIES;
    switch (fault) {
      case KILL -> {
        site.authority(authority).kill();
        payers.awaitMore(20);
        site.authority(authority).start();
      }
      case STANDSTILL -> {
        site.authority(authority).signal("STOP");
        payers.awaitMore(20);
        site.authority(authority).signal("CONT");
      }
      case ONE_WAY -> {
        for (int other = 0; other <= AUTHORITIES; other++) {
          if (other != authority) {
            machines.cut(authority, other);
          }
        }
        payers.awaitMore(20);
        machines.heal();
      }
      case FLAPPING -> {
        for (int i = 0; i < 10; i++) {
          machines.partition(List.of(List.of(CLIENTS, next, third, last), List.of(authority)));
          payers.awaitMore(1 + random.nextInt(10));
          machines.heal();
          payers.awaitMore(1 + random.nextInt(10));
        }
      }
      case TWO_AND_TWO -> {
        machines.partition(List.of(List.of(CLIENTS, authority, next), List.of(third, last)));
        awaitContact("PARTITIONED");
        machines.heal();
      }
      case TWO_ONE_AND_ONE -> {
        machines.partition(
            List.of(List.of(CLIENTS, authority, next), List.of(third), List.of(last)));
        awaitContact("PARTITIONED");
        machines.heal();
      }
    }
  }
}

package io.meshpay.system.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.wallet.WalletCommand;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.testing.Seed;
import java.io.PrintWriter;
import java.io.StringWriter;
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
import picocli.CommandLine;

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
  private static final int FAULTS = Integer.getInteger("meshpay.faults", 3);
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
  private NamespaceCommittee committee;
  private PaymentWorkload payers;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    machines = new NamespaceNetwork(AUTHORITIES);
    committee =
        new NamespaceCommittee(
            folder.resolve("committee"), machines, AUTHORITIES, WALLETS + 1, OPENING);
    payers = new PaymentWorkload(committee.files, WALLETS, OPENING, random.split());
  }

  @AfterAll
  void end() throws Exception {
    if (payers != null) {
      payers.close();
    }
    if (committee != null) {
      committee.close();
    }
    if (machines != null) {
      machines.close();
    }
  }

  @AfterEach
  void assertConsistentAndInSync() throws Exception {
    machines.heal(); // A failed test may leave the network partitioned.
    long syncNanos = committee.awaitInSyncNanos();
    System.out.printf(
        "  all have the same %,d ms after the last payment%n",
        TimeUnit.NANOSECONDS.toMillis(syncNanos));
    assertEquals(List.of(), payers.history().contradictions());
    committee.awaitContact("CONNECTED");
  }

  @Test
  void isolatedAuthorityDetectsPartitionAndPaymentsContinue() throws Exception {
    payers.start();
    payers.awaitMore(20);
    machines.partition(List.of(List.of(CLIENTS, 1, 2, 3), List.of(4)));
    committee.awaitContact(4, "PARTITIONED");
    committee.awaitContact(1, "DEGRADED");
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
    committee.awaitContact("PARTITIONED");
    String refused =
        withdraw(
            ExitCode.NO_QUORUM, "withdraw", "--to", "bank", "--amount", "20", "--timeout", "1");
    assertTrue(refused.contains("PARTITIONED"), refused);
    payers.awaitMore(20);
    machines.heal();
    committee.awaitContact("CONNECTED");
    Process gateway = committee.startGateway();
    try {
      String resumed = withdraw(ExitCode.DONE, "resume");
      assertTrue(resumed.contains("nothing_pending"), "nothing was signed: " + resumed);
      String paidOut =
          withdraw(ExitCode.DONE, "withdraw", "--to", "bank", "--amount", "20", "--timeout", "60");
      assertTrue(paidOut.contains("\"status\":\"paid_out\""), paidOut);
      assertFalse(withdraw(ExitCode.DONE, "balance").contains("\"lockedUnits\":\"2000\""));
    } finally {
      gateway.destroyForcibly().onExit().join();
    }
    payers.stop();
  }

  /** Runs a command with a wallet that is separate from the payers'. */
  private String withdraw(int exitCode, String command, String... options) {
    List<String> arguments = new ArrayList<>(List.of(command, "--json", "--wallet"));
    arguments.add(committee.files.wallet(WALLETS + 1, WALLETS + 1).toString());
    arguments.addAll(List.of("--committee", committee.files.committee().toString()));
    arguments.addAll(List.of(options));
    StringWriter said = new StringWriter();
    int code =
        new CommandLine(new WalletCommand())
            .setOut(new PrintWriter(said))
            .execute(arguments.toArray(String[]::new));
    assertEquals(exitCode, code, said::toString);
    return said.toString();
  }

  @Test
  void paymentsWaitForQuorumAndExecuteOnce() throws Exception {
    payers.start();
    payers.awaitMore(20);
    long partedNanos = System.nanoTime();
    machines.partition(List.of(List.of(CLIENTS, 1, 2), List.of(3, 4)));
    committee.awaitContact("PARTITIONED");
    long executed = committee.executions(1);
    payers.awaitUnanswered(UNANSWERED);
    assertEquals(executed, committee.executions(1));
    machines.heal();
    long healedNanos = System.nanoTime();
    payers.awaitMore(20);
    long paidNanos = System.nanoTime();
    committee.awaitContact("CONNECTED");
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
      committee.kill(authority);
      payers.awaitMore(100);
      payers.stop();
      waits.add(payers.longestNanosSince(killedNanos));
      long startedNanos = System.nanoTime();
      committee.start(authority);
      committee.awaitInSyncNanos();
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
        committee.kill(authority);
        payers.awaitMore(20);
        committee.start(authority);
        committee.awaitVoting(authority);
      }
      case STANDSTILL -> {
        committee.signal(authority, "STOP");
        payers.awaitMore(20);
        committee.signal(authority, "CONT");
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
        committee.awaitContact("PARTITIONED");
        machines.heal();
      }
      case TWO_ONE_AND_ONE -> {
        machines.partition(
            List.of(List.of(CLIENTS, authority, next), List.of(third), List.of(last)));
        committee.awaitContact("PARTITIONED");
        machines.heal();
      }
    }
  }
}

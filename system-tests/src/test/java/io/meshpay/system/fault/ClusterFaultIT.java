package io.meshpay.system.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.file.CommitteeReader;
import io.meshpay.testing.Seed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Kills, pauses and partitions the leaders of a cluster, each machine in its own network namespace.
 * Meanwhile wallets pay each other, and double spenders offer conflicting orders to the old and the
 * new leaders. The cluster must answer every request, never vote twice or lose what it
 * acknowledged, and end with the digest of the three members that are single machines.
 *
 * <p>{@code -Dmeshpay.clusterFaults=NUMBER} sets the number of faults. A failover lasts from the
 * fault until every shard that the machine led has signed again. The load saturates two cores,
 * which prolongs it; {@code -Dmeshpay.lightLoad=true} times failovers with one payer per shard
 * instead.
 */
@ResourceLock(NamespaceNetwork.LOCK)
final class ClusterFaultIT {
  private static final int FAULTS = Integer.getInteger("meshpay.clusterFaults", 3);
  private static final boolean IS_LIGHT = Boolean.getBoolean("meshpay.lightLoad");
  private static final int SPENDERS_PER_SHARD = IS_LIGHT ? 1 : 3;

  /** With a light load, the payments of each payer between two faults, to let the JVMs settle. */
  private static final int LIGHT_PAYMENTS = 12;

  private static final int SHARDS = 2;
  private static final List<Integer> MACHINES = List.of(1, 5, 6);
  private static final List<Integer> OTHER_MEMBERS = List.of(2, 3, 4);
  private static final int HONEST_WALLETS = 2;

  /** Enough that each shard has some, although the keys are random. */
  private static final int WALLETS = 40;

  private static final long OPENING = 100_000_000;

  private enum Fault {
    KILL,
    PAUSE,
    /** The leader loses the other machines, but clients and other members still reach it. */
    PARTITION
  }

  private final SplittableRandom random = Seed.splittable();

  @Test
  void failoversCauseNoDoubleVoteAndLoseNothing(
      @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
    System.out.println("files and logs: " + folder);
    try (NamespaceNetwork network = new NamespaceNetwork(MACHINES.size() + OTHER_MEMBERS.size());
        NamespaceCommittee processes =
            NamespaceCommittee.withCluster(
                folder.resolve("committee"),
                network,
                1 + OTHER_MEMBERS.size(),
                WALLETS,
                OPENING,
                SHARDS);
        PaymentWorkload payers =
            new PaymentWorkload(processes.files, HONEST_WALLETS, WALLETS, OPENING, random.split());
        ConflictWorkload spenders = doubleSpenders(processes)) {
      startUnlessLight(payers);
      settle(spenders);
      List<Long> failoverMillis = new ArrayList<>();
      for (int i = 0; i < FAULTS; i++) {
        Fault fault = Fault.values()[i % Fault.values().length];
        failoverMillis.add(inject(fault, network, processes, payers, spenders));
        awaitHealthy(processes);
        settle(spenders);
      }
      if (IS_LIGHT) {
        payers.start();
      }
      payers.awaitMore(10);
      spenders.stop();
      payers.stop();

      processes.awaitInSyncNanos();
      spenders.awaitAnswers();
      spenders.assertConsistent();
      ClientHistory history = payers.history();
      assertEquals(List.of(), history.contradictions());
      assertTrue(spenders.conflictsRefused() > 0, "the cluster saw no conflict");
      failoverMillis.sort(null);
      System.out.printf(
          "%d faults: failover p50 %,d ms, p95 %,d ms, max %,d ms; %,d payments by wallets, %,d by double spenders, %,d conflicting orders refused%n",
          FAULTS,
          percentile(failoverMillis, 50),
          percentile(failoverMillis, 95),
          failoverMillis.getLast(),
          history.payments().size(),
          spenders.payments(),
          spenders.conflictsRefused());
    }
  }

  private static void startUnlessLight(PaymentWorkload payers) {
    if (!IS_LIGHT) {
      payers.start();
    }
  }

  private static void settle(ConflictWorkload spenders) throws Exception {
    for (int i = 0; i < (IS_LIGHT ? LIGHT_PAYMENTS : 1); i++) {
      spenders.awaitProgress();
    }
  }

  private static ConflictWorkload doubleSpenders(NamespaceCommittee processes) throws Exception {
    Committee committee = CommitteeReader.readCommittee(processes.files.committee());
    List<Path> wallets =
        IntStream.rangeClosed(HONEST_WALLETS + 1, WALLETS)
            .mapToObj(number -> processes.files.wallet(number, WALLETS))
            .toList();
    return new ConflictWorkload(
        committee,
        ShardMap.of(committee, SHARDS),
        wallets,
        SPENDERS_PER_SHARD,
        MACHINES,
        OTHER_MEMBERS);
  }

  /**
   * Strikes a leader, ends the fault once others have taken over, and returns the failover time.
   */
  private long inject(
      Fault fault,
      NamespaceNetwork network,
      NamespaceCommittee processes,
      PaymentWorkload payers,
      ConflictWorkload spenders)
      throws Exception {
    List<Integer> leaders = spenders.awaitLeaders();
    int leader = leaders.get(random.nextInt(SHARDS));
    List<Integer> shards =
        IntStream.range(0, SHARDS).filter(k -> leaders.get(k) == leader).boxed().toList();
    int victim = MACHINES.get(leader);

    long startNanos = System.nanoTime();
    switch (fault) {
      case KILL -> processes.kill(victim);
      case PAUSE -> processes.signal(victim, "STOP");
      case PARTITION ->
          network.partition(
              List.of(List.of(victim), MACHINES.stream().filter(m -> m != victim).toList()));
    }
    long injectionMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    long millis = TimeUnit.NANOSECONDS.toMillis(spenders.awaitSignedNanos(shards) - startNanos);
    System.out.printf(
        "%s of the leader of shards %s: failover in %,d ms, including %,d ms to inject the fault%n",
        fault, shards, millis, injectionMillis);

    // Half of the old leaders return while the orders that they were offered are still current.
    if (random.nextBoolean()) {
      spenders.awaitProgress();
    }
    switch (fault) {
      case KILL -> {
        // On two cores, the load would slow a starting JVM down severalfold.
        spenders.stop();
        payers.stop();
        processes.start(victim);
        processes.awaitVoting(victim);
        startUnlessLight(payers);
        spenders.resume();
      }
      case PAUSE -> processes.signal(victim, "CONT");
      case PARTITION -> network.heal();
    }
    processes.awaitVoting(victim);
    return millis;
  }

  private static void awaitHealthy(NamespaceCommittee processes) {
    CommandRun status =
        CommandRun.of(
            "cluster", "status", "--config", processes.config(1).toString(), "--wait", "120");
    assertEquals(0, status.exitCode(), status::toString);
  }

  /** Returns the nearest-rank percentile. */
  private static long percentile(List<Long> sorted, int percent) {
    return sorted.get(Math.ceilDiv(sorted.size() * percent, 100) - 1);
  }
}

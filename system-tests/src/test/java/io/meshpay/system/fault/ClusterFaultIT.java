package io.meshpay.system.fault;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.system.harness.FileTrees;
import io.meshpay.system.harness.NamespaceNetwork;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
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

  /** Where the cluster's machines are on the network. */
  private static final List<Integer> MACHINES = List.of(1, 5, 6);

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
    try (NamespaceNetwork network = new NamespaceNetwork(MACHINES.getLast());
        TestSite site = create(folder, network).start();
        PaymentWorkload payers =
            new PaymentWorkload(site, HONEST_WALLETS, OPENING, random.split());
        ConflictWorkload spenders = doubleSpenders(site)) {
      startUnlessLight(payers);
      settle(spenders);
      List<Long> failoverMillis = new ArrayList<>();
      for (int i = 0; i < FAULTS; i++) {
        Fault fault = Fault.values()[i % Fault.values().length];
        failoverMillis.add(inject(fault, network, site, payers, spenders));
        site.machine(1).expect(0, "cluster status", "--wait=120");
        settle(spenders);
      }
      if (IS_LIGHT) {
        payers.start();
      }
      payers.awaitMore(10);
      spenders.stop();
      payers.stop();

      site.awaitEqualDigests();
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

  private static TestSite create(Path folder, NamespaceNetwork network) throws Exception {
    TestSite site =
        TestSite.committee(folder)
            .wallets(WALLETS)
            .openingCents(OPENING)
            .on(network)
            .clusters(new ClusterShape(MACHINES.size(), SHARDS, MACHINES.size()))
            .create();
    // The long runs have the machine to themselves, and time failovers as in production.
    if (System.getProperty("meshpay.clusterFaults") != null) {
      for (Server machine : site.machines(1)) {
        machine.set("segmentBytes", 32 << 20);
        FileTrees.set(
            machine.file("cluster.toml"),
            "electionTimeoutMillis",
            ClusterFile.ELECTION_TIMEOUT_MILLIS_DEFAULT);
      }
    }
    return site;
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

  private static ConflictWorkload doubleSpenders(TestSite site) throws Exception {
    Committee committee = site.committee();
    List<Path> wallets =
        IntStream.rangeClosed(HONEST_WALLETS + 1, WALLETS).mapToObj(site::wallet).toList();
    return new ConflictWorkload(
        committee,
        ShardMap.of(committee, SHARDS),
        wallets,
        SPENDERS_PER_SHARD,
        site.machines(1),
        site.machines(2, 3, 4));
  }

  /**
   * Strikes a leader, ends the fault once others have taken over, and returns the failover time.
   */
  private long inject(
      Fault fault,
      NamespaceNetwork network,
      TestSite site,
      PaymentWorkload payers,
      ConflictWorkload spenders)
      throws Exception {
    List<Integer> leaders = spenders.awaitLeaders();
    int leader = leaders.get(random.nextInt(SHARDS));
    List<Integer> shards =
        IntStream.range(0, SHARDS).filter(k -> leaders.get(k) == leader).boxed().toList();
    Server victim = site.machine(leader + 1);
    int host = MACHINES.get(leader);

    long startNanos = System.nanoTime();
    switch (fault) {
      case KILL -> victim.kill();
      case PAUSE -> victim.signal("STOP");
      case PARTITION ->
          network.partition(
              List.of(List.of(host), MACHINES.stream().filter(m -> m != host).toList()));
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
        victim.start();
        startUnlessLight(payers);
        spenders.resume();
      }
      case PAUSE -> victim.signal("CONT");
      case PARTITION -> network.heal();
    }
    victim.awaitReady();
    return millis;
  }

  /** Returns the nearest-rank percentile. */
  private static long percentile(List<Long> sorted, int percent) {
    return sorted.get(Math.ceilDiv(sorted.size() * percent, 100) - 1);
  }
}

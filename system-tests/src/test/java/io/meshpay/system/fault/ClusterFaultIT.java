package io.meshpay.system.fault;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cluster.config.ClusterFile;
import io.meshpay.committee.local.ClusterShape;
import io.meshpay.load.bench.NamespaceBench;
import io.meshpay.load.engine.LoadPhaseResult;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.ShardMapRequest;
import io.meshpay.protocol.message.ShardMapResponse;
import io.meshpay.system.harness.FileTrees;
import io.meshpay.system.harness.NamespaceNetwork;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.Seed;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Kills, pauses and partitions the leaders of a cluster, each machine in its own network namespace.
 * Meanwhile wallets pay each other, and double spenders offer conflicting orders to the old and the
 * new leaders. The cluster must answer every request, never vote twice or lose what it
 * acknowledged, and end with the digest of the three members that are single machines.
 *
 * <p>{@code -Dmeshpay.clusterFaults=NUMBER} sets the number of faults. A failover lasts from the
 * fault until every shard that the machine led has signed again. The load saturates two cores,
 * which prolongs it; {@link #failoversBelowCapacity} times failovers at a production load.
 */
@Isolated("its six JVMs saturate two cores")
final class ClusterFaultIT {
  private static final int FAULTS = Integer.getInteger("meshpay.clusterFaults", 3);
  private static final int SPENDERS_PER_SHARD = 3;

  private static final double LOAD_SHARE = 0.7;
  private static final int LOAD_SECONDS = 10;
  private static final int SECONDS_BEFORE_FAULT = 4;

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
      payers.start();
      spenders.awaitProgress();
      List<Long> failoverMillis = new ArrayList<>();
      for (int i = 0; i < FAULTS; i++) {
        Fault fault = Fault.values()[i % Fault.values().length];
        failoverMillis.add(inject(fault, network, site, payers, spenders));
        site.machine(1).expect(0, "cluster status", "--wait=120");
        spenders.awaitProgress();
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
      System.out.printf(
          "%s; %,d payments by wallets, %,d by double spenders, %,d conflicting orders refused%n",
          summary(failoverMillis),
          history.payments().size(),
          spenders.payments(),
          spenders.conflictsRefused());
    }
  }

  private static TestSite create(Path folder, NamespaceNetwork network) throws Exception {
    TestSite site =
        TestSite.committee(folder)
            .wallets(WALLETS)
            .withoutQuotas()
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

    long startNanos = System.nanoTime();
    strike(fault, victim, network, MACHINES, leader);
    long struckNanos = System.nanoTime();
    long millis = report(fault, shards, startNanos, struckNanos, spenders.awaitSignedNanos(shards));

    // Half of the old leaders return while the orders that they were offered are still current.
    if (random.nextBoolean()) {
      spenders.awaitProgress();
    }
    switch (fault) {
      case KILL -> {
        // On two cores, the load would slow a starting JVM down severalfold.
        spenders.stop();
        payers.stop();
        victim.kill();
        victim.start();
        payers.start();
        spenders.resume();
      }
      case PAUSE -> victim.signal("CONT");
      case PARTITION -> network.heal();
    }
    victim.awaitReady();
    return millis;
  }

  private static void strike(
      Fault fault, Server victim, NamespaceNetwork network, List<Integer> hosts, int index)
      throws Exception {
    int host = hosts.get(index);
    switch (fault) {
      // The process can take seconds to end, and the failover does not wait for that.
      case KILL -> victim.handle().destroyForcibly();
      case PAUSE -> victim.signal("STOP");
      case PARTITION ->
          network.partition(List.of(List.of(host), hosts.stream().filter(m -> m != host).toList()));
    }
  }

  /**
   * Measures the cluster's capacity with batches, and then times {@code -Dmeshpay.failovers=NUMBER}
   * failovers in an open loop at 70 % of it. The other members do not run, so that the capacity is
   * the cluster's own. {@link NamespaceBench} has further settings.
   */
  @Test
  @EnabledIfSystemProperty(named = "meshpay.failovers", matches = "[1-9][0-9]?")
  void failoversBelowCapacity(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder)
      throws Exception {
    System.out.println("files and logs: " + folder);
    ClusterShape shape = new ClusterShape(MACHINES.size(), SHARDS, MACHINES.size());
    try (NamespaceNetwork network = new NamespaceNetwork(shape.machines());
        NamespaceBench bench = new NamespaceBench(folder, network, shape)) {
      bench.start(NamespaceBench.WARM_UP_SECONDS);
      NamespaceBench.Capacity capacity = bench.measureCapacity();
      System.out.printf(
          "capacity with %,d accounts: %s%n", NamespaceBench.ACCOUNTS, capacity.text());
      double perSecond = LOAD_SHARE * capacity.perSecond();
      Iterator<SigningKey> payers = bench.spareAccounts();
      List<Long> failoverMillis = new ArrayList<>();
      for (int left = Integer.getInteger("meshpay.failovers") - 1; left >= 0; left--) {
        Fault fault = Fault.values()[left % Fault.values().length];
        failoverMillis.add(injectAtRate(fault, network, bench, perSecond, payers));
        // A restarted JVM would otherwise lower the capacity during the next fault.
        bench.start(fault == Fault.KILL && left > 0 ? NamespaceBench.WARM_UP_SECONDS / 2 : 0);
      }
      System.out.printf(
          "%s, at %,.0f payments/s (%.0f %% of the capacity)%n",
          summary(failoverMillis), perSecond, 100 * LOAD_SHARE);
      bench.assertAccounts();
      bench.site().awaitEqualReplicas(SHARDS);
    }
  }

  /**
   * Strikes a leader during an open loop, and returns the failover time. A killed one stays down.
   */
  private long injectAtRate(
      Fault fault,
      NamespaceNetwork network,
      NamespaceBench bench,
      double perSecond,
      Iterator<SigningKey> payers)
      throws Exception {
    AtomicInteger seconds = new AtomicInteger();
    List<Long> millis = new ArrayList<>();
    LoadPhaseResult phase =
        bench.runAt(
            perSecond,
            LOAD_SECONDS,
            (reading, _) -> {
              if (seconds.incrementAndGet() == SECONDS_BEFORE_FAULT) {
                System.out.printf(
                    "at %,d payments/s, %d %% batched: ",
                    reading.done() / SECONDS_BEFORE_FAULT,
                    100 * reading.batched() / Math.max(1, reading.done()));
                millis.add(
                    assertDoesNotThrow(() -> timeFailover(fault, network, bench.site(), payers)));
              }
            });
    System.out.printf(
        "  the slowest payment took %,d ms, including the backlog; %,d were dropped%n",
        TimeUnit.MICROSECONDS.toMillis(phase.reading().total(0).getMaxValue()),
        phase.reading().dropped());
    return millis.getFirst();
  }

  private long timeFailover(
      Fault fault, NamespaceNetwork network, TestSite site, Iterator<SigningKey> payers)
      throws Exception {
    List<Integer> leaders =
        Poll.until(
            () ->
                site.machine(1).askUntil(ShardMapResponse.class, new ShardMapRequest(0)).leaders(),
            each -> !each.contains(ShardMapResponse.NO_LEADER));
    int leader = leaders.get(random.nextInt(SHARDS));
    List<Integer> shards =
        IntStream.range(0, SHARDS).filter(k -> leaders.get(k) == leader).boxed().toList();
    List<Server> survivors = new ArrayList<>(site.machines(1));
    Server victim = survivors.remove(leader);
    Committee committee = site.committee();
    try (VoteProbe probe =
        new VoteProbe(committee, ShardMap.of(committee, SHARDS), shards, payers, survivors)) {
      long startNanos = System.nanoTime();
      strike(fault, victim, network, List.of(1, 2, 3), leader);
      long struckNanos = System.nanoTime();
      long millis = report(fault, shards, startNanos, struckNanos, probe.awaitVotedNanos());
      switch (fault) {
        case KILL -> victim.kill();
        case PAUSE -> victim.signal("CONT");
        case PARTITION -> network.heal();
      }
      return millis;
    }
  }

  /** Prints a failover, and returns its duration in milliseconds. */
  private static long report(
      Fault fault, List<Integer> shards, long startNanos, long struckNanos, long signedNanos) {
    long millis = TimeUnit.NANOSECONDS.toMillis(signedNanos - startNanos);
    System.out.printf(
        "%s of the leader of shards %s: failover in %,d ms, including %,d ms to inject the fault%n",
        fault, shards, millis, TimeUnit.NANOSECONDS.toMillis(struckNanos - startNanos));
    return millis;
  }

  private static String summary(List<Long> failoverMillis) {
    List<Long> sorted = failoverMillis.stream().sorted().toList();
    return "%d faults: failover p50 %,d ms, p95 %,d ms, max %,d ms"
        .formatted(sorted.size(), percentile(sorted, 50), percentile(sorted, 95), sorted.getLast());
  }

  /** Returns the nearest-rank percentile. */
  private static long percentile(List<Long> sorted, int percent) {
    return sorted.get(Math.ceilDiv(sorted.size() * percent, 100) - 1);
  }
}

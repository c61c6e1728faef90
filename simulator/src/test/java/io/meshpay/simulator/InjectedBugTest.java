package io.meshpay.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.meshpay.gateway.ledger.StatementCachingDriver;
import io.meshpay.testing.LongRun;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Verifies that the simulator finds each injected bug. It tries the bug's recorded seed first, and
 * searches up to 10,000 runs if a change has made that seed miss. A {@link LongRun} always
 * searches.
 */
@Tag("slow")
@Tag("system")
final class InjectedBugTest {
  private static final int RUNS_MAX = 10_000;

  /** All classes that the runs need are loaded after this many runs. */
  private static final int FIRST_RUNS = 50;

  private static final BugInjectingClassLoader PRODUCT = new BugInjectingClassLoader();

  private static final String SEEDS_FILE = "injected-bug-seeds.properties";
  private static final Properties RECORDED_SEEDS = new Properties();

  @BeforeAll
  static void readRecordedSeeds() throws IOException {
    try (InputStream in = InjectedBugTest.class.getResourceAsStream("/" + SEEDS_FILE)) {
      RECORDED_SEEDS.load(in);
    }
  }

  /** The connection pool is not patched, and so does not see the patched copy of this driver. */
  @BeforeAll
  static void registerDriver() throws ClassNotFoundException {
    Class.forName(StatementCachingDriver.class.getName());
  }

  static Stream<InjectedBug> bugsWithoutChanges() {
    return Arrays.stream(InjectedBug.values())
        .filter(bug -> !bug.needsChanges() && !bug.needsCluster() && !bug.needsBatches());
  }

  static Stream<InjectedBug> bugsInClusters() {
    return Arrays.stream(InjectedBug.values()).filter(InjectedBug::needsCluster);
  }

  static Stream<InjectedBug> bugsInBatches() {
    return Arrays.stream(InjectedBug.values()).filter(InjectedBug::needsBatches);
  }

  static Stream<InjectedBug> bugsInChanges() {
    return Arrays.stream(InjectedBug.values()).filter(InjectedBug::needsChanges);
  }

  @ParameterizedTest
  @MethodSource("bugsWithoutChanges")
  void simulatorDetectsInjectedBug(InjectedBug bug) throws Exception {
    assertDetected(bug);
  }

  @ParameterizedTest
  @MethodSource("bugsInClusters")
  void simulatorDetectsInjectedBugInClusters(InjectedBug bug) throws Exception {
    assertDetected(bug);
  }

  @ParameterizedTest
  @MethodSource("bugsInBatches")
  void simulatorDetectsInjectedBugInBatches(InjectedBug bug) throws Exception {
    assertDetected(bug);
  }

  /** Takes minutes, so it runs only with {@code -Dmeshpay.rounds}. */
  @ParameterizedTest
  @MethodSource("bugsInChanges")
  @EnabledIfSystemProperty(named = "meshpay.rounds", matches = "[2-9]|[1-9][0-9]+")
  void simulatorDetectsInjectedBugInChanges(InjectedBug bug) throws Exception {
    assertDetected(bug);
  }

  private static void assertDetected(InjectedBug bug) throws Exception {
    String recorded = LongRun.IS_ON ? null : RECORDED_SEEDS.getProperty(bug.name());
    String found = recorded == null ? "" : hunt(bug, Long.parseLong(recorded), 1);
    if (found.isEmpty() || !PRODUCT.unapplied(bug).isEmpty()) {
      found = search(bug);
      System.out.println(bug + " needed a search; record its seed in " + SEEDS_FILE);
    }
    System.out.println(bug + " " + found);
    assertFalse(found.isEmpty(), "not found in " + RUNS_MAX + " runs");
  }

  private static String search(InjectedBug bug) throws Exception {
    long seed = Seed.printed();
    String found = hunt(bug, seed, FIRST_RUNS);
    assertEquals(List.of(), PRODUCT.unapplied(bug), "no such call");
    return found.isEmpty() ? hunt(bug, seed + FIRST_RUNS, RUNS_MAX - FIRST_RUNS) : found;
  }

  private static String hunt(InjectedBug bug, long firstSeed, int runsMax) throws Exception {
    return (String)
        PRODUCT
            .loadClass(InjectedBugSearch.class.getName())
            .getMethod("hunt", int.class, String.class, long.class, int.class)
            .invoke(null, bug.ordinal(), bug.faults, firstSeed, runsMax);
  }
}

package io.meshpay.simulator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.meshpay.gateway.ledger.StatementCachingDriver;
import io.meshpay.testing.Seed;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Verifies that the simulator finds each injected bug within 10,000 runs. */
@Tag("slow")
@Tag("system")
final class InjectedBugTest {
  private static final int RUNS_MAX = 10_000;

  /** All classes that the runs need are loaded after this many runs. */
  private static final int FIRST_RUNS = 50;

  private static final BugInjectingClassLoader PRODUCT = new BugInjectingClassLoader();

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
    long seed = Seed.printed();
    Method hunt =
        PRODUCT
            .loadClass(InjectedBugSearch.class.getName())
            .getMethod("hunt", int.class, String.class, long.class, int.class);
    String found = (String) hunt.invoke(null, bug.ordinal(), bug.faults, seed, FIRST_RUNS);
    assertEquals(List.of(), PRODUCT.unapplied(bug), "no such call");
    if (found.isEmpty()) {
      found =
          (String)
              hunt.invoke(
                  null, bug.ordinal(), bug.faults, seed + FIRST_RUNS, RUNS_MAX - FIRST_RUNS);
    }
    System.out.println(bug + " " + found);
    assertFalse(found.isEmpty(), "not found in " + RUNS_MAX + " runs");
  }
}

package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.AuditFixture.Outcome;
import io.meshpay.node.http.JsonTrees;
import io.meshpay.testing.Seed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import tools.jackson.databind.JsonNode;

/**
 * Repeatedly kills a real authority process with SIGKILL at random moments under load. After each
 * restart, nothing that a client observed may be missing, and the state must match a simple
 * reference model. Finally, the whole journal is audited.
 *
 * <p>{@code -Dmeshpay.crash.rounds} sets the number of kills: 9 by default and 50 in a long run,
 * and at least 5 for authorities that archive or delete old segments. {@code -Dmeshpay.seed}
 * repeats the random choices of an earlier run, but not its exact timing.
 *
 * <p>A kill cannot reveal a missing fsync, because the kernel keeps the written data. The
 * simulated-disk tests in {@code state-store} cover that.
 */
@Order(1) // Starts first, because it takes longest.
@Execution(ExecutionMode.CONCURRENT)
@Tag("system")
final class CrashTest {
  private static final int ROUNDS = Integer.getInteger("meshpay.crash.rounds", Seed.rounds(9, 50));
  private static final int ROUNDS_WITH_RETENTION = Math.max(ROUNDS / 5, 5);

  private static final String FIRST_SEGMENT = "00000000000000000001.journal";

  private final long seed = Seed.printed();

  @TempDir Path temporary;

  @Test
  void neverLosesDataOrVotesTwiceAfterKill() throws Exception {
    CrashFixture folder = new CrashFixture(temporary);
    String digest = kill(folder, ROUNDS);
    assertTrue(hasFirstSegment(folder));
    assertWhole(digest, audit(folder));
  }

  @Test
  void survivesKillWhileArchivingSegments() throws Exception {
    CrashFixture folder = new CrashFixture(temporary, "archive");
    String digest = kill(folder, ROUNDS_WITH_RETENTION);
    assertFalse(hasFirstSegment(folder));
    assertTrue(Files.exists(folder.archive.resolve(FIRST_SEGMENT)));
    assertWhole(digest, audit(folder, "--archive", folder.archive.toString()));
  }

  @Test
  void survivesKillWhileDeletingSegments() throws Exception {
    CrashFixture folder = new CrashFixture(temporary, "delete");
    String digest = kill(folder, ROUNDS_WITH_RETENTION);
    assertFalse(hasFirstSegment(folder));
    JsonNode audited = audit(folder);
    assertTrue(Long.parseLong(audited.path("firstPosition").asString()) > 1);
    assertEquals(digest, audited.path("stateDigest").asString());
  }

  /** Returns the reference model's digest. */
  private String kill(CrashFixture folder, int rounds) throws Exception {
    System.out.printf(
        "CrashTest: -Dmeshpay.seed=%d -Dmeshpay.crash.rounds=%d: %d kills, segments = \"%s\"%n",
        seed, ROUNDS, rounds, folder.segments);
    ReferenceState reference = new ReferenceState(folder.genesis);
    try (CrashRun run = new CrashRun(folder, reference, seed)) {
      run.kill(rounds);
    }
    return reference.digest();
  }

  private static boolean hasFirstSegment(CrashFixture folder) {
    return Files.exists(folder.data.resolve("journal").resolve(FIRST_SEGMENT));
  }

  private JsonNode audit(CrashFixture folder, String... more) {
    List<String> arguments =
        new ArrayList<>(
            List.of(
                "verify",
                "--json",
                "--data",
                folder.data.toString(),
                "--committee",
                temporary.resolve("committee.json").toString()));
    arguments.addAll(List.of(more));
    Outcome outcome = AuditFixture.runPlain(arguments.toArray(String[]::new));
    assertEquals(0, outcome.exitCode(), outcome.err());
    return JsonTrees.parse(outcome.out());
  }

  private static void assertWhole(String digest, JsonNode audited) {
    assertEquals("1", audited.path("firstPosition").asString());
    assertEquals("0", audited.path("trustedPosition").asString());
    assertEquals(digest, audited.path("stateDigest").asString());
  }
}

package io.meshpay.cluster.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cluster.admin.RunClaim;
import io.meshpay.cluster.admin.RunClaim.Verdict;
import io.meshpay.node.run.OperatorException;
import io.meshpay.testing.Seed;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RunLogTest {
  @TempDir Path own;
  @TempDir Path other;

  private RunLog start() throws Exception {
    return RunLog.read(own, 0, "");
  }

  /** Has the other machine judge a claim, and restart afterwards. */
  private Verdict judge(RunClaim claim) throws Exception {
    RunLog witness = RunLog.read(other, 1, "");
    Verdict verdict = witness.judge(claim);
    witness.store(true);
    return verdict;
  }

  @Test
  void acceptsRestartsEvenIfTheLastCountWasNeverAnnounced() throws Exception {
    for (int i = 0; i < 3; i++) {
      RunLog run = start();
      assertEquals(Verdict.ACCEPTED, judge(run.claim()));
      run.store(true);
      assertEquals(Verdict.ACCEPTED, judge(run.claim()));
      if (i == 1) {
        run.store(true);
      }
    }
  }

  @Test
  void anOlderCopyIsRefusedHoweverOftenItStarts() throws Exception {
    RunLog run = start();
    run.store(true);
    byte[] copy = Files.readAllBytes(own.resolve(RunLog.FILE));
    RunClaim rolledBack = run.claim();
    run.store(true);
    assertEquals(Verdict.ACCEPTED, judge(run.claim()));
    assertEquals(Verdict.OLDER_COPY, judge(rolledBack), "the same run, restored with its memory");

    Files.write(own.resolve(RunLog.FILE), copy);
    for (int i = 0; i < 3; i++) {
      RunLog restored = start();
      restored.store(false);
      assertEquals(Verdict.OLDER_COPY, judge(restored.claim()));
    }
    assertEquals(Verdict.ACCEPTED, judge(run.claim()), "a refusal does not change the record");
  }

  @Test
  void everyEarlierIncarnationStaysReplaced() throws Exception {
    assertEquals(Verdict.ACCEPTED, judge(new RunClaim(0, "aa", 1, 5, 9)));
    assertEquals(Verdict.ACCEPTED, judge(new RunClaim(0, "bb", 2, 0, 0)));
    assertEquals(Verdict.REPLACED, judge(new RunClaim(0, "aa", 3, 99, 99)));
    assertEquals(Verdict.REPLACED, judge(new RunClaim(0, "", 4, 99, 99)));
    assertEquals(Verdict.ACCEPTED, judge(new RunClaim(0, "bb", 5, 0, 0)));
  }

  @Test
  void readsOrRefusesAMutatedFile() throws Exception {
    judge(new RunClaim(0, "aa", 1, 5, 9));
    judge(new RunClaim(0, "bb", 2, 0, 0));
    byte[] valid = Files.readAllBytes(other.resolve(RunLog.FILE));
    Random random = Seed.random();
    int refused = 0;
    for (int i = 0; i < 300 * Seed.ROUNDS; i++) {
      byte[] bytes = valid.clone();
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      Files.write(own.resolve(RunLog.FILE), bytes);
      try {
        start();
      } catch (OperatorException e) {
        refused++;
      }
    }
    assertTrue(refused > 0);
  }
}

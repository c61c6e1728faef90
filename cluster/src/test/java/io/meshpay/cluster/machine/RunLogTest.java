package io.meshpay.cluster.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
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
  private static final long NOW_MILLIS = 1_000;

  @TempDir Path own;
  @TempDir Path other;

  private RunLog start() throws Exception {
    return RunLog.read(own, 0, "");
  }

  /** Has the other machine judge a claim, and restart afterwards. */
  private Verdict judge(RunClaim claim) throws Exception {
    RunLog witness = RunLog.read(other, 1, "");
    Verdict verdict = witness.judge(claim);
    witness.store(true, NOW_MILLIS);
    return verdict;
  }

  @Test
  void acceptsRestartsEvenIfTheLastCountWasNeverAnnounced() throws Exception {
    for (int i = 0; i < 3; i++) {
      RunLog run = start();
      assertEquals(Verdict.ACCEPTED, judge(run.claim()));
      run.store(true, NOW_MILLIS);
      assertEquals(Verdict.ACCEPTED, judge(run.claim()));
      if (i == 1) {
        run.store(true, NOW_MILLIS);
      }
    }
  }

  @Test
  void anOlderCopyIsRefusedHoweverOftenItStarts() throws Exception {
    RunLog run = start();
    run.store(true, NOW_MILLIS);
    byte[] copy = Files.readAllBytes(own.resolve(RunLog.FILE));
    RunClaim rolledBack = run.claim();
    run.store(true, NOW_MILLIS);
    assertEquals(Verdict.ACCEPTED, judge(run.claim()));
    assertEquals(Verdict.OLDER_COPY, judge(rolledBack), "the same run, restored with its memory");

    Files.write(own.resolve(RunLog.FILE), copy);
    for (int i = 0; i < 3; i++) {
      RunLog restored = start();
      restored.store(false, NOW_MILLIS);
      assertEquals(Verdict.OLDER_COPY, judge(restored.claim()));
    }
    assertEquals(Verdict.ACCEPTED, judge(run.claim()), "a refusal does not change the record");
  }

  @Test
  void everyEarlierIncarnationStaysReplaced() throws Exception {
    assertEquals(Verdict.ACCEPTED, judge(new RunClaim(0, "aa", 0, 1, 5, 9)));
    assertEquals(Verdict.ACCEPTED, judge(new RunClaim(0, "bb", 0, 2, 0, 0)));
    assertEquals(Verdict.REPLACED, judge(new RunClaim(0, "aa", 0, 3, 99, 99)));
    assertEquals(Verdict.REPLACED, judge(new RunClaim(0, "", 0, 4, 99, 99)));
    assertEquals(Verdict.ACCEPTED, judge(new RunClaim(0, "bb", 0, 5, 0, 0)));
  }

  @Test
  void anOldReplacementThatTheWitnessNeverHeardCannotDisplaceTheCurrentOne(@TempDir Path newer)
      throws Exception {
    RunLog.read(own, 0, "aa").store(true, NOW_MILLIS);
    RunLog current = RunLog.read(newer, 0, "bb");
    current.store(true, NOW_MILLIS + 1);
    assertEquals(Verdict.ACCEPTED, judge(current.claim()));

    RunLog old = RunLog.read(own, 0, "aa");
    old.onGenerationReported(NOW_MILLIS + 1);
    old.store(true, NOW_MILLIS + 2);
    assertEquals(Verdict.REPLACED, judge(old.claim()));
    assertEquals(Verdict.ACCEPTED, judge(current.claim()));
  }

  @Test
  void aReplacementWithASlowClockStillFollowsItsPredecessor() throws Exception {
    RunLog witness = RunLog.read(other, 1, "");
    assertEquals(Verdict.ACCEPTED, witness.judge(new RunClaim(0, "aa", NOW_MILLIS, 1, 5, 9)));
    RunLog next = RunLog.read(own, 0, "bb");
    next.store(false, 1);
    assertEquals(Verdict.ACCEPTED, witness.judge(next.claim()));
    next.onGenerationReported(witness.generationOf(0));
    next.store(true, 1);
    assertEquals(NOW_MILLIS + 1, next.claim().generation());
    assertEquals(Verdict.ACCEPTED, witness.judge(next.claim()));
  }

  @Test
  void aFlippedBitCannotAccuseAnotherMachine() throws Exception {
    judge(new RunClaim(0, "", 0, 1, 5, 12));
    Path file = other.resolve(RunLog.FILE);
    byte[] valid = Files.readAllBytes(file);
    for (int bit = 0; bit < valid.length * Byte.SIZE; bit++) {
      byte[] bytes = valid.clone();
      bytes[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
      Files.write(file, bytes);
      assertThrows(OperatorException.class, () -> RunLog.read(other, 1, ""));
    }
  }

  @Test
  void anAdmissionIsStoredAtOnce() throws Exception {
    RunLog witness = RunLog.read(other, 1, "");
    RunLog run = start();
    var _ = witness.judge(run.claim());
    witness.store(true, NOW_MILLIS);
    run.store(true, NOW_MILLIS);
    var _ = witness.judge(run.claim());
    assertTrue(witness.hasNews());
  }

  @Test
  void readsOrRefusesAMutatedFile() throws Exception {
    judge(new RunClaim(0, "aa", 0, 1, 5, 9));
    judge(new RunClaim(0, "bb", 0, 2, 0, 0));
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

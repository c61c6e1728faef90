package io.meshpay.cluster.log;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.state.recovery.ChangeBatch;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class LogEntryTest {
  private static List<byte[]> samples() {
    TransferOrder order =
        TestCommittee.of(1).order(TestCommittee.key(1), TestCommittee.key(2).publicKey(), 5, 0);
    ChangeBatch votes = new ChangeBatch(41);
    var _ =
        votes.appendVote(
            OrderKind.TRANSFER,
            new UnsafeBuffer(order.toBytes()),
            0,
            new UnsafeBuffer(order.digest().toBytes()));
    return List.of(
        new LogEntry.Takeover(-7, 41).encode(),
        new LogEntry.Changes(3, 1, votes).encode(),
        new LogEntry.FileChange(3, "cuts", 16, new byte[] {1, 2, 3}).encode());
  }

  @Test
  void entriesSurviveEncoding() {
    for (byte[] sample : samples()) {
      assertArrayEquals(sample, LogEntry.decode(sample).encode());
    }
  }

  /** Replicas of different versions read each other's entries during a rolling upgrade. */
  @Test
  void encodingIsStable() {
    HexFormat hex = HexFormat.of();
    assertEquals(
        "010500000000000000" + "0900000000000000",
        hex.formatHex(new LogEntry.Takeover(5, 9).encode()));
    assertEquals(
        "020300000000000000" + "0400000000000000" + "0900000000000000" + "00000000",
        hex.formatHex(new LogEntry.Changes(3, 4, new ChangeBatch(9)).encode()));
    assertEquals(
        "030300000000000000" + "ffffffffffffffff" + "0161" + "07",
        hex.formatHex(
            new LogEntry.FileChange(3, "a", LogEntry.FileChange.REPLACE, new byte[] {7}).encode()));
  }

  @Test
  void anUnknownTypeAsksForAnUpgrade() {
    byte[] entry = new LogEntry.Takeover(1, 0).encode();
    entry[0] = 99;
    String message =
        String.valueOf(
            assertThrows(IllegalArgumentException.class, () -> LogEntry.decode(entry))
                .getMessage());
    assertTrue(message.contains("upgrade this machine"), message);
  }

  @Test
  void damagedEntriesAreDecodedOrRefused() {
    Random random = Seed.random();
    List<byte[]> samples = samples();
    int refused = 0;
    for (int i = 0; i < 20_000; i++) {
      byte[] sample = samples.get(random.nextInt(samples.size()));
      byte[] damaged =
          Arrays.copyOf(
              sample, random.nextBoolean() ? sample.length : 1 + random.nextInt(sample.length + 8));
      damaged[random.nextInt(Math.min(damaged.length, 32))] = (byte) random.nextInt();
      try {
        var _ = LogEntry.decode(damaged);
      } catch (IllegalArgumentException expected) {
        refused++;
      }
    }
    assertTrue(refused > 1000, refused + " refused");
  }
}

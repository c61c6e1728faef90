package io.meshpay.authority.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.index.RoleFilter;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.LongRun;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ImportedHistoryTest {
  private static final TestCommittee FIRST = TestCommittee.of(1);
  private static final Committee THIRD = FIRST.next().next().committee();
  private static final PublicKey PAYEE = TestCommittee.key(3).publicKey();

  @TempDir Path data;

  private EpochDirectories directories() {
    return new EpochDirectories(DataDirectory.DISK, data, THIRD.genesisEpoch());
  }

  private static Certificate paid(int payer, long number) {
    return FIRST.certificate(FIRST.order(TestCommittee.key(payer), PAYEE, 1, number), 0);
  }

  private @Nullable HistoryReader open() throws IOException {
    return new StoredEpochs(THIRD, directories(), null, false).open(1);
  }

  @Test
  void servesOnlyACommittedImportInTheOrderOfTime() throws IOException {
    ImportedHistory history = new ImportedHistory(directories(), THIRD);
    ExternalSorter interrupted = history.download();
    interrupted.add(7, paid(1, 0).toBytes());
    interrupted.checkpoint(new byte[] {1});
    interrupted.add(1, paid(4, 0).toBytes());
    assertNull(open());
    ExternalSorter resumed = history.download();
    resumed.add(5, paid(2, 0).toBytes());
    resumed.add(7, paid(1, 1).toBytes());
    resumed.checkpoint(new byte[] {2});
    history.commit(resumed);
    assertEquals(
        EarlierEpochs.ABSENT,
        new StoredEpochs(THIRD, directories(), null, false).openingSequenceNumber(1, PAYEE));
    try (HistoryReader reader = Objects.requireNonNull(open())) {
      assertFalse(reader.feed());
      assertEquals(
          List.of(paid(1, 1), paid(1, 0), paid(2, 0)),
          reader.newest(PAYEE, RoleFilter.RECEIVED, Long.MAX_VALUE, 10, 1 << 16).payments().stream()
              .map(ExecutedPayment::certificate)
              .toList());
    }

    Files.writeString(history.folder().resolve(EpochDirectories.COMPLETE), "4 certificates\n");
    assertThrows(IOException.class, this::open);
  }

  /** The signatures are not checked at this stage, so one order stands for all. */
  @Test
  void memoryDoesNotGrowWithTheNumberOfPayments() throws IOException {
    int count = LongRun.pick(10_000, 10_000_000);
    byte[] certificate = paid(1, 0).toBytes();
    Random random = Seed.random();
    ImportedHistory history = new ImportedHistory(directories(), THIRD);
    ExternalSorter download = history.download();
    long earlyBytes = 0;
    for (int added = 1; added <= count; added++) {
      download.add(random.nextLong(Long.MAX_VALUE), certificate);
      if (download.bufferedBytes() >= LongRun.pick(1 << 18, 8 << 20) || added == count) {
        download.checkpoint(new byte[0]);
      }
      earlyBytes = added == count / 10 ? liveHeapBytes() : earlyBytes;
    }
    long grownBytes = liveHeapBytes() - earlyBytes;
    history.commit(download);

    // Other tests share the heap in the default run. Even four bytes per payment exceed this.
    assertTrue(!LongRun.IS_ON || grownBytes < 32 << 20, grownBytes + " bytes more");
    assertEquals(
        count + " certificates\n",
        Files.readString(history.folder().resolve(EpochDirectories.COMPLETE)));
  }

  private static long liveHeapBytes() {
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    if (LongRun.IS_ON) {
      memory.gc();
    }
    return memory.getHeapMemoryUsage().getUsed();
  }

  @Test
  void servesAnEmptyHistory() throws IOException {
    ImportedHistory history = new ImportedHistory(directories(), THIRD);
    history.commit(history.download());

    try (HistoryReader reader = Objects.requireNonNull(open())) {
      assertEquals(
          new PaymentPage(List.of(), 0),
          reader.newest(PAYEE, RoleFilter.BOTH, Long.MAX_VALUE, 10, 1 << 16));
    }
  }
}

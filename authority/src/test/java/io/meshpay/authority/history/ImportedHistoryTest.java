package io.meshpay.authority.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.index.RoleFilter;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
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
    try (ImportedHistory.Writer interrupted = history.begin(1)) {
      interrupted.add(paid(1, 0), 1);
    }
    assertNull(open());

    try (ImportedHistory.Writer writer = history.begin(4)) {
      writer.add(paid(1, 0), 7);
      writer.add(paid(2, 0), 5);
      writer.add(paid(1, 1), 7);
      writer.commit();
    }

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

  @Test
  void servesAnEmptyHistory() throws IOException {
    try (ImportedHistory.Writer writer = new ImportedHistory(directories(), THIRD).begin(0)) {
      writer.commit();
    }

    try (HistoryReader reader = Objects.requireNonNull(open())) {
      assertEquals(
          new PaymentPage(List.of(), 0),
          reader.newest(PAYEE, RoleFilter.BOTH, Long.MAX_VALUE, 10, 1 << 16));
    }
  }
}

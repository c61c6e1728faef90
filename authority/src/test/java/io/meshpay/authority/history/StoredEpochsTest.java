package io.meshpay.authority.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.authority.AuditFixture;
import io.meshpay.authority.AuthorityFixture;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.core.data.OpenedStorage;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading the genesis epoch's data directory from the next epoch. */
final class StoredEpochsTest {
  @TempDir Path temporary;
  private AuthorityFixture folder;
  private EpochDirectories directories;
  private Committee next;
  private Certificate paid;

  @BeforeEach
  void endGenesisEpoch() throws Exception {
    folder = new AuthorityFixture(temporary);
    AuditFixture fixture = new AuditFixture(folder);
    paid = fixture.certificate(fixture.order(folder.payer, 1, 0), folder.authorityKey);
    directories = new EpochDirectories(DataDirectory.DISK, folder.config.data(), 1);
    next = TestCommittee.of(1).openedWith(folder.genesis).next().committee();
    try (DataDirectory directory = folder.openData()) {
      OpenedStorage state = folder.openState(directory, folder.config);
      fixture.append(state.journal(), paid);
      state.journal().commit();
      Files.createDirectories(directories.folder(2));
      Files.write(directories.state(2), EpochState.export(state.ledger()).bytes());
      state.journal().close();
      state.store().close();
    }
  }

  @Test
  void servesOnlyAnEpochThatIsMarkedComplete() throws Exception {
    assertNull(new StoredEpochs(next, directories, null, false).open(0));
    directories.markComplete(1, true);
    for (boolean isReadOnly : List.of(true, false)) {
      try (HistoryReader reader =
          Objects.requireNonNull(new StoredEpochs(next, directories, null, isReadOnly).open(0))) {
        assertFalse(reader.feed());
        assertEquals(List.of(paid), reader.sent(folder.payer.publicKey(), 0, 1, 0));
        assertEquals(1, reader.flush());
      }
      assertEquals(!isReadOnly, Files.exists(directories.folder(1).resolve("history/manifest")));
    }
  }

  @Test
  void looksUpAccountsInTheOpening() throws IOException {
    StoredEpochs epochs = new StoredEpochs(next, directories, null, false);
    assertEquals(1, epochs.count());
    assertEquals(0, epochs.openingSequenceNumber(1, folder.payer.publicKey()));
    assertEquals(
        EarlierEpochs.ABSENT, epochs.openingSequenceNumber(1, TestCommittee.key(9).publicKey()));
    assertThrows(
        IOException.class, () -> epochs.openingSequenceNumber(2, folder.payer.publicKey()));
  }
}

package io.meshpay.cluster.change;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.core.change.member.ChangeFiles;
import io.meshpay.core.change.member.ChangeStorage;
import io.meshpay.testing.Seed;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ReplicatedChangeStorageTest {
  private static final long EPOCH = 2;

  private final ChangeStorage local = TestFiles.emptyDisk();

  private ChangeStorage leader(ChangeStorage group, int changes, boolean commitsLastChange) {
    return new ReplicatedChangeStorage(
        new TestFiles(group, changes, commitsLastChange), local, EPOCH, new Waiter());
  }

  @Test
  void nextPrimarySeesALargeBlobWholeOrNotAtAll() throws IOException {
    byte[] blob = new byte[ReplicatedChangeStorage.PIECE_BYTES + 7];
    Seed.random().nextBytes(blob);
    for (int changes = 0; changes < 4; changes++) {
      ChangeStorage group = TestFiles.emptyDisk();
      ChangeStorage deposed = leader(group, changes, false);
      assertThrows(IOException.class, () -> deposed.write("2-blob-a", blob));

      ChangeStorage next = leader(group, Integer.MAX_VALUE, false);
      assertEquals(List.of(), next.list());
      assertThrows(NoSuchFileException.class, () -> next.openToRead("2-blob-a"));
      next.write("2-blob-a", blob);
      assertEquals(List.of("2-blob-a"), next.list());
      assertArrayEquals(blob, ChangeFiles.read(next, "2-blob-a", 0, Integer.MAX_VALUE));
    }
  }

  @Test
  void writeWithAnUnknownOutcomeIsNeverOverwritten() throws IOException {
    ChangeStorage group = TestFiles.emptyDisk();
    ChangeStorage deposed = leader(group, 0, true);

    assertThrows(IOException.class, () -> deposed.write("2-ballot", new byte[] {1}));
    assertThrows(IOException.class, () -> deposed.write("2-ballot", new byte[] {2}));
    assertThrows(IOException.class, () -> deposed.delete("2-ballot"));

    assertArrayEquals(new byte[] {1}, ChangeFiles.read(leader(group, 0, false), "2-ballot", 0, 9));
  }

  @Test
  void localFilesCountOnlyForEarlierEpochs() throws IOException {
    local.write("1-blob-opening", new byte[] {1});
    local.write("2-approval-unpublished", new byte[] {2});
    ChangeStorage primary = leader(TestFiles.emptyDisk(), Integer.MAX_VALUE, false);

    primary.delete("1-blob-opening");

    assertEquals(List.of("1-blob-opening"), primary.list());
    assertArrayEquals(new byte[] {1}, ChangeFiles.read(primary, "1-blob-opening", 0, 9));
  }
}

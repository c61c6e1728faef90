package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalEnvironment;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests journal rotation when the directory cannot grow. On ext4 a directory needs a new block
 * every so many entries (about 25 on this small disk), which fails on a full disk. The journal must
 * still get its next segment.
 */
@Tag("system")
final class FullDirectoryTest {
  private static final int SEGMENTS = 60;
  private static final int SEGMENT_BYTES = 1 << 17;

  @Test
  void namesNextSegmentOnFullDisk(@TempDir Path temporary) throws Exception {
    LoopDisk disk = LoopDisk.make(temporary, 16);
    AuditFixture fixture = new AuditFixture(new AuthorityFixture(temporary));
    TransferOrder order = fixture.order(fixture.folder.payer, 1, 0);
    try (Journal journal =
        Journal.open(
            new JournalEnvironment(
                FileDisk.open(disk.folder.resolve("journal")), () -> 0, () -> 42, Runnable::run),
            fixture.identity(),
            new JournalSettings(SEGMENT_BYTES, SEGMENT_BYTES, JournalSync.COMMIT),
            0)) {
      for (int segment = 1; segment <= SEGMENTS; segment++) {
        assertNull(journal.allocationFailure());
        disk.fill();
        fixture.append(journal, order);
        journal.rotate();
        journal.commit();
        assertEquals(segment + 1, journal.segment());
        assertNotNull(journal.allocationFailure());
        disk.empty();
        disk.sync();
        journal.retryAllocation();
      }
    } finally {
      disk.unmount();
    }
  }
}

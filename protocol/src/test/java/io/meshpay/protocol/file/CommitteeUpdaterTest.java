package io.meshpay.protocol.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.committee.InvalidLinkException.Reason;
import io.meshpay.testing.TestCommittee;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CommitteeUpdaterTest {
  private static final TestCommittee FIRST =
      TestCommittee.of(1, 1, 1, 1).withGateways(TestCommittee.key(7).publicKey());
  private static final Committee SECOND = FIRST.next().committee();

  @TempDir Path folder;

  @Test
  void movesForwardOnlyAndKeepsPermissionsAndSymbolicLinks() throws Exception {
    Path file = folder.resolve("committee.json");
    assertTrue(CommitteeUpdater.update(file, FIRST.committee()));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r-----"));
    Path link = Files.createSymbolicLink(folder.resolve("link.json"), file);

    assertTrue(CommitteeUpdater.update(link, SECOND));
    assertFalse(CommitteeUpdater.update(link, SECOND));
    assertFalse(CommitteeUpdater.update(link, FIRST.committee()));

    assertEquals(SECOND, CommitteeReader.readCommittee(file));
    assertTrue(Files.isSymbolicLink(link));
    assertEquals("rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
  }

  @Test
  void leavesTheFileOfAForkUnchanged() throws Exception {
    Path file = folder.resolve("committee.json");
    CommitteeUpdater.update(file, SECOND);
    String before = Files.readString(file);
    Committee fork = FIRST.next(SECOND.gateways(), Set.of(0), SECOND.tokens()).next().committee();

    assertEquals(
        Reason.FORKED,
        assertThrows(InvalidLinkException.class, () -> CommitteeUpdater.update(file, fork))
            .reason());
    assertEquals(before, Files.readString(file));
  }
}

package io.meshpay.site.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.replication.InMemoryLog;
import io.meshpay.raft.RaftStatus;
import io.meshpay.raft.RaftStatus.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The conditions under which a witness may return without its votes. */
final class RestartPermitTest {
  @TempDir private Path folder;

  private RestartPermit permit() {
    return new RestartPermit(folder.resolve("m0.restart"));
  }

  private static RaftStatus status(Role role, @Nullable String leader, int members) {
    return new RaftStatus(
        role,
        leader,
        1,
        1,
        1,
        0,
        IntStream.range(0, members)
            .mapToObj(i -> new RaftStatus.PeerStatus("m" + i + ".a", "127.0.0.1:" + i, 0, -1))
            .toList());
  }

  @Test
  void onlyALeaderlessGroupOfFourPermitsItsMember() {
    for (RaftStatus each :
        List.of(
            RaftStatus.STOPPED,
            status(Role.FOLLOWER, "m1.a", 4),
            status(Role.JOINING, null, 4),
            status(Role.CANDIDATE, null, 5))) {
      assertThrows(IOException.class, () -> permit().grant("m2", each));
    }
    assertThrows(IOException.class, () -> permit().grant("m4", status(Role.CANDIDATE, null, 4)));
    assertFalse(Files.exists(permit().file()));
  }

  @Test
  void secondMachineWaitsForACommit() throws IOException {
    RaftStatus raft = status(Role.CANDIDATE, null, 4);
    String granted = permit().grant("m2", raft);
    assertEquals(granted, permit().grant("m2", raft));

    String refusal = assertThrows(IOException.class, () -> permit().grant("m3", raft)).toString();
    assertTrue(refusal.matches(".*only with m2 .*If the log is lost.*"), refusal);
    assertEquals(granted, Files.readString(permit().file()));

    permit().release(new InMemoryLog());
    assertEquals("", permit().advice());
    assertEquals(granted.replaceFirst("m2", "m3"), permit().grant("m3", raft));
  }
}

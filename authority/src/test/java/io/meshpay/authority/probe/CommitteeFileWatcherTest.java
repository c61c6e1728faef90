package io.meshpay.authority.probe;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.testing.TestCommittee;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CommitteeFileWatcherTest {
  @Test
  void reportsOnlyNewEndpointsOfTheSameCommittee(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("committee.json");
    TestCommittee members = TestCommittee.atPorts(1, 2);
    TestCommittee moved = members.movedTo(1, 3);
    List<Committee> reported = new ArrayList<>();
    CommitteeFileWatcher watch =
        new CommitteeFileWatcher(file, members.committee(), reported::add, reported::add);

    watch.reload();
    for (String text :
        List.of(
            "",
            "{\"epoch\":",
            CommitteeJson.write(members.committee()),
            CommitteeJson.write(moved.inEpoch(99).committee()))) {
      Files.writeString(file, text);
      watch.reload();
    }
    assertEquals(List.of(), reported);

    Files.writeString(file, CommitteeJson.write(moved.committee()));
    watch.reload();
    watch.reload();
    assertEquals(1, reported.size());
    assertEquals(moved.committee().members(), reported.getFirst().members());
  }

  @Test
  void reportsALaterEpochOnceAndRepairsAnEarlierOne(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("committee.json");
    TestCommittee genesis = TestCommittee.atPorts(1, 2);
    TestCommittee current = genesis.next();
    Committee later = current.next().committee();
    List<Committee> moved = new ArrayList<>();
    List<Committee> followed = new ArrayList<>();
    CommitteeFileWatcher watch =
        new CommitteeFileWatcher(file, current.committee(), moved::add, followed::add);

    Files.writeString(file, CommitteeJson.write(genesis.committee()));
    watch.reload();
    assertEquals(CommitteeJson.write(current.committee()), Files.readString(file));
    assertEquals(List.of(), followed);

    Files.writeString(file, CommitteeJson.write(later));
    watch.reload();
    watch.reload();
    assertEquals(List.of(later.id()), followed.stream().map(Committee::id).toList());
    assertEquals(CommitteeJson.write(later), Files.readString(file));
    assertEquals(List.of(), moved);
  }
}

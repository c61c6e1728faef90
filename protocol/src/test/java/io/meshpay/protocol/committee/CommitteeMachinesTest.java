package io.meshpay.protocol.committee;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.file.CommitteeReader;
import io.meshpay.protocol.file.CommitteeUpdater;
import io.meshpay.testing.TestCommittee;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CommitteeMachinesTest {
  private static final List<Endpoint> MACHINES =
      List.of(new Endpoint("127.0.0.1", 7101), new Endpoint("::1", 7102));

  private final TestCommittee members = TestCommittee.of(1, 1, 1, 1);
  private final Committee plain = members.committee();
  private final Committee listed = plain.withMachines(1, MACHINES);

  private Committee extended(Committee base) throws InvalidLinkException {
    CommitteeLink link = members.next().committee().chain().links().getFirst();
    return base.chain().extend(link, SignatureVerifiers.ready()).current();
  }

  private Committee movedTo(Endpoint endpoint) {
    List<AuthorityMember> moved = new ArrayList<>(listed.members());
    AuthorityMember old = moved.get(1);
    moved.set(1, new AuthorityMember(old.name(), old.key(), endpoint, old.votingPower()));
    return listed.withEndpointsOf(moved, listed.gateways());
  }

  @Test
  void listIsOptionalAndNotPartOfTheId() {
    assertEquals(plain.id(), listed.id());
    assertNotEquals(plain, listed);
    assertEquals(plain, listed.withMachines(1, List.of()));
    assertFalse(CommitteeJson.write(plain).contains("machines"));
    Committee read = CommitteeJson.parse(CommitteeJson.write(listed));
    assertEquals(MACHINES, read.machines(1));
    assertEquals(List.of(), read.machines(2));
  }

  @Test
  void listSurvivesALinkAndCanBeRemovedFromTheLaterFile() throws InvalidLinkException {
    Committee next = extended(listed);
    assertEquals(MACHINES, CommitteeJson.parse(CommitteeJson.write(next)).machines(1));
    String edited = CommitteeJson.write(next.withMachines(1, List.of()));
    assertEquals(List.of(), CommitteeJson.parse(edited).machines(1));
  }

  @Test
  void listIsDroppedWhenTheMemberMovesElsewhere() {
    assertEquals(MACHINES, movedTo(MACHINES.getLast()).machines(1));
    assertEquals(List.of(), movedTo(new Endpoint("127.0.0.1", 7999)).machines(1));
  }

  @Test
  void updatingAFileKeepsItsList(@TempDir Path folder) throws Exception {
    Path file = Files.writeString(folder.resolve("committee.json"), CommitteeJson.write(listed));
    assertTrue(CommitteeUpdater.update(file, extended(plain)));
    assertEquals(extended(listed), CommitteeReader.readCommittee(file));
  }

  @Test
  void invalidListsAreRefused() {
    String text = CommitteeJson.write(listed);
    for (String entry : List.of("\"127.0.0.1:7101\"", "\"[::]:7102\"", "\"no port\"", "7")) {
      String invalid = text.replace("\"[::1]:7102\"", entry);
      assertThrows(InvalidCommitteeException.class, () -> CommitteeJson.parse(invalid), entry);
    }
    List<Endpoint> tooMany =
        IntStream.rangeClosed(0, Committee.MACHINES_MAX)
            .mapToObj(i -> new Endpoint("127.0.0.1", 1 + i))
            .toList();
    assertThrows(InvalidCommitteeException.class, () -> plain.withMachines(0, tooMany));
  }
}

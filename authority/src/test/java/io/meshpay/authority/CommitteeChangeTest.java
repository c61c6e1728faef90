package io.meshpay.authority;

import static io.meshpay.authority.ChangingCommittee.PAYEE;
import static io.meshpay.authority.ChangingCommittee.PAYER;
import static io.meshpay.authority.state.AuthorityState.RETIRED;
import static io.meshpay.authority.state.AuthorityState.STANDBY;
import static io.meshpay.authority.state.AuthorityState.VOTING;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.ChangingCommittee.Machine;
import io.meshpay.authority.change.coordinator.ChangeStep;
import io.meshpay.authority.config.JournalConfig;
import io.meshpay.authority.config.SegmentPolicy;
import io.meshpay.authority.data.DataBackup;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.state.AuthorityState;
import io.meshpay.core.change.plan.ChangePlan;
import io.meshpay.core.data.EpochDirectories;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.HistoryRequest;
import io.meshpay.protocol.message.HistoryResponse;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Changes a committee of four real authorities over real sockets. */
@Tag("system")
final class CommitteeChangeTest {
  @TempDir Path temporary;

  @Test
  void replacesADeadMemberWhichRetiresWhenItReturns() throws Exception {
    try (ChangingCommittee committee = new ChangingCommittee(temporary, 4)) {
      Machine first = committee.machine(0);
      Machine second = committee.machine(1);
      Machine third = committee.machine(2);
      Machine dead = committee.machine(3);
      for (Machine machine : committee.machines) {
        machine.start();
      }
      committee.pay(10, first, second, third, dead);
      dead.stop();
      committee.pay(20, first, second, third);

      ChangePlan plan = committee.replacement(3);
      Machine added = committee.machine(4);
      Path unused = temporary.resolve("unused");
      ChangingCommittee.copy(added.folder, unused);
      assertTrue(added.check().isStartPossible());
      assertEquals(STANDBY, added.start().state());
      assertEquals(ErrorCode.NOT_VOTING, refusal(added.ask(committee.nextOrder(1))));
      assertStatus(added, "STANDBY", "STANDBY", committee.genesis.epoch());
      for (Machine member : List.of(first, second, third)) {
        var _ = member.approve(plan);
      }

      Committee next;
      // A client that never closes its connection.
      try (RawConnection idle = new RawConnection(first.authority())) {
        next = committee.apply(plan);
        assertNull(idle.receive());
      }
      for (Machine member : List.of(first, second, third, added)) {
        member.await(VOTING, next.epoch());
        assertEquals(30, member.balance(PAYEE));
        assertEquals(next.id(), member.readCommittee().id());
        assertTrue(next.indexOf(member.readKey()) >= 0);
        assertEquals(List.of("authority.key"), member.keyFiles());
        assertFalse(Files.exists(member.config.data().resolve("accounts.map")));
      }
      assertStatus(first, "VOTING", "NONE", next.epoch());
      committee.pay(5, first, second, added);
      assertEquals(965, added.balance(PAYER.publicKey()));
      Await.until(() -> history(first) == 3);
      Await.until(() -> history(added) == 3);
      SyncResponse sent =
          assertInstanceOf(
              SyncResponse.class, added.ask(new SyncRequest(1, PAYER.publicKey(), 0, 10)));
      assertEquals(
          List.of(10L, 20L),
          sent.certificates().stream().map(each -> each.order().amount()).toList());

      // The old machine has the same name, but its key is no longer a member.
      dead.start();
      dead.await(RETIRED, next.epoch());
      assertEquals(List.of(), dead.keyFiles());
      dead.stop();
      assertTrue(dead.check().isStartPossible());
      dead.writeCommittee(committee.genesis);
      assertEquals(RETIRED, dead.start().state());
      assertEquals(next.id(), dead.readCommittee().id());
      assertEquals(ErrorCode.WRONG_EPOCH, refusal(dead.ask(committee.nextOrder(1))));
      Message link = dead.ask(new LinkRequest(1, committee.genesis.epoch(), 0));
      assertEquals(next.epoch(), assertInstanceOf(LinkResponse.class, link).epoch());
      assertStatus(dead, "RETIRED", "NONE", next.epoch());

      refusesToStartTheEpochAgain(added, unused, first);

      // Follows the advice. The replacement obtains the history of both earlier epochs.
      added.stop();
      ChangePlan repair = committee.replacement(3);
      Machine last = committee.machine(5);
      last.start();
      for (Machine member : List.of(first, second, third)) {
        var _ = member.approve(repair);
      }
      last.await(VOTING, committee.apply(repair).epoch());
      Await.until(() -> history(last) == 3);
    }
  }

  /** A new member that has voted loses its data, first without and then with its marker. */
  private static void refusesToStartTheEpochAgain(Machine added, Path unused, Machine peer)
      throws Exception {
    Await.until(() -> isConnected(peer));
    long epoch = added.authority().epoch();
    added.stop();
    DirectoryContents.delete(added.config.data());
    OperatorException refused = assertThrows(OperatorException.class, added::start);
    assertTrue(String.valueOf(refused.getMessage()).contains("this key has voted"));
    assertFalse(Files.exists(added.config.data()));

    ChangingCommittee.restore(unused, added.folder);
    added.start();
    Await.until(() -> {
      AuthorityState state = added.authority().state();
      assertNotEquals(VOTING, state);
      return state == AuthorityState.RECOVERING;
    });
    try (HttpProbe http = new HttpProbe(added.authority().httpPort())) {
      Await.until(() -> !"PARTITIONED".equals(http.json("/status").path("contact").asString()));
      JsonNode status = http.json("/status");
      assertNotEquals("RECOVERING", status.path("contact").asString());
      assertFalse(status.toString().contains("catching up"), status.toString());
      assertTrue(
          status.path("reason").asString().contains("plan --replace " + added.config.name()));
    }
    assertEquals(epoch, added.authority().epoch());
  }

  @Test
  void aMemberThatWasDownFollowsOnItsOwn() throws Exception {
    try (ChangingCommittee committee = new ChangingCommittee(temporary, 4)) {
      for (Machine machine : committee.machines) {
        machine.start();
      }
      Machine[] others = committee.machines.subList(0, 3).toArray(Machine[]::new);
      Machine absent = committee.machine(3);
      for (boolean isFileReplaced : List.of(false, true)) {
        ChangePlan plan = committee.rotation();
        for (Machine machine : committee.machines) {
          var _ = machine.approve(plan);
        }
        long before = committee.current().epoch();
        Committee next =
            committee.apply(
                plan,
                (step, _) -> {
                  if (step == ChangeStep.STOPPING) {
                    absent.stop();
                  }
                });
        for (Machine other : others) {
          other.await(VOTING, next.epoch());
        }
        committee.pay(10, others);
        if (isFileReplaced) {
          absent.writeCommittee(next);
        }

        absent.start();
        absent.await(VOTING, next.epoch());
        Await.until(() -> absent.balance(PAYER.publicKey()) == (isFileReplaced ? 980 : 990));
        assertEquals(3, next.indexOf(absent.readKey()));
        assertTrue(
            new EpochDirectories(DataDirectory.DISK, absent.config.data(), next.genesisEpoch())
                .isComplete(before));
      }
    }
  }

  @Test
  void aChangeWithoutOptionsTransfersTheStateToAMemberWithAHistoryGap() throws Exception {
    try (ChangingCommittee committee = new ChangingCommittee(temporary, 4)) {
      Machine[] others = committee.machines.subList(0, 3).toArray(Machine[]::new);
      Machine absent = committee.machine(3);
      SegmentPolicy policy = new SegmentPolicy("delete", null, 0, List.of(absent.config.name()));
      for (Machine other : others) {
        other.configure(
            new JournalConfig("commit", false, 1 << 20, 1, 1L << 40).with(policy), 1000);
        other.start();
      }
      int paid = 0;
      for (Machine other : others) {
        while (paid < 2 || status(other).path("journalFirstPosition").asString().equals("1")) {
          committee.pay(1, others);
          paid++;
          try (HttpProbe http = new HttpProbe(other.authority().httpPort())) {
            http.awaitMetric("meshpay_snapshot_position " + 2.0 * paid);
          }
        }
      }
      absent.start();
      Await.until(() -> status(absent).has("historyGap"));
      assertTrue(
          status(absent).path("contactReason").asString().contains("a plan without options"));

      var _ = committee.rotate(committee.machines.toArray(Machine[]::new));

      assertEquals(paid, absent.balance(PAYEE));
      Await.until(() -> isConnected(absent));
      committee.pay(5, others[0], others[1], absent);
      assertEquals(paid + 5, absent.balance(PAYEE));
    }
  }

  private static JsonNode status(Machine machine) throws Exception {
    try (HttpProbe http = new HttpProbe(machine.authority().httpPort())) {
      return http.json("/status");
    }
  }

  @Test
  void removesARunningMemberThatTheOtherExcludesFromDeletion() throws Exception {
    try (ChangingCommittee committee = new ChangingCommittee(temporary, 2)) {
      Machine staying = committee.machine(0);
      Machine leaving = committee.machine(1);
      SegmentPolicy policy = new SegmentPolicy("delete", null, 0, List.of(leaving.config.name()));
      staying.configure(AuthorityFixture.JOURNAL.with(policy), 1000);
      staying.start();
      leaving.start();
      committee.pay(10, staying, leaving);
      ChangePlan plan = committee.plan(committee.rotation().members().subList(0, 1));
      assertNotNull(staying.approve(plan).nextKey());
      assertNull(leaving.approve(plan).nextKey());

      long epoch = committee.apply(plan).epoch();
      staying.await(VOTING, epoch);
      leaving.await(RETIRED, epoch);
      committee.pay(10, staying);
      assertEquals(List.of(), leaving.keyFiles());
      assertTrue(
          staying.check().all().stream()
              .anyMatch(finding -> finding.text().contains("which has left the committee")));

      Path backup = temporary.resolve("backup");
      var _ = DataBackup.update(leaving.config.data(), backup, committee.current());
      leaving.stop();
      ChangingCommittee.restore(backup, leaving.config.data());
      assertEquals(RETIRED, leaving.start().state());
    }
  }

  private static ErrorCode refusal(Message answer) {
    return assertInstanceOf(ErrorMessage.class, answer).code();
  }

  /** Counts the payee's payments on all pages, or returns -1 if a page is unavailable. */
  private static int history(Machine machine) throws Exception {
    int payments = 0;
    long before = 0;
    do {
      if (!(machine.ask(new HistoryRequest(1, PAYEE, HistoryRoles.BOTH, before, 10))
          instanceof HistoryResponse page)) {
        return -1;
      }
      payments += page.payments().size();
      before = page.nextBeforePosition();
    } while (before != 0);
    return payments;
  }

  private static boolean isConnected(Machine machine) throws Exception {
    try (HttpProbe http = new HttpProbe(machine.authority().httpPort())) {
      return "CONNECTED".equals(http.json("/ready").path("contact").asString());
    }
  }

  private static void assertStatus(Machine machine, String state, String phase, long epoch)
      throws Exception {
    try (HttpProbe http = new HttpProbe(machine.authority().httpPort())) {
      JsonNode status = http.json("/status");
      assertEquals(state, status.path("state").asString());
      assertEquals(phase, status.path("changePhase").asString());
      assertEquals(Long.toString(epoch), status.path("epoch").asString());
      assertEquals(state.equals("VOTING") ? 200 : 503, http.get("/ready").statusCode());
      List<String> metrics = http.get("/metrics").body().lines().toList();
      assertTrue(metrics.contains("meshpay_epoch " + (double) epoch));
      assertTrue(metrics.contains("meshpay_voting_power " + (state.equals("VOTING") ? 1.0 : 0.0)));
    }
  }
}

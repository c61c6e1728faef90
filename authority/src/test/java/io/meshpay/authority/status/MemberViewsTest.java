package io.meshpay.authority.status;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.authority.peer.sync.CommitteeView;
import io.meshpay.authority.peer.sync.ContactState;
import io.meshpay.mesh.link.CommitteeReadiness;
import io.meshpay.mesh.link.Readiness;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.testing.TestCommittee;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class MemberViewsTest {
  private final Committee committee = TestCommittee.atPorts(1, 2, 3, 4).committee();

  @ParameterizedTest
  @CsvSource({
    "VOTING, true, READY",
    "VOTING, false, ONE_WAY",
    "'', true, ONE_WAY",
    "'', false, SILENT",
    "DISK_FULL, true, NOT_READY",
    "CHANGING, false, NOT_READY"
  })
  void aMemberCountsOnlyIfItWouldVoteAndBothDirectionsWork(
      String answer, boolean isHeard, MemberViews.View expected) {
    List<Readiness> answers =
        List.of(
            Readiness.VOTING, Readiness.VOTING, new Readiness(answer), new Readiness("STALLED"));
    List<String> unheard = isHeard ? List.of() : List.of(committee.members().get(2).name());

    MemberViews views =
        new MemberViews(
            new CommitteeReadiness(committee, answers),
            0,
            new CommitteeView(ContactState.DEGRADED, unheard, 0));

    assertEquals(expected, views.of(2));
    assertEquals(expected == MemberViews.View.READY, views.canPay());
  }

  @ParameterizedTest
  @CsvSource({
    "VOTING VOTING VOTING VOTING, true",
    "VOTING VOTING VOTING STALLED, false",
    "STALLED VOTING VOTING VOTING, true",
    "VOTING VOTING, true",
    "VOTING STALLED, false"
  })
  void aMemberCanStopIfTheOthersAreAQuorumOrAllAreReady(String states, boolean expected) {
    List<Readiness> answers = Stream.of(states.split(" ")).map(Readiness::new).toList();
    Committee members = answers.size() == 4 ? committee : TestCommittee.atPorts(1, 2).committee();

    MemberViews views = new MemberViews(new CommitteeReadiness(members, answers), 0, null);

    assertEquals(expected, views.canStop());
  }
}

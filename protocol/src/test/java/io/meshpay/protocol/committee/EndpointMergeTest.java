package io.meshpay.protocol.committee;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.file.CommitteeUpdater;
import io.meshpay.testing.TestCommittee;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class EndpointMergeTest {
  private static final Endpoint LOCAL = new Endpoint("192.0.2.1", 1);
  private static final Endpoint PLANNED = new Endpoint("192.0.2.2", 2);
  private static final TestCommittee FIRST =
      TestCommittee.of(1, 1, 1, 1)
          .movedTo(1, 2, 3, 4)
          .withGateways(TestCommittee.key(7).publicKey());
  private static final Committee CREATED =
      CommitteeJson.parse(CommitteeJson.write(FIRST.committee().withEndpointsRecorded()));

  /**
   * Returns a committee file in which the first two members and the gateway have these addresses.
   */
  private static Committee edited(
      Committee committee, Endpoint first, Endpoint second, @Nullable Endpoint gateway) {
    List<AuthorityMember> members = new ArrayList<>(committee.members());
    for (int index = 0; index < 2; index++) {
      AuthorityMember member = members.get(index);
      members.set(
          index, new AuthorityMember(member.name(), member.key(), index == 0 ? first : second, 1));
    }
    GatewayMember own = committee.gateways().getFirst();
    return committee.withEndpointsOf(
        members, List.of(new GatewayMember(own.name(), own.key(), gateway)));
  }

  private static Endpoint endpoint(Committee committee, int member) {
    return committee.members().get(member).endpoint();
  }

  /** Seals a successor that moves the second member and gives the gateway an address, or none. */
  private static CommitteeLink link(@Nullable Endpoint gateway) {
    Committee planned = edited(FIRST.next().committee(), endpoint(CREATED, 0), PLANNED, gateway);
    Committee draft =
        CREATED.successor(
            planned.genesisDigest(),
            planned.members(),
            planned.gateways(),
            Set.of(),
            planned.tokens());
    byte[] message = CommitteeLink.sealMessage(draft, draft.id());
    return CommitteeLink.of(
        draft,
        draft.id(),
        IntStream.range(0, 3)
            .mapToObj(index -> new CommitteeLink.Seal(index, FIRST.memberKey(index).sign(message)))
            .toList());
  }

  private static Committee follow(Committee local, CommitteeLink link) throws InvalidLinkException {
    Committee saved = CommitteeJson.parse(CommitteeJson.write(local));
    return saved.chain().extend(link, SignatureVerifiers.best()).current();
  }

  @Test
  void keepsEditedAddressesUnlessThePlanChangesThem() throws Exception {
    Committee next = follow(edited(CREATED, LOCAL, LOCAL, LOCAL), link(null));

    assertEquals(LOCAL, endpoint(next, 0));
    assertEquals(PLANNED, endpoint(next, 1));
    assertEquals(endpoint(CREATED, 2), endpoint(next, 2));
    assertEquals(LOCAL, next.gateways().getFirst().endpoint());
    Committee saved = CommitteeJson.parse(CommitteeJson.write(next));
    assertEquals(next, saved);
    assertEquals(endpoint(CREATED, 0), saved.originalEndpoint(saved.members().getFirst().key()));
  }

  @Test
  void givesAGatewayThePlannedAddressOnlyWhereNoneWasEdited() throws Exception {
    assertEquals(PLANNED, follow(CREATED, link(PLANNED)).gateways().getFirst().endpoint());
    Committee local = edited(CREATED, LOCAL, LOCAL, LOCAL);
    assertEquals(LOCAL, follow(local, link(PLANNED)).gateways().getFirst().endpoint());
  }

  @Test
  void followsTheLinkIfTheOriginalAddressesOfAuthoritiesAreUnknown() throws Exception {
    Committee next = follow(edited(FIRST.committee(), LOCAL, LOCAL, LOCAL), link(null));

    assertEquals(endpoint(CREATED, 0), endpoint(next, 0));
    assertEquals(PLANNED, endpoint(next, 1));
    assertEquals(LOCAL, next.gateways().getFirst().endpoint());
  }

  @Test
  void anUpdateOverSeveralEpochsKeepsWhatWasEditedInTheFile(@TempDir Path folder) throws Exception {
    Path file = folder.resolve("committee.json");
    TestCommittee second = FIRST.next();
    Files.writeString(file, CommitteeJson.write(edited(second.committee(), LOCAL, PLANNED, LOCAL)));
    Committee fourth = second.next().next().committee();

    CommitteeUpdater.update(file, fourth);

    assertEquals(
        edited(fourth, LOCAL, PLANNED, LOCAL), CommitteeJson.parse(Files.readString(file)));
  }
}

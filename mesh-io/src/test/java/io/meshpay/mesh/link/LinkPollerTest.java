package io.meshpay.mesh.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.committee.CommitteeLink;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class LinkPollerTest {
  private static final TestCommittee FIRST = TestCommittee.of(1, 1, 1, 1);
  private static final TestCommittee SECOND = FIRST.next();
  private static final long ID = 9;

  private final List<Integer> asked = new ArrayList<>();

  private LinkPoller poller(TestCommittee committee) {
    LinkPoller poller =
        new LinkPoller(
            committee.committee(), SignatureVerifiers.ready(), ID, (node, _) -> asked.add(node));
    poller.pollAll(0);
    return poller;
  }

  private static LinkResponse response(byte[] link) {
    return new LinkResponse(ID, 9, link.length, 0, link);
  }

  private static byte[] link(TestCommittee to) {
    return to.committee().chain().links().getLast().toBytes();
  }

  @Test
  void silentNodesDelayAValidLinkOnlyBriefly() throws InvalidLinkException {
    LinkPoller poller = poller(FIRST);
    poller.onResponse(2, response(link(SECOND)), 0);
    assertNull(poller.successor(0));
    assertEquals(SECOND.committee(), poller.successor(LinkPoller.FORK_CHECK_MICROS));
  }

  @Test
  void anEndlessDownloadNeitherStallsOthersNorRepeatsAtOnce() throws InvalidLinkException {
    LinkPoller poller = poller(FIRST);
    asked.clear();
    int chunks = CommitteeLink.BYTES_MAX / LinkResponse.CHUNK_BYTES_MAX;
    byte[] junk = new byte[LinkResponse.CHUNK_BYTES_MAX];
    for (int i = 0; i < 5 * chunks; i++) {
      poller.onResponse(
          0, new LinkResponse(ID, 9, chunks * junk.length, i % chunks * junk.length, junk), 0);
    }
    poller.poll(0, LinkPoller.PENALTY_MICROS - 1);
    assertEquals(chunks - 1, asked.size());

    poller.onResponse(1, response(link(SECOND)), 0);
    assertEquals(SECOND.committee(), poller.successor(LinkPoller.FORK_CHECK_MICROS));
  }

  @Test
  void aDamagedLinkNeverYieldsAnotherCommittee() throws InvalidLinkException {
    Random random = Seed.random();
    for (int round = 0; round < 50 * Seed.ROUNDS; round++) {
      byte[] link = link(SECOND);
      link[random.nextInt(link.length)] ^= (byte) (1 << random.nextInt(Byte.SIZE));
      LinkPoller poller = poller(FIRST);
      poller.onResponse(0, response(link), 0);
      assertNull(poller.successor(LinkPoller.FORK_CHECK_MICROS));
    }
  }

  @Test
  void aForkOfAPastEpochIsIgnored() throws InvalidLinkException {
    TestCommittee rival =
        FIRST.next(
            List.of(new GatewayMember("rogue", TestCommittee.key(60).publicKey(), null)),
            Set.of(),
            FIRST.committee().tokens());
    LinkPoller poller = poller(SECOND);
    poller.onResponse(0, response(link(rival)), 0);
    assertFalse(poller.isNewest());
    for (int node = 1; node < 4; node++) {
      poller.onResponse(node, response(new byte[0]), 0);
    }
    assertTrue(poller.isNewest());
  }
}

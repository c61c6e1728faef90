package io.meshpay.protocol.committee;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.InvalidLinkException.Reason;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

final class CommitteeChainTest {
  private static final TestCommittee FIRST =
      TestCommittee.of(1, 1, 1, 1).withGateways(TestCommittee.key(7).publicKey());
  private static final TestCommittee SECOND =
      FIRST.next(FIRST.committee().gateways(), Set.of(0), FIRST.committee().tokens());
  private static final TestCommittee THIRD = SECOND.next();
  private static final CommitteeChain GENESIS = FIRST.committee().chain();
  private static final CommitteeChain CHAIN = THIRD.committee().chain();

  private final SignatureVerifier verifier = SignatureVerifiers.best();

  @Test
  void followsLinksFromGenesis() throws InvalidLinkException {
    CommitteeChain chain = GENESIS;
    for (CommitteeLink link : CHAIN.links()) {
      chain = chain.extend(CommitteeLink.parse(link.toBytes()), verifier);
    }
    assertEquals(
        List.of(FIRST.committee(), SECOND.committee(), THIRD.committee()), chain.committees());
    assertEquals(SECOND.committee(), chain.of(2));
    assertEquals(FIRST.committee().genesisDigest(), chain.current().ledgerId());
    assertTrue(chain.current().isRetired(0));
    for (long epoch : new long[] {Long.MIN_VALUE, 0, 4, Long.MAX_VALUE}) {
      assertNull(chain.of(epoch));
      assertNull(chain.linkFrom(epoch));
    }
    assertNull(chain.linkFrom(3));
  }

  @Test
  void ordersOutliveEpochsButCertificatesDoNot() {
    TransferOrder order = FIRST.order(TestCommittee.key(1), TestCommittee.key(2).publicKey(), 5, 0);
    Certificate old = FIRST.certificate(order, 0, 1, 2);
    assertTrue(THIRD.certificateCheck().check(THIRD.certificate(order, 0, 1, 2)).isValid());
    assertFalse(THIRD.certificateCheck().check(old).isValid());
    assertTrue(THIRD.certificateCheck().checkAnyEpoch(old).isValid());
    assertFalse(THIRD.certificateCheck().checkAnyEpoch(FIRST.certificate(order, 0, 1)).isValid());
    assertFalse(
        FIRST.certificateCheck().checkAnyEpoch(THIRD.certificate(order, 0, 1, 2)).isValid());
  }

  @Test
  void refusesLinksWithoutAQuorumOfDistinctSeals() {
    Committee draft = SECOND.committee();
    assertEquals(Reason.FORGED, refusal(GENESIS, FIRST.link(draft, 0, 1)));
    assertEquals(Reason.FORGED, refusal(GENESIS, FIRST.link(draft, 0, 1, 1)));
    // The new members cannot seal their own appointment.
    assertEquals(Reason.FORGED, refusal(GENESIS, SECOND.link(draft, 0, 1, 2)));
  }

  @Test
  void countsSealsByVotingPower() throws InvalidLinkException {
    TestCommittee weighted = TestCommittee.of(5, 1, 1, 1);
    Committee draft = weighted.next().committee();
    assertEquals(
        Reason.FORGED, refusal(weighted.committee().chain(), weighted.link(draft, 1, 2, 3)));
    assertEquals(
        draft, weighted.committee().chain().extend(weighted.link(draft, 0, 1), verifier).current());
  }

  @Test
  void refusesReplayedSkippedForkedAndForeignLinks() {
    CommitteeChain fork = FIRST.next().committee().chain();
    assertEquals(Reason.REPLAYED, refusal(CHAIN, CHAIN.links().getFirst()));
    assertEquals(Reason.GAP, refusal(GENESIS, CHAIN.links().getLast()));
    assertEquals(Reason.FORKED, refusal(CHAIN, fork.links().getFirst()));
    assertEquals(
        Reason.OTHER_LEDGER,
        refusal(FIRST.withEpochs().committee().chain(), CHAIN.links().getFirst()));
  }

  @Test
  void mergesOnlyChainsThatExtendEachOther() throws InvalidLinkException {
    assertSame(CHAIN, GENESIS.merge(CHAIN));
    assertSame(CHAIN, CHAIN.merge(GENESIS));
    CommitteeChain fork = FIRST.next().committee().chain();
    CommitteeChain foreign = TestCommittee.of(1).committee().chain();
    assertEquals(
        Reason.FORKED, assertThrows(InvalidLinkException.class, () -> fork.merge(CHAIN)).reason());
    assertEquals(
        Reason.OTHER_LEDGER,
        assertThrows(InvalidLinkException.class, () -> foreign.merge(CHAIN)).reason());
  }

  @Test
  void refusesALinkWithAnyByteChangedOrMissing() {
    Random random = Seed.random();
    byte[] link = CHAIN.links().getFirst().toBytes();
    for (int index = 0; index < link.length; index++) {
      byte[] truncated = Arrays.copyOf(link, index);
      byte[] changed = link.clone();
      changed[index] ^= (byte) random.nextInt(1, 256);
      assertThrows(InvalidLinkException.class, () -> CommitteeLink.parse(truncated));
      assertThrows(
          InvalidLinkException.class, () -> GENESIS.extend(CommitteeLink.parse(changed), verifier));
    }
  }

  @Test
  void decodesADamagedDefinitionExactlyOrNotAtAll() {
    Random random = Seed.random();
    byte[] definition = CommitteeDefinition.encode(SECOND.committee());
    for (int round = 0; round < 500 * Seed.ROUNDS; round++) {
      byte[] changed = Arrays.copyOf(definition, definition.length + random.nextInt(-1, 2));
      changed[random.nextInt(changed.length)] = (byte) random.nextInt();
      try {
        assertArrayEquals(
            changed,
            CommitteeDefinition.encode(CommitteeDefinition.decode(FIRST.committee(), changed)));
      } catch (InvalidCommitteeException refused) {
        assertFalse(String.valueOf(refused.getMessage()).isBlank());
      }
    }
  }

  @Test
  void successorNeedsFreshKeysAndKeepsGatewaysAndTokens() {
    Committee base = SECOND.committee();
    Digest opening = base.id();
    List<AuthorityMember> fresh = THIRD.committee().members();
    assertInvalid(
        "fresh key",
        () -> base.successor(opening, base.members(), base.gateways(), Set.of(0), base.tokens()));
    assertInvalid(
        "must keep its position",
        () -> base.successor(opening, fresh, List.of(), Set.of(), base.tokens()));
    assertInvalid(
        "cannot be reinstated",
        () -> base.successor(opening, fresh, base.gateways(), Set.of(), base.tokens()));
    assertInvalid(
        "no such gateway",
        () -> base.successor(opening, fresh, base.gateways(), Set.of(0, 1), base.tokens()));
    assertInvalid(
        "not changed or removed",
        () ->
            base.successor(
                opening,
                fresh,
                base.gateways(),
                Set.of(0),
                List.of(new Token(1, "USD", 3), base.tokens().getLast())));
  }

  @Test
  void fileHoldsTheWholeChain() {
    Committee read = CommitteeJson.parse(CommitteeJson.write(THIRD.committee()));
    assertEquals(CHAIN.committees(), read.chain().committees());
    Committee enabled = FIRST.withEpochs().committee();
    assertEquals(enabled, CommitteeJson.parse(CommitteeJson.write(enabled)));
    assertNotEquals(FIRST.committee().id(), enabled.id());
    assertFalse(CommitteeJson.write(FIRST.committee()).contains("requires"));
  }

  @Test
  void onlyEndpointsOfAFileMayBeEdited() {
    String file = CommitteeJson.write(THIRD.committee());
    Committee moved = CommitteeJson.parse(file.replaceFirst("127.0.0.1:1", "10.0.0.1:7"));
    assertEquals(THIRD.committee().id(), moved.id());
    assertEquals(new Endpoint("10.0.0.1", 7), moved.members().getFirst().endpoint());
    assertInvalid(
        "only the endpoints",
        () -> CommitteeJson.parse(file.replaceFirst("Power\": \"1", "Power\": \"9")));
    assertInvalid(
        "only endpoints",
        () -> CommitteeJson.parse(file.replace("\"retired\": true", "\"retired\": false")));
    assertInvalid(
        "links end in epoch 2",
        () -> CommitteeJson.parse(file.replaceFirst(",\\s+\"[\\w-]{200,}\"", "")));
    assertInvalid(
        "requires the feature",
        () -> CommitteeJson.parse(file.replace("\"epochs\"", "\"epochs\", \"fees\"")));
  }

  private Reason refusal(CommitteeChain chain, CommitteeLink link) {
    return assertThrows(InvalidLinkException.class, () -> chain.extend(link, verifier)).reason();
  }

  private static void assertInvalid(String expected, Executable action) {
    String message =
        String.valueOf(assertThrows(InvalidCommitteeException.class, action).getMessage());
    assertTrue(message.contains(expected), message);
  }
}

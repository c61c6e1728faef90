package io.meshpay.pipeline.signature;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.pipeline.metrics.PipelineCounters;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.protocol.certificate.RootBody;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.Signature;
import io.meshpay.testing.TestCommittee;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Tests which signatures are deduplicated across requests, and which must never be. */
final class SignatureBatcherTest {
  private static final int SIGNATURE = 300;

  private final TestCommittee committee = TestCommittee.of(1, 1, 1, 1);
  private final PipelineCounters counters = new PipelineCounters();
  private final OwnVoteRoots ownRoots = new OwnVoteRoots(2);
  private final SignatureBatcher checks =
      new SignatureBatcher(
          committee.committee(), SignatureVerifiers.byName("jdk"), counters, 4096, ownRoots);

  private TransferOrder order(int number) {
    return committee.order(TestCommittee.key(1), TestCommittee.key(2).publicKey(), 10, number);
  }

  /** Returns the third authority's vote, signed alone so that its root is the order's digest. */
  private SignedLeaf voteOfThird(TransferOrder order) {
    return TestCommittee.vote(committee.memberKey(2), committee.context(), 2, order.digest());
  }

  /** Returns a slot that holds an order, followed by a signature. */
  private static Slot slot(TransferOrder order, Signature behind) {
    Slot slot = new Slot(new UnsafeBuffer(new byte[SIGNATURE + Signature.BYTES]));
    order.encode(slot.message, 0);
    order.digest().copyTo(slot.digest, 0);
    behind.copyTo(slot.message, SIGNATURE);
    return slot;
  }

  private static Signature bent(Signature signature) {
    byte[] bytes = signature.toBytes();
    bytes[3] ^= 1;
    return Signature.of(bytes);
  }

  private void addRoot(Slot slot, int authority, TransferOrder voted) {
    VoteCursor vote = new VoteCursor();
    vote.authority = authority;
    vote.leafCount = 1;
    vote.signatureOffset = SIGNATURE;
    assertEquals(voted.digest(), Digest.read(slot.digest, 0));
    assertTrue(checks.addVote(slot, vote));
  }

  @Test
  void ownSignatureCountsOnlyForItsSignerAndItsRoot() {
    TransferOrder order = order(0);
    Signature own = voteOfThird(order).rootSignature();
    UnsafeBuffer body = new UnsafeBuffer(new byte[RootBody.BYTES]);
    RootBody.putLeafCount(body, 0, 1);
    order.digest().copyTo(body, RootBody.ROOT_OFFSET);
    ownRoots.add(body.byteArray(), own.toBytes());

    Slot otherSigner = slot(order, own);
    addRoot(otherSigner, 1, order);
    Slot otherRoot = slot(order(1), own);
    addRoot(otherRoot, 2, order(1));
    Slot otherSignature = slot(order, bent(own));
    addRoot(otherSignature, 2, order);
    checks.verifyPending();
    assertTrue(otherSigner.isRefused() && otherRoot.isRefused() && otherSignature.isRefused());
    assertEquals(3, counters.signaturesVerified());

    Slot genuine = slot(order, own);
    addRoot(genuine, 2, order);
    checks.verifyPending();
    assertEquals(null, genuine.refusal);
    assertEquals(3, counters.signaturesVerified());
  }

  @Test
  void sharedRootIsVerifiedOnce() {
    TransferOrder order = order(0);
    SignedLeaf vote = voteOfThird(order);
    List<Slot> slots = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      slots.add(slot(order, vote.rootSignature()));
      addRoot(slots.get(i), 2, order);
    }
    checks.verifyPending();
    assertEquals(1, counters.signaturesVerified());
    assertEquals(19, counters.rootCacheHits());
    slots.forEach(slot -> assertNull(slot.refusal));
    addRoot(slots.getFirst(), 2, order);
    checks.verifyPending();
    assertEquals(1, counters.signaturesVerified());
  }

  @Test
  void invalidRootRejectsOnlyItsOwnRequests() {
    TransferOrder order = order(0);
    Signature good = voteOfThird(order).rootSignature();
    List<Slot> slots = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      slots.add(slot(order, i % 3 == 0 ? bent(good) : good));
      addRoot(slots.get(i), 2, order);
    }
    checks.verifyPending();
    assertEquals(2, counters.signaturesVerified());
    assertEquals(1, counters.signaturesInvalid());
    for (int i = 0; i < 20; i++) {
      assertEquals(i % 3 == 0 ? ErrorCode.BAD_VOTE : null, slots.get(i).refusal);
    }
    assertEquals(2, slots.getFirst().detail);
    // An invalid signature is not cached.
    Slot again = slot(order, bent(good));
    addRoot(again, 2, order);
    checks.verifyPending();
    assertEquals(ErrorCode.BAD_VOTE, again.refusal);
    assertEquals(3, counters.signaturesVerified());
  }

  @Test
  void sameSignatureBytesOfAnotherAuthorityAreVerifiedSeparately() {
    TransferOrder order = order(0);
    Signature ofTheThird = voteOfThird(order).rootSignature();
    Slot honest = slot(order, ofTheThird);
    Slot forged = slot(order, ofTheThird);
    addRoot(honest, 2, order);
    addRoot(forged, 1, order);
    checks.verifyPending();
    assertNull(honest.refusal);
    assertEquals(ErrorCode.BAD_VOTE, forged.refusal);
    assertEquals(1, forged.detail);
  }

  @Test
  void sharedOrderIsVerifiedOnce() {
    TransferOrder good = order(0);
    TransferOrder bad = good.withSignature(bent(good.signature()));
    Slot first = slot(good, good.signature());
    Slot second = slot(good, good.signature());
    Slot third = slot(bad, good.signature());
    checks.addPayer(first, OrderKind.TRANSFER);
    checks.addPayer(second, OrderKind.TRANSFER);
    checks.addPayer(third, OrderKind.TRANSFER);
    checks.verifyPending();
    assertEquals(2, counters.signaturesVerified());
    assertEquals(1, counters.orderCacheHits());
    assertNull(first.refusal);
    assertNull(second.refusal);
    assertEquals(ErrorCode.BAD_SIGNATURE, third.refusal);
  }

  @Test
  void requestsWaitingForOneSignatureAreBounded() {
    TransferOrder order = order(0);
    SignedLeaf vote = voteOfThird(order);
    int waiting = 0;
    List<Slot> slots = new ArrayList<>();
    while (checks.hasRoomForMessage()) {
      Slot slot = slot(order, vote.rootSignature());
      addRoot(slot, 2, order);
      slots.add(slot);
      waiting++;
      assertTrue(waiting < 10_000);
    }
    checks.verifyPending();
    assertTrue(checks.hasRoomForMessage());
    assertEquals(1, counters.signaturesVerified());
    for (Slot slot : slots) {
      assertNull(slot.refusal);
    }
    assertFalse(slots.isEmpty());
  }
}

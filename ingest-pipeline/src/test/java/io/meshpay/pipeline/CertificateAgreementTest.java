package io.meshpay.pipeline;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.pipeline.metrics.PipelineCounters;
import io.meshpay.pipeline.metrics.PipelineTimings;
import io.meshpay.pipeline.request.FrameDestination;
import io.meshpay.pipeline.request.FrameRoutingTable;
import io.meshpay.pipeline.request.RequestKind;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.pipeline.signature.CertificatePrechecker;
import io.meshpay.pipeline.signature.OrderBatchPrechecker;
import io.meshpay.pipeline.signature.QuorumProofVerifier;
import io.meshpay.pipeline.signature.SignatureBatcher;
import io.meshpay.pipeline.signature.VerifyStage;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.certificate.Verdict;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.crypto.VerifiedSignatures;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.Signature;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.TokenSet;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * A differential test of certificate validation: authorities validate in their pipeline, and all
 * other parties use {@link CertificateCheck}. If the two disagreed, a payee could accept a
 * certificate that no authority executes, or reject a valid payment. Both must return the same
 * verdict for valid certificates and for certificates with all kinds of defect.
 */
@Tag("slow")
final class CertificateAgreementTest {
  private static final int ROUNDS = Integer.getInteger("meshpay.fuzz.iterations", 5_000) / 150;
  private static final int BATCH_MAX = 12;
  private static final int MESSAGE_BYTES = 1 << 14;
  private static final int STRANGER = 77;

  private final Random random = Seed.random();
  private final SignatureVerifier verifier = SignatureVerifiers.best();
  private final Map<ErrorCode, Integer> refusals = new EnumMap<>(ErrorCode.class);
  private int valid;

  /** An authority's processing of certificates, up to execution. */
  private static final class Authority {
    private final VerifyStage stage;
    private final Ledger ledger =
        new Ledger(new HeapAccountStore(1000), TokenSet.of(TestCommittee.USD), (key, at) -> true);
    private final TransferOrderDecoder order = new TransferOrderDecoder();
    private final io.meshpay.state.rules.LedgerVerdict executed =
        new io.meshpay.state.rules.LedgerVerdict();

    Authority(TestCommittee committee, SignatureVerifier verifier) {
      SignatureBatcher checks =
          new SignatureBatcher(committee.committee(), verifier, new PipelineCounters());
      stage =
          new VerifyStage(
              committee.committee(),
              checks,
              new CertificatePrechecker(committee.committee()),
              new OrderBatchPrechecker(committee.committee(), checks, 16),
              new QuorumProofVerifier(committee.committee(), verifier, new PipelineCounters()),
              new PipelineTimings(() -> 0, false));
    }

    List<Verdict> judge(List<byte[]> requests) {
      Slot[] batch = requests.stream().map(Authority::slot).toArray(Slot[]::new);
      stage.handle(batch, batch.length);
      List<Verdict> verdicts = new ArrayList<>();
      for (Slot slot : batch) {
        verdicts.add(slot.isRefused() ? verdict(slot.refusal, slot.detail) : execute(slot));
      }
      return verdicts;
    }

    private static Slot slot(byte[] request) {
      Slot slot = new Slot(new UnsafeBuffer(new byte[MESSAGE_BYTES]));
      slot.kind = RequestKind.CONFIRMATION;
      slot.message.putBytes(0, request);
      slot.messageBytes = request.length;
      return slot;
    }

    private Verdict execute(Slot slot) {
      ledger.execute(order.wrap(slot.message, slot.orderOffset), executed);
      ErrorCode error = executed.error();
      // A missing predecessor is not a defect of this certificate.
      return verdict(error == ErrorCode.MISSING_PREDECESSOR ? null : error, executed.detail());
    }

    private static Verdict verdict(@Nullable ErrorCode refusal, long detail) {
      return refusal == null ? new Verdict.Valid() : new Verdict.Refused(refusal, detail);
    }
  }

  @Test
  void pipelineAndCertificateCheckAlwaysAgree() {
    for (int round = 0; round < ROUNDS; round++) {
      TestCommittee committee = TestCommittee.of(powers()).inEpoch(1 + random.nextInt(3));
      Authority authority = new Authority(committee, verifier);
      CertificateCheck forgetful = new CertificateCheck(committee.committee(), verifier);
      CertificateCheck remembering =
          new CertificateCheck(committee.committee(), verifier, new VerifiedSignatures(64));
      for (int batch = 0; batch < 4; batch++) {
        List<Certificate> certificates = new ArrayList<>();
        List<byte[]> requests = new ArrayList<>();
        int size = 1 + random.nextInt(BATCH_MAX);
        while (requests.size() < size) {
          add(request(committee), certificates, requests);
        }
        List<Verdict> verdicts = authority.judge(requests);
        for (int i = 0; i < size; i++) {
          Certificate certificate = certificates.get(i);
          assertEquals(forgetful.check(certificate), verdicts.get(i), certificate::toString);
          assertEquals(remembering.check(certificate), verdicts.get(i), certificate::toString);
          count(verdicts.get(i));
        }
      }
    }
    assertTrue(valid > ROUNDS, () -> "only " + valid + " were valid, and " + refusals);
    for (ErrorCode fault :
        List.of(
            ErrorCode.WRONG_EPOCH,
            ErrorCode.UNKNOWN_AUTHORITY,
            ErrorCode.VOTES_OUT_OF_ORDER,
            ErrorCode.TOO_FEW_VOTES,
            ErrorCode.BAD_VOTE,
            ErrorCode.BAD_SIGNATURE,
            ErrorCode.UNKNOWN_TOKEN,
            ErrorCode.INVALID_AMOUNT,
            ErrorCode.SEQUENCE_ALREADY_USED)) {
      assertTrue(refusals.containsKey(fault), () -> fault + " never came up: " + refusals);
    }
  }

  private void count(Verdict verdict) {
    switch (verdict) {
      case Verdict.Valid _ -> valid++;
      case Verdict.Refused(ErrorCode code, long _) -> refusals.merge(code, 1, Integer::sum);
    }
  }

  /**
   * Adds the request if it can be decoded; otherwise checks that both sides report it as malformed.
   */
  private static void add(byte[] request, List<Certificate> certificates, List<byte[]> requests) {
    UnsafeBuffer buffer = new UnsafeBuffer(request);
    FrameDestination destination = FrameRoutingTable.destination(buffer, 0, request.length);
    try {
      if (MessageCodec.decode(buffer, 0, request.length) instanceof ConfirmationRequest confirmation
          && confirmation.certificate() instanceof TransferCertificate certificate) {
        assertEquals(RequestKind.CONFIRMATION, destination);
        certificates.add(certificate);
        requests.add(request);
      }
    } catch (MalformedMessageException e) {
      assertEquals(FrameDestination.Undeliverable.MALFORMED, destination);
    }
  }

  private long[] powers() {
    return random.longs(1 + random.nextInt(7), 1, 4).toArray();
  }

  /**
   * Returns a request with a certificate that is valid, has a deliberate defect, or has a flipped
   * bit.
   */
  private byte[] request(TestCommittee committee) {
    TransferOrder order = order(committee);
    List<SignedLeaf> votes = votes(committee, order);
    long epoch = committee.committee().epoch();
    int at = random.nextInt(votes.size());
    switch (random.nextInt(14)) {
      case 0 -> epoch++;
      case 1 -> votes.remove(at);
      case 2 -> votes.add(votes.get(at));
      case 3 -> Collections.shuffle(votes, random);
      case 4 -> votes.set(at, vote(committee, votes.size() + random.nextInt(60_000), order));
      case 5 -> votes.set(at, vote(committee, at, order(committee)));
      case 6 -> votes.set(at, ofStranger(committee, at, order));
      case 7 -> votes.set(at, ofStranger(TestCommittee.of(1, 1, 1, 1).inEpoch(9), at, order));
      case 8 -> votes.set(at, forged(votes.get(at), votes.get(random.nextInt(votes.size()))));
      case 9 -> order = order.withSignature(bent(order.signature()));
      default -> {
        // Leave the certificate valid.
      }
    }
    byte[] request =
        MessageCodec.encode(
            new ConfirmationRequest(
                random.nextLong(), new TransferCertificate(epoch, order, votes)));
    if (random.nextInt(5) == 0) {
      request[random.nextInt(request.length)] ^= (byte) (1 << random.nextInt(8));
    }
    return request;
  }

  /** Returns one of a few orders, so that signatures repeat; occasionally an invalid one. */
  private TransferOrder order(TestCommittee committee) {
    int fault = random.nextInt(12);
    TransferOrder order =
        committee.order(
            TestCommittee.key(random.nextInt(3)),
            TestCommittee.key(random.nextInt(3)).publicKey(),
            fault == 0 ? TestCommittee.BEANS + 1 : TestCommittee.USD,
            fault == 1 ? -random.nextInt(2) : 1 + random.nextInt(2),
            fault == 2 ? -1 : random.nextInt(2),
            TestCommittee.NOW_MICROS);
    return fault == 3 ? order.withSignature(bent(order.signature())) : order;
  }

  /** Returns the votes of all authorities. */
  private List<SignedLeaf> votes(TestCommittee committee, TransferOrder order) {
    List<SignedLeaf> votes = new ArrayList<>();
    for (int authority = 0; authority < committee.size(); authority++) {
      votes.add(vote(committee, authority, order));
    }
    return votes;
  }

  /**
   * Returns a vote, usually batch-signed; signed by a non-member if the index is outside the
   * committee.
   */
  private SignedLeaf vote(TestCommittee committee, int authority, TransferOrder order) {
    SigningKey key =
        authority < committee.size() ? committee.memberKey(authority) : TestCommittee.key(STRANGER);
    int leafCount = 1 + random.nextInt(5);
    int index = random.nextInt(leafCount);
    List<Digest> leaves = new ArrayList<>();
    for (int leaf = 0; leaf < leafCount; leaf++) {
      leaves.add(leaf == index ? order.digest() : digest(leaf));
    }
    return SignedLeaf.sign(key, committee.context(), Domain.VOTE_ROOT, authority, leaves)
        .get(index);
  }

  private static Digest digest(int number) {
    byte[] bytes = new byte[Digest.BYTES];
    bytes[0] = (byte) number;
    return Digest.of(bytes);
  }

  private static SignedLeaf ofStranger(
      TestCommittee committee, int authority, TransferOrder order) {
    return TestCommittee.vote(
        TestCommittee.key(STRANGER), committee.context(), authority, order.digest());
  }

  private SignedLeaf forged(SignedLeaf vote, SignedLeaf other) {
    int index = vote.leafIndex();
    int count = vote.leafCount();
    Signature signature = vote.rootSignature();
    List<Digest> path = new ArrayList<>(vote.path());
    switch (random.nextInt(7)) {
      case 0 -> signature = bent(signature);
      case 1 -> signature = other.rootSignature();
      case 2 -> index = random.nextInt(count + 1);
      case 3 -> count = random.nextInt(70);
      case 4 -> path.add(digest(1));
      case 5 -> path = new ArrayList<>(other.path());
      default -> path = path.subList(0, path.size() / 2);
    }
    return new SignedLeaf(vote.authority(), index, count, signature, path);
  }

  private Signature bent(Signature signature) {
    byte[] bytes = signature.toBytes();
    bytes[random.nextInt(bytes.length)] ^= (byte) (1 << random.nextInt(8));
    return Signature.of(bytes);
  }
}

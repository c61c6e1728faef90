package io.meshpay.pipeline;

import io.meshpay.pipeline.metrics.PipelineCounters;
import io.meshpay.pipeline.request.ErrorResponseWriter;
import io.meshpay.pipeline.request.RequestKind;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.pipeline.response.BatchSigner;
import io.meshpay.pipeline.response.ResponseWriter;
import io.meshpay.pipeline.signature.CertificatePrechecker;
import io.meshpay.pipeline.signature.SignatureBatcher;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.transport.Link;
import io.meshpay.protocol.value.Digest;
import io.meshpay.testing.AcceptAllVerifier;
import io.meshpay.testing.TestCommittee;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Measurement;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.Warmup;

/**
 * Measures batch-signed votes with {@code leaves} votes per signature: the cost of signing and
 * encoding that many responses, and of checking that many three-vote certificates, excluding
 * signature verification. Divide by {@code leaves} for the cost of one.
 */
@State(Scope.Thread)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
@Warmup(iterations = 5, time = 1)
@Measurement(iterations = 5, time = 1)
@Fork(1)
public class VotesBenchmark {
  private static final int CERTIFICATES = 2048;
  private static final int MESSAGE_BYTES = 2048;
  private static final int PAYERS = 64;

  /** A link that discards everything. */
  private static final Link DISCARDING_LINK =
      new Link() {
        @Override
        public int messageBytesMax() {
          return MESSAGE_BYTES;
        }

        @Override
        public void send(DirectBuffer buffer, int offset, int length) {}

        @Override
        public void flush() {}

        @Override
        public void completed(int frames) {}
      };

  @Param({"1", "16", "64"})
  public int leaves;

  private final TestCommittee committee = TestCommittee.of(1, 1, 1, 1);
  private final CertificatePrechecker examiner = new CertificatePrechecker(committee.committee());
  private final List<Slot> confirmations = new ArrayList<>();
  private final List<Slot> transfers = new ArrayList<>();
  private @Nullable SignatureBatcher checks;
  private @Nullable BatchSigner batchSigner;
  private int next;

  @Setup
  public void sign() {
    batchSigner =
        new BatchSigner(
            committee.memberKey(0),
            committee.context(),
            Domain.VOTE_ROOT,
            leaves,
            new ResponseWriter(0, MESSAGE_BYTES, new ErrorResponseWriter()),
            (_, _) -> {},
            new PipelineCounters());
    while (confirmations.size() < CERTIFICATES) {
      addTree(confirmations.size());
    }
  }

  private void addTree(int number) {
    List<TransferOrder> orders = new ArrayList<>();
    for (int i = 0; i < leaves; i++) {
      orders.add(
          committee.order(
              TestCommittee.key(i % PAYERS), TestCommittee.key(0).publicKey(), 1, number + i));
    }
    List<Digest> digests = orders.stream().map(TransferOrder::digest).toList();
    List<List<SignedLeaf>> votes = new ArrayList<>();
    for (int authority = 0; authority < 3; authority++) {
      votes.add(
          SignedLeaf.sign(
              committee.memberKey(authority),
              committee.context(),
              Domain.VOTE_ROOT,
              authority,
              digests));
    }
    for (int i = 0; i < leaves; i++) {
      int leaf = i;
      List<SignedLeaf> three = votes.stream().map(signed -> signed.get(leaf)).toList();
      TransferCertificate certificate =
          new TransferCertificate(committee.committee().epoch(), orders.get(i), three);
      Slot slot = new Slot(new UnsafeBuffer(new byte[MESSAGE_BYTES]));
      slot.messageBytes =
          MessageCodec.encode(new ConfirmationRequest(i, certificate), slot.message, 0);
      confirmations.add(slot);
    }
    if (transfers.isEmpty()) {
      digests.forEach(this::addTransfer);
    }
  }

  private void addTransfer(Digest digest) {
    Slot slot = new Slot(new UnsafeBuffer(new byte[MESSAGE_BYTES]));
    slot.kind = RequestKind.TRANSFER;
    slot.link = DISCARDING_LINK;
    slot.leaf.putBytes(0, digest.toBytes());
    transfers.add(slot);
  }

  @Benchmark
  public void signAnswers() {
    BatchSigner signing = Objects.requireNonNull(batchSigner);
    for (Slot slot : transfers) {
      signing.add(slot);
    }
  }

  @Benchmark
  public Object checkCertificates() {
    if (next == 0) {
      // Otherwise all trees would be cached from the second round on.
      checks =
          new SignatureBatcher(
              committee.committee(), new AcceptAllVerifier(), new PipelineCounters());
    }
    SignatureBatcher checking = Objects.requireNonNull(checks);
    for (int i = 0; i < leaves; i++) {
      Slot slot = confirmations.get(next + i);
      examiner.examine(slot, checking);
      if (slot.isRefused()) {
        throw new IllegalStateException("a good certificate is refused: " + slot.refusal);
      }
    }
    checking.verifyPending();
    next = (next + leaves) % CERTIFICATES;
    return checking;
  }
}

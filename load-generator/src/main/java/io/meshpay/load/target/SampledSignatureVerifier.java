package io.meshpay.load.target;

import io.meshpay.load.corpus.CorpusCursor;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.certificate.LeafHash;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.Verdict;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.merkle.MerkleTree;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.DigestList;
import io.meshpay.protocol.value.Signature;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Verifies the signatures of a sample of load test responses on a separate thread, so that
 * verification does not slow the load. If that thread falls behind, samples are dropped.
 */
public final class SampledSignatureVerifier implements AutoCloseable {
  private static final int QUEUE_SAMPLES = 64;
  private static final long POLL_MILLIS = 100;
  private static final long STOP_MILLIS = 10_000;

  private final CertificateCheck check;
  private final MerkleTree tree = new MerkleTree(CorpusCursor.LEAF_COUNT);
  private final LeafHash leafHash = new LeafHash();
  private final UnsafeBuffer scratch = new UnsafeBuffer(new byte[CorpusCursor.PATH_BYTES]);
  private final int oneIn;
  private final BlockingQueue<BooleanSupplier> queue = new ArrayBlockingQueue<>(QUEUE_SAMPLES);
  private final AtomicLong good = new AtomicLong();
  private final AtomicLong bad = new AtomicLong();
  private final Thread thread = new Thread(this::run, "sample-check");
  private volatile boolean isStopping;

  // Shared by all threads without synchronization, because it only spreads the samples.
  private int counter;

  /**
   * @param oneIn verifies one response in this many; 0 for none
   */
  public SampledSignatureVerifier(Committee committee, int oneIn) {
    check = new CertificateCheck(committee, SignatureVerifiers.best());
    this.oneIn = oneIn;
    thread.setDaemon(true);
  }

  public void start() {
    thread.start();
  }

  /** Queues a copy of every n-th vote or acknowledgement. */
  void offer(DirectBuffer answer, int offset, int length) {
    if (!isDue(1)) {
      return;
    }
    byte[] copy = new byte[length];
    answer.getBytes(offset, copy);
    boolean _ = queue.offer(() -> isValid(copy));
  }

  /**
   * Like {@link #offer} for a BATCH_RESPONSE, which counts as one response per accepted order.
   *
   * @param first the first order of the block
   * @param accepted a bit for each order of the block
   */
  void offerBatch(
      boolean isVote, byte[] signature, CorpusCursor cursor, long first, long accepted) {
    if (accepted == 0 || !isDue(Long.bitCount(accepted))) {
      return;
    }
    List<Digest> digests = new ArrayList<>();
    for (long left = accepted; left != 0; left &= left - 1) {
      cursor.moveTo(first + Long.numberOfTrailingZeros(left));
      digests.add(Digest.read(cursor.buffer(), cursor.digestOffset()));
    }
    Signature copy = Signature.of(signature);
    boolean _ = queue.offer(() -> isValid(isVote, digests, copy));
  }

  private boolean isDue(int responses) {
    int count = counter + responses;
    boolean isDue = oneIn > 0 && count >= oneIn;
    counter = isDue ? count % oneIn : count;
    return isDue;
  }

  private void run() {
    try {
      while (!isStopping || !queue.isEmpty()) {
        BooleanSupplier sample = queue.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
        if (sample != null) {
          (sample.getAsBoolean() ? good : bad).incrementAndGet();
        }
      }
    } catch (InterruptedException stopped) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean isValid(byte[] answer) {
    try {
      Message message = MessageCodec.decode(new UnsafeBuffer(answer), 0, answer.length);
      return switch (message) {
        case TransferResponse vote -> isValid(check.checkVote(vote.orderDigest(), vote.vote()));
        case ConfirmationResponse response ->
            isValid(check.checkAcknowledgement(response.orderDigest(), response.acknowledgement()));
        default -> false;
      };
    } catch (MalformedMessageException e) {
      return false;
    }
  }

  /** Derives the signed leaf of a batch's first order, which depends on all the others. */
  private boolean isValid(boolean isVote, List<Digest> digests, Signature signature) {
    tree.clear();
    for (Digest digest : digests) {
      (isVote ? digest : leafHash.acknowledgement(digest)).copyTo(scratch, 0);
      tree.addLeaf(scratch, 0);
    }
    tree.build();
    DigestList path = DigestList.read(scratch, 0, tree.copyPath(0, scratch, 0));
    SignedLeaf leaf = new SignedLeaf(ResponseValidator.TARGET, 0, digests.size(), signature, path);
    Digest digest = digests.getFirst();
    return isValid(
        isVote ? check.checkVote(digest, leaf) : check.checkAcknowledgement(digest, leaf));
  }

  private static boolean isValid(Verdict verdict) {
    return verdict.isValid();
  }

  /** Returns the number of sampled responses with a valid signature. */
  public long good() {
    return good.get();
  }

  /** Returns the number of sampled responses with an invalid signature. */
  public long bad() {
    return bad.get();
  }

  /** Verifies the queued samples and stops. */
  public void finish() throws InterruptedException {
    isStopping = true;
    thread.join(STOP_MILLIS);
  }

  @Override
  public void close() {
    isStopping = true;
  }
}

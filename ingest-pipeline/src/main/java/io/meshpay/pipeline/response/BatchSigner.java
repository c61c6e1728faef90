package io.meshpay.pipeline.response;

import io.meshpay.pipeline.metrics.PipelineCounters;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.protocol.certificate.RootBody;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningContext;
import io.meshpay.protocol.merkle.MerkleTree;
import java.util.function.BiConsumer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Signs a batch of responses with a single signature on the root of their Merkle tree. All
 * responses in the batch belong to the same signing domain. Each response's leaf hash is read from
 * {@link Slot#leaf} when the response is added.
 */
public final class BatchSigner {
  private final Signer signer;
  private final SigningContext context;
  private final Domain domain;
  private final ResponseWriter responses;
  private final MerkleTree tree;
  private final @Nullable Slot[] slots;
  private final UnsafeBuffer body = new UnsafeBuffer(new byte[RootBody.BYTES]);
  private final BiConsumer<byte[], byte[]> onSigned;
  private final PipelineCounters counters;

  /**
   * @param onSigned receives each root body, which it must not retain, and its signature
   */
  public BatchSigner(
      Signer signer,
      SigningContext context,
      Domain domain,
      int leavesMax,
      ResponseWriter responses,
      BiConsumer<byte[], byte[]> onSigned,
      PipelineCounters counters) {
    this.signer = signer;
    this.context = context;
    this.domain = domain;
    this.responses = responses;
    this.onSigned = onSigned;
    this.counters = counters;
    tree = new MerkleTree(leavesMax);
    slots = new Slot[leavesMax];
  }

  /** Adds a response; signs and sends the batch when the tree is full. */
  public void add(Slot slot) {
    slots[tree.addLeaf(slot.leaf, 0)] = slot;
    if (tree.size() == tree.capacity()) {
      signAndSend();
    }
  }

  /** Signs the collected responses and sends them. */
  void signAndSend() {
    int leafCount = tree.size();
    if (leafCount == 0) {
      return;
    }
    tree.build();
    RootBody.putLeafCount(body, 0, leafCount);
    tree.copyRoot(body, RootBody.ROOT_OFFSET);
    byte[] signature = sign(body.byteArray(), leafCount);
    for (int leaf = 0; leaf < leafCount; leaf++) {
      Slot slot = slots[leaf];
      if (slot == null) {
        throw new IllegalStateException("leaf " + leaf + " has no message");
      }
      responses.send(slot, signature, leaf, tree);
      slots[leaf] = null;
    }
    tree.clear();
  }

  /** Signs a {@link RootBody} in this signer's domain. */
  byte[] sign(byte[] rootBody, int leafCount) {
    byte[] signature = signer.sign(context.message(domain, rootBody)).toBytes();
    onSigned.accept(rootBody, signature);
    counters.countBatchSigned(leafCount);
    return signature;
  }
}

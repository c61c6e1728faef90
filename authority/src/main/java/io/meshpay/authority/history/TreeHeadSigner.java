package io.meshpay.authority.history;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.treehead.ShardTreeHead;
import io.meshpay.protocol.treehead.SignedTreeHead;
import io.meshpay.protocol.treehead.TreeHead;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Signs the head of the journal's Merkle tree on demand. It signs only if the tree has grown, and
 * at most once per {@link #REFRESH_INTERVAL_NANOS}, so that requests cannot overload the pipeline
 * or the signer. A signed head may therefore lag slightly behind the journal.
 */
public final class TreeHeadSigner {
  /** How long a tree head is cached. */
  static final long REFRESH_INTERVAL_NANOS = 1_000_000_000L;

  private static final long TIMEOUT_MILLIS = 1_000;

  private final Supplier<CompletableFuture<TreeHead>> journal;
  private final Signer signer;
  private final Committee committee;
  private final int shard;
  private final int shards;
  private final LongSupplier nanoClock;
  private @Nullable CompletableFuture<?> refresh;
  private long refreshedNanos;
  private @Nullable TreeHead newestHead;
  private @Nullable SignedTreeHead last;

  /**
   * @param journal supplies the current head; see {@link io.meshpay.pipeline.Pipeline#treeHead}
   */
  public TreeHeadSigner(
      Supplier<CompletableFuture<TreeHead>> journal,
      Signer signer,
      Committee committee,
      LongSupplier nanoClock) {
    this(journal, signer, committee, 0, 1, nanoClock);
  }

  /** Creates the signer for one shard of a cluster. */
  public TreeHeadSigner(
      Supplier<CompletableFuture<TreeHead>> journal,
      Signer signer,
      Committee committee,
      int shard,
      int shards,
      LongSupplier nanoClock) {
    this.shard = shard;
    this.shards = shards;
    this.journal = journal;
    this.signer = signer;
    this.committee = committee;
    this.nanoClock = nanoClock;
  }

  /**
   * Reads the current head unless the cached one is fresh. The future never fails. It may complete
   * on the pipeline's commit thread, so call {@link #latest()} on another thread.
   */
  public synchronized CompletableFuture<?> refresh() {
    long now = nanoClock.getAsLong();
    CompletableFuture<?> current = refresh;
    if (current == null || (current.isDone() && now - refreshedNanos >= REFRESH_INTERVAL_NANOS)) {
      refreshedNanos = now;
      current =
          journal
              .get()
              .orTimeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
              .handle((head, failure) -> update(head));
      refresh = current;
    }
    return current;
  }

  /**
   * Stores a head. Null (the tree is not durable, or the pipeline is busy) keeps the previous one.
   */
  private synchronized boolean update(@Nullable TreeHead head) {
    if (head != null) {
      newestHead = head;
    }
    return head != null;
  }

  /** Returns the latest head, signed, or null if none has been read yet. */
  public synchronized @Nullable SignedTreeHead latest() {
    TreeHead head = newestHead;
    SignedTreeHead signed = last;
    if (head != null && (signed == null || head.treeSize() > signed.head().treeSize())) {
      signed = ShardTreeHead.sign(signer, committee, shard, shards, after(signed, head)).signed();
      last = signed;
    }
    return signed;
  }

  /** Returns the {@link #latest} head with its shard, without which it cannot be verified. */
  public @Nullable ShardTreeHead latestWithShard() {
    SignedTreeHead signed = latest();
    return signed == null ? null : new ShardTreeHead(shard, shards, signed);
  }

  /**
   * Keeps timestamps strictly increasing even if the clock goes back, as RFC 6962 requires. This
   * does not hold across restarts, because earlier heads are not persisted.
   */
  private static TreeHead after(@Nullable SignedTreeHead before, TreeHead head) {
    if (before == null || head.timestampMicros() > before.head().timestampMicros()) {
      return head;
    }
    return new TreeHead(head.treeSize(), before.head().timestampMicros() + 1, head.root());
  }
}

package io.meshpay.pipeline.signature;

import io.meshpay.pipeline.metrics.PipelineCounters;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.protocol.certificate.RootBody;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SignatureBatch;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.SigningContext;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.merkle.MerklePath;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.sbe.SettlementDecoder;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Collects the signatures of several requests, verifies them as one batch, and rejects the requests
 * whose signatures are invalid.
 *
 * <p>Valid results are cached. A payment order is cached by its digest, which covers the payer's
 * signature. A Merkle root of votes is cached by its {@linkplain VerifiedRootCache key}. For the
 * newest roots, {@linkplain VoteTreeCache the tree nodes} are cached as well. Only valid signatures
 * enter the caches, so forgeries cannot fill them, and an eviction only costs another verification.
 * A signature that several requests of a batch share is verified once.
 */
public final class SignatureBatcher {
  private static final int BATCH_SIGNATURES_MAX = 256;

  /** The capacity for waiting requests, as a multiple of the capacity for signatures. */
  private static final int WAITS_PER_SIGNATURE = 8;

  /** The number of cached orders per ring slot, enough for several batches. */
  private static final int ORDERS_PER_SLOT = 16;

  private static final int DEFAULT_SLOTS = 4096;
  private static final int PAYER = -1;

  /** The offset of the payer in a transfer or a withdrawal. */
  private static final int PAYER_OFFSET = TransferOrderDecoder.senderEncodingOffset();

  private static final int RECEIPT_OFFSET = SettlementDecoder.epochEncodingOffset();
  private static final int RECEIPT_SIGNATURE_OFFSET = SettlementDecoder.signatureEncodingOffset();

  private final SignatureVerifier verifier;
  private final PipelineCounters counters;
  private final SignatureBatch batch;
  private final int perMessageMax;
  private final byte[] transferPrefix;
  private final byte[] withdrawalPrefix;
  private final byte[] receiptPrefix;
  private final byte[] votePrefix;
  private final byte[] thawPrefix;
  private final UnsafeBuffer memberKeys;
  private final UnsafeBuffer gatewayKeys;

  private final VerifiedDigestCache verifiedOrders;
  private final VerifiedRootCache verifiedRoots;
  private final OwnVoteRoots ownRoots;

  /** Indexed like the batch; the owner of an entry is {@link #PAYER} or an authority's index. */
  private final PendingSignatures waiting;

  private final VoteTreeCache trees;
  private final MerklePath merklePath = new MerklePath();

  /** The signed content of the current vote: leaf count and root. */
  private final UnsafeBuffer rootBody = new UnsafeBuffer(new byte[RootBody.BYTES]);

  private final UnsafeBuffer rootKey = new UnsafeBuffer(new byte[Digest.BYTES]);

  /** Creates an instance for a queue of the default length. */
  public SignatureBatcher(
      Committee committee, SignatureVerifier verifier, PipelineCounters counters) {
    this(committee, verifier, counters, DEFAULT_SLOTS, OwnVoteRoots.NONE);
  }

  /**
   * Creates an instance.
   *
   * @param slots the maximum number of requests in flight, which sizes the caches
   * @param ownRoots the roots that this authority has signed for the same committee
   */
  public SignatureBatcher(
      Committee committee,
      SignatureVerifier verifier,
      PipelineCounters counters,
      int slots,
      OwnVoteRoots ownRoots) {
    this(committee, Domain.VOTE_ROOT, verifier, counters, slots, ownRoots);
  }

  /**
   * Creates an instance whose votes are signed in another domain. Its caches hold only for one
   * committee and domain.
   */
  SignatureBatcher(
      Committee committee,
      Domain voteDomain,
      SignatureVerifier verifier,
      PipelineCounters counters,
      int slots) {
    this(committee, voteDomain, verifier, counters, slots, OwnVoteRoots.NONE);
  }

  private SignatureBatcher(
      Committee committee,
      Domain voteDomain,
      SignatureVerifier verifier,
      PipelineCounters counters,
      int slots,
      OwnVoteRoots ownRoots) {
    this.ownRoots = ownRoots;
    int members = committee.members().size();
    this.verifier = verifier;
    this.counters = counters;
    perMessageMax = members + 1 + (committee.requiresEpochs() ? ThawOrder.ORDERS_MAX : 0);
    int capacity = Math.max(Math.min(BATCH_SIGNATURES_MAX, slots * perMessageMax), perMessageMax);
    batch = new SignatureBatch(capacity);
    waiting = new PendingSignatures(capacity, WAITS_PER_SIGNATURE * capacity);
    verifiedOrders = new VerifiedDigestCache(ORDERS_PER_SLOT * slots);
    verifiedRoots = new VerifiedRootCache(members, slots);
    trees = new VoteTreeCache(members, slots);
    SigningContext context = committee.signingContext();
    transferPrefix = context.prefix(Domain.TRANSFER_ORDER);
    withdrawalPrefix = context.prefix(Domain.WITHDRAWAL_ORDER);
    receiptPrefix = context.prefix(Domain.SETTLEMENT_RECEIPT);
    votePrefix = context.prefix(voteDomain);
    thawPrefix = context.prefix(Domain.THAW_ORDER);
    memberKeys = keys(committee.members().stream().map(AuthorityMember::key).toList());
    gatewayKeys = keys(committee.issuers());
  }

  private static UnsafeBuffer keys(List<PublicKey> keys) {
    UnsafeBuffer buffer = new UnsafeBuffer(new byte[keys.size() * PublicKey.BYTES]);
    for (int i = 0; i < keys.size(); i++) {
      keys.get(i).copyTo(buffer, i * PublicKey.BYTES);
    }
    return buffer;
  }

  /** Returns whether the batch has capacity for the signatures of any one request. */
  boolean hasRoomForMessage() {
    return waiting.hasRoomFor(perMessageMax);
  }

  /** Verifies the collected signatures if those of the next request might not fit. */
  void makeRoomForMessage() {
    if (!hasRoomForMessage()) {
      verifyPending();
    }
  }

  /** Like {@link #makeRoomForMessage} for one signature, so that the verifier gets full groups. */
  void makeRoomForSignature() {
    if (!waiting.hasRoomFor(1)) {
      verifyPending();
    }
  }

  /** See {@link VerifiedDigestCache#prefetch}. */
  int prefetchOrder(Slot slot) {
    return verifiedOrders.prefetch(slot.digest);
  }

  /** Adds the payer's signature on the slot's order, unless the order is cached as valid. */
  void addPayer(Slot slot, OrderKind kind) {
    if (kind == OrderKind.THAW) {
      addThaw(slot);
    } else {
      addPayer(slot, kind, slot.orderOffset, slot.digest);
    }
  }

  /** Adds the payer's signatures on a thaw and on each transfer that it lists. */
  private void addThaw(Slot slot) {
    int offset = slot.orderOffset;
    ThawOrder thaw = ThawOrder.read(slot.message, offset);
    byte[] body = thaw.signedBody();
    addSigned(
        slot,
        slot.digest,
        slot.message,
        offset + ThawOrder.PAYER_OFFSET,
        offset + ThawOrder.SIGNATURE_OFFSET,
        thawPrefix,
        new UnsafeBuffer(body),
        0,
        body.length);
    for (int i = 0; i < thaw.orders().size(); i++) {
      UnsafeBuffer digest = new UnsafeBuffer(thaw.orders().get(i).digest().toBytes());
      addPayer(slot, OrderKind.TRANSFER, ThawOrder.orderOffset(offset, i), digest);
    }
  }

  private void addPayer(Slot slot, OrderKind kind, int order, DirectBuffer digest) {
    int signedBytes = Order.signedBytes(kind);
    addSigned(
        slot,
        digest,
        slot.message,
        order + PAYER_OFFSET,
        order + signedBytes,
        kind == OrderKind.TRANSFER ? transferPrefix : withdrawalPrefix,
        slot.message,
        order,
        signedBytes);
  }

  /** Returns whether the committee has a gateway with this index. */
  boolean isGateway(int index) {
    return index < gatewayKeys.capacity() / PublicKey.BYTES;
  }

  /** Adds a gateway's signature on the slot's receipt, unless the receipt is cached as valid. */
  void addGateway(Slot slot, int gateway) {
    int block = slot.orderOffset;
    addSigned(
        slot,
        slot.digest,
        gatewayKeys,
        gateway * PublicKey.BYTES,
        block + RECEIPT_SIGNATURE_OFFSET,
        receiptPrefix,
        slot.message,
        block + RECEIPT_OFFSET,
        RECEIPT_SIGNATURE_OFFSET - RECEIPT_OFFSET);
  }

  /**
   * Adds the signature of the order or receipt identified by the digest, which covers the
   * signature.
   */
  private void addSigned(
      Slot slot,
      DirectBuffer digest,
      DirectBuffer keys,
      int key,
      int signature,
      byte[] prefix,
      DirectBuffer body,
      int signed,
      int signedBytes) {
    if (verifiedOrders.contains(digest, 0)) {
      counters.countOrderCacheHit();
      return;
    }
    int entry = waiting.find(PAYER, digest, 0);
    if (entry == PendingSignatures.NONE) {
      waiting.add(PAYER, digest, 0);
      entry = batch.add(keys, key, slot.message, signature, prefix, body, signed, signedBytes);
    } else {
      counters.countOrderCacheHit();
    }
    waiting.await(entry, slot);
  }

  /**
   * Checks the Merkle path of a vote on the slot's order, and adds the authority's signature on the
   * root unless it is cached as valid.
   *
   * @return false if the leaf index or the path is impossible for the tree
   */
  boolean addVote(Slot slot, VoteCursor vote) {
    VoteTree tree = trees.find(slot, vote);
    if (tree != null && tree.has(slot, vote)) {
      counters.countRootCacheHit();
      if (!tree.isVerified()) {
        waiting.await(tree.entry(), slot);
      }
      return true;
    }
    // Also reached when a cached tree does not match: the signature decides, not the cache.
    if (!computeRoot(slot, vote)) {
      return false;
    }
    int entry = addRoot(slot, vote.authority, vote.signatureOffset);
    if (tree == null) {
      trees.add(slot, vote, rootBody, entry);
    }
    return true;
  }

  /** Adds an authority's signature, from the slot's message, on a {@link RootBody} of votes. */
  void addRootSignature(Slot slot, DirectBuffer body, int authority, int signatureOffset) {
    rootBody.putBytes(0, body, 0, RootBody.BYTES);
    var _ = addRoot(slot, authority, signatureOffset);
  }

  private boolean computeRoot(Slot slot, VoteCursor vote) {
    RootBody.putLeafCount(rootBody, 0, vote.leafCount);
    return merklePath.computeRoot(
        slot.digest,
        0,
        vote.leafIndex,
        vote.leafCount,
        slot.message,
        vote.pathOffset,
        vote.pathBytes,
        rootBody,
        RootBody.ROOT_OFFSET);
  }

  /**
   * Returns the batch entry that the slot waits for, or {@link PendingSignatures#NONE} if the root
   * is cached.
   */
  private int addRoot(Slot slot, int authority, int signatureOffset) {
    verifiedRoots.key(rootBody, slot.message, signatureOffset, rootKey, 0);
    if (verifiedRoots.contains(authority, rootKey, 0)
        || ownRoots.contains(authority, rootBody.byteArray(), slot.message, signatureOffset)) {
      counters.countRootCacheHit();
      return PendingSignatures.NONE;
    }
    int entry = waiting.find(authority, rootKey, 0);
    if (entry == PendingSignatures.NONE) {
      waiting.add(authority, rootKey, 0);
      entry =
          batch.add(
              memberKeys,
              authority * PublicKey.BYTES,
              slot.message,
              signatureOffset,
              votePrefix,
              rootBody,
              0,
              RootBody.BYTES);
    } else {
      counters.countRootCacheHit();
    }
    waiting.await(entry, slot);
    return entry;
  }

  /** Verifies the collected signatures and rejects the requests that depend on an invalid one. */
  public void verifyPending() {
    int size = batch.size();
    if (size == 0) {
      return;
    }
    verifier.verify(batch);
    for (int wait = 0; wait < waiting.waits(); wait++) {
      int entry = waiting.entryOf(wait);
      if (!batch.isValid(entry)) {
        refuse(waiting.waiter(wait), waiting.owner(entry));
      }
    }
    int invalid = 0;
    for (int entry = 0; entry < size; entry++) {
      if (batch.isValid(entry)) {
        cache(entry);
      } else {
        invalid++;
      }
    }
    trees.promoteVerified(batch);
    counters.countVerified(size, invalid);
    waiting.clear();
    batch.clear();
  }

  private void cache(int entry) {
    int owner = waiting.owner(entry);
    int key = PendingSignatures.keyOffset(entry);
    if (owner == PAYER) {
      verifiedOrders.add(waiting.keys(), key);
    } else {
      verifiedRoots.add(owner, waiting.keys(), key);
    }
  }

  private static void refuse(Slot slot, int authority) {
    if (slot.isRefused()) {
      return; // Only the first error is reported.
    }
    if (authority == PAYER) {
      slot.refuse(ErrorCode.BAD_SIGNATURE, 0);
    } else {
      slot.refuse(ErrorCode.BAD_VOTE, authority);
    }
  }
}

package io.meshpay.protocol.merkle;

import io.meshpay.protocol.buffer.ByteRanges;
import io.meshpay.protocol.value.Digest;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A partial Merkle tree that caches the nodes of verified audit paths. A new path is hashed only
 * until it reaches a cached node, and its remaining siblings are compared with the cache. Verifying
 * all paths of a tree with n leaves therefore takes about n hashes instead of n log n.
 *
 * <p>Invariant: the parent and the sibling of every cached node other than the root are cached too.
 * Only {@link #leadsToRoot} adds nodes, and only after the whole path has verified, so invalid
 * paths cannot poison the cache.
 *
 * <p>Reusable without allocation, but not thread-safe.
 */
public final class ProvenTree {
  private final MerkleHasher hasher;
  private final int capacity;

  /** All nodes in level order, starting with the leaves, as in {@link MerkleTree}. */
  private final UnsafeBuffer nodes;

  private final boolean[] known;

  /** The nodes computed for the current path, starting with the leaf. */
  private final UnsafeBuffer computed =
      new UnsafeBuffer(new byte[(MerklePath.NODES_MAX + 1) * Digest.BYTES]);

  private final byte[] sibling = new byte[Digest.BYTES];

  private int leaves;

  /**
   * Creates an empty tree.
   *
   * @param capacity the maximum number of leaves, 1..{@link MerkleTree#LEAVES_MAX}
   * @param hasher may be shared with other objects on the same thread
   */
  public ProvenTree(int capacity, MerkleHasher hasher) {
    if (capacity < 1 || capacity > MerkleTree.LEAVES_MAX) {
      throw new IllegalArgumentException("tree capacity must be 1..1024 leaves: " + capacity);
    }
    this.capacity = capacity;
    this.hasher = hasher;
    int nodesMax = 2 * capacity + MerklePath.NODES_MAX;
    nodes = new UnsafeBuffer(new byte[nodesMax * Digest.BYTES]);
    known = new boolean[nodesMax];
  }

  /**
   * Starts a new tree of which only the root is known. The leaf count must be between 1 and the
   * capacity.
   */
  public void reset(int leafCount, DirectBuffer root, int rootOffset) {
    if (leafCount < 1 || leafCount > capacity) {
      throw new IllegalArgumentException(
          "leaf count " + leafCount + " is outside the range 1.." + capacity);
    }
    leaves = leafCount;
    int rootNode = 0;
    for (int width = leafCount; width > 1; width = (width + 1) / 2) {
      rootNode += width;
    }
    Arrays.fill(known, false);
    nodes.putBytes(rootNode * Digest.BYTES, root, rootOffset, Digest.BYTES);
    known[rootNode] = true;
  }

  /** Returns the number of leaves, or 0 before the first {@link #reset}. */
  public int leafCount() {
    return leaves;
  }

  /**
   * Returns whether a path leads from a leaf to the root, that is, whether {@link
   * MerklePath#computeRoot} would yield this tree's root. A valid path is cached.
   *
   * @param leaf contains the 32-byte leaf hash at {@code leafOffset}
   * @param path contains {@code pathBytes} bytes at {@code pathOffset}
   */
  public boolean leadsToRoot(
      DirectBuffer leaf,
      int leafOffset,
      int index,
      DirectBuffer path,
      int pathOffset,
      int pathBytes) {
    int nodesOfPath = MerklePath.nodes(index, leaves);
    if (nodesOfPath < 0 || pathBytes != nodesOfPath * Digest.BYTES) {
      return false;
    }
    ByteRanges.copyWords(leaf, leafOffset, computed, 0, Digest.BYTES);
    int hashes = 0;
    int level = 0;
    int position = index;
    int next = pathOffset;
    int width = leaves;
    while (!known[level + position]) {
      if (MerklePath.hasSibling(position, width)) {
        // The node is not cached, so neither is its sibling, and there is nothing to compare.
        path.getBytes(next, sibling);
        hashParent(hashes++, MerklePath.isRight(position));
        next += Digest.BYTES;
      }
      level += width;
      position /= 2;
      width = (width + 1) / 2;
    }
    boolean isValid =
        isNode(level + position, computed, hashes * Digest.BYTES)
            && remainingSiblingsMatch(level, position, width, path, next);
    if (isValid && hashes > 0) {
      recordPath(index, path, pathOffset);
    }
    return isValid;
  }

  /** Hashes a computed node and its sibling into the next computed node. */
  private void hashParent(int of, boolean isRight) {
    byte[] path = computed.byteArray();
    int node = of * Digest.BYTES;
    if (isRight) {
      hasher.node(sibling, 0, path, node, path, node + Digest.BYTES);
    } else {
      hasher.node(path, node, sibling, 0, path, node + Digest.BYTES);
    }
  }

  /**
   * Returns whether the rest of a path, above its first cached node, matches the cached siblings.
   */
  private boolean remainingSiblingsMatch(
      int fromLevel, int fromPosition, int fromWidth, DirectBuffer path, int at) {
    int level = fromLevel;
    int position = fromPosition;
    int next = at;
    for (int width = fromWidth; width > 1; width = (width + 1) / 2) {
      if (MerklePath.hasSibling(position, width)) {
        if (!isNode(level + (position ^ 1), path, next)) {
          return false;
        }
        next += Digest.BYTES;
      }
      level += width;
      position /= 2;
    }
    return true;
  }

  /** Returns whether a cached node equals the 32 bytes at {@code offset}. */
  private boolean isNode(int node, DirectBuffer bytes, int offset) {
    return ByteRanges.areEqual32(nodes, node * Digest.BYTES, bytes, offset);
  }

  /**
   * Caches the nodes of a verified path and their siblings, up to the first node that was already
   * cached.
   */
  private void recordPath(int index, DirectBuffer path, int pathOffset) {
    int level = 0;
    int position = index;
    int next = pathOffset;
    int hashes = 0;
    for (int width = leaves; !known[level + position]; width = (width + 1) / 2) {
      put(level + position, computed, hashes * Digest.BYTES);
      if (MerklePath.hasSibling(position, width)) {
        put(level + (position ^ 1), path, next);
        next += Digest.BYTES;
        hashes++;
      }
      level += width;
      position /= 2;
    }
  }

  private void put(int node, DirectBuffer from, int offset) {
    ByteRanges.copyWords(from, offset, nodes, node * Digest.BYTES, Digest.BYTES);
    known[node] = true;
  }
}

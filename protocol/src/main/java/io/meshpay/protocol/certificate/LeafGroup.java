package io.meshpay.protocol.certificate;

import static io.meshpay.protocol.layout.Layout.GROUP_DIMENSION_BYTES;
import static io.meshpay.protocol.layout.Layout.VAR_DATA_LENGTH_BYTES;

import io.meshpay.protocol.layout.Layout;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Codec for an SBE repeating group of signed leaves with their Merkle paths, such as the votes of a
 * certificate.
 */
public final class LeafGroup {
  private LeafGroup() {}

  /**
   * Validates a group in untrusted bytes. Returns the position after it, or a negative {@link
   * Layout} error code.
   */
  public static int check(DirectBuffer buffer, int position, int end) {
    int next = Layout.groupDimension(buffer, position, end, SignedLeaf.BYTES);
    if (next < 0) {
      return next;
    }
    int count = Layout.groupCount(buffer, position);
    for (int i = 0; i < count && next >= 0; i++) {
      // A path that starts beyond the end is truncated, so this also checks the fixed part.
      next = CertificateShape.path(buffer, next + SignedLeaf.BYTES, end);
    }
    return next;
  }

  /** Returns the encoded length in bytes. */
  public static int encodedLength(List<SignedLeaf> leaves) {
    int length = GROUP_DIMENSION_BYTES;
    for (SignedLeaf leaf : leaves) {
      length += SignedLeaf.BYTES + leaf.pathEncodedLength();
    }
    return length;
  }

  /** Encodes a group and returns the position after it. */
  public static int encode(List<SignedLeaf> leaves, MutableDirectBuffer buffer, int position) {
    buffer.putShort(position, (short) SignedLeaf.BYTES, ByteOrder.LITTLE_ENDIAN);
    buffer.putShort(position + Short.BYTES, (short) leaves.size(), ByteOrder.LITTLE_ENDIAN);
    int next = position + GROUP_DIMENSION_BYTES;
    for (SignedLeaf leaf : leaves) {
      leaf.encode(buffer, next);
      next = leaf.encodePath(buffer, next + SignedLeaf.BYTES);
    }
    return next;
  }

  /** Decodes a group that has passed {@link #check}. */
  public static List<SignedLeaf> decode(DirectBuffer buffer, int position) {
    int count = Layout.groupCount(buffer, position);
    List<SignedLeaf> leaves = new ArrayList<>();
    int next = position + GROUP_DIMENSION_BYTES;
    for (int i = 0; i < count; i++) {
      int pathLength = next + SignedLeaf.BYTES;
      int path = pathLength + VAR_DATA_LENGTH_BYTES;
      int pathBytes = Layout.unsignedShort(buffer, pathLength);
      leaves.add(SignedLeaf.read(buffer, next, path, pathBytes));
      next = path + pathBytes;
    }
    return leaves;
  }
}

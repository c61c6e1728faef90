package io.meshpay.load.target;

import static io.meshpay.protocol.layout.Layout.HEADER_BYTES;

import io.meshpay.load.corpus.CorpusCursor;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.merkle.MerklePath;
import io.meshpay.protocol.sbe.ConfirmationResponseDecoder;
import io.meshpay.protocol.sbe.ErrorDecoder;
import io.meshpay.protocol.sbe.TransferResponseDecoder;
import io.meshpay.protocol.value.Digest;
import org.agrona.DirectBuffer;

/**
 * Checks, without allocating, that a load test response is a well-formed vote or acknowledgement
 * from the target for the expected order. {@link SampledSignatureVerifier} verifies signatures
 * separately.
 */
public final class ResponseValidator {
  /** The offset of the request id in every response, including refusals. */
  public static final int REQUEST_ID_OFFSET = HEADER_BYTES;

  /** The offset of the code in an ERROR. */
  static final int CODE_OFFSET = HEADER_BYTES + ErrorDecoder.codeEncodingOffset();

  // Votes and acknowledgements have the same layout.
  private static final int BLOCK_BYTES = TransferResponseDecoder.BLOCK_LENGTH;
  private static final int DIGEST_OFFSET =
      HEADER_BYTES + TransferResponseDecoder.orderDigestEncodingOffset();

  /**
   * The offset of the signed leaf, which is followed by its Merkle path up to the end of the
   * message.
   */
  static final int LEAF_OFFSET = HEADER_BYTES + TransferResponseDecoder.voteEncodingOffset();

  private static final int PATH_OFFSET = HEADER_BYTES + BLOCK_BYTES + Layout.VAR_DATA_LENGTH_BYTES;
  private static final int LONGS_PER_DIGEST = Digest.BYTES / Long.BYTES;

  /** The target's index. */
  static final int TARGET = 0;

  static {
    if (BLOCK_BYTES != ConfirmationResponseDecoder.BLOCK_LENGTH) {
      throw new AssertionError("votes and acknowledgements must have the same layout");
    }
  }

  private ResponseValidator() {}

  /** Whether a vote or acknowledgement is about this payment's order. */
  public static boolean isValid(
      DirectBuffer response, int offset, int length, CorpusCursor payment) {
    if (length < PATH_OFFSET || Layout.unsignedShort(response, offset) != BLOCK_BYTES) {
      return false;
    }
    int leaf = offset + LEAF_OFFSET;
    int index = Layout.unsignedShort(response, leaf + SignedLeaf.LEAF_INDEX_OFFSET);
    int count = Layout.unsignedShort(response, leaf + SignedLeaf.LEAF_COUNT_OFFSET);
    int pathBytes = Layout.unsignedShort(response, offset + HEADER_BYTES + BLOCK_BYTES);
    return Layout.unsignedShort(response, leaf + SignedLeaf.AUTHORITY_OFFSET) == TARGET
        && pathBytes == MerklePath.nodes(index, count) * Digest.BYTES
        && length == PATH_OFFSET + pathBytes
        && hasDigest(response, offset + DIGEST_OFFSET, payment);
  }

  private static boolean hasDigest(DirectBuffer response, int offset, CorpusCursor payment) {
    DirectBuffer corpus = payment.buffer();
    int digest = payment.digestOffset();
    for (int i = 0; i < LONGS_PER_DIGEST; i++) {
      int at = i * Long.BYTES;
      if (response.getLong(offset + at) != corpus.getLong(digest + at)) {
        return false;
      }
    }
    return true;
  }
}

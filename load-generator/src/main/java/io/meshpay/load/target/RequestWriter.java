package io.meshpay.load.target;

import static io.meshpay.protocol.layout.Layout.GROUP_DIMENSION_BYTES;
import static io.meshpay.protocol.layout.Layout.HEADER_BYTES;
import static io.meshpay.protocol.layout.Layout.VAR_DATA_LENGTH_BYTES;

import io.meshpay.load.corpus.CorpusCursor;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.ConfirmationRequestEncoder;
import io.meshpay.protocol.sbe.MessageHeaderEncoder;
import io.meshpay.protocol.sbe.TransferCertificateEncoder;
import io.meshpay.protocol.sbe.TransferRequestEncoder;
import io.meshpay.protocol.value.Signature;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes the two request frames of a load test payment by copying existing bytes. The payment
 * order and the other authorities' votes come from the corpus. The vote of the authority under test
 * comes from its response, and the constant parts come from templates. Allocation-free and not
 * thread-safe.
 */
public final class RequestWriter {
  private static final int PREFIX_BYTES = Integer.BYTES;
  private static final int REQUEST_ID_OFFSET = PREFIX_BYTES + HEADER_BYTES;

  // A TRANSFER_REQUEST in its frame.
  private static final int ORDER_OFFSET =
      PREFIX_BYTES + HEADER_BYTES + TransferRequestEncoder.orderEncodingOffset();

  /** Length of a framed TRANSFER_REQUEST. */
  public static final int ORDER_FRAME_BYTES =
      PREFIX_BYTES + HEADER_BYTES + TransferRequestEncoder.BLOCK_LENGTH;

  // A CONFIRMATION_REQUEST in its frame.
  private static final int CERTIFICATE_LENGTH_OFFSET =
      PREFIX_BYTES + HEADER_BYTES + ConfirmationRequestEncoder.BLOCK_LENGTH;
  private static final int CERTIFICATE_OFFSET = CERTIFICATE_LENGTH_OFFSET + VAR_DATA_LENGTH_BYTES;
  private static final int CERTIFIED_ORDER_OFFSET =
      CERTIFICATE_OFFSET + HEADER_BYTES + TransferCertificateEncoder.orderEncodingOffset();
  private static final int FIRST_VOTE_OFFSET =
      CERTIFICATE_OFFSET
          + HEADER_BYTES
          + TransferCertificateEncoder.BLOCK_LENGTH
          + GROUP_DIMENSION_BYTES;

  // Another authority's vote.
  private static final int PATH_LENGTH_OFFSET = SignedLeaf.BYTES;
  private static final int PATH_OFFSET = PATH_LENGTH_OFFSET + VAR_DATA_LENGTH_BYTES;
  private static final int VOTE_BYTES = PATH_OFFSET + CorpusCursor.PATH_BYTES;

  private final int otherVotes;
  private final UnsafeBuffer orderTemplate = new UnsafeBuffer(new byte[ORDER_OFFSET]);
  private final UnsafeBuffer certificateTemplate = new UnsafeBuffer(new byte[FIRST_VOTE_OFFSET]);

  /** Holds a certificate that is derived from a batch. */
  private final UnsafeBuffer derivedFrame;

  private final UnsafeBuffer derivedVote = new UnsafeBuffer(new byte[VOTE_BYTES]);

  /**
   * @param otherVotes the number of votes in each certificate in addition to the target's
   */
  public RequestWriter(long epoch, int otherVotes) {
    this.otherVotes = otherVotes;
    MessageHeaderEncoder header = new MessageHeaderEncoder();
    UnsafeBuffer whole = new UnsafeBuffer(new byte[FIRST_VOTE_OFFSET + ORDER_FRAME_BYTES]);
    whole.putInt(0, ORDER_FRAME_BYTES - PREFIX_BYTES, ByteOrder.LITTLE_ENDIAN);
    new TransferRequestEncoder().wrapAndApplyHeader(whole, PREFIX_BYTES, header).epoch(epoch);
    orderTemplate.putBytes(0, whole, 0, ORDER_OFFSET);
    new ConfirmationRequestEncoder().wrapAndApplyHeader(whole, PREFIX_BYTES, header);
    new TransferCertificateEncoder()
        .wrapAndApplyHeader(whole, CERTIFICATE_OFFSET, header)
        .epoch(epoch)
        .votesCount(1 + otherVotes);
    certificateTemplate.putBytes(0, whole, 0, FIRST_VOTE_OFFSET);
    derivedFrame = new UnsafeBuffer(new byte[certificateFrameBytes(VOTE_BYTES)]);
  }

  /**
   * Returns the length of a framed CONFIRMATION_REQUEST whose target vote, including its path, has
   * this many bytes.
   */
  public int certificateFrameBytes(int voteBytes) {
    return FIRST_VOTE_OFFSET + voteBytes + otherVotes * VOTE_BYTES;
  }

  /** Writes a TRANSFER_REQUEST of {@link #ORDER_FRAME_BYTES} at offset 0. */
  public void putOrder(MutableDirectBuffer to, long requestId, CorpusCursor payment) {
    to.putBytes(0, orderTemplate, 0, ORDER_OFFSET);
    to.putLong(REQUEST_ID_OFFSET, requestId, ByteOrder.LITTLE_ENDIAN);
    to.putBytes(ORDER_OFFSET, payment.buffer(), payment.orderOffset(), TransferOrder.BYTES);
  }

  /**
   * Writes a CONFIRMATION_REQUEST at offset 0.
   *
   * @param vote holds the target's vote: a signed leaf and its length-prefixed path, which have the
   *     same layout in a TRANSFER_RESPONSE and in a certificate
   * @return the frame's length
   */
  public int putCertificate(
      MutableDirectBuffer to,
      long requestId,
      CorpusCursor payment,
      DirectBuffer vote,
      int voteOffset,
      int voteBytes) {
    int bytes = certificateFrameBytes(voteBytes);
    to.putBytes(0, certificateTemplate, 0, FIRST_VOTE_OFFSET);
    to.putInt(0, bytes - PREFIX_BYTES, ByteOrder.LITTLE_ENDIAN);
    to.putLong(REQUEST_ID_OFFSET, requestId, ByteOrder.LITTLE_ENDIAN);
    to.putShort(
        CERTIFICATE_LENGTH_OFFSET, (short) (bytes - CERTIFICATE_OFFSET), ByteOrder.LITTLE_ENDIAN);
    DirectBuffer corpus = payment.buffer();
    to.putBytes(CERTIFIED_ORDER_OFFSET, corpus, payment.orderOffset(), TransferOrder.BYTES);
    to.putBytes(FIRST_VOTE_OFFSET, vote, voteOffset, voteBytes);
    int first = FIRST_VOTE_OFFSET + voteBytes;
    for (int i = 0; i < otherVotes; i++) {
      int next = first + i * VOTE_BYTES;
      putVoteHead(to, next, 1 + i, payment);
      to.putBytes(
          next + SignedLeaf.ROOT_SIGNATURE_OFFSET,
          corpus,
          payment.signatureOffset(i),
          Signature.BYTES);
      if (i == 0) {
        payment.copyPath(to, next + PATH_OFFSET);
      } else {
        to.putBytes(next + PATH_OFFSET, to, first + PATH_OFFSET, CorpusCursor.PATH_BYTES);
      }
    }
    return bytes;
  }

  /**
   * Returns a payment's framed CONFIRMATION_REQUEST, valid until the next call.
   *
   * @param signature the target's signature on the root of the payment's block
   */
  DirectBuffer deriveCertificate(CorpusCursor payment, byte[] signature) {
    putVoteHead(derivedVote, 0, ResponseValidator.TARGET, payment);
    derivedVote.putBytes(SignedLeaf.ROOT_SIGNATURE_OFFSET, signature);
    payment.copyPath(derivedVote, PATH_OFFSET);
    putCertificate(derivedFrame, 0, payment, derivedVote, 0, VOTE_BYTES);
    return derivedFrame;
  }

  /** Writes a vote except for its signature and the nodes of its path. */
  private static void putVoteHead(
      MutableDirectBuffer to, int offset, int authority, CorpusCursor payment) {
    to.putShort(offset + SignedLeaf.AUTHORITY_OFFSET, (short) authority, ByteOrder.LITTLE_ENDIAN);
    to.putShort(
        offset + SignedLeaf.LEAF_INDEX_OFFSET,
        (short) payment.leafIndex(),
        ByteOrder.LITTLE_ENDIAN);
    to.putShort(
        offset + SignedLeaf.LEAF_COUNT_OFFSET,
        (short) CorpusCursor.LEAF_COUNT,
        ByteOrder.LITTLE_ENDIAN);
    to.putShort(
        offset + PATH_LENGTH_OFFSET, (short) CorpusCursor.PATH_BYTES, ByteOrder.LITTLE_ENDIAN);
  }
}

package io.meshpay.protocol.message;

import io.meshpay.protocol.committee.CommitteeChain;
import io.meshpay.protocol.committee.CommitteeLink;
import io.meshpay.protocol.sbe.LinkResponseDecoder;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * LINK_RESPONSE: one chunk of the link from the requested epoch to the next one. It is not signed;
 * the complete link authenticates itself. {@link LinkDownload} reassembles the chunks.
 *
 * <p>Layout: header 8, requestId i64, epoch i64, totalBytes u32, offset u32, u16-length-prefixed
 * chunk.
 *
 * @param epoch the responder's newest epoch
 * @param totalBytes the length of the whole link, or 0 if the responder has no such link
 * @param offset the position of the chunk in the link
 */
@SuppressWarnings("ArrayRecordComponent") // The array is copied, and compared by content.
public record LinkResponse(long requestId, long epoch, int totalBytes, int offset, byte[] chunk)
    implements Message.Response {
  /** The maximum length of a chunk, chosen so that a response fits in one datagram. */
  public static final int CHUNK_BYTES_MAX = 1024;

  /** Creates the message with a defensive copy of the chunk, which must lie within the link. */
  public LinkResponse {
    if (!isWithinLink(totalBytes, offset, chunk.length)) {
      throw new IllegalArgumentException(
          "invalid chunk: " + chunk.length + " bytes at offset " + offset + " of " + totalBytes);
    }
    chunk = chunk.clone();
  }

  /** Returns the answer of a node that knows this chain. An offset past the end yields no bytes. */
  public static LinkResponse of(CommitteeChain chain, LinkRequest request) {
    CommitteeLink link = chain.linkFrom(request.epoch());
    byte[] bytes = link == null ? new byte[0] : link.toBytes();
    int from = Math.min(request.offset(), bytes.length);
    int to = Math.min(bytes.length, from + CHUNK_BYTES_MAX);
    return new LinkResponse(
        request.requestId(),
        chain.current().epoch(),
        bytes.length,
        from,
        Arrays.copyOfRange(bytes, from, to));
  }

  static boolean isWithinLink(int totalBytes, int offset, int chunkBytes) {
    return offset >= 0 && chunkBytes <= CHUNK_BYTES_MAX && (long) offset + chunkBytes <= totalBytes;
  }

  /** Returns a copy of the chunk. */
  @Override
  public byte[] chunk() {
    return chunk.clone();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof LinkResponse that
        && requestId == that.requestId
        && epoch == that.epoch
        && totalBytes == that.totalBytes
        && offset == that.offset
        && Arrays.equals(chunk, that.chunk);
  }

  @Override
  public int hashCode() {
    return 31 * Long.hashCode(requestId) + Arrays.hashCode(chunk);
  }

  @Override
  public String toString() {
    return "LinkResponse[requestId="
        + requestId
        + ", epoch="
        + epoch
        + ", totalBytes="
        + totalBytes
        + ", offset="
        + offset
        + ", chunk="
        + HexFormat.of().formatHex(chunk)
        + "]";
  }

  @Override
  public int templateId() {
    return LinkResponseDecoder.TEMPLATE_ID;
  }
}

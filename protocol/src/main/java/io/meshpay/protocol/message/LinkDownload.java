package io.meshpay.protocol.message;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.CommitteeLink;
import io.meshpay.protocol.committee.InvalidLinkException;
import io.meshpay.protocol.crypto.SignatureVerifier;
import java.io.ByteArrayOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reassembles the link from one epoch out of one peer's chunks. Use one instance per peer, so that
 * a Byzantine peer cannot corrupt another peer's download. The result is untrusted until {@link
 * #successor} has verified it.
 *
 * <p>Not thread-safe.
 */
public final class LinkDownload {
  /** The effect of a response. */
  public enum Result {
    /** The peer has no link from this epoch. */
    NONE,
    /** The chunk was stored; send {@link #nextRequest}. */
    MORE,
    /** The link is complete; read it with {@link #bytes}. */
    COMPLETE,
    /** The chunk is not the expected one, for example a duplicate. Nothing has changed. */
    IGNORED,
    /** The link is too long, or the chunk contradicts earlier ones. The download was reset. */
    INVALID
  }

  private final long epoch;
  private final ByteArrayOutputStream received = new ByteArrayOutputStream();
  private int totalBytes;

  /** Starts a download of the link from {@code epoch} to the next epoch. */
  public LinkDownload(long epoch) {
    this.epoch = epoch;
  }

  /** Returns the epoch at which the link starts. */
  public long epoch() {
    return epoch;
  }

  /** Returns the request for the first missing chunk. */
  public LinkRequest nextRequest(long requestId) {
    return new LinkRequest(requestId, epoch, received.size());
  }

  /** Processes a response, which the caller has matched to one of this download's requests. */
  public Result accept(LinkResponse response) {
    if (isComplete()) {
      return Result.IGNORED;
    }
    if (response.totalBytes() == 0) {
      reset();
      return Result.NONE;
    }
    if (response.offset() != received.size()) {
      return Result.IGNORED;
    }
    byte[] chunk = response.chunk();
    // Only the last chunk may be short, which bounds the number of round trips.
    int expectedBytes =
        Math.min(LinkResponse.CHUNK_BYTES_MAX, response.totalBytes() - response.offset());
    if (response.totalBytes() > CommitteeLink.BYTES_MAX
        || chunk.length != expectedBytes
        || (totalBytes != 0 && totalBytes != response.totalBytes())) {
      reset();
      return Result.INVALID;
    }
    totalBytes = response.totalBytes();
    received.writeBytes(chunk);
    return isComplete() ? Result.COMPLETE : Result.MORE;
  }

  /** Returns the encoded link, after {@link #accept} has returned {@link Result#COMPLETE}. */
  public byte[] bytes() {
    if (!isComplete()) {
      throw new IllegalStateException("the link from epoch " + epoch + " is incomplete");
    }
    return received.toByteArray();
  }

  /**
   * Verifies the complete link, and returns the committee that succeeds {@code current}, or null if
   * the link is invalid. Only a link from the current epoch counts: otherwise leaked keys of a past
   * epoch could forge a fork, and stop clients that have long moved on.
   */
  public @Nullable Committee successor(Committee current, SignatureVerifier verifier) {
    try {
      CommitteeLink link = CommitteeLink.parse(bytes());
      return link.epoch() == current.epoch() + 1
          ? current.chain().extend(link, verifier).current()
          : null;
    } catch (InvalidLinkException _) {
      return null;
    }
  }

  private boolean isComplete() {
    return totalBytes > 0 && received.size() == totalBytes;
  }

  private void reset() {
    received.reset();
    totalBytes = 0;
  }
}

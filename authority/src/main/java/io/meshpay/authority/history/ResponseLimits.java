package io.meshpay.authority.history;

import io.meshpay.authority.peer.sync.AntiEntropy;
import io.meshpay.protocol.message.ExecutionsRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.transport.Link;

/**
 * The maximum size of a history response, which is normally that of the committee's longest
 * message. A member can ask for a bulk response instead. Catch-up waits for a commit on both sides
 * in every round trip, and with short responses it is slower than a moderate load.
 */
public final class ResponseLimits {
  /** About 1,500 executions. */
  static final int MEMBER_PAGE_BYTES = 60 * 1024;

  /** The responses to all of a member's concurrent requests must fit in its send buffer. */
  static final int MEMBER_SYNC_BYTES = 16 * 1024;

  private ResponseLimits() {}

  /**
   * Returns the limit for the response to a request.
   *
   * @param messageBytesMax the committee's maximum message size
   * @param isMember whether the link is a member's
   */
  public static int bytesMax(
      Message.Request request, Link link, int messageBytesMax, boolean isMember) {
    boolean isBulk = isMember && (request.requestId() & AntiEntropy.BULK_REQUEST) != 0;
    int ordinaryBytes = Math.min(messageBytesMax, link.messageBytesMax());
    int bulkBytes =
        switch (request) {
          case ExecutionsRequest _ when isBulk -> MEMBER_PAGE_BYTES;
          case SyncRequest _ when isBulk -> MEMBER_SYNC_BYTES;
          default -> 0;
        };
    return Math.max(ordinaryBytes, Math.min(bulkBytes, link.bulkBytesMax()));
  }
}

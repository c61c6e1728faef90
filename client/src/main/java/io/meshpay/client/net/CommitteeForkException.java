package io.meshpay.client.net;

import io.meshpay.protocol.committee.InvalidLinkException;

/**
 * Two different committees were sealed as the successor of one epoch. The client cannot know which
 * is genuine, so it stops all its flows and rejects new ones. Signed orders stay pending.
 */
public final class CommitteeForkException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  CommitteeForkException(InvalidLinkException cause) {
    super(cause.getMessage(), cause);
  }
}

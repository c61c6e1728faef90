package io.meshpay.core.change.net;

import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.message.Message;

/** Sends requests to authorities over TCP. */
@FunctionalInterface
public interface AuthoritySender {
  /**
   * Sends a request without blocking or throwing. The request may be lost; the caller retries.
   *
   * @param to a member of the old or the next committee, which may now run with another key
   */
  void send(AuthorityMember to, Message.Request request);
}

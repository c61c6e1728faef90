package io.meshpay.core.change.net;

import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import org.jspecify.annotations.Nullable;

/** The coordinator's clock and network. All of its waiting happens in {@link #receive}. */
public interface ChangeNetwork extends AuthoritySender {
  /**
   * A response.
   *
   * @param from the member to which the request was sent
   */
  record Reply(AuthorityMember from, Message.Response response) {}

  /** Returns a monotonic time in microseconds. */
  long nowMicros();

  /**
   * Flushes the requests and waits for the next response. A transport may answer a request with an
   * {@link ErrorMessage} when the connection is refused, which shortens the wait for dead members.
   *
   * @return null at the deadline
   */
  @Nullable Reply receive(long deadlineMicros) throws InterruptedException;
}

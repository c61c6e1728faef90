package io.meshpay.mesh.security;

import io.meshpay.protocol.transport.Link;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** A link that transparently encrypts all messages sent on it. */
class EncryptedLink implements Link {
  private final Link link;
  private volatile @Nullable SessionCipher session;

  EncryptedLink(Link link) {
    this.link = link;
  }

  @Nullable SessionCipher session() {
    return session;
  }

  /** Sets the session for subsequent messages. While it is null, messages are dropped. */
  void use(@Nullable SessionCipher next) {
    session = next;
  }

  @Override
  public int messageBytesMax() {
    return link.messageBytesMax() - SessionCipher.OVERHEAD_BYTES_MAX;
  }

  @Override
  public int bulkBytesMax() {
    return link.bulkBytesMax() - SessionCipher.OVERHEAD_BYTES_MAX;
  }

  @Override
  public boolean isConnection() {
    return link.isConnection();
  }

  @Override
  public Object source() {
    return link.source();
  }

  @Override
  public int weightMax() {
    return link.weightMax();
  }

  @Override
  public void countAs(int frames) {
    link.countAs(frames);
  }

  @Override
  public void allowConcurrentResponses() {
    link.allowConcurrentResponses();
  }

  @Override
  public void send(DirectBuffer buffer, int offset, int length) {
    SessionCipher current = session;
    try (EnvelopeBuffer envelope = EnvelopeBuffer.borrow()) {
      if (current != null && current.encrypt(buffer, offset, length, envelope)) {
        link.send(envelope.contents(), 0, envelope.length());
      }
    }
  }

  @Override
  public void flush() {
    link.flush();
  }

  @Override
  public void completed(int frames) {
    link.completed(frames);
  }

  @Override
  public String toString() {
    return "encrypted " + link;
  }
}

package io.meshpay.cluster.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.message.Heartbeat;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.transport.Link;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.Signature;
import io.meshpay.testing.TestCommittee;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class EchoedHeartbeatsTest implements Link {
  private final TestCommittee members = TestCommittee.of(1, 1);
  private final EchoedHeartbeats echoes =
      new EchoedHeartbeats(new AuthorityFiles(members.committee(), 0, members.memberKey(0)));
  private int completed;

  private boolean intercept(int authority, int signer, long position) {
    Digest digest = Digest.of(new byte[Digest.BYTES]);
    long epoch = members.committee().epoch();
    Signature none = Signature.of(new byte[Signature.BYTES]);
    byte[] body = new Heartbeat(epoch, authority, 1, 1, position, digest, none).signedBody();
    Signature signature =
        members.memberKey(signer).sign(members.context().message(Domain.HEARTBEAT, body));
    byte[] frame =
        MessageCodec.encode(new Heartbeat(epoch, authority, 1, 1, position, digest, signature));
    for (int length = 0; length < frame.length; length++) {
      assertFalse(echoes.intercept(this, new UnsafeBuffer(frame, 0, length), 0, length));
    }
    return echoes.intercept(this, new UnsafeBuffer(frame), 0, frame.length);
  }

  @Test
  void keepsOnlyTheHighestPositionThatThisMemberSigned() {
    assertTrue(intercept(0, 0, 5));
    assertTrue(intercept(0, 0, 3));
    assertTrue(intercept(0, 1, 100));
    assertFalse(intercept(1, 1, 200));
    assertEquals(5, echoes.position());
    assertEquals(3, completed);
  }

  @Override
  public int messageBytesMax() {
    return 1_400;
  }

  @Override
  public void send(DirectBuffer buffer, int offset, int length) {
    throw new AssertionError("a heartbeat gets no response");
  }

  @Override
  public void flush() {}

  @Override
  public void completed(int frames) {
    completed += frames;
  }
}

package io.meshpay.authority.peer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Heartbeat;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.transport.Link;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.Signature;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class PeerMessageHandlerTest {
  private final List<Heartbeat> delivered = new ArrayList<>();
  private final List<byte[]> responses = new ArrayList<>();
  private final PeerMessageHandler handler =
      new PeerMessageHandler(2, (_, beat) -> delivered.add(beat), (_, _) -> {});
  private int completed;

  private Heartbeat receive(long epoch, boolean isConnection) {
    Heartbeat beat =
        new Heartbeat(
            epoch,
            0,
            1,
            0,
            0,
            Digest.of(new byte[Digest.BYTES]),
            Signature.of(new byte[Signature.BYTES]));
    byte[] bytes = MessageCodec.encode(beat);
    handler.onMessage(new RecordingLink(isConnection), new UnsafeBuffer(bytes), 0, bytes.length);
    return beat;
  }

  @Test
  void tellsAMemberOfAnEarlierEpochTheCurrentOne() {
    Heartbeat beat = receive(1, true);
    assertArrayEquals(
        MessageCodec.encode(new ErrorMessage(0, ErrorCode.WRONG_EPOCH, beat.templateId(), 2)),
        responses.getFirst());
    assertEquals(List.of(), delivered);
    assertEquals(1, completed);
  }

  @Test
  void neverAnswersDatagramsOrOtherEpochs() {
    assertEquals(List.of(receive(1, false), receive(2, true), receive(3, true)), delivered);
    assertEquals(0, responses.size());
    assertEquals(3, completed);
  }

  private final class RecordingLink implements Link {
    private final boolean isConnection;

    RecordingLink(boolean isConnection) {
      this.isConnection = isConnection;
    }

    @Override
    public boolean isConnection() {
      return isConnection;
    }

    @Override
    public int messageBytesMax() {
      return 1 << 10;
    }

    @Override
    public void send(DirectBuffer buffer, int offset, int length) {
      byte[] bytes = new byte[length];
      buffer.getBytes(offset, bytes);
      responses.add(bytes);
    }

    @Override
    public void flush() {}

    @Override
    public void completed(int frames) {
      completed += frames;
    }
  }
}

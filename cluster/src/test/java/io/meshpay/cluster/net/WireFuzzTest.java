package io.meshpay.cluster.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import io.vertx.core.buffer.Buffer;
import java.net.ProtocolException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Feeds valid and corrupted bytes to the parsers of the machine network. */
final class WireFuzzTest {
  private static final int BYTES_MAX = 10_000;
  private static final Handshake HANDSHAKE =
      new Handshake(
          "id", "layout", 2, 99, new Handshake.Epoch(3, 4, TestCommittee.key(1).publicKey()));

  private final Random random = Seed.random();

  private List<ByteBuffer> split(byte[] stream) throws ProtocolException {
    List<ByteBuffer> messages = new ArrayList<>();
    MessageSplitter splitter =
        new MessageSplitter(
            BYTES_MAX,
            (buffer, offset, length) -> {
              byte[] message = new byte[length];
              buffer.getBytes(offset, message);
              messages.add(ByteBuffer.wrap(message));
            });
    for (int at = 0; at < stream.length; ) {
      int end = Math.min(stream.length, at + 1 + random.nextInt(random.nextBoolean() ? 6 : 9_000));
      splitter.accept(Buffer.buffer(Arrays.copyOfRange(stream, at, end)));
      at = end;
    }
    return messages;
  }

  @Test
  void messagesSurviveAnyChunkingAndCorruptionIsContained() throws ProtocolException {
    for (int round = 0; round < 200 * Seed.ROUNDS; round++) {
      List<ByteBuffer> sent = new ArrayList<>();
      Buffer stream = Buffer.buffer();
      for (int i = 0; i < 10; i++) {
        byte[] message = new byte[random.nextInt(random.nextInt(4) == 0 ? BYTES_MAX + 1 : 4)];
        random.nextBytes(message);
        stream.appendIntLE(message.length).appendBytes(message);
        if (message.length > 0) {
          sent.add(ByteBuffer.wrap(message));
        }
      }
      byte[] bytes = stream.getBytes();
      assertEquals(sent, split(bytes));
      bytes[random.nextInt(12)] = (byte) random.nextInt();
      try {
        split(bytes).forEach(message -> assertTrue(message.remaining() <= BYTES_MAX));
      } catch (ProtocolException e) {
        assertTrue(String.valueOf(e.getMessage()).contains("exceeds the limit"));
      }
    }
  }

  @Test
  void corruptedHelloIsRefusedOrReadConsistently() throws ProtocolException {
    Hello hello = new Hello(Hello.Lane.STREAM, HANDSHAKE);
    byte[] valid = hello.encode();
    assertEquals(hello, Hello.decode(valid));
    for (int round = 0; round < 5_000 * Seed.ROUNDS; round++) {
      byte[] bytes =
          Arrays.copyOf(valid, random.nextBoolean() ? valid.length : 1 + random.nextInt(99));
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      Hello read;
      try {
        read = Hello.decode(bytes);
      } catch (ProtocolException refused) {
        continue;
      }
      assertEquals(read, Hello.decode(read.encode()));
    }
  }

  @Test
  void versionRangesMustOverlap() throws ProtocolException {
    int next = Hello.VERSION_MAX + 1;
    Hello compatible = new Hello(Hello.VERSION_MAX, next, Hello.Lane.CALLS, HANDSHAKE);
    assertEquals(compatible, Hello.decode(compatible.encode()));
    // The rest of a later version's message need not be readable.
    byte[] later = {(byte) next, (byte) next, 99};
    String message = assertThrows(ProtocolException.class, () -> Hello.decode(later)).getMessage();
    assertTrue(String.valueOf(message).contains("protocol versions " + next), message);
  }

  @Test
  void truncatedCallIsRefused() {
    for (int length = 0; length <= Long.BYTES; length++) {
      UnsafeBuffer bytes = new UnsafeBuffer(new byte[length]);
      assertThrows(ProtocolException.class, () -> CallMessage.decode(bytes, 0, bytes.capacity()));
    }
  }
}

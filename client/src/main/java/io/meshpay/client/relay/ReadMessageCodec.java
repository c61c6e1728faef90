package io.meshpay.client.relay;

import io.meshpay.client.relay.ReadMessage.ChallengeRequest;
import io.meshpay.client.relay.ReadMessage.ChallengeResponse;
import io.meshpay.client.relay.ReadMessage.ProofRequest;
import io.meshpay.client.relay.ReadMessage.ProofResponse;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.sbe.MessageHeaderDecoder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes {@link ReadMessage}s. They have the layout of SBE messages, but are not in
 * the schema, so authorities and gateways reject them like any unknown template.
 */
public final class ReadMessageCodec {
  private static final int CHALLENGE_REQUEST = 60;
  private static final int CHALLENGE_RESPONSE = 61;
  private static final int PROOF_REQUEST = 62;
  private static final int PROOF_RESPONSE = 63;

  private static final int BODY = Layout.HEADER_BYTES + Long.BYTES;
  private static final int READ_KEY = BODY + PublicKey.BYTES;
  private static final int GRANT = READ_KEY + PublicKey.BYTES;
  private static final int SIGNATURE = GRANT + Signature.BYTES;
  private static final int PROOF_BLOCK_END = SIGNATURE + Signature.BYTES;
  private static final int ORIGIN = PROOF_BLOCK_END + Layout.VAR_DATA_LENGTH_BYTES;

  private ReadMessageCodec() {}

  public static byte[] encode(ReadMessage message) {
    long id = message.requestId();
    ByteBuffer encoded =
        switch (message) {
          case ChallengeRequest _ -> start(CHALLENGE_REQUEST, id, BODY, 0);
          case ChallengeResponse response ->
              start(CHALLENGE_RESPONSE, id, BODY + Digest.BYTES, 0)
                  .put(response.challenge().toBytes());
          case ProofRequest proof -> {
            byte[] origin = proof.origin().getBytes(StandardCharsets.US_ASCII);
            yield start(
                    PROOF_REQUEST,
                    id,
                    PROOF_BLOCK_END,
                    Layout.VAR_DATA_LENGTH_BYTES + origin.length)
                .put(proof.account().toBytes())
                .put(proof.readKey().toBytes())
                .put(proof.grant().toBytes())
                .put(proof.signature().toBytes())
                .putShort((short) origin.length)
                .put(origin);
          }
          case ProofResponse _ -> start(PROOF_RESPONSE, id, BODY, 0);
        };
    byte[] bytes = new byte[encoded.capacity()];
    encoded.get(0, bytes);
    return bytes;
  }

  private static ByteBuffer start(int template, long requestId, int blockEnd, int dataBytes) {
    return ByteBuffer.allocate(blockEnd + dataBytes)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putShort((short) (blockEnd - Layout.HEADER_BYTES))
        .putShort((short) template)
        .putShort((short) MessageHeaderDecoder.SCHEMA_ID)
        .putShort((short) MessageHeaderDecoder.SCHEMA_VERSION)
        .putLong(requestId);
  }

  /** Returns null unless the bytes are exactly one of these messages. */
  public static @Nullable ReadMessage decode(byte[] bytes) {
    if (bytes.length < BODY) {
      return null;
    }
    DirectBuffer buffer = Buffers.of(bytes);
    long id = buffer.getLong(Layout.HEADER_BYTES, ByteOrder.LITTLE_ENDIAN);
    ReadMessage message =
        switch (Layout.template(buffer, 0, bytes.length)) {
          case CHALLENGE_REQUEST -> new ChallengeRequest(id);
          case CHALLENGE_RESPONSE ->
              bytes.length < BODY + Digest.BYTES
                  ? null
                  : new ChallengeResponse(id, Digest.read(buffer, BODY));
          case PROOF_REQUEST -> bytes.length < ORIGIN ? null : readProof(id, bytes, buffer);
          case PROOF_RESPONSE -> new ProofResponse(id);
          default -> null;
        };
    // Every value has one encoding, so this checks the block length and all other lengths.
    return message != null && Arrays.equals(encode(message), bytes) ? message : null;
  }

  private static @Nullable ProofRequest readProof(long id, byte[] bytes, DirectBuffer buffer) {
    String origin = new String(bytes, ORIGIN, bytes.length - ORIGIN, StandardCharsets.US_ASCII);
    return ProofRequest.ORIGIN.matcher(origin).matches()
        ? new ProofRequest(
            id,
            PublicKey.read(buffer, BODY),
            PublicKey.read(buffer, READ_KEY),
            Signature.read(buffer, GRANT),
            Signature.read(buffer, SIGNATURE),
            origin)
        : null;
  }
}

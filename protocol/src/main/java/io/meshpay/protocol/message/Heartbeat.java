package io.meshpay.protocol.message;

import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.sbe.HeartbeatDecoder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.Signature;
import java.util.Arrays;

/**
 * HEARTBEAT: an authority's signed liveness message, with its journal position and state digest.
 *
 * <p>Layout (138 bytes): header 8, epoch i64, authority u16, counter i64, timestampMicros i64,
 * journalPosition i64, stateDigest 32, signature 64. The 66 bytes from epoch to stateDigest are
 * signed in domain HEARTBEAT.
 *
 * @param counter increases with every heartbeat of this authority
 */
public record Heartbeat(
    long epoch,
    int authority,
    long counter,
    long timestampMicros,
    long journalPosition,
    Digest stateDigest,
    Signature signature)
    implements Message {
  /** Rejects values that cannot be encoded. */
  public Heartbeat {
    FieldRangeCheck.checkUnsignedShort("authority", authority);
  }

  /**
   * Returns the bytes that the authority signs after the domain prefix: epoch through stateDigest.
   */
  public byte[] signedBody() {
    byte[] message = MessageCodec.encode(this);
    return Arrays.copyOfRange(message, Layout.HEADER_BYTES, message.length - Signature.BYTES);
  }

  @Override
  public int templateId() {
    return HeartbeatDecoder.TEMPLATE_ID;
  }
}

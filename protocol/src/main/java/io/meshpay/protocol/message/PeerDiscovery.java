package io.meshpay.protocol.message;

import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.sbe.PeerDiscoveryDecoder;
import io.meshpay.protocol.value.Signature;

/**
 * PEER_DISCOVERY: an authority's signed announcement of its network address.
 *
 * <p>Layout: header 8, epoch i64, authority u16, timestampMicros i64, signature 64,
 * u16-length-prefixed endpoint (1..240 printable ASCII characters). The epoch, authority,
 * timestampMicros and the endpoint's characters are signed in domain ANNOUNCEMENT.
 *
 * @param endpoint the text form of an {@link Endpoint}, not yet parsed
 */
public record PeerDiscovery(
    long epoch, int authority, long timestampMicros, Signature signature, String endpoint)
    implements Message {
  /** Rejects values that cannot be encoded. */
  public PeerDiscovery {
    FieldRangeCheck.checkUnsignedShort("authority", authority);
    if (!FieldRangeCheck.isPrintable(endpoint) || endpoint.length() > Endpoint.TEXT_BYTES_MAX) {
      throw new IllegalArgumentException(
          "endpoint must be 1..240 printable ASCII characters: " + endpoint);
    }
  }

  /**
   * Returns the bytes that the authority signs after the domain prefix: the fixed fields, then the
   * endpoint.
   */
  public byte[] signedBody() {
    byte[] message = MessageCodec.encode(this);
    int fields = PeerDiscoveryDecoder.signatureEncodingOffset();
    byte[] body = new byte[fields + endpoint.length()];
    System.arraycopy(message, Layout.HEADER_BYTES, body, 0, fields);
    int text = message.length - endpoint.length();
    System.arraycopy(message, text, body, fields, endpoint.length());
    return body;
  }

  @Override
  public int templateId() {
    return PeerDiscoveryDecoder.TEMPLATE_ID;
  }
}

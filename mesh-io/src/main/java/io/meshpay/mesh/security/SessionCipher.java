package io.meshpay.mesh.security;

import com.google.crypto.tink.subtle.Hkdf;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.bouncycastle.math.ec.rfc7748.X25519;
import org.jspecify.annotations.Nullable;

/**
 * The cipher state of one side of an encrypted session, with a separate key for each direction. Two
 * threads may encrypt, and one may decrypt.
 *
 * <p>Until the peer has shown that it knows the session, every frame carries handshake data. The
 * client sends its public key, and the server sends its nonce prefix.
 *
 * <p>The server chooses the prefix at random. Older servers start a session again when its first
 * frame is replayed, and would otherwise reuse a nonce.
 */
final class SessionCipher {
  static final int X25519_BYTES = X25519.POINT_SIZE;
  static final int PREFIX_BYTES = Long.BYTES;

  /** The maximum number of bytes that encryption adds to a frame. */
  static final int OVERHEAD_BYTES_MAX = EnvelopeType.HELLO.bytes();

  private static final byte[] LABEL = "MeshPay session".getBytes(StandardCharsets.US_ASCII);
  private static final int EXHAUSTED = -1;

  private final boolean isClient;
  private final FrameCipher sendCipher;
  private final FrameCipher receiveCipher;
  private final byte[] introduction;
  private final long ownPrefix;
  private final ReplayWindow window = new ReplayWindow();
  private int sent;
  private long peerPrefix;
  private boolean hasPeerPrefix;
  private volatile boolean isConfirmed;

  private SessionCipher(boolean isClient, byte[] keys, byte[] introduction, long ownPrefix) {
    this.isClient = isClient;
    FrameCipher toNode = new FrameCipher(part(keys, 0));
    FrameCipher toClient = new FrameCipher(part(keys, 1));
    sendCipher = isClient ? toNode : toClient;
    receiveCipher = isClient ? toClient : toNode;
    this.introduction = introduction;
    this.ownPrefix = ownPrefix;
    hasPeerPrefix =
        !isClient; // A client's nonce prefix is 0, because its key is used for only one session.
  }

  private static byte[] part(byte[] keys, int index) {
    byte[] part = new byte[FrameCipher.KEY_BYTES];
    System.arraycopy(keys, index * part.length, part, 0, part.length);
    return part;
  }

  /**
   * Creates the client side of a session.
   *
   * @param secret an ephemeral private key, used only for this session
   * @param node the node's public key
   * @param mesh the mesh key; null if the mesh has none
   * @return null if the node's key is invalid
   */
  static @Nullable SessionCipher ofClient(
      byte[] secret, SignedPrekey node, MeshKeys.@Nullable Key mesh) {
    byte[] own = new byte[X25519_BYTES];
    X25519.generatePublicKey(secret, 0, own, 0);
    byte[] keys = agree(secret, node.key(), node.key(), own, mesh);
    if (keys == null) {
      return null;
    }
    byte[] introduction =
        ByteBuffer.allocate(Integer.BYTES + Integer.BYTES + X25519_BYTES)
            .order(ByteOrder.LITTLE_ENDIAN)
            .putInt(node.id())
            .putInt(mesh == null ? 0 : mesh.id())
            .put(own)
            .array();
    return new SessionCipher(true, keys, introduction, 0);
  }

  /**
   * Creates the server side of a session.
   *
   * @param secret the private part of the node key that the client used
   * @param own the public part of that key
   * @param client the client's public key
   * @param mesh the mesh key; null if the mesh has none
   * @param prefix a random nonce prefix
   * @return null if the client's key is invalid
   */
  static @Nullable SessionCipher ofNode(
      byte[] secret, byte[] own, byte[] client, MeshKeys.@Nullable Key mesh, long prefix) {
    byte[] keys = agree(secret, client, own, client, mesh);
    if (keys == null) {
      return null;
    }
    byte[] introduction =
        ByteBuffer.allocate(PREFIX_BYTES).order(ByteOrder.LITTLE_ENDIAN).putLong(prefix).array();
    return new SessionCipher(false, keys, introduction, prefix);
  }

  private static byte @Nullable [] agree(
      byte[] secret, byte[] other, byte[] node, byte[] client, MeshKeys.@Nullable Key mesh) {
    byte[] shared = new byte[X25519_BYTES];
    if (!X25519.calculateAgreement(secret, 0, other, 0, shared, 0)) {
      return null;
    }
    byte[] info =
        ByteBuffer.allocate(LABEL.length + 2 * X25519_BYTES)
            .put(LABEL)
            .put(node)
            .put(client)
            .array();
    byte[] salt = mesh == null ? new byte[0] : mesh.forSessions();
    try {
      return Hkdf.computeHkdf("HMACSHA256", shared, salt, info, 2 * FrameCipher.KEY_BYTES);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this Java runtime does not provide HMAC-SHA256", e);
    }
  }

  /** Writes a frame's envelope; returns false if the session's counter is exhausted. */
  synchronized boolean encrypt(DirectBuffer frame, int offset, int length, EnvelopeBuffer out) {
    if (sent == EXHAUSTED) {
      return false;
    }
    boolean isIntroducing = !isConfirmed;
    EnvelopeType kind =
        isIntroducing
            ? (isClient ? EnvelopeType.HELLO : EnvelopeType.WELCOME)
            : EnvelopeType.SEALED;
    int headerBytes = kind.bytes() - FrameCipher.TAG_BYTES;
    byte[] bytes = out.reserve(kind.bytes() + length);
    MutableDirectBuffer envelope = out.select(0, kind.bytes() + length);
    kind.writeHeader(envelope);
    if (isIntroducing) {
      envelope.putBytes(EnvelopeType.FIELDS_OFFSET, introduction);
    }
    envelope.putInt(headerBytes - Integer.BYTES, sent, ByteOrder.LITTLE_ENDIAN);
    frame.getBytes(offset, bytes, headerBytes, length);
    sendCipher.encrypt(ownPrefix, sent++, bytes, headerBytes, length);
    return true;
  }

  /** The result of decrypting an envelope. */
  enum Outcome {
    OPENED,
    /** The envelope failed authentication with this session's keys. */
    FORGED,
    /** The envelope is a duplicate, or too old for the replay window. */
    REPLAYED,
    /** The peer has lost the session and restarted it. */
    ENDED
  }

  /** Authenticates an envelope. If it is opened, {@code out} contains its frame. */
  Outcome decrypt(
      EnvelopeType kind, DirectBuffer buffer, int offset, int length, EnvelopeBuffer out) {
    if (kind != EnvelopeType.WELCOME && !hasPeerPrefix) {
      return Outcome.FORGED; // The frame belongs to an earlier session.
    }
    byte[] bytes = out.reserve(length);
    buffer.getBytes(offset, bytes, 0, length);
    int headerBytes = kind.bytes() - FrameCipher.TAG_BYTES;
    int frameBytes = length - kind.bytes();
    long prefix =
        kind == EnvelopeType.WELCOME
            ? buffer.getLong(offset + EnvelopeType.FIELDS_OFFSET, ByteOrder.LITTLE_ENDIAN)
            : peerPrefix;
    int counter = buffer.getInt(offset + headerBytes - Integer.BYTES, ByteOrder.LITTLE_ENDIAN);
    if (!receiveCipher.decrypt(prefix, counter, bytes, headerBytes, frameBytes)) {
      return Outcome.FORGED;
    }
    if (hasPeerPrefix && prefix != peerPrefix) {
      return Outcome.ENDED;
    }
    if (!window.accept(Integer.toUnsignedLong(counter))) {
      return Outcome.REPLAYED;
    }
    peerPrefix = prefix;
    hasPeerPrefix = true;
    isConfirmed |= isClient || kind == EnvelopeType.SEALED;
    var _ = out.select(headerBytes, frameBytes);
    return Outcome.OPENED;
  }
}

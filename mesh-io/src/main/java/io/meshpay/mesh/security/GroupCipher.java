package io.meshpay.mesh.security;

import io.meshpay.mesh.fair.BoundedMap;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Encrypts multicast traffic with the mesh key, so that outsiders cannot learn which nodes exist or
 * where they are. It does not authenticate individual members, so authorities and gateways also
 * sign their messages. Not thread-safe.
 */
public final class GroupCipher {
  /**
   * The number of recent senders with a replay window. A frame of an evicted sender could be
   * replayed once.
   */
  private static final int SENDERS_MAX = 4_096;

  private static final int HEADER_BYTES = EnvelopeType.TO_ALL.bytes() - FrameCipher.TAG_BYTES;

  private final MeshKeys keys;
  private final FrameRejectionCounts refusals;
  private final Map<Integer, FrameCipher> ciphers = new LinkedHashMap<>();

  /** Replay windows by the sender's nonce prefix. */
  private final Map<Long, ReplayWindow> senders = BoundedMap.lru(SENDERS_MAX);

  private final long prefix;
  private int sent;

  /**
   * Creates a cipher.
   *
   * @param prefix a fresh random nonce prefix, because a nonce must never be reused
   */
  public GroupCipher(MeshKeys keys, long prefix, FrameRejectionCounts refusals) {
    this.keys = keys;
    this.prefix = prefix;
    this.refusals = refusals;
  }

  /** Encrypts a frame, unless the {@link NullKey} is primary. */
  public byte[] encrypt(byte[] frame) {
    MeshKeys.Key key = NullKey.primaryOf(keys);
    if (key == null) {
      return frame;
    }
    byte[] header =
        EnvelopeType.TO_ALL.newBuffer().putInt(key.id()).putLong(prefix).putInt(sent).array();
    byte[] envelope = Arrays.copyOf(header, header.length + frame.length);
    System.arraycopy(frame, 0, envelope, HEADER_BYTES, frame.length);
    cipher(key).encrypt(prefix, sent, envelope, HEADER_BYTES, frame.length);
    sent++; // The counter would wrap after 2^32 frames, which takes centuries.
    return envelope;
  }

  /** Decrypts a frame; returns null if it does not belong to this mesh or is a replay. */
  public byte @Nullable [] decrypt(DirectBuffer buffer, int length) {
    byte[] envelope = new byte[length];
    buffer.getBytes(0, envelope);
    boolean isEnvelope =
        length >= EnvelopeType.FIELDS_OFFSET + Long.BYTES && EnvelopeType.isAt(buffer, 0);
    if (!isEnvelope && NullKey.isAcceptedBy(keys)) {
      return envelope;
    }
    if (!isEnvelope || EnvelopeType.at(buffer, 0, length) != EnvelopeType.TO_ALL) {
      refusals.add(FrameRejection.STRANGER);
      return null;
    }
    ByteBuffer head =
        ByteBuffer.wrap(envelope)
            .order(ByteOrder.LITTLE_ENDIAN)
            .position(EnvelopeType.FIELDS_OFFSET);
    MeshKeys.Key key = keys.find(head.getInt());
    if (key == null) {
      refusals.add(FrameRejection.STRANGER);
      return null;
    }
    long sender = head.getLong();
    int counter = head.getInt();
    int frameBytes = length - EnvelopeType.TO_ALL.bytes();
    if (!cipher(key).decrypt(sender, counter, envelope, HEADER_BYTES, frameBytes)) {
      refusals.add(FrameRejection.FORGED);
      return null;
    }
    ReplayWindow window = senders.computeIfAbsent(sender, _ -> new ReplayWindow());
    if (!window.accept(Integer.toUnsignedLong(counter))) {
      refusals.add(FrameRejection.REPLAYED);
      return null;
    }
    return Arrays.copyOfRange(envelope, HEADER_BYTES, HEADER_BYTES + frameBytes);
  }

  private FrameCipher cipher(MeshKeys.Key key) {
    return ciphers.computeIfAbsent(key.id(), _ -> new FrameCipher(key.forMulticast()));
  }
}

package io.meshpay.mesh.security;

import io.meshpay.mesh.fair.BoundedMap;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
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

  /** Encrypts a frame. */
  public byte[] encrypt(byte[] frame) {
    MeshKeys.Key key = keys.primary();
    byte[] envelope = new byte[EnvelopeType.TO_ALL.bytes() + frame.length];
    ByteBuffer head = ByteBuffer.wrap(envelope).order(ByteOrder.LITTLE_ENDIAN);
    EnvelopeType.TO_ALL.writeHeader(head);
    head.putInt(key.id()).putLong(prefix).putInt(sent);
    byte[] associatedData = head(envelope);
    int _ =
        cipher(key)
            .encrypt(
                prefix, sent, associatedData, frame, frame.length, envelope, associatedData.length);
    sent++; // The counter would wrap after 2^32 frames, which takes centuries.
    return envelope;
  }

  /** Decrypts a frame; returns null if it does not belong to this mesh or is a replay. */
  public byte @Nullable [] decrypt(DirectBuffer buffer, int length) {
    if (length < EnvelopeType.FIELDS_OFFSET + Long.BYTES
        || !EnvelopeType.isAt(buffer, 0)
        || EnvelopeType.at(buffer, 0, length) != EnvelopeType.TO_ALL) {
      refusals.add(FrameRejection.STRANGER);
      return null;
    }
    byte[] envelope = new byte[length];
    buffer.getBytes(0, envelope);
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
    byte[] associatedData = head(envelope);
    int ciphertextBytes = length - associatedData.length;
    byte[] ciphertext = new byte[ciphertextBytes];
    System.arraycopy(envelope, associatedData.length, ciphertext, 0, ciphertextBytes);
    byte[] frame = new byte[ciphertextBytes - FrameCipher.TAG_BYTES];
    if (cipher(key).decrypt(sender, counter, associatedData, ciphertext, ciphertextBytes, frame)
        < 0) {
      refusals.add(FrameRejection.FORGED);
      return null;
    }
    ReplayWindow window = senders.computeIfAbsent(sender, _ -> new ReplayWindow());
    if (!window.accept(Integer.toUnsignedLong(counter))) {
      refusals.add(FrameRejection.REPLAYED);
      return null;
    }
    return frame;
  }

  private static byte[] head(byte[] envelope) {
    byte[] associatedData = new byte[EnvelopeType.TO_ALL.bytes() - FrameCipher.TAG_BYTES];
    System.arraycopy(envelope, 0, associatedData, 0, associatedData.length);
    return associatedData;
  }

  private FrameCipher cipher(MeshKeys.Key key) {
    return ciphers.computeIfAbsent(key.id(), _ -> new FrameCipher(key.forMulticast()));
  }
}

package io.meshpay.mesh.security;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SignatureBatch;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.agrona.DirectBuffer;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A node's short-lived X25519 public key, which clients use for key agreement. The node signs it in
 * the signature domain SESSION_KEY. The signed message consists of the node index (u16), the key ID
 * (u32), the key and the client's challenge, if the client sent one.
 *
 * <p>A site has no common clock, so the challenge is what makes a signature expire. Older nodes
 * ignore challenges, and choose IDs at random. A current node derives the ID from the key, which
 * tells a client that it must not accept that key without its challenge.
 */
final class SignedPrekey {
  static final int CHALLENGE_BYTES = 16;
  static final byte[] NO_CHALLENGE = {};

  private static final int SIGNED_BYTES = Short.BYTES + Integer.BYTES + SessionCipher.X25519_BYTES;

  /** The offset of the signed fields, after the epoch. */
  private static final int SIGNED_OFFSET = EnvelopeType.FIELDS_OFFSET + Long.BYTES;

  /** The epoch and the node index in the envelope of a server that has no committee key. */
  private static final int ANONYMOUS = -1;

  private final int id;
  private final byte[] key;

  /**
   * Creates a key.
   *
   * @param id the ID by which the node looks up the private key
   * @param key the X25519 public key
   */
  SignedPrekey(int id, byte[] key) {
    this.id = id;
    this.key = key;
  }

  /** Returns the key of a node that answers challenges. */
  static SignedPrekey of(byte[] key) {
    return new SignedPrekey(derivedId(key), key);
  }

  private static int derivedId(byte[] key) {
    SHA256Digest sha256 = new SHA256Digest();
    byte[] hash = new byte[sha256.getDigestSize()];
    sha256.update(key, 0, key.length);
    sha256.doFinal(hash, 0);
    return ByteBuffer.wrap(hash).order(ByteOrder.LITTLE_ENDIAN).getInt();
  }

  int id() {
    return id;
  }

  /** Returns the public key. Callers must not modify it. */
  byte[] key() {
    return key;
  }

  /** Returns the signed KEY envelope that publishes this key. */
  byte[] signed(Committee committee, int node, Signer signer, byte[] challenge) {
    byte[] envelope = unsigned(committee.epoch(), node);
    byte[] body = Arrays.copyOfRange(envelope, SIGNED_OFFSET, SIGNED_OFFSET + SIGNED_BYTES);
    byte[] message =
        committee.signingContext().message(Domain.SESSION_KEY, Arrays.concatenate(body, challenge));
    byte[] signature = signer.sign(message).toBytes();
    System.arraycopy(signature, 0, envelope, envelope.length - signature.length, signature.length);
    return envelope;
  }

  /** Returns a KEY envelope that belongs to no epoch and has a signature of zeros. */
  byte[] anonymous() {
    return unsigned(ANONYMOUS, ANONYMOUS);
  }

  private byte[] unsigned(long epoch, int node) {
    return EnvelopeType.KEY
        .newBuffer()
        .putLong(epoch)
        .putShort((short) node)
        .putInt(id)
        .put(key)
        .array();
  }

  /** Returns the epoch that a KEY envelope claims. */
  static long epochAt(DirectBuffer buffer, int offset) {
    return buffer.getLong(offset + EnvelopeType.FIELDS_OFFSET, ByteOrder.LITTLE_ENDIAN);
  }

  /** Parses a KEY envelope without verifying who sent it. */
  static SignedPrekey readUnverified(DirectBuffer buffer, int offset) {
    int idOffset = offset + SIGNED_OFFSET + Short.BYTES;
    byte[] key = new byte[SessionCipher.X25519_BYTES];
    buffer.getBytes(idOffset + Integer.BYTES, key);
    return new SignedPrekey(buffer.getInt(idOffset, ByteOrder.LITTLE_ENDIAN), key);
  }

  /**
   * Parses a KEY envelope; returns null unless the given committee node has signed it.
   *
   * @param challenge the one in the request for this key
   */
  static @Nullable SignedPrekey read(
      DirectBuffer buffer,
      int offset,
      Committee committee,
      int node,
      byte[] challenge,
      SignatureVerifier verifier) {
    byte[] envelope = new byte[EnvelopeType.KEY.bytes()];
    buffer.getBytes(offset, envelope);
    ByteBuffer fields =
        ByteBuffer.wrap(envelope)
            .order(ByteOrder.LITTLE_ENDIAN)
            .position(EnvelopeType.FIELDS_OFFSET);
    long epoch = fields.getLong();
    byte[] body = new byte[SIGNED_BYTES];
    fields.get(body);
    byte[] signature = new byte[Signature.BYTES];
    fields.get(signature);
    ByteBuffer signed = ByteBuffer.wrap(body).order(ByteOrder.LITTLE_ENDIAN);
    int claimedNode = Short.toUnsignedInt(signed.getShort());
    int id = signed.getInt();
    byte[] key = new byte[SessionCipher.X25519_BYTES];
    signed.get(key);
    if (epoch != committee.epoch() || claimedNode != node) {
      return null;
    }
    SignatureBatch batch = new SignatureBatch(1);
    int _ =
        batch.add(
            signer(committee, node),
            Signature.of(signature),
            committee.signingContext().prefix(Domain.SESSION_KEY),
            id == derivedId(key) ? Arrays.concatenate(body, challenge) : body);
    verifier.verify(batch);
    return batch.isValid(0) ? new SignedPrekey(id, key) : null;
  }

  /** Returns the signing key of a node. Gateways are indexed after the authorities. */
  private static PublicKey signer(Committee committee, int node) {
    int authorities = committee.members().size();
    return node < authorities
        ? committee.members().get(node).key()
        : committee.gateways().get(node - authorities).key();
  }
}

package io.meshpay.simulator.engine;

import io.meshpay.protocol.crypto.SignatureBatch;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Selects real or simulated signatures for a run. */
public enum SignatureMode {
  /** Ed25519, as in production. */
  REAL {
    @Override
    public Signer signer(SigningKey key) {
      return key;
    }

    @Override
    public SignatureVerifier verifier() {
      return SignatureVerifiers.best();
    }
  },

  /**
   * A checksum of key and message, hundreds of times faster. It is trivially forgeable, and
   * replaces Ed25519 only among components that do not try to forge it.
   */
  QUICK {
    @Override
    public Signer signer(SigningKey key) {
      return new QuickSigner(key.publicKey());
    }

    @Override
    public SignatureVerifier verifier() {
      return new QuickVerifier();
    }
  },

  /**
   * Accepts every signature, for runs in which nobody forges and some components sign with real
   * keys.
   */
  UNCHECKED {
    @Override
    public Signer signer(SigningKey key) {
      return new QuickSigner(key.publicKey());
    }

    @Override
    public SignatureVerifier verifier() {
      return new SignatureVerifier() {
        @Override
        public void verify(SignatureBatch batch) {
          for (int i = 0; i < batch.size(); i++) {
            batch.setValid(i, true);
          }
        }

        @Override
        public String name() {
          return "unchecked";
        }
      };
    }
  };

  public abstract Signer signer(SigningKey key);

  /** Returns a new verifier for one node. */
  public abstract SignatureVerifier verifier();

  private static final class QuickSigner implements Signer {
    private final PublicKey publicKey;
    private final byte[] key;

    QuickSigner(PublicKey publicKey) {
      this.publicKey = publicKey;
      key = publicKey.toBytes();
    }

    @Override
    public PublicKey publicKey() {
      return publicKey;
    }

    @Override
    public Signature sign(byte[] message) {
      byte[] signature = new byte[Signature.BYTES];
      sum(key, 0, message, 0, message.length, signature);
      return Signature.of(signature);
    }
  }

  private static final class QuickVerifier implements SignatureVerifier {
    private final byte[] expected = new byte[Signature.BYTES];

    @Override
    public void verify(SignatureBatch batch) {
      for (int i = 0; i < batch.size(); i++) {
        int at = i * Signature.BYTES;
        sum(
            batch.keys(),
            i * PublicKey.BYTES,
            batch.messages(),
            batch.messageOffset(i),
            batch.messageBytes(i),
            expected);
        boolean isValid =
            Arrays.equals(
                expected, 0, expected.length, batch.signatures(), at, at + Signature.BYTES);
        batch.setValid(i, isValid || isProbe(batch, i));
      }
    }

    /** A wallet signs its withdrawal probes with a throwaway Ed25519 key, not with its signer. */
    private static boolean isProbe(SignatureBatch batch, int i) {
      return new String(
              batch.messages(),
              batch.messageOffset(i),
              batch.messageBytes(i),
              StandardCharsets.ISO_8859_1)
          .contains("probe\t");
    }

    @Override
    public String name() {
      return "simulated";
    }
  }

  private static void sum(
      byte[] key, int keyOffset, byte[] message, int offset, int length, byte[] into) {
    long sum = mix(0, key, keyOffset, PublicKey.BYTES);
    sum = mix(sum, message, offset, length);
    for (int i = 0; i < into.length; i++) {
      into[i] = (byte) (sum >>> (Byte.SIZE * (i % Long.BYTES)));
      sum += i % Long.BYTES == Long.BYTES - 1 ? sum << 1 : 0;
    }
  }

  /** Computes 64-bit FNV-1a. */
  private static long mix(long sum, byte[] bytes, int offset, int length) {
    long mixed = sum ^ 0xCBF29CE484222325L;
    for (int i = offset; i < offset + length; i++) {
      mixed = (mixed ^ bytes[i]) * 0x100000001B3L;
    }
    return mixed;
  }
}

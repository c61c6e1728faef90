package io.meshpay.gateway.replication;

import com.google.crypto.tink.Aead;
import com.google.crypto.tink.subtle.AesGcmJce;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.function.Function;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * Encrypts lines of text as the payload of a command, with AES-256-GCM and a random nonce. The
 * command's header is the associated data, so a witness can neither read a payload nor move it.
 */
public final class PayloadCipher {
  /** Starting the compressor takes longer than sending less than this. */
  private static final int COMPRESSED_BYTES_MIN = 4 << 10;

  private static final byte PLAIN = 0;
  private static final byte DEFLATED = 1;

  private final Aead aead;

  /** Takes 32 secret bytes. */
  public PayloadCipher(byte[] key) {
    try {
      aead = new AesGcmJce(key);
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("invalid key of the ledger's log", e);
    }
  }

  /** Returns lines in the form that {@link #seal} takes. */
  static byte[] pack(CharSequence lines) {
    byte[] text = lines.toString().getBytes(StandardCharsets.UTF_8);
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    if (text.length < COMPRESSED_BYTES_MIN) {
      packed.write(PLAIN);
      packed.writeBytes(text);
      return packed.toByteArray();
    }
    packed.write(DEFLATED);
    try (Deflater deflater = new Deflater(Deflater.BEST_SPEED);
        DeflaterOutputStream out = new DeflaterOutputStream(packed, deflater)) {
      out.write(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return packed.toByteArray();
  }

  /** Returns the command that a function makes of the encrypted payload. */
  LogCommand seal(byte[] packed, Function<byte[], LogCommand> command) {
    try {
      return command.apply(aead.encrypt(packed, command.apply(new byte[0]).header()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot encrypt with AES-GCM", e);
    }
  }

  /** Returns the lines in a command's payload. */
  List<String> open(LogCommand command) throws IOException {
    byte[] packed;
    try {
      packed = aead.decrypt(command.payload(), command.header());
    } catch (GeneralSecurityException e) {
      throw new IOException(
          "an entry of the ledger's log is forged, or belongs to a site with another secret", e);
    }
    InputStream stored = new ByteArrayInputStream(packed, 1, packed.length - 1);
    try (InputStream in = packed[0] == DEFLATED ? new InflaterInputStream(stored) : stored) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }
}

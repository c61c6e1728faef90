package io.meshpay.site.accounts.sales.index;

import io.meshpay.protocol.value.Digest;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.UUID;

/**
 * The order id of a sale at a till with a login (docs/spec/orders.md). It is a payment request's id
 * with two checks. One shows that it is meant to be paid once with a certain amount, unlike the id
 * of a sticker payment or a reusable request. The other names the till that may cancel it.
 */
public final class SaleId {
  private static final int NONCE_BYTES = 3;
  private static final int TILL_BYTES = 2;
  private static final int CHECK_OFFSET = NONCE_BYTES + TILL_BYTES;
  private static final int CHECK_BYTES = 4;
  private static final short TIME_MARK = 0x7473;

  private SaleId() {}

  /**
   * Returns the id of a sale.
   *
   * @param nonce random; its low 24 bits count
   * @param seconds the till's time since 1970
   */
  public static UUID of(String terminal, long units, int nonce, int seconds) {
    ByteBuffer id = ByteBuffer.allocate(16).putInt(nonce << Byte.SIZE);
    byte[] till =
        hash(
            "MeshPay till",
            Arrays.copyOf(id.array(), NONCE_BYTES),
            terminal.getBytes(StandardCharsets.UTF_8));
    id.put(NONCE_BYTES, till, 0, TILL_BYTES).putShort(9, TIME_MARK).putInt(11, seconds);
    return withCheck(id, units);
  }

  /** Returns whether this is the id of a sale of exactly this amount. */
  public static boolean isSaleOf(UUID id, long units) {
    return withCheck(bytes(id), units).equals(id);
  }

  /** Returns whether this till has made the id for a sale of this amount. */
  public static boolean isFrom(UUID id, String terminal, long units) {
    ByteBuffer bytes = bytes(id);
    return of(terminal, units, bytes.getInt(0) >>> Byte.SIZE, bytes.getInt(11)).equals(id);
  }

  private static UUID withCheck(ByteBuffer id, long units) {
    byte[] unchecked = new byte[id.capacity()];
    id.putInt(CHECK_OFFSET, 0).get(0, unchecked);
    byte[] check =
        hash("MeshPay sale", unchecked, ByteBuffer.allocate(Long.BYTES).putLong(units).array());
    id.put(CHECK_OFFSET, check, 0, CHECK_BYTES);
    // The version and variant of RFC 9562, section 5.8.
    id.put(6, (byte) ((id.get(6) & 0x0F) | 0x80)).put(8, (byte) ((id.get(8) & 0x3F) | 0x80));
    return new UUID(id.getLong(0), id.getLong(Long.BYTES));
  }

  private static ByteBuffer bytes(UUID id) {
    return ByteBuffer.allocate(16)
        .putLong(id.getMostSignificantBits())
        .putLong(id.getLeastSignificantBits());
  }

  private static byte[] hash(String purpose, byte[] first, byte[] second) {
    MessageDigest sha256 = Digest.newSha256();
    sha256.update((purpose + "\0").getBytes(StandardCharsets.US_ASCII));
    sha256.update(first);
    return sha256.digest(second);
  }
}

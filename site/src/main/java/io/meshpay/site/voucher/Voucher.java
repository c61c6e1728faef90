package io.meshpay.site.voucher;

import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.value.Digest;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * The key of a prepaid account.
 *
 * @param seed the private key, in base64url without padding
 */
record Voucher(String seed, String address) {
  /** Returns a voucher whose seed is the SHA-256 of its batch's secret, a colon and its number. */
  static Voucher derive(String secret, int number) {
    byte[] seed =
        Digest.newSha256().digest((secret + ":" + number).getBytes(StandardCharsets.US_ASCII));
    return of(Base64.getUrlEncoder().withoutPadding().encodeToString(seed));
  }

  static Voucher of(String seed) {
    return new Voucher(
        seed, Address.format(SigningKey.fromSeed(Base64.getUrlDecoder().decode(seed)).publicKey()));
  }

  /** The idempotency key of its credit, so that a voucher is funded once. */
  String creditId() {
    return "voucher:" + address;
  }

  String link(String origin) {
    return origin + "/#voucher=" + seed;
  }

  /** Omits the private key. */
  @Override
  public String toString() {
    return "voucher " + address;
  }
}

package io.meshpay.site.contract;

import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SigningContext;
import io.meshpay.protocol.value.Digest;
import java.nio.charset.StandardCharsets;

/**
 * The signature domains of a wallet's requests to a site. They are not in {@link Domain}, because a
 * new constant there would break exhaustive switches in programs for released versions.
 */
public enum SiteDomain {
  PAYOUT_QUERY("MeshPay progress"),
  PAYOUT_REDIRECT("MeshPay redirect");

  private final String tag;

  SiteDomain(String tag) {
    this.tag = tag;
  }

  /** Returns the bytes to sign. Like a withdrawal's, they name the genesis committee. */
  public byte[] message(SigningContext context, Digest subject) {
    byte[] message = context.message(Domain.WITHDRAWAL_ORDER, subject.toBytes());
    System.arraycopy(tag.getBytes(StandardCharsets.US_ASCII), 0, message, 0, Domain.TAG_BYTES);
    return message;
  }
}

package io.meshpay.protocol.certificate;

import io.meshpay.protocol.order.ThawOrder;
import java.util.List;

/**
 * A thaw order with the votes of a quorum of authorities. Unlike other certificates, it is no proof
 * of payment: a committee change drops pending thaws, so a thaw is final only when a quorum has
 * acknowledged it.
 *
 * <p>Layout (sizes in bytes): header 8, epoch i64, order 793, group of votes. The group has a
 * 4-byte header, then 70 bytes and a u16-length-prefixed Merkle path per vote.
 */
public record ThawCertificate(long epoch, ThawOrder order, List<SignedLeaf> votes)
    implements Certificate {
  /** Creates a certificate with a defensive copy of the votes. */
  public ThawCertificate {
    votes = List.copyOf(votes);
  }
}

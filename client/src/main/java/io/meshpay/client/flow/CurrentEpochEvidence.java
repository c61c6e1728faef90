package io.meshpay.client.flow;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.value.PublicKey;
import org.jspecify.annotations.Nullable;

/**
 * The certificates that can bring a lagging authority up to date in one epoch. Authorities never
 * execute those of earlier epochs.
 */
record CurrentEpochEvidence(Evidence held, long epoch) implements Evidence {
  /** Returns the certificate with this number, or else the thaw that spends the number. */
  @Override
  public @Nullable Certificate sent(PublicKey payer, long sequenceNumber) {
    Certificate sent = current(held.sent(payer, sequenceNumber));
    if (sent != null) {
      return sent;
    }
    return current(held.sent(payer, sequenceNumber + 1)) instanceof ThawCertificate thaw
        ? thaw
        : null;
  }

  @Override
  public boolean isBrought(int authority, PublicKey payer, long sequenceNumber) {
    return held.isBrought(authority, payer, sequenceNumber);
  }

  @Override
  public int receivedCount() {
    return held.receivedCount();
  }

  @Override
  public @Nullable Certificate received(int index) {
    return current(held.received(index));
  }

  private @Nullable Certificate current(@Nullable Certificate certificate) {
    return certificate != null && certificate.epoch() == epoch ? certificate : null;
  }
}

package io.meshpay.load.flow;

import io.meshpay.client.flow.Evidence;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.value.PublicKey;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The certificates of one payer that are still being delivered to some authority, and the last ones
 * before them that not all have acknowledged: what an authority needs that was busy or lost
 * datagrams. More are not kept: a load must not grow with the time it runs. Used on the client's
 * event loop alone.
 */
final class RecentCertificates implements Evidence {
  private static final int KEPT = 32;

  private final Long2ObjectHashMap<Certificate> kept = new Long2ObjectHashMap<>();

  void add(Certificate certificate) {
    kept.put(certificate.order().sequenceNumber(), certificate);
  }

  /** Every authority has the one with this number, so it needn't outlive the next collection. */
  void delivered(long sequenceNumber) {
    kept.remove(sequenceNumber);
  }

  /** Nothing is done any more to deliver the one with this number. */
  void ended(long sequenceNumber) {
    kept.remove(sequenceNumber - KEPT);
  }

  @Override
  public @Nullable Certificate sent(PublicKey payer, long sequenceNumber) {
    return kept.get(sequenceNumber);
  }

  @Override
  public int receivedCount() {
    return 0;
  }

  @Override
  public @Nullable Certificate received(int index) {
    return null;
  }
}

package io.meshpay.site.accounts.custody;

import io.meshpay.client.flow.Evidence;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.value.PublicKey;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Certificates for lagging authorities. They are a copy, because the client's event loop must not
 * read the ledger.
 */
record HeldCertificates(List<Certificate> outgoing, List<Certificate> incoming)
    implements Evidence {
  HeldCertificates {
    outgoing = List.copyOf(outgoing);
    incoming = List.copyOf(incoming);
  }

  @Override
  public @Nullable Certificate sent(PublicKey payer, long sequenceNumber) {
    return Stream.concat(outgoing.stream(), incoming.stream())
        .filter(each -> each.order().sequenceNumber() == sequenceNumber)
        .filter(each -> each.order().payer().equals(payer))
        .findFirst()
        .orElse(null);
  }

  @Override
  public int receivedCount() {
    return incoming.size();
  }

  @Override
  public @Nullable Certificate received(int index) {
    return index >= 0 && index < incoming.size() ? incoming.get(index) : null;
  }
}

package io.meshpay.authority.peer.sync;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.message.HistoryRequest;
import io.meshpay.protocol.message.HistoryResponse;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.sbe.HistoryRoles;
import java.util.ArrayList;
import java.util.List;

/**
 * Pages backwards through a payer's history at a peer, to find the ordinary certificates of the
 * transfers that a thaw has paid. SYNC does not return them. They move no money, but the payees'
 * histories need them, so the search is best effort.
 */
final class ThawedTransferSearch {
  private static final int PAGES_MAX = 32;
  private static final int CERTIFICATES_MAX = 16;

  private final ThawOrder thaw;
  private final List<Order> wanted;
  private long beforePosition;
  private int pages;
  private boolean isEnded;

  ThawedTransferSearch(ThawOrder thaw) {
    this.thaw = thaw;
    wanted = new ArrayList<>(thaw.orders());
  }

  HistoryRequest nextRequest(long requestId) {
    return new HistoryRequest(
        requestId, thaw.payer(), HistoryRoles.SENT, beforePosition, CERTIFICATES_MAX);
  }

  /** Returns the wanted certificates of an untrusted page, each at most once per search. */
  List<Certificate> accept(HistoryResponse page) {
    List<Certificate> found = new ArrayList<>();
    for (ExecutedPayment payment : page.payments()) {
      Order order = payment.certificate().order();
      if (wanted.remove(order)) {
        found.add(payment.certificate());
      }
      isEnded |= order.sequenceNumber() < thaw.thawedSequenceNumber();
    }
    beforePosition = page.nextBeforePosition();
    isEnded |= wanted.isEmpty() || beforePosition <= 0 || ++pages == PAGES_MAX;
    return found;
  }

  boolean isEnded() {
    return isEnded;
  }
}

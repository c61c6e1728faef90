package io.meshpay.client.wallet;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.order.ThawOrder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** Persists a thaw, from the moment it is signed until its payments are in the history. */
public final class WalletThaw {
  private final WalletFiles files;

  WalletThaw(WalletFiles files) {
    this.files = files;
  }

  /** Stores a thaw, or replaces an uncertified one. The thaw may be sent only after this call. */
  public void begin(Committee committee, ThawOrder order) throws IOException, WalletException {
    WalletDocument document = files.document();
    document.checkLedger(committee, files.name());
    if (!order.payer().equals(document.account())) {
      throw new IllegalArgumentException("the thaw belongs to another account");
    }
    PendingThaw stored = document.thaw();
    if (stored != null && stored.order().equals(order)) {
      return;
    }
    files.replace(document.withLedger(committee.ledgerId()).withThaw(new PendingThaw(order, null)));
  }

  /** Persists the stored thaw's certificate. It may be sent only after this call. */
  public void certified(ThawCertificate certificate) throws IOException {
    requireStored(certificate);
    files.replace(files.document().withThaw(new PendingThaw(certificate.order(), certificate)));
  }

  /**
   * Moves a final thaw to the history, and ends a pending order whose sequence number it has used.
   *
   * @param receipts valid certificates of payments that the thaw lists
   */
  public void finish(ThawCertificate certificate, List<Certificate> receipts)
      throws IOException, WalletException {
    requireStored(certificate);
    List<Certificate> all = new ArrayList<>(receipts);
    all.add(certificate);
    // After a crash, the entries may be in the history although the document does not reflect them.
    List<byte[]> entries =
        files.history().lacking(all).stream()
            .map(each -> HistoryFormat.encode(new HistoryEntry.Sent(each)))
            .toList();
    WalletDocument document = files.document();
    long next = certificate.order().sequenceNumber() + 1;
    PendingOrder pending = document.pending();
    Long unconfirmed = document.unconfirmedFrom();
    files.append(
        entries,
        document
            .withThaw(null)
            .withPending(
                pending != null && pending.order().sequenceNumber() < next ? null : pending)
            .withUnconfirmedFrom(document.nextSequenceNumber() <= next ? null : unconfirmed)
            .withNextSequenceNumber(Math.max(next, document.nextSequenceNumber())));
  }

  /** Drops a thaw that a quorum will never vote for. */
  public void abandon() throws IOException {
    files.replace(files.document().withThaw(null));
  }

  private void requireStored(ThawCertificate certificate) {
    PendingThaw stored = files.document().thaw();
    if (stored == null || !stored.order().equals(certificate.order())) {
      throw new IllegalStateException("the certificate is not for the stored thaw");
    }
  }
}

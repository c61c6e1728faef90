package io.meshpay.client.wallet;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.value.Digest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Stores a wallet's incoming certificates, and records for which sale each receipt was redeemed.
 */
final class ReceivedPayments {
  private final WalletFiles files;

  ReceivedPayments(WalletFiles files) {
    this.files = files;
  }

  /**
   * Stores the certificates that are missing from the history.
   *
   * @return the number stored
   */
  int store(Committee committee, List<Certificate> certificates, long nowMicros)
      throws IOException, WalletException {
    List<Certificate> missing = files.history().lacking(certificates);
    if (!missing.isEmpty()) {
      append(committee, missing.stream().map(each -> received(each, nowMicros)).toList());
    }
    return missing.size();
  }

  private static byte[] received(Certificate certificate, long nowMicros) {
    long signedMicros = certificate.order().timestampMicros();
    // The sweep of a voucher has no time.
    long atMicros = signedMicros == 0 ? nowMicros : Math.min(signedMicros, nowMicros);
    return HistoryFormat.encode(new HistoryEntry.Received(certificate, atMicros));
  }

  /**
   * Stores a presented receipt and records its sale, unless it was already redeemed for another.
   */
  Reception redeem(Committee committee, Certificate certificate, String sale, long nowMicros)
      throws IOException, WalletException {
    ReceiptSearch known = files.history().search(certificate);
    Reception reception = known.reception(sale);
    boolean isRecorded = reception.isRepeated() && reception.sale().equals(sale);
    if (reception.isAccepted() && !(isRecorded && known.isStored())) {
      List<byte[]> entries = new ArrayList<>();
      if (!known.isStored()) {
        entries.add(HistoryFormat.encode(new HistoryEntry.Received(certificate, nowMicros)));
      }
      entries.add(
          HistoryFormat.encode(
              new ReceiptRedemption(certificate.order().digest(), nowMicros, sale)));
      append(committee, entries);
    }
    return reception;
  }

  private void append(Committee committee, List<byte[]> entries) throws IOException {
    files.append(entries, files.document().withLedger(committee.ledgerId()));
  }

  /** Records that a quorum has acknowledged a received certificate. */
  void acknowledged(Digest order) throws IOException {
    files.append(
        List.of(HistoryFormat.encode(new HistoryEntry.Acknowledged(order))), files.document());
  }
}

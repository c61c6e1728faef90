package io.meshpay.client.wallet;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.agrona.collections.LongHashSet;
import org.jspecify.annotations.Nullable;

/**
 * Persists a wallet's outgoing payments. It stores the pending order from the moment it is signed
 * until it is moved to the history. It also stores certificates imported from the authorities.
 */
final class SentPayments {
  private final WalletFiles files;

  /**
   * The highest sequence number of a sent certificate in the history's tail; -1 if there is none.
   */
  private long sentInTail;

  SentPayments(WalletFiles files) {
    this.files = files;
    sentInTail = files.sentInTail();
  }

  /** Makes an order pending. The change is durable when this method returns. */
  void markPending(Committee committee, Order order) throws IOException {
    requireNonePending();
    long next = Math.max(document().nextSequenceNumber(), order.sequenceNumber() + 1);
    files.replace(
        document()
            .withLedger(committee.ledgerId())
            .withNextSequenceNumber(next)
            .withPending(new PendingOrder(committee.genesisId(), order, null)));
  }

  void requireNonePending() {
    if (document().pending() != null) {
      throw new IllegalStateException("a payment is pending");
    }
  }

  private PendingOrder requirePending() {
    PendingOrder pending = document().pending();
    if (pending == null) {
      throw new IllegalStateException("no payment is pending");
    }
    return pending;
  }

  /** Persists the pending order's certificate. */
  void certified(Certificate certificate) throws IOException {
    PendingOrder pending = requirePending();
    if (!certificate.order().equals(pending.order())) {
      throw new IllegalArgumentException("the certificate is not for the pending order");
    }
    files.replace(document().withPending(pending.withCertificate(certificate)));
  }

  /** Moves the certified pending payment to the history. */
  void finish(boolean isConfirmed) throws IOException {
    Certificate certificate = requirePending().certificate();
    if (certificate == null) {
      throw new IllegalStateException("the pending payment has no certificate");
    }
    end(certificate, isConfirmed);
  }

  /**
   * Ends the pending order without a certificate. A withdrawal leaves no entry: if it was
   * certified, its certificate is recovered with the account's others.
   */
  void supersede() throws IOException {
    List<byte[]> entries =
        requirePending().order() instanceof TransferOrder transfer
            ? List.of(HistoryFormat.encode(new HistoryEntry.Superseded(transfer)))
            : List.of();
    files.append(entries, document().withPending(null));
  }

  /**
   * Ends the pending payment after another payment of this account has used its sequence number.
   */
  void supersede(Certificate spent, boolean isConfirmed) throws IOException {
    Order pending = requirePending().order();
    Order other = spent.order();
    if (!other.payer().equals(account())
        || other.sequenceNumber() != pending.sequenceNumber()
        || other.equals(pending)) {
      throw new IllegalArgumentException(
          "the certificate is not for another order of this account with the pending"
              + " sequence number");
    }
    end(spent, isConfirmed);
  }

  /** Ends the pending payment with the certificate that has its sequence number. */
  private void end(Certificate certificate, boolean isConfirmed) throws IOException {
    long number = certificate.order().sequenceNumber();
    // After a crash, the entry may be in the history although the document does not reflect it.
    List<byte[]> entry =
        sentInTail < number
            ? List.of(HistoryFormat.encode(new HistoryEntry.Sent(certificate)))
            : List.of();
    Long unconfirmed = document().unconfirmedFrom();
    Long stillUnconfirmed =
        isConfirmed ? null : unconfirmed == null ? Long.valueOf(number) : unconfirmed;
    files.append(
        entry,
        opened(document(), certificate).withPending(null).withUnconfirmedFrom(stillUnconfirmed));
    sentInTail = Math.max(sentInTail, number);
  }

  /** Marks a certified withdrawal as open. */
  private static WalletDocument opened(WalletDocument document, Certificate certificate) {
    return certificate instanceof WithdrawalCertificate withdrawal
        ? document.withWithdrawal(new OpenWithdrawal(withdrawal, null))
        : document;
  }

  /** Persists the open withdrawal's receipt. The change is durable when this method returns. */
  void receipted(@Nullable Settlement receipt) throws IOException {
    OpenWithdrawal open = requireOpen();
    files.replace(document().withWithdrawal(new OpenWithdrawal(open.certificate(), receipt)));
  }

  /** Closes the open withdrawal and moves its receipt to the history. */
  void endWithdrawal() throws IOException {
    Settlement receipt = requireOpen().receipt();
    if (receipt == null) {
      throw new IllegalStateException("the open withdrawal has no receipt");
    }
    files.append(List.of(HistoryFormat.encode(receipt)), document().withWithdrawal(null));
  }

  private OpenWithdrawal requireOpen() {
    OpenWithdrawal open = document().withdrawal();
    if (open == null) {
      throw new IllegalStateException("no withdrawal is open");
    }
    return open;
  }

  /** Records that a quorum has acknowledged all sent certificates. */
  void confirmAll() throws IOException {
    if (document().unconfirmedFrom() != null) {
      files.replace(document().withUnconfirmedFrom(null));
    }
  }

  /**
   * Stores the sent certificates that are missing from the history.
   *
   * @return the number stored
   */
  int importCertificates(Committee committee, List<Certificate> certificates, long executedBelow)
      throws IOException, WalletException {
    long next = document().nextSequenceNumber();
    Long unconfirmed = document().unconfirmedFrom();
    PendingOrder pending = document().pending();
    WalletDocument updated = document();
    for (Certificate certificate : certificates) {
      Order order = certificate.order();
      long number = order.sequenceNumber();
      if (!order.payer().equals(account())
          || (pending != null && number >= pending.order().sequenceNumber())) {
        throw new IllegalArgumentException(
            "cannot import an order of another payer, or one at or after the pending"
                + " sequence number: "
                + order);
      }
      if (number >= next) {
        updated = opened(updated, certificate);
        next = number + 1;
      }
      if (number >= executedBelow) {
        unconfirmed = unconfirmed == null ? number : Math.min(unconfirmed, number);
      }
    }
    List<Certificate> missing = files.history().lacking(certificates);
    // After a crash, the entries may be in the history although the document does not reflect them.
    if (!missing.isEmpty()
        || next != document().nextSequenceNumber()
        || !Objects.equals(unconfirmed, document().unconfirmedFrom())) {
      files.append(
          missing.stream().map(sent -> HistoryFormat.encode(new HistoryEntry.Sent(sent))).toList(),
          updated
              .withLedger(committee.ledgerId())
              .withNextSequenceNumber(next)
              .withUnconfirmedFrom(unconfirmed));
    }
    return missing.size();
  }

  /**
   * Restores certificates that this wallet sent and its history has lost.
   *
   * @return the number restored
   */
  int restore(Committee committee, List<Certificate> certificates)
      throws IOException, WalletException {
    PendingOrder pending = document().pending();
    long end = pending == null ? document().nextSequenceNumber() : pending.order().sequenceNumber();
    LongHashSet superseded = files.history().supersededNumbers();
    List<Certificate> own =
        certificates.stream()
            .filter(certificate -> certificate.order().payer().equals(account()))
            .filter(certificate -> certificate.order().sequenceNumber() < end)
            .filter(certificate -> !superseded.contains(certificate.order().sequenceNumber()))
            .toList();
    Long unconfirmed = document().unconfirmedFrom();
    return importCertificates(committee, own, unconfirmed == null ? end : unconfirmed);
  }

  private WalletDocument document() {
    return files.document();
  }

  private PublicKey account() {
    return document().account();
  }
}

package io.meshpay.authority.peer.sync;

import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.rules.AccountView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The catch-up state of one account: the certificates and withdrawal receipts that are missing
 * locally and are being fetched from a peer.
 */
final class MissingCertificates {
  final PublicKey account;

  /** The highest sequence number in the peer's list of executed orders. */
  private final long lastListed;

  /** The highest sequence number to fetch. */
  long last;

  private boolean isExtended;

  /** The first missing sequence number. */
  long next;

  long requestId;
  long sendAtMicros;
  int attempts;

  /** The withdrawal whose receipt must be fetched first, or NONE. */
  long receiptOf = AccountView.NONE;

  /** The last withdrawal executed by this fetch, which may since have been settled. */
  long withdrawn = AccountView.NONE;

  /** The withdrawal whose receipt the peer has deleted; NONE if there is none. */
  long deletedReceipt = AccountView.NONE;

  /** The number of certificates in flight in the local pipeline. */
  int executing;

  /** Withdrawals that have ended here, for which the peer may hold a contradicting receipt. */
  private final List<Long> toCompare = new ArrayList<>(0);

  /** Whether {@link #receiptOf} is one of those. */
  boolean isComparing;

  /** The search for the transfers of the last thaw that this fetch executed, or null. */
  @Nullable ThawedTransferSearch thawed;

  MissingCertificates(PublicKey account, long next, long lastListed) {
    this.account = account;
    this.next = next;
    this.lastListed = lastListed;
    last = lastListed;
  }

  /** Returns whether a listed certificate is still missing. */
  boolean isMissingListed() {
    return next <= lastListed;
  }

  /** Returns whether only certificates beyond the listed ones remain to be fetched. */
  boolean hasAllListed() {
    return !isMissingListed() && receiptOf == AccountView.NONE;
  }

  /**
   * Extends the range to fetch. This happens only once, or a busy payer would be followed forever.
   */
  void extendTo(long number) {
    if (!isExtended) {
      isExtended = true;
      last = Math.max(last, number);
    }
  }

  /** Limits the range to the listed certificates. */
  void skipUnlisted() {
    last = lastListed;
  }

  boolean isComplete() {
    return isCaughtUp() && thawed == null;
  }

  /** Returns whether the ledger lacks nothing, although the history may. */
  boolean isCaughtUp() {
    return next > last && receiptOf == AccountView.NONE;
  }

  /** Queues the peer's receipt to be fetched last, although the withdrawal has ended here. */
  void compareReceipt(long number) {
    toCompare.add(number);
  }

  /** Selects the next receipt to request when nothing else is missing. */
  void selectNextReceipt() {
    if (isCaughtUp()) {
      receiptOf = withdrawn;
      withdrawn = AccountView.NONE;
      if (receiptOf == AccountView.NONE && !toCompare.isEmpty()) {
        receiptOf = toCompare.removeLast();
        isComparing = true;
        attempts = 0;
      }
    }
  }
}

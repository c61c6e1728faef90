package io.meshpay.authority.peer;

import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.rules.AccountView;
import java.util.ArrayList;
import java.util.List;

/**
 * Certificates of one account that this authority lacks, and receipts of its withdrawals, while
 * they are fetched.
 */
final class Lack {
  final PublicKey account;

  /** The last number that the other authority has told of among its executed orders. */
  private final long told;

  /** The last number that is asked for. */
  long last;

  private boolean isExtended;

  /** The first that is lacking. */
  long next;

  long requestId;
  long sendAtMicros;
  int attempts;

  /** The withdrawal whose receipt is to be had before anything else; NONE if there is none. */
  long receiptOf = AccountView.NONE;

  /**
   * The last withdrawal that was executed for want of its certificate, and may have ended since.
   */
  long withdrawn = AccountView.NONE;

  /** The withdrawal whose receipt the peer has deleted; NONE if there is none. */
  long deletedReceipt = AccountView.NONE;

  /** How many certificates the pipeline has, and hasn't answered. */
  int executing;

  /** Withdrawals that have ended here, for which the peer may hold a contradicting receipt. */
  private final List<Long> toCompare = new ArrayList<>(0);

  /** Whether {@link #receiptOf} is one of those. */
  boolean isComparing;

  Lack(PublicKey account, long next, long told) {
    this.account = account;
    this.next = next;
    this.told = told;
    last = told;
  }

  /** Whether a certificate is lacking that was told of. */
  boolean lacksTold() {
    return next <= told;
  }

  /** Whether all that is still asked for is more than was told of. */
  boolean hasAllTold() {
    return !lacksTold() && receiptOf == AccountView.NONE;
  }

  /** Asks for more, once: a busy payer would be followed for ever. */
  void extendTo(long number) {
    if (!isExtended) {
      isExtended = true;
      last = Math.max(last, number);
    }
  }

  /** Asks for no more than was told of. */
  void forgoRest() {
    last = told;
  }

  boolean isOver() {
    return next > last && receiptOf == AccountView.NONE;
  }

  /** Has the peer's receipt fetched last, although the withdrawal has ended here. */
  void compareReceipt(long number) {
    toCompare.add(number);
  }

  /** Selects the next receipt to ask for when nothing else is lacking. */
  void finish() {
    if (next > last && receiptOf == AccountView.NONE) {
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

package io.meshpay.gateway.ledger;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A withdrawal and the state of its payout, as stored in the gateway's ledger.
 *
 * <pre>
 * PENDING -a quorum acknowledges-> PAYABLE -payout-> PAID
 * PAYABLE -restore-> HELD -release-> PAYABLE
 * HELD -payout-> PAID -the bank returns it-> PAYABLE or HELD
 * any state -the mesh has another receipt-> CONTRADICTED -resolve-> HELD, PAID or VOIDED
 * </pre>
 *
 * <p>A settled withdrawal starts as PENDING, or as HELD if it was found on the mesh. A voided one
 * starts as VOIDED, and a settled {@link KeptWithdrawal} as PAID. The {@link WithdrawalRepository}
 * keeps these invariants:
 *
 * <ul>
 *   <li>An account has one entry for each sequence number, whose outcome changes only by resolving
 *       a contradiction.
 *   <li>Its payment is a summary of its {@link Payouts}.
 *   <li>A change of state and its postings commit together.
 * </ul>
 *
 * @param id its ledger id, which increases in booking order
 * @param endedMillis the booking time, in epoch milliseconds
 * @param paidMillis when the payout was recorded; null if it is unpaid
 * @param reference the payout's reference or, while it is unpaid, the id of the bank order that
 *     includes it; may be empty
 * @param isAcknowledged whether a quorum of authorities has acknowledged this exact receipt
 */
public record BookedWithdrawal(
    long id,
    WithdrawalRecord withdrawal,
    long endedMillis,
    @Nullable Long paidMillis,
    String reference,
    boolean isAcknowledged,
    Hold hold) {
  /** Why a payout needs the operator's attention. The ledger stores these names. */
  public enum Hold {
    NONE,
    /** It may have been paid before a restore, or from another ledger. */
    UNVERIFIED,
    /** The authorities have seen a different receipt. */
    CONTRADICTED
  }

  /** Where a payout is in its life cycle. */
  public enum State {
    PENDING,
    PAYABLE,
    HELD,
    CONTRADICTED,
    PAID,
    VOIDED;

    /** The value in JSON. */
    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** An acknowledged withdrawal without a hold. */
  public BookedWithdrawal(
      long id,
      WithdrawalRecord withdrawal,
      long endedMillis,
      @Nullable Long paidMillis,
      String reference) {
    this(id, withdrawal, endedMillis, paidMillis, reference, true, Hold.NONE);
  }

  /** Returns a copy with another recipient. */
  public BookedWithdrawal withRecipient(String to) {
    return new BookedWithdrawal(
        id, withdrawal.withRecipient(to), endedMillis, paidMillis, reference, isAcknowledged, hold);
  }

  public State state() {
    if (hold == Hold.CONTRADICTED) {
      return State.CONTRADICTED;
    }
    if (!isUnpaid()) {
      return withdrawal.isVoided() ? State.VOIDED : State.PAID;
    }
    if (!isAcknowledged) {
      return State.PENDING;
    }
    return hold == Hold.NONE ? State.PAYABLE : State.HELD;
  }

  /** Whether it is settled and no payout is recorded. */
  public boolean isUnpaid() {
    return !withdrawal.isVoided() && paidMillis == null;
  }

  /** Whether it may be paid now. */
  public boolean isPayable() {
    return state() == State.PAYABLE;
  }
}

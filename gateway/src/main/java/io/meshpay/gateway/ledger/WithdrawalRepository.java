package io.meshpay.gateway.ledger;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Stores the withdrawals in the gateway's ledger. Each withdrawal gets exactly one outcome, settled
 * or voided. If several gateways are asked to settle or void it, the first outcome stored wins.
 */
public interface WithdrawalRepository {
  /**
   * Stores the outcome of a withdrawal, unless it already has one.
   *
   * @return the stored withdrawal
   */
  BookedWithdrawal recordOutcome(WithdrawalRecord withdrawal) throws LedgerException;

  /**
   * Returns the stored withdrawal with this account and sequence number; null if it has no outcome
   * yet.
   */
  @Nullable BookedWithdrawal find(String account, long number) throws LedgerException;

  /**
   * Returns withdrawals in booking order. The result can be consumed as a feed, because no
   * withdrawal is inserted between them later.
   *
   * @param id the last id that the caller has seen; 0 for none
   */
  List<BookedWithdrawal> after(long id, int withdrawalsMax) throws LedgerException;

  /**
   * Returns the withdrawals that may be paid now (settled, acknowledged, unpaid and not on hold),
   * oldest first.
   */
  List<BookedWithdrawal> payable(int withdrawalsMax) throws LedgerException;

  /** Returns the withdrawal with this ledger id; null if there is none. */
  @Nullable BookedWithdrawal find(long id) throws LedgerException;

  /**
   * Returns one payer's withdrawals in booking order, whatever their state.
   *
   * @param id the last id that the caller has seen; 0 for none
   */
  List<BookedWithdrawal> ofAccount(String account, long id, int withdrawalsMax)
      throws LedgerException;

  /**
   * Returns the withdrawals whose receipts no quorum is known to have acknowledged, oldest first.
   */
  List<BookedWithdrawal> unacknowledged(int withdrawalsMax) throws LedgerException;

  /** Records that a quorum has acknowledged the booked receipt, which makes it payable. */
  void markAcknowledged(long id) throws LedgerException;

  /**
   * Returns all settled and unpaid withdrawals, payable or not, and all contradicted ones, oldest
   * first.
   */
  List<BookedWithdrawal> unpaid(int withdrawalsMax) throws LedgerException;

  /**
   * Books a receipt from the mesh, unless the withdrawal is already booked. A settled one is put on
   * hold, because it may have been paid before a restore or from another ledger.
   *
   * @return the stored withdrawal
   */
  BookedWithdrawal adopt(WithdrawalRecord withdrawal) throws LedgerException;

  /**
   * Replaces the hash of a settled withdrawal's payout details with the verified details.
   *
   * @return false if no settled withdrawal has this hash as its recipient
   */
  boolean addDetails(String commitment, String recipient) throws LedgerException;

  /**
   * Puts all unpaid withdrawals on hold, as is necessary after a restore.
   *
   * @return how many were not on hold before
   */
  int holdUnpaid() throws LedgerException;

  /**
   * Ends a hold: the operator has verified that the withdrawal was not paid.
   *
   * @return false if it is not {@link BookedWithdrawal.State#HELD}
   */
  boolean release(long id) throws LedgerException;

  /**
   * Records that the authorities have seen a different receipt.
   *
   * @return false if that was recorded before
   */
  boolean contradicted(long id) throws LedgerException;

  /**
   * Replaces a contradicted receipt with the one that prevails on the mesh, and corrects the
   * postings. If that receipt is settled, an unpaid withdrawal is then on hold.
   *
   * @return false if the withdrawal is not contradicted
   */
  boolean resolve(long id, WithdrawalRecord prevailing) throws LedgerException;

  /**
   * Replaces a receipt that can never be acknowledged with another gateway's for the same outcome.
   *
   * @return false if the booked receipt was acknowledged, contradicted or replaced meanwhile
   */
  boolean replaceUnacknowledged(BookedWithdrawal booked, WithdrawalRecord replacement)
      throws LedgerException;

  /**
   * Records that the committee's first gateway settles withdrawals in this exact file or database.
   */
  void claim() throws LedgerException;

  /** Whether {@link #claim} was called on this file or database, rather than on its original. */
  boolean isClaimed() throws LedgerException;
}

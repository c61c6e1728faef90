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

  /**
   * Records which bank order contains the payout of a withdrawal, so that no other order includes
   * it.
   *
   * @param before the expected current reference; empty if none
   * @param order the order's id, which is the reference until the recipient is paid
   * @return false if the reference has changed meanwhile, or the withdrawal is not payable
   */
  boolean ordered(long id, String before, String order) throws LedgerException;

  /**
   * Records a payout without a statement, of a withdrawal that is payable or on hold.
   *
   * @param reference the payment's reference; may be empty
   * @return false if the payout was already recorded, or there is nothing to pay
   */
  boolean paid(long id, String reference) throws LedgerException;

  /**
   * Like {@link #paid}, but only while the withdrawal is still in a bank order. A statement may
   * have shown meanwhile that the bank has returned its payout.
   */
  boolean paidByOrder(long id, String order, String reference) throws LedgerException;

  /**
   * Like {@link #paid}, but only while the withdrawal is on hold. A statement may have ended the
   * hold meanwhile, by showing that the bank has returned its payout.
   */
  boolean paidWhileHeld(long id, String reference) throws LedgerException;

  /**
   * Records a payout that has not happened yet, so that only one caller goes on to make it. Unlike
   * {@link #paid}, this refuses a withdrawal that is on hold or in a bank order.
   *
   * @return false if nothing was recorded
   */
  boolean claimPayout(long id, String reference) throws LedgerException;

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
  List<BookedWithdrawal> unacknowledged(long endedBeforeMillis, int withdrawalsMax)
      throws LedgerException;

  /** Records that a quorum has acknowledged the booked receipt, which makes it payable. */
  void markAcknowledged(long id) throws LedgerException;

  /**
   * Returns all settled and unpaid withdrawals, payable or not, and all contradicted ones, oldest
   * first.
   */
  List<BookedWithdrawal> unpaid(int withdrawalsMax) throws LedgerException;

  /** Books a payment or a return from a bank statement, whatever the withdrawal's state. */
  BankEntryResult book(long id, BankEntry entry) throws LedgerException;

  /** What {@link #book} would return, without changing anything. */
  BankEntryResult preview(long id, BankEntry entry) throws LedgerException;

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

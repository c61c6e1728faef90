package io.meshpay.gateway.ledger;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The books of money that leaves the mesh. Each withdrawal ends once, paid out or voided, however
 * many gateways are asked for whichever: the first that has it in the books decides.
 */
public interface WithdrawalBooks {
  /**
   * Books how a withdrawal ends, unless that is there already.
   *
   * @return what the books have
   */
  BookedWithdrawal end(Withdrawal withdrawal) throws LedgerException;

  /** How an account's withdrawal ended; null if it hasn't. */
  @Nullable BookedWithdrawal find(String account, long number) throws LedgerException;

  /**
   * Those that have ended, in that order, to be followed: none is put in between later.
   *
   * @param id the last one that is known; 0 for none
   */
  List<BookedWithdrawal> after(long id, int withdrawalsMax) throws LedgerException;

  /** Those that may be paid now: settled, acknowledged, unpaid and not on hold; oldest first. */
  List<BookedWithdrawal> payable(int withdrawalsMax) throws LedgerException;

  /**
   * Notes which order to a bank has the payment of a withdrawal, so that no other gets it as well.
   *
   * @param before the reference that it has until now; empty if none
   * @param order what the order is called: the reference until the recipient has his money
   * @return false if it has another reference meanwhile, or there is nothing to pay
   */
  boolean ordered(long id, String before, String order) throws LedgerException;

  /**
   * Records a payout without a statement, of a withdrawal that is payable or on hold.
   *
   * @param reference what that payment is called; may be empty
   * @return false if that was noted before, or there is nothing to pay
   */
  boolean paid(long id, String reference) throws LedgerException;

  /** Those of which no quorum of authorities is known to have heard, the oldest first. */
  List<BookedWithdrawal> untold(long endedBeforeMillis, int withdrawalsMax) throws LedgerException;

  /** Records that a quorum has acknowledged the booked receipt, which makes it payable. */
  void told(long id) throws LedgerException;

  /** All that are settled and unpaid, payable or not, and all contradicted ones; oldest first. */
  List<BookedWithdrawal> unpaid(int withdrawalsMax) throws LedgerException;

  /** Books a payment or a return from a bank statement, whatever the withdrawal's state. */
  BankResult book(long id, BankEntry entry) throws LedgerException;

  /** What {@link #book} would return, without changing anything. */
  BankResult preview(long id, BankEntry entry) throws LedgerException;

  /**
   * Books a receipt from the mesh, unless the withdrawal is booked already. A settled one is put on
   * hold, because it may have been paid before a restore or from another ledger.
   *
   * @return what the ledger has
   */
  BookedWithdrawal adopt(Withdrawal withdrawal) throws LedgerException;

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
  boolean resolve(long id, Withdrawal prevailing) throws LedgerException;

  /** Records that the committee's first gateway ends withdrawals in this very file or database. */
  void claim() throws LedgerException;

  /** Whether {@link #claim} was called on this file or database, rather than on its original. */
  boolean isClaimed() throws LedgerException;
}

package io.meshpay.gateway.ledger;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The books of money outside of the mesh. Several gateways may share them, each with an account of
 * its own on the mesh.
 *
 * <p>Each credit is paid out once. So its gateway notes the number of its next payment, pays under
 * it, and notes that it has. Wherever it is interrupted: a number has one payment for ever, and the
 * wallet says which.
 */
public interface PrimaryLedger extends AutoCloseable {
  /**
   * Books what isn't in the books yet: all of it, or nothing if this fails.
   *
   * @return what is there for each, in the same order
   */
  List<Booking> book(List<Credit> credits) throws LedgerException;

  /** What {@link #book} would say, without booking anything. */
  List<Booking> preview(List<Credit> credits) throws LedgerException;

  /** What the books have under a request's id; null if nothing. */
  @Nullable BookedCredit find(String requestId) throws LedgerException;

  /**
   * Credits in the order in which they were booked, to be followed: none is put in between later.
   *
   * @param id the last one that is known; 0 for none
   */
  List<BookedCredit> after(long id, int creditsMax) throws LedgerException;

  /**
   * What has to be paid out, and no other gateway has begun to: first what has a sequence number,
   * then the oldest.
   *
   * @param gateway the address of its account
   */
  List<OwedCredit> owed(String gateway, int creditsMax) throws LedgerException;

  /**
   * Notes that a gateway pays a credit under this number, and not under one before.
   *
   * @return false if another gateway does
   */
  boolean assign(long credit, String gateway, long number) throws LedgerException;

  /**
   * Notes that a credit is paid out.
   *
   * @param receipt what proves it
   */
  void paid(long credit, String receipt) throws LedgerException;

  /**
   * What has happened in a time, for each token in which something has.
   *
   * @param fromMillis milliseconds since 1970
   * @param toMillis the first that doesn't belong to it
   */
  List<Turnover> turnover(long fromMillis, long toMillis) throws LedgerException;

  /**
   * The same with what circulated before and after, also of tokens in which nothing has happened.
   *
   * @param fromMillis milliseconds since 1970
   * @param toMillis the first that doesn't belong to it
   */
  List<Closing> closings(long fromMillis, long toMillis) throws LedgerException;

  /**
   * Notes what has come back to a gateway, each payment once.
   *
   * @param gateway the address of its account
   */
  void returned(String gateway, List<Refund> refunds) throws LedgerException;

  /**
   * What one gateway has paid out in all, what came back to it, and what it has had withdrawn and
   * authorities know of; nothing else is in there.
   *
   * @param gateway the address of its account
   */
  List<Turnover> of(String gateway) throws LedgerException;

  /**
   * What waits. It also finds out whether books that were away are there again: till then all
   * others are refused at once. So whoever keeps a gateway running asks every few seconds.
   */
  Backlog backlog() throws LedgerException;

  /** Money that leaves the mesh. */
  WithdrawalBooks withdrawals();

  /** The database transactions on which the other repositories of this package are built. */
  Transactions transactions();

  @Override
  void close();
}

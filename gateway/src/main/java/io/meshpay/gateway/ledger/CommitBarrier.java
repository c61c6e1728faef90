package io.meshpay.gateway.ledger;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Holds back the result of a transaction or a read until other machines have every change that it
 * could see. Changes are numbered in the order of their commits.
 */
public interface CommitBarrier {
  /** The barrier of a ledger that is not replicated. */
  CommitBarrier NONE =
      new CommitBarrier() {
        @Override
        public long newestChange(Connection connection) {
          return 0;
        }

        @Override
        public void await(long change) {}
      };

  /** Returns the number of the newest change that a connection sees, or 0. */
  long newestChange(Connection connection) throws SQLException;

  /** Returns once the changes up to this one are replicated. The caller holds no connection. */
  void await(long change) throws LedgerException;

  /** Refuses a transaction while earlier ones cannot be replicated, so that none pile up. */
  default void admit() throws LedgerException {}

  /** Returns a value that stands for this moment in {@link #confirm}. */
  default long mark() {
    return 0;
  }

  /** Returns only if no other machine had taken over the ledger at the moment of a mark. */
  default void confirm(long mark) throws LedgerException {}

  /** Reports a failure of the database. */
  default void onFailure(SQLException cause) {}

  /** Lets the barrier add its own statements to a transaction. */
  default void beforeCommit(Connection connection) throws SQLException {}
}

package io.meshpay.gateway.ledger;

import io.meshpay.protocol.file.FailureText;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/**
 * Runs work on the ledger database in JDBC transactions.
 *
 * <p>Transactions that write run one at a time, on PostgreSQL as on SQLite, so a decision needs no
 * other lock, and rows become visible in id order. Whatever a thread does inside {@link
 * #atomically} joins that transaction.
 */
public final class TransactionRunner {
  /** The work of one transaction. */
  @FunctionalInterface
  public interface Work<T> {
    T run(Connection connection) throws SQLException;
  }

  /**
   * Reads and changes the ledger through any repositories. It must not wait for the mesh or for a
   * lock.
   */
  @FunctionalInterface
  public interface Decision<T, E extends Exception> {
    T run() throws E, LedgerException;
  }

  /** Work without a result. */
  @FunctionalInterface
  public interface Task {
    void run() throws LedgerException;
  }

  /**
   * A deferred barrier. Call {@link #await} in a {@code finally} block, so that its failure wins.
   */
  @FunctionalInterface
  public interface Deferral {
    void await() throws LedgerException;
  }

  private interface Connector {
    Connection connect() throws SQLException;
  }

  private static final class Transaction {
    final Connection connection;
    final Set<Task> afterCommit = new LinkedHashSet<>();

    /** A failed statement dooms the transaction even if its caller continues, as on PostgreSQL. */
    @Nullable SQLException failure;

    Transaction(Connection connection) {
      this.connection = connection;
    }
  }

  /** The newest change that a thread has read without waiting, after {@link #deferBarrier}. */
  private static final ThreadLocal<Map<TransactionRunner, Long>> DEFERRED =
      ThreadLocal.withInitial(IdentityHashMap::new);

  private static final ThreadLocal<Map<TransactionRunner, Transaction>> OPEN =
      ThreadLocal.withInitial(IdentityHashMap::new);

  private final CommitBarrier barrier;
  private final DatabaseCircuitBreaker database;
  private final @Nullable DataSource readers;
  private final @Nullable String lock;
  private final Runnable onFailure;

  /**
   * @param readers runs single statements outside of transactions, so that a long one holds up no
   *     writer; null if {@code database} has enough connections
   * @param lock the statement that serializes writers until a transaction ends; null if the
   *     database does that itself
   * @param onFailure called for each failed transaction
   */
  TransactionRunner(
      DataSource database,
      @Nullable DataSource readers,
      @Nullable String lock,
      Runnable onFailure) {
    this.database = new DatabaseCircuitBreaker(database, System::nanoTime);
    this.readers = readers;
    this.lock = lock;
    this.onFailure = onFailure;
    barrier = CommitBarrier.NONE;
  }

  private TransactionRunner(TransactionRunner other, CommitBarrier barrier) {
    database = other.database;
    readers = other.readers;
    lock = other.lock;
    onFailure = other.onFailure;
    this.barrier = barrier;
  }

  TransactionRunner behind(CommitBarrier other) {
    return new TransactionRunner(this, other);
  }

  /**
   * Lets this thread's reads wait for the {@link CommitBarrier} only once, at the end of an
   * operation. Before anything that it has read leaves the thread, the caller must commit or call
   * {@link #awaitBarrier}. It must not be nested.
   */
  public Deferral deferBarrier() {
    DEFERRED.get().put(this, 0L);
    return () -> {
      try {
        awaitBarrier();
      } finally {
        DEFERRED.get().remove(this);
      }
    };
  }

  /**
   * Begins an operation. The result fails if another machine had taken over the ledger by now, so
   * that the operation's reads were stale. That costs nothing if it has committed a change.
   */
  public Task beginReads() {
    long mark = barrier.mark();
    return () -> barrier.confirm(mark);
  }

  /** Waits for the barrier that this thread has deferred, if there is one. */
  public void awaitBarrier() throws LedgerException {
    Long change = DEFERRED.get().get(this);
    if (change != null && !isInTransaction()) {
      barrier.await(change);
    }
  }

  /** Runs a decision in one transaction, which any exception rolls back. */
  public <T, E extends Exception> T atomically(Decision<T, E> decision) throws E, LedgerException {
    return isInTransaction() ? decision.run() : transact(decision, true);
  }

  /** Like {@link #atomically}, for work without a result. */
  public void run(Task work) throws LedgerException {
    var _ =
        atomically(() -> {
          work.run();
          return true;
        });
  }

  /** Returns what a decision would return, and changes nothing. It must not be nested. */
  public <T, E extends Exception> T preview(Decision<T, E> decision) throws E, LedgerException {
    if (isInTransaction()) {
      throw new IllegalStateException("a preview cannot be part of a transaction");
    }
    return transact(decision, false);
  }

  /** Returns whether this thread may see changes that are not committed yet. */
  public boolean isInTransaction() {
    return OPEN.get().containsKey(this);
  }

  /** Runs a task once this thread's transaction has committed, or now if there is none. */
  public void afterCommit(Task task) throws LedgerException {
    Transaction open = OPEN.get().get(this);
    if (open == null) {
      task.run();
    } else {
      open.afterCommit.add(task);
    }
  }

  public <T> T commit(Work<T> work) throws LedgerException {
    return atomically(() -> read(work));
  }

  /** Commits one statement, and returns the number of changed rows. */
  public int update(String sql, @Nullable Object... parameters) throws LedgerException {
    return commit(connection -> Sql.update(connection, sql, parameters));
  }

  /** {@linkplain #read Reads} with one statement. */
  public <T> List<T> query(String sql, Sql.RowMapper<T> mapper, @Nullable Object... parameters)
      throws LedgerException {
    return readOnce(connection -> Sql.query(connection, sql, mapper, parameters));
  }

  /** Returns the first row of a query, or null if it has none. */
  public <T> @Nullable T first(String sql, Sql.RowMapper<T> mapper, Object... parameters)
      throws LedgerException {
    return query(sql, mapper, parameters).stream().findFirst().orElse(null);
  }

  /** Returns the value of a query with one row and column, such as a sum; 0 for NULL. */
  public long number(String sql, Object... parameters) throws LedgerException {
    return readOnce(connection -> Sql.queryLong(connection, sql, parameters));
  }

  /** Returns whether a query has any row. */
  public boolean exists(String sql, Object... parameters) throws LedgerException {
    return !query(sql, _ -> true, parameters).isEmpty();
  }

  /** Returns the rows of a query by their first column, which must be a unique text. */
  <T> Map<String, T> queryMap(String sql, Sql.RowMapper<T> mapper, Object... parameters)
      throws LedgerException {
    return query(sql, row -> Map.entry(row.getString(1), mapper.map(row)), parameters).stream()
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /** Reads in this thread's transaction if there is one, and otherwise without any lock. */
  public <T> T read(Work<T> work) throws LedgerException {
    Transaction open = OPEN.get().get(this);
    if (open == null) {
      return readAlone(() -> database.connect(false), work);
    }
    try {
      return work.run(open.connection);
    } catch (SQLException e) {
      open.failure = e;
      throw failure(e);
    }
  }

  /**
   * Reads even during a known outage, and thereby tells all other callers whether the database is
   * reachable again.
   */
  <T> T probe(Work<T> work) throws LedgerException {
    return readAlone(() -> database.connect(true), work);
  }

  /** Like {@link #read}, for one statement, which sees one committed state on any connection. */
  <T> T readOnce(Work<T> statement) throws LedgerException {
    // Readers have no circuit breaker: if all of them are busy, the database is not down.
    return readers == null || isInTransaction()
        ? read(statement)
        : readAlone(readers::getConnection, statement);
  }

  private <T> T readAlone(Connector source, Work<T> work) throws LedgerException {
    T result;
    long change;
    try (Connection connection = source.connect()) {
      result = work.run(connection);
      change = barrier.newestChange(connection);
    } catch (SQLException e) {
      throw failure(e);
    }
    if (DEFERRED.get().computeIfPresent(this, (_, _) -> change) == null) {
      barrier.await(change);
    }
    return result;
  }

  private <T, E extends Exception> T transact(Decision<T, E> decision, boolean isCommitted)
      throws E, LedgerException {
    barrier.admit();
    T result;
    Transaction open;
    long change = 0;
    try (Connection connection = database.connect(false)) {
      open = new Transaction(connection);
      connection.setAutoCommit(false);
      OPEN.get().put(this, open);
      try {
        if (lock != null) {
          var _ = Sql.query(connection, lock, _ -> true);
        }
        change = barrier.newestChange(connection);
        result = decision.run();
        if (open.failure != null) {
          throw open.failure;
        }
        if (isCommitted) {
          barrier.beforeCommit(connection);
          change = barrier.newestChange(connection);
          connection.commit();
        } else {
          connection.rollback();
          open.afterCommit.clear();
        }
      } catch (Exception e) {
        rollBack(connection, e);
        throw e;
      } finally {
        OPEN.get().remove(this);
      }
    } catch (SQLException e) {
      throw failure(e);
    } catch (LedgerException e) {
      throw e;
    } catch (Exception refusal) {
      // A refusal depends on what the transaction has read, just as a result does.
      barrier.await(change);
      throw refusal;
    }
    barrier.await(change);
    for (Task each : open.afterCommit) {
      each.run();
    }
    return result;
  }

  private LedgerException failure(SQLException cause) {
    onFailure.run();
    barrier.onFailure(cause);
    return new LedgerException(
        "the ledger database is unavailable: " + FailureText.describe(cause), cause);
  }

  /** Rolls back without masking the original exception, even if the connection is lost. */
  private static void rollBack(Connection connection, Exception cause) {
    try {
      connection.rollback();
    } catch (SQLException e) {
      cause.addSuppressed(e);
    }
  }
}

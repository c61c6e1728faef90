package io.meshpay.gateway.replication;

import io.meshpay.gateway.ledger.CommitBarrier;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.replication.ChangeTable.Change;
import io.meshpay.protocol.file.FailureText;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Appends a ledger's changes to its log, as the barrier of one process.
 *
 * <p>It has no thread. The first caller that has to wait sends all changes that the ledger has,
 * also those of other processes, and the others wait for it. Processes need no lock between them:
 * the log accepts only what continues its tail, and answers with that tail. Thread-safe.
 */
final class LogShipper implements CommitBarrier {
  /** A web node waits eight seconds for the gateway. */
  private static final long WAIT_NANOS_MAX = TimeUnit.SECONDS.toNanos(6);

  private static final int DELETED_CHANGES_MIN = 32;

  private final ChangeTable changes;
  private final LogAccess access;
  private final AtomicReference<@Nullable CompletableFuture<Boolean>> shipment =
      new AtomicReference<>();
  private volatile long acknowledged;
  private volatile long deletedBefore;

  /** Shipments are numbered as they start. The log has answered this one in our generation. */
  private volatile long confirmedShipment;

  private final AtomicLong shipments = new AtomicLong();
  private volatile LogState lastState = LogState.EMPTY;
  private volatile boolean hasFailed;
  private volatile boolean isCorrupt;
  private volatile @Nullable WriterRefusal refusal;

  LogShipper(ChangeTable changes, LogAccess access) {
    this.changes = changes;
    this.access = access;
  }

  /** Returns the newest change that the log is known to have. */
  long acknowledged() {
    return acknowledged;
  }

  /** Returns the log's state after the last shipment. */
  LogState lastState() {
    return lastState;
  }

  /** Returns why this process cannot go on with this ledger; null if it can. */
  @Nullable WriterRefusal refusal() {
    return isCorrupt ? WriterRefusal.CORRUPT : refusal;
  }

  @Override
  public void onFailure(SQLException cause) {
    if (acknowledged > 0 && LedgerFile.isCorruption(cause)) {
      isCorrupt = true;
    }
  }

  @Override
  public long newestChange(Connection connection) throws SQLException {
    return ChangeTable.newest(connection);
  }

  @Override
  public void admit() throws LedgerException {
    if (hasFailed) {
      await(changes.newest());
    }
  }

  @Override
  public void beforeCommit(Connection connection) throws SQLException {
    long change = acknowledged;
    if (change - deletedBefore >= DELETED_CHANGES_MIN) {
      ChangeTable.deleteBefore(connection, change);
      deletedBefore = change;
    }
  }

  @Override
  public void await(long change) throws LedgerException {
    if (acknowledged < change) {
      shipUntil(() -> acknowledged >= change, /* needsAnswer= */ false);
    }
  }

  @Override
  public long mark() {
    return shipments.get();
  }

  @Override
  public void confirm(long mark) throws LedgerException {
    if (confirmedShipment <= mark && changes.generation() != 0) {
      shipUntil(() -> confirmedShipment > mark, /* needsAnswer= */ true);
    }
  }

  /** Sends changes, and asks the log even without any if its answer is needed. */
  private void shipUntil(BooleanSupplier isDone, boolean needsAnswer) throws LedgerException {
    long endNanos = access.nanoClock().getAsLong() + WAIT_NANOS_MAX;
    try {
      while (!isDone.getAsBoolean()) {
        long leftNanos = endNanos - access.nanoClock().getAsLong();
        if (leftNanos <= 0) {
          throw new IOException("too few of the authorities' machines have answered in time");
        }
        shipOrWait(TimeUnit.NANOSECONDS.toMillis(leftNanos) + 1, needsAnswer);
      }
    } catch (IOException e) {
      hasFailed = true;
      throw new LedgerException(
          "the ledger cannot be replicated: "
              + FailureText.describe(e)
              + ". A change that was being made may still take effect",
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new LedgerException("the gateway is stopping", e);
    }
  }

  private void shipOrWait(long millisMax, boolean needsAnswer)
      throws IOException, LedgerException, InterruptedException {
    CompletableFuture<Boolean> own = new CompletableFuture<>();
    CompletableFuture<Boolean> other = shipment.compareAndExchange(null, own);
    if (other != null) {
      access.waiting().await(other, millisMax);
      return;
    }
    try {
      ship(needsAnswer);
      hasFailed = false;
      refusal = null;
    } finally {
      shipment.set(null);
      own.complete(true);
    }
  }

  private void ship(boolean needsAnswer) throws IOException, LedgerException {
    long number = shipments.incrementAndGet();
    long generation = changes.generation();
    List<Change> pending = changes.from(acknowledged);
    if (pending.isEmpty()) {
      throw refuse(WriterRefusal.OUTDATED);
    }
    LogPosition previous = pending.getFirst().position();
    LogPosition next = pending.getLast().position();
    if (pending.size() == 1) {
      acknowledged = previous.change();
      if (needsAnswer && isCurrent(access.log().submit(new LogCommand.Read()), generation)) {
        confirmedShipment = number;
      }
      return;
    }
    Upload upload = new Upload(access, null);
    pending
        .subList(1, pending.size())
        .forEach(each -> upload.add(each.position().change() + " " + each.line()));
    long id = access.newId();
    LogState state =
        upload.send(
            generation,
            id,
            /* attemptsMax= */ 1,
            (parts, payload) ->
                new LogCommand.Append(generation, id, parts, previous, next, payload));
    lastState = state;
    if (!isCurrent(state, generation)) {
      return;
    }
    confirmedShipment = number;
    if (state.tail().equals(next)
        || (state.tail().change() > previous.change() && changes.has(state.tail()))) {
      acknowledged = state.tail().change();
    } else if (changes.oldest() <= previous.change()) {
      // Otherwise another process has sent and deleted these changes meanwhile.
      throw refuse(WriterRefusal.OUTDATED);
    }
  }

  /** Returns false if a gateway has just started on this same ledger, and stored its generation. */
  private boolean isCurrent(LogState state, long generation) throws IOException, LedgerException {
    if (!state.isCurrent(generation) && changes.generation() == generation) {
      WriterRefusal other = state.isBegun() ? WriterRefusal.SUPERSEDED : WriterRefusal.LOG_LOST;
      throw refuse(state.isClosed() ? WriterRefusal.CLOSED : other);
    }
    return state.isCurrent(generation);
  }

  private IOException refuse(WriterRefusal reason) {
    refusal = reason;
    return new WriterRefusal.RefusedException(reason);
  }
}

package io.meshpay.gateway.replication;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.RowCodec;
import io.meshpay.gateway.ledger.SiteFileTable;
import io.meshpay.gateway.ledger.TransactionRunner;
import io.meshpay.gateway.replication.LedgerLog.Entry;
import io.meshpay.gateway.replication.LogCommand.Append;
import io.meshpay.gateway.replication.LogCommand.Part;
import io.meshpay.gateway.replication.LogCommand.Snapshot;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Fills an empty ledger from a complete log that nobody writes.
 *
 * <p>The changes that were appended while the snapshot was being sent are spooled until it is
 * whole. Every payload is authenticated, and every append must continue the one before it.
 */
final class LogReplay {
  private final LogAccess access;
  private final LogState state;
  private final TransactionRunner ledger;
  private final RowCodec rows;
  private final Spool spool;

  /**
   * The parts of appends that have not ended yet and of abandoned snapshots, by upload and number.
   */
  private final Map<List<Long>, Spool.Piece> parts = new HashMap<>();

  private final Queue<Spool.Piece> appends = new ArrayDeque<>();
  private int snapshotParts;

  /** The newest position that an authenticated command has named. */
  private LogPosition tail = LogPosition.NONE;

  /** The newest change that the ledger has; null until the snapshot is whole. */
  private @Nullable Long change;

  LogReplay(LogAccess access, LogState state, TransactionRunner ledger, Spool spool)
      throws LedgerException {
    this.spool = spool;
    this.access = access;
    this.state = state;
    this.ledger = ledger;
    rows = ledger.read(RowCodec::of);
  }

  void run() throws IOException, LedgerException {
    new SiteFileTable(ledger).clearCreditIds();
    long index = state.base().index();
    while (index < state.index()) {
      long after = index;
      List<Entry> page =
          access.retry(LogAccess.TRANSFER_ATTEMPTS_MAX, log -> log.entriesAfter(after)).stream()
              .filter(each -> each.index() <= state.index())
              .toList();
      if (page.isEmpty()) {
        break;
      }
      index = page.getLast().index();
      var _ =
          ledger.atomically(() -> {
            for (Entry each : page) {
              take(each.command());
            }
            return page;
          });
    }
    require(change != null && change == tail.change() && tail.equals(state.tail()));
    ChangeTable changes = new ChangeTable(ledger);
    // A command may change the ledger before any gateway has started on it.
    changes.createTriggers(rows);
    changes.startAt(state.tail());
    changes.enter(state);
  }

  private void take(LogCommand command) throws IOException, LedgerException {
    switch (command) {
      case Part part when part.upload() == state.base().upload() -> {
        // A repeated command may be in the log twice.
        if (part.number() == snapshotParts) {
          write(access.cipher().open(part));
          snapshotParts++;
        }
      }
      case Part part ->
          parts.put(List.of(part.upload(), (long) part.number()), spool.add(part.toBytes()));
      case Append append ->
          appends.add(change == null ? spool.add(append.toBytes()) : append::toBytes);
      case Snapshot snapshot when snapshot.upload() == state.base().upload() -> {
        require(
            snapshot.parts() == snapshotParts && snapshot.schemaVersion() == rows.schemaVersion());
        write(access.cipher().open(snapshot));
        change = snapshot.change();
        tail = snapshot.start().tail();
      }
      default -> {}
    }
    while (change != null && !appends.isEmpty()) {
      change = apply((Append) LogCommand.fromBytes(appends.remove().read()), change);
    }
  }

  /** Returns the newest change afterwards. */
  private long apply(Append append, long known) throws IOException, LedgerException {
    require(append.previous().equals(tail));
    tail = append.next();
    // The parts of an append that the snapshot includes may precede it, and are then gone.
    for (long number = tail.change() <= known ? append.parts() : 0;
        number <= append.parts();
        number++) {
      Spool.Piece piece =
          number == append.parts()
              ? append::toBytes
              : parts.remove(List.of(append.upload(), number));
      require(piece != null);
      write(
          access.cipher().open(LogCommand.fromBytes(Objects.requireNonNull(piece).read())).stream()
              .map(line -> line.split(" ", 2))
              .filter(fields -> Long.parseLong(fields[0]) > known)
              .map(fields -> fields[1])
              .toList());
    }
    return Math.max(known, tail.change());
  }

  private void write(List<String> lines) throws LedgerException {
    var _ =
        ledger.commit(connection -> {
          for (String each : lines) {
            rows.apply(connection, each);
          }
          return lines;
        });
  }

  private static void require(boolean isWhole) throws IOException {
    if (!isWhole) {
      throw new IOException(
          "a witness has sent an incomplete log; restart the leading witness, and try again");
    }
  }
}

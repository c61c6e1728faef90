package io.meshpay.gateway.replication;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RowCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ledger of a running gateway that has a log, and its background work: beginning the log, a
 * heartbeat, and the snapshots that bound the log's length. One thread runs the rounds.
 */
public final class ReplicatedLedger {
  /** The pause between two rounds, and so the longest that a replaced gateway keeps running. */
  public static final long ROUND_MILLIS = 5_000;

  /** A snapshot is due once the log has grown by this much, and by the size of the last one. */
  private static final long GROWTH_BYTES_MIN = 32 << 20;

  /** It is also due after this many entries, each of which takes room on a witness's heap. */
  private static final int ENTRIES_MAX = 100_000;

  private static final Logger LOG = LoggerFactory.getLogger(ReplicatedLedger.class);

  private final LogWriter writer;
  private final LogAccess access;
  private final ChangeTable changes;
  private final LogShipper shipper;
  private final PrimaryLedger ledger;
  private final RowCodec rows;

  private long heartbeatChange;

  /**
   * Makes a ledger ready for use, after {@link LogWriter#start}.
   *
   * @param plain has no barrier
   */
  public ReplicatedLedger(LogWriter writer, PrimaryLedger plain)
      throws IOException, LedgerException {
    this.writer = writer;

    access = writer.access();
    changes = new ChangeTable(plain.transactions());
    shipper = new LogShipper(changes, access);
    ledger = plain.behind(shipper);
    rows = plain.transactions().read(RowCodec::of);
    if (changes.generation() == 0) {
      try {
        var _ = begin();
      } catch (LogUnavailableException e) {
        LOG.warn("the ledger has no copies yet: {}", e.getMessage());
      }
      return;
    }
    // Afterwards no older copy of the ledger has the tail, so none can send what it never sent.
    heartbeat();
    LogState state = writer.read();
    if (state.isComplete() && state.base().schemaVersion() != rows.schemaVersion()) {
      snapshot();
    }
    // A migrated ledger refuses changes until here, when the log has its new schema.
    changes.createTriggers(rows);
  }

  /** Returns the ledger, whose reads and commits return only what the log has. */
  public PrimaryLedger ledger() {
    return ledger;
  }

  /** Returns the newest change that the log is known to have; 0 if there is no log yet. */
  public long acknowledged() {
    return shipper.acknowledged();
  }

  /**
   * Does the work that is due.
   *
   * @throws WriterRefusal.RefusedException if the gateway must stop
   */
  public void runRound() throws IOException, LedgerException {
    try {
      work();
    } catch (LedgerException e) {
      if (shipper.refusal() == null) {
        throw e;
      }
    }
    WriterRefusal refusal = shipper.refusal();
    if (refusal != null) {
      throw new WriterRefusal.RefusedException(refusal);
    }
  }

  private void work() throws IOException, LedgerException {
    if (!changes.ledger().read(rows::fits)) {
      throw new WriterRefusal.RefusedException(WriterRefusal.MIGRATED);
    }
    if (changes.generation() == 0 && !begin()) {
      return;
    }
    if (shipper.acknowledged() == heartbeatChange) {
      heartbeat();
    }
    heartbeatChange = shipper.acknowledged();
    LogState state = shipper.lastState();
    LogState.Base base = state.base();
    if (!state.isComplete()
        || state.entriesSinceBase() > ENTRIES_MAX
        || state.bytes() - base.endBytes()
            > Math.max(GROWTH_BYTES_MIN, base.endBytes() - base.startBytes())) {
      snapshot();
    }
  }

  private void heartbeat() throws LedgerException {
    new ChangeTable(ledger.transactions()).touch();
  }

  /**
   * Starts to send changes, if the log can be reached. The snapshot follows, so a complete log
   * never lacks a change that a caller was told of.
   */
  private boolean begin() throws IOException, LedgerException {
    if (!writer.seesLog()) {
      return false;
    }
    LogState state = writer.read();
    writer.requireOwn(state);
    if (state.isComplete()) {
      throw new WriterRefusal.RefusedException(WriterRefusal.OUTDATED);
    }
    if (writer.disk().writer() == 0) {
      writer.disk().storeWriter(access.newId());
    }
    LogPosition origin = new LogPosition(1, access.newId());
    LogState opened = writer.open(state, writer.disk().writer(), origin);
    var _ =
        changes
            .ledger()
            .atomically(() -> {
              changes.createTriggers(rows);
              changes.startAt(origin);
              changes.enter(opened);
              return origin;
            });
    heartbeat();
    LOG.info("the ledger is being copied to the authorities' machines");
    return true;
  }

  /** Sends all rows, after which the log drops its earlier entries. Changes go on meanwhile. */
  public void snapshot() throws IOException, LedgerException {
    // Sending while reading would let SQLite's WAL grow for as long as the transfer takes.
    try (Spool spool = new Spool(writer.disk().spoolDirectory())) {
      sendRows(new Upload(access, spool));
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private void sendRows(Upload upload) throws IOException, LedgerException {
    long generation = changes.generation();
    LogState start = writer.read();
    long change =
        writer
            .disk()
            .readConsistently(connection -> {
              long newest = ChangeTable.newest(connection);
              rows.dump(connection, upload::add);
              return newest;
            });
    shipper.await(change);
    long id = access.newId();
    var _ =
        upload.send(
            generation,
            id,
            LogAccess.TRANSFER_ATTEMPTS_MAX,
            (parts, payload) ->
                new LogCommand.Snapshot(
                    generation, id, parts, rows.schemaVersion(), change, start, payload));
    // This fails if the snapshot was refused, and otherwise tells the shipper of it.
    heartbeat();
  }
}

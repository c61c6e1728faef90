package io.meshpay.gateway.replication;

import io.meshpay.gateway.ledger.CommitBarrier;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RowCodec;
import io.meshpay.gateway.replication.WriterRefusal.RefusedException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this machine may write a site's ledger, and makes its copy current first.
 *
 * <ul>
 *   <li>Only the installation that has opened the log's generation may open the next. Another one
 *       must {@linkplain #takeOver take over}, which is an operator's decision.
 *   <li>Every start of a gateway opens a generation. Of two machines with the same disk, only the
 *       one that started last can therefore write.
 *   <li>A ledger that has the log's tail is current, and its further changes are sent. Any other is
 *       replaced from the log, and nobody has been told of what it had beyond that.
 *   <li>Silence does not show that there is no log. A ledger that has never been replicated works
 *       alone, and a backup is restored, only if the log is {@link LogPresence#ABSENT}.
 * </ul>
 */
public record LogWriter(LedgerDisk disk, LogAccess access) {
  /** What a restore says after it has taken over, and has found nothing more on the mesh. */
  public static final String TAKEN_OVER =
      "This machine has the whole ledger, and no other desk machine can pay. This restore has lost nothing, and has put nothing on hold.";

  private static final Logger LOG = LoggerFactory.getLogger(LogWriter.class);

  /** More than two of the pauses between the heartbeats of a running gateway. */
  private static final long SILENCE_MILLIS = 5 * ReplicatedLedger.ROUND_MILLIS / 2;

  /**
   * Prepares the start of a gateway. Nothing in this process may have the ledger open.
   *
   * @return false if the ledger is not replicated yet
   * @throws IOException if the log refuses this machine, or cannot be reached now
   */
  public boolean start() throws IOException, LedgerException {
    LogState opened;
    try (PrimaryLedger ledger = disk.openIfIntact()) {
      ChangeTable changes = ledger == null ? null : new ChangeTable(ledger.transactions());
      boolean isReplicated = changes != null && changes.generation() != 0;
      LogState state = readIfNeeded(changes);
      if (state == null) {
        return false;
      }
      requireOwn(state);
      if (!isReplicated && !state.isComplete()) {
        return false;
      }
      if (!isCurrent(changes, state)) {
        requireSilence(state);
      }
      opened = open(state, disk.writer(), LogPosition.NONE);
      if (adopt(changes, opened)) {
        return true;
      }
    }
    rebuild(opened);
    return true;
  }

  /**
   * Makes this machine the only one that can write, and gives it the whole ledger.
   *
   * @return false if there is no complete log; the caller must then restore a backup, and {@link
   *     #detach} it
   */
  public boolean takeOver() throws IOException, LedgerException {
    LogState opened;
    try (PrimaryLedger ledger = disk.openIfIntact()) {
      ChangeTable changes = ledger == null ? null : new ChangeTable(ledger.transactions());
      LogState state = readIfNeeded(changes);
      if (state == null) {
        return false;
      }
      if (state.isClosed()) {
        throw new RefusedException(WriterRefusal.CLOSED);
      }
      if (state.isComplete()) {
        var _ = isCurrent(changes, state); // A refusal must not stop the machine that writes.
      }
      // A new id, because a copy of this disk may have the old one.
      long writer = access.newId();
      disk.storeWriter(writer);
      opened = open(state, writer, LogPosition.NONE);
      if (!opened.isComplete() || adopt(changes, opened)) {
        return opened.isComplete();
      }
    }
    rebuild(opened);
    return true;
  }

  /** Makes a ledger independent of its log. It must be the only copy that is ever used again. */
  public static void detach(PrimaryLedger ledger) throws LedgerException {
    new ChangeTable(ledger.transactions()).clear();
  }

  /** Returns whether a ledger has a log, without which it must not be changed. */
  public static boolean isReplicated(PrimaryLedger ledger) throws LedgerException {
    return new ChangeTable(ledger.transactions()).generation() != 0;
  }

  /**
   * Returns the barrier for a command, which may run beside the gateway.
   *
   * @throws IOException unless the ledger is current, and this machine may write it
   */
  public CommitBarrier join(PrimaryLedger ledger) throws IOException, LedgerException {
    ChangeTable changes = new ChangeTable(ledger.transactions());
    var _ = requireCurrent(changes);
    return new LogShipper(changes, access);
  }

  /** Ends the log, so that no desk machine can pay again. It can be repeated. */
  public void close(PrimaryLedger ledger) throws IOException, LedgerException {
    ChangeTable changes = new ChangeTable(ledger.transactions());
    try {
      for (LogState state = requireCurrent(changes);
          state != null && changes.generation() != 0;
          state = requireCurrent(changes)) {
        var _ = access.log().submit(new LogCommand.Close(state.generation()));
      }
    } catch (RefusedException e) {
      LogState state = read();
      if (!state.isClosed() || state.writer() != disk.writer() || !changes.has(state.tail())) {
        throw e;
      }
    }
  }

  /**
   * Builds the ledger from the copy of a closed log. Like the closed machine's own, it cannot be
   * changed until the refund host {@linkplain #detach detaches} it.
   */
  public void rebuildFrom(Path closedLog) throws IOException, LedgerException {
    try (ClosedLog log = new ClosedLog(closedLog)) {
      LogWriter reader = new LogWriter(disk, LogAccess.of(log, access.presence(), access.cipher()));
      reader.rebuild(reader.read());
    }
  }

  /** Returns the log's state, or null if the ledger works without it. */
  private @Nullable LogState requireCurrent(ChangeTable changes)
      throws IOException, LedgerException {
    long oldest = changes.oldest();
    LogState state = readIfNeeded(changes);
    if (state == null) {
      return null;
    }
    requireOwn(state);
    long generation = changes.generation();
    if (generation == 0 && !state.isComplete()) {
      return state;
    }
    // A running gateway may have sent and deleted further changes since the log answered.
    long tail = state.tail().change();
    boolean hasTail = changes.has(state.tail()) || (oldest <= tail && tail < changes.oldest());
    if (generation != state.generation()
        || !hasTail
        || (state.isComplete()
            && state.base().schemaVersion()
                != changes.ledger().read(RowCodec::of).schemaVersion())) {
      throw new RefusedException(WriterRefusal.OUTDATED);
    }
    return state;
  }

  LogState read() throws IOException {
    return access.log().submit(new LogCommand.Read());
  }

  /** Returns null if nothing shows a log, and the machines' answers allow doing without one. */
  private @Nullable LogState readIfNeeded(@Nullable ChangeTable changes)
      throws IOException, LedgerException {
    boolean isKnown = (changes != null && changes.generation() != 0) || seesLog();
    return isKnown || access.presence().get() != LogPresence.ABSENT ? read() : null;
  }

  /**
   * Returns whether this machine or a witness has used the log, or a majority is ready for it.
   * Unlike a read, this does not wait for an election.
   */
  boolean seesLog() throws IOException {
    if (disk.writer() != 0) {
      return true;
    }
    List<LedgerLog.Copy> copies = access.log().copies();
    return copies.stream().anyMatch(each -> each.state() != null && each.state().isBegun())
        || 2 * copies.stream().filter(each -> each.problem().isEmpty()).count() > copies.size();
  }

  void requireOwn(LogState state) throws IOException {
    WriterRefusal refusal = state.refusalOf(disk.writer());
    if (refusal != null) {
      throw new RefusedException(refusal);
    }
  }

  /**
   * Returns false if the ledger must be rebuilt, and refuses if that would lose confirmed changes.
   */
  private static boolean isCurrent(@Nullable ChangeTable changes, LogState state)
      throws IOException, LedgerException {
    if (changes != null && changes.has(state.tail())) {
      return true;
    }
    if (!state.isComplete() || (changes != null && changes.isAheadOf(state))) {
      throw new RefusedException(WriterRefusal.LOG_LOST);
    }
    return false;
  }

  /** Safety does not depend on this. It only keeps two copies of a disk from taking turns. */
  private void requireSilence(LogState before) throws IOException {
    try {
      access.waiting().await(new CompletableFuture<>(), SILENCE_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the gateway is stopping");
    }
    if (!read().tail().equals(before.tail())) {
      throw new RefusedException(WriterRefusal.COPY_RUNNING);
    }
  }

  LogState open(LogState state, long writer, LogPosition origin) throws IOException {
    long generation = access.newId();
    LogState opened =
        access.log().submit(new LogCommand.Open(state.generation(), generation, writer, origin));
    if (opened.generation() != generation) {
      throw new RefusedException(
          opened.isClosed() ? WriterRefusal.CLOSED : WriterRefusal.SUPERSEDED);
    }
    return opened;
  }

  /** Moves a current ledger into the new generation. Returns false for any other ledger. */
  private static boolean adopt(@Nullable ChangeTable changes, LogState opened)
      throws IOException, LedgerException {
    boolean isCurrent = isCurrent(changes, opened);
    if (isCurrent) {
      Objects.requireNonNull(changes).enter(opened);
    }
    return isCurrent;
  }

  private void rebuild(LogState opened) throws IOException, LedgerException {
    LOG.warn(
        "the ledger on this machine is missing, corrupt or out of date; fetching it from the other machines");
    try (PrimaryLedger draft = disk.openDraft(opened.base().schemaVersion());
        Spool spool = new Spool(disk.spoolDirectory())) {
      new LogReplay(access, opened, draft.transactions(), spool).run();
    }
    disk.publishDraft();
  }
}

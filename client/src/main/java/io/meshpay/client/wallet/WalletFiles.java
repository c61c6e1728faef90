package io.meshpay.client.wallet;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Crash-safe persistence of a wallet's document (the JSON wallet file) and its history. The
 * document is replaced atomically: write a temporary file, fsync, rename, fsync the directory.
 * History entries are fsynced before the document that refers to them, and {@link #open} recovers
 * any entries that a crash left at the end of the history.
 *
 * <p>After a failed write, no further writes are allowed, because the state on disk is unknown.
 * Reading the data back proves nothing: Linux marks a page as clean after a failed writeback, and
 * the next fsync succeeds without writing that page (Rebello et al., Can Applications Recover from
 * fsync Failures?, USENIX ATC 2020). Opening a wallet therefore rewrites any data that the wallet
 * relies on, unless a later write has confirmed that the data is durable.
 */
final class WalletFiles implements AutoCloseable {
  /**
   * A longer history (about 100,000 payments) is not checked on opening, so that payments stay
   * fast. Listing the history still reports corruption.
   */
  private static final long CHECKED_BYTES_MAX = 64 << 20;

  private final WalletStorage storage;
  private WalletDocument document;
  private long historyEnd;
  private long sentInTail = -1;
  private boolean hasFailed;
  private @Nullable String notice;

  private WalletFiles(WalletStorage storage, WalletDocument document) {
    this.storage = storage;
    this.document = document;
  }

  /** Locks a wallet and recovers from any earlier crash. */
  static WalletFiles open(WalletStorage storage) throws IOException, WalletException {
    try {
      // Read before locking, so that a wrong path does not leave a history file behind.
      read(storage);
      storage.lock();
      WalletFiles files = new WalletFiles(storage, read(storage));
      files.findHistoryEnd();
      files.detectLoss();
      if (files.document.pending() != null || files.document.thaw() != null) {
        // The order is about to be sent, so its sequence number must be durable.
        files.replace(files.document);
      }
      return files;
    } catch (IOException | WalletException | RuntimeException e) {
      storage.close();
      throw e;
    }
  }

  /** Reads the wallet document. */
  static WalletDocument read(WalletStorage storage) throws IOException, WalletException {
    try {
      return WalletDocument.parse(storage.read());
    } catch (WalletException e) {
      String message = e.getMessage();
      boolean isNamed = message != null && message.contains(storage.name());
      throw isNamed
          ? e
          : new WalletException(e.reason(), storage.name() + " cannot be used: " + message, e);
    }
  }

  /** Atomically and durably replaces the document in a locked storage. */
  static void write(WalletStorage storage, WalletDocument next) throws IOException {
    storage.writeNext(next.toBytes());
    storage.syncNext();
    storage.replaceWithNext();
    storage.syncDirectory();
  }

  private void findHistoryEnd() throws IOException, WalletException {
    long known = document.historyBytes();
    long bytes = storage.historyBytes();
    boolean isShort = bytes < known;
    long durableBytes = Math.min(known, bytes);
    History durable = new History(storage, document.account(), durableBytes);
    durable.requireOwn(); // Before anything is cut off.
    HistoryScanner scan =
        isShort || durableBytes == 0
            ? durable.scan()
            : new HistoryScanner(storage, durableBytes, durableBytes);
    while (scan.next()) {
      if (HistoryFormat.entry(scan.kind(), scan.buffer(), scan.offset(), scan.length())
              instanceof HistoryEntry.Sent sent
          // An earlier release may have appended to another wallet's file.
          && sent.certificate().order().payer().equals(document.account())) {
        sentInTail = Math.max(sentInTail, sent.certificate().order().sequenceNumber());
      }
      if (scan.position() >= durableBytes) {
        storage.rewriteHistory(scan.position(), scan.bytes());
      }
    }
    // A file too short to hold the magic string is started afresh.
    historyEnd = scan.end() < History.MAGIC.length() ? 0 : scan.end();
    if (bytes > historyEnd) {
      storage.cutHistory(historyEnd);
    }
    if (historyEnd > durableBytes) {
      if (durableBytes == 0) {
        storage.rewriteHistory(0, HistoryFormat.magic());
      }
      storage.syncHistory();
    }
  }

  /** Detects new corruption in the history, and prepares a one-time warning. */
  private void detectLoss() throws IOException, WalletException {
    long lostEnd = Math.max(0, document.historyBytes() - historyEnd);
    HistoryLoss loss = document.loss();
    long damaged = historyEnd > CHECKED_BYTES_MAX ? loss.reportedBytes() : history().damagedBytes();
    if (lostEnd > 0 || damaged > loss.reportedBytes()) {
      notice =
          ("%d bytes of the history of %s cannot be read. Payments may be missing, and a"
                  + " receipt that was already used may be accepted again")
              .formatted(lostEnd + damaged, storage.name());
    }
    if (lostEnd > 0 || damaged != loss.reportedBytes()) {
      replace(
          document
              .withHistoryBytes(Math.min(document.historyBytes(), historyEnd))
              .withLoss(new HistoryLoss(damaged, Math.min(loss.restoredBytes(), damaged))));
    }
  }

  /** Records that an authority has supplied what it had for all unreadable bytes. */
  void noteRestored() throws IOException, WalletException {
    long damaged = history().damagedBytes();
    if (damaged != document.loss().restoredBytes()) {
      replace(document.withLoss(new HistoryLoss(damaged, damaged)));
    }
  }

  /** Returns a one-time warning for the owner, or null if there is none. */
  @Nullable String notice() {
    return notice;
  }

  String name() {
    return storage.name();
  }

  WalletDocument document() {
    return document;
  }

  WalletView view() {
    return new WalletView(storage, document);
  }

  History history() {
    return new History(storage, document.account(), historyEnd);
  }

  /**
   * Returns the highest sequence number of a sent certificate found, on opening, beyond the history
   * length in the document; -1 if there was none.
   */
  long sentInTail() {
    return sentInTail;
  }

  /** Appends entries to the history, and then writes the next document, which refers to them. */
  void append(List<byte[]> entries, WalletDocument next) throws IOException {
    if (!entries.isEmpty()) {
      append(entries);
    }
    replace(next.withHistoryBytes(historyEnd));
  }

  private void append(List<byte[]> entries) throws IOException {
    requireNoFailedWrite();
    hasFailed = true;
    if (historyEnd == 0) {
      storage.appendHistory(HistoryFormat.magic());
      historyEnd += History.MAGIC.length();
    }
    for (byte[] entry : entries) {
      storage.appendHistory(entry);
      historyEnd += entry.length;
    }
    storage.syncHistory();
    hasFailed = false;
  }

  /** Atomically replaces the document. */
  void replace(WalletDocument next) throws IOException {
    requireNoFailedWrite();
    hasFailed = true;
    write(storage, next);
    document = next;
    hasFailed = false;
  }

  private void requireNoFailedWrite() throws IOException {
    if (hasFailed) {
      throw new IOException("an earlier write to " + storage.name() + " failed; reopen the wallet");
    }
  }

  @Override
  public void close() throws IOException {
    storage.close();
  }
}

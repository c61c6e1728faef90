package io.meshpay.state.snapshot;

import io.meshpay.protocol.value.Digest;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.StateDigest;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.StoreCopy;
import io.meshpay.state.store.WriteBackAccountStore;
import java.io.IOException;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The state of a running ledger at one journal position, on its way into a snapshot file. A ledger
 * derives everything else from its store when it is opened, so a {@link StoreCopy} is all that a
 * snapshot needs.
 */
public final class LedgerCopy {
  private final Snapshot snapshot;
  private final StoreCopy entries;
  private volatile @Nullable RuntimeException scanFailure;

  /** Sets the pace of a copy. */
  @FunctionalInterface
  public interface Pacer {
    /** Has the ledger's thread call {@link #scan}, and pauses briefly. */
    void advance() throws IOException;
  }

  /**
   * Starts a copy at the ledger's position. Call it on the ledger's thread, between two changes.
   *
   * @param bufferEntries see {@link WriteBackAccountStore#startCopy}
   */
  public LedgerCopy(Ledger ledger, WriteBackAccountStore store, int bufferEntries) {
    UnsafeBuffer digest = new UnsafeBuffer(new byte[Digest.BYTES]);
    ledger.copyStateDigest(digest, 0);
    snapshot = new Snapshot(ledger.journalPosition(), store.entries(), Digest.read(digest, 0));
    entries = store.startCopy(bufferEntries);
  }

  public long position() {
    return snapshot.position();
  }

  /** See {@link StoreCopy#scan}. A failure is reported by {@link #write}. */
  public void scan(int entriesMax) {
    try {
      entries.scan(entriesMax);
    } catch (RuntimeException e) {
      scanFailure = e;
      abort();
    }
  }

  /** Frees the ledger from copying. Thread-safe. */
  public void abort() {
    entries.abort();
  }

  /**
   * Writes the snapshot, once. The journal must be durable up to {@link #position}, and must hold
   * the very changes that the ledger has applied up to there.
   *
   * @throws LedgerCorruptException if an entry cannot be read, or if the entries do not match the
   *     checksum and the state digest that the ledger had
   * @throws IOException also if the copy was aborted; in either case no snapshot is created
   */
  public Snapshot write(SnapshotStore snapshots, Pacer pacer) throws IOException {
    try {
      return snapshots.write(snapshot, file -> transfer(file, pacer));
    } finally {
      abort();
    }
  }

  private void transfer(AccountStore.Visitor file, Pacer pacer) throws IOException {
    StateDigest digest = new StateDigest();
    AccountStore.Visitor both =
        (account, offset, slot, record) -> {
          digest.addEntry(account, offset, slot, record);
          file.entry(account, offset, slot, record);
        };
    while (!entries.drain(both)) {
      if (entries.isAborted()) {
        if (scanFailure != null) {
          throw new LedgerCorruptException(position(), scanFailure);
        }
        throw new IOException("accounts changed faster than the disk could store their copies");
      }
      pacer.advance();
    }
    if (!digest.value().equals(snapshot.stateDigest()) || !entries.matchesChecksum()) {
      throw new LedgerCorruptException(position(), null);
    }
  }
}

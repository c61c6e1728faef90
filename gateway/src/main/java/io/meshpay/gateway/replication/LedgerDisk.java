package io.meshpay.gateway.replication;

import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.TransactionRunner;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** One machine's copy of a replicated ledger. The ledgers that it opens have no barrier. */
public interface LedgerDisk {
  /** Opens the ledger; null if it is missing or corrupt. */
  @Nullable PrimaryLedger openIfIntact() throws IOException, LedgerException;

  /** Opens an empty ledger beside the other, instead of any earlier draft. */
  PrimaryLedger openDraft(int schemaVersion) throws IOException, LedgerException;

  /** Atomically replaces the ledger with the draft. Neither is open. */
  void publishDraft() throws IOException, LedgerException;

  /** Reads the ledger as of one moment, without holding up its other users. */
  <T> T readConsistently(TransactionRunner.Work<T> work) throws LedgerException;

  /** Returns a directory with room for a snapshot. */
  Path spoolDirectory();

  /** Returns this installation's id, which no backup has; 0 if it has none. */
  long writer() throws IOException;

  /** Durably stores this installation's id. */
  void storeWriter(long id) throws IOException;
}

package io.meshpay.pipeline;

import io.meshpay.pipeline.commit.CommitPort;
import io.meshpay.pipeline.commit.LocalCommit;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.rules.AccountView;
import io.meshpay.state.rules.Ledger;

/**
 * The mutable state that a pipeline operates on.
 *
 * @param ledger the account state, which must be at the same position as the journal; once passed
 *     in, it is confined to one thread
 * @param journal the write-ahead journal; the caller remains responsible for closing it
 * @param view a reusable account view, created for the ledger's tokens
 * @param port commits changes to the journal
 */
public record PipelineState(Ledger ledger, Journal journal, AccountView view, CommitPort port) {
  /** Creates the state of a single machine. */
  public PipelineState(Ledger ledger, Journal journal, AccountView view) {
    this(ledger, journal, view, new LocalCommit(journal));
  }

  public PipelineState {
    if (journal.position() != ledger.journalPosition()) {
      throw new IllegalArgumentException(
          "position mismatch: the journal is at "
              + journal.position()
              + ", the ledger at "
              + ledger.journalPosition());
    }
  }
}

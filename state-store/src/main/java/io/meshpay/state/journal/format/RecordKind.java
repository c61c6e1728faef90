package io.meshpay.state.journal.format;

import org.jspecify.annotations.Nullable;

/** The types of journal record. The number is stored in the journal and in its Merkle leaves. */
public enum RecordKind {
  /** Starts a commit group; not a state change. */
  GROUP(1),
  /** Ends a segment; not a state change. */
  END(2),
  /** A vote for an order. */
  VOTE(3),
  /** The execution of a certificate. */
  EXECUTION(4),
  /** The settlement or voiding of a withdrawal. */
  SETTLEMENT(5),
  /** The postings of another shard's change. */
  CREDIT(6);

  private static final RecordKind[] KINDS = values();

  private final int number;

  RecordKind(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }

  /** Returns whether the record is a ledger change with its own position. */
  public boolean isChange() {
    return this != GROUP && this != END;
  }

  static @Nullable RecordKind of(int number) {
    return number >= 1 && number <= KINDS.length ? KINDS[number - 1] : null;
  }
}

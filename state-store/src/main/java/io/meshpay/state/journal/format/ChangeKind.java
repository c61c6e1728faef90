package io.meshpay.state.journal.format;

/** The kinds of state change that the journal records. */
public enum ChangeKind {
  /** A vote for an order. */
  VOTE(RecordKind.VOTE),
  /** The execution of a certificate. */
  EXECUTION(RecordKind.EXECUTION),
  /** The settlement or voiding of a withdrawal by a gateway's receipt. */
  SETTLEMENT(RecordKind.SETTLEMENT),
  /** A payment from another shard of the same authority. */
  CREDIT(RecordKind.CREDIT);

  private final RecordKind record;

  ChangeKind(RecordKind record) {
    this.record = record;
  }

  /** Returns the corresponding record kind. */
  public RecordKind record() {
    return record;
  }
}

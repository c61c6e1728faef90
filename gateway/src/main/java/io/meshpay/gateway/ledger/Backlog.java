package io.meshpay.gateway.ledger;

/**
 * What waits in the books. Each time is that of the oldest entry, in milliseconds since 1970; 0 if
 * there is none.
 *
 * @param owed credits that aren't paid out
 * @param payable withdrawals whose recipients haven't got their money
 * @param untold withdrawals of whose end no quorum of authorities is known to have heard
 * @param held withdrawals that may have been paid before a restore or from another ledger
 * @param contradicted withdrawals for which the authorities have seen a different receipt
 */
public record Backlog(
    Entries owed, Entries payable, Entries untold, Entries held, Entries contradicted) {
  public static final Backlog NONE =
      new Backlog(Entries.NONE, Entries.NONE, Entries.NONE, Entries.NONE, Entries.NONE);

  /** Of one kind. */
  public record Entries(long count, long sinceMillis) {
    static final Entries NONE = new Entries(0, 0);
  }
}

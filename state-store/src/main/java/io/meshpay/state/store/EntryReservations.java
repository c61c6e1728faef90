package io.meshpay.state.store;

/**
 * Reserves account store capacity at voting time, so that an execution never fails because the
 * store is full.
 *
 * <p>A store entry is a pair of account and token. A vote for an order whose recipient has no entry
 * in its token <i>reserves</i> an entry until the sender's pending order ends. Such a vote is cast
 * only while entries + reservations &lt; {@link AccountStore#entriesMax()}. A capacity of twice
 * entriesMax then suffices at every honest authority, even one that lags or executes certificates
 * that it did not vote for:
 *
 * <ol>
 *   <li>Take a pair e that is not in genesis, and the first certificate that ever pays to it. (A
 *       sender's pair needs no separate argument: either honest voters saw funds in it, or it
 *       belongs to an issuer and exists from genesis.)
 *   <li>When an honest authority voted for that certificate's order, no certificate paid to e, so e
 *       was not in its store and the vote reserved an entry. No other certificate exists for that
 *       sequence number, so if the reservation ended, it ended by creating e. Hence each honest
 *       authority casts at most (entriesMax − genesis entries) votes for such first certificates.
 *   <li>With total voting power W, Byzantine power F &lt; W/3 and quorum Q &gt; 2W/3, each of these
 *       certificates has honest power of at least Q − F. So the number of such pairs times (Q − F)
 *       is at most (entriesMax − genesis entries) times (W − F), and (W − F) / (Q − F) &lt; 2.
 * </ol>
 *
 * <p>A vote for a withdrawal creates that withdrawal's entries immediately, so the same bound
 * holds. A vote for a thaw creates its own entries immediately and reserves one for each new
 * recipient. Carried orders reserve without a limit, because they may already have a certificate.
 *
 * <p>Anyone with one cent can create accounts. In a committee with gateways, ordinary transfers
 * therefore stop creating entries at 80% of entriesMax and gateway credits at 90%, which leaves
 * capacity for withdrawals.
 *
 * <p>The bound requires the same entriesMax at every authority, or a capacity of twice the largest.
 * Reservations overcount: two payers may each reserve the same new pair. An attacker can hold one
 * reservation per account indefinitely, at the cost of freezing those accounts.
 */
public final class EntryReservations {
  private final AccountStore store;
  private final long creditLimit;
  private final long transferLimit;
  private long reserved;

  /**
   * @param hasGateways whether capacity is set aside for credits and withdrawals
   */
  public EntryReservations(AccountStore store, boolean hasGateways) {
    this.store = store;
    long tenth = hasGateways ? store.entriesMax() / 10 : 0;
    creditLimit = store.entriesMax() - tenth;
    transferLimit = creditLimit - tenth;
  }

  /** Returns whether a transfer may reserve an entry for its recipient. */
  public boolean hasRoomForTransfer(boolean isFromGateway) {
    return hasRoomFor(1, isFromGateway);
  }

  /** Returns whether a transfer or a thaw may create or reserve this many entries. */
  public boolean hasRoomFor(int entries, boolean isFromGateway) {
    return store.entries() + reserved + entries <= (isFromGateway ? creditLimit : transferLimit);
  }

  /** Returns whether only the capacity set aside for credits and withdrawals remains. */
  public boolean isInReserve() {
    return !hasRoomForTransfer(false);
  }

  /** Returns whether a withdrawal may create this many entries. */
  public boolean hasCapacityForWithdrawal(int entries) {
    return store.entries() + reserved + entries <= store.entriesMax();
  }

  /**
   * Returns the used fraction of the capacity for ordinary transfers. At 1 or above, they cannot
   * create entries.
   */
  public double usage() {
    return (double) (store.entries() + reserved) / transferLimit;
  }

  /** Returns whether genesis may create another entry. */
  public boolean hasFreeEntry() {
    return store.entries() + reserved < store.entriesMax();
  }

  public void reserve(int entries) {
    reserved += entries;
  }

  public void release(int entries) {
    if (reserved < entries) {
      throw new IllegalStateException("fewer than " + entries + " entries are reserved");
    }
    reserved -= entries;
  }

  public long reserved() {
    return reserved;
  }
}

package io.meshpay.state.store;

/**
 * Sees to it that an execution never fails for want of room: the votes that would need it are
 * refused early.
 *
 * <p>An entry of the store is a pair of account and token. A vote for an order whose recipient has
 * no entry in its token <i>reserves</i> one; the reservation ends when the sender's pending order
 * does. Such a vote is given only while entries + reservations &lt; {@link
 * AccountStore#entriesMax()}. Then twice entriesMax is room enough at every honest authority, also
 * at one that lags behind or executes certificates that it didn't vote for itself:
 *
 * <ol>
 *   <li>Take a pair e that isn't of genesis, and the first certificate ever that pays to it. (A
 *       sender's pair needs none of its own: honest voters saw money in it, or it is an issuer's,
 *       and all of those are there from genesis on.)
 *   <li>When an honest authority voted for that certificate's order, no certificate paid to e, so e
 *       wasn't in its store and its vote reserved an entry. No other certificate exists for that
 *       sequence number, so if the reservation ended, it ended by creating e. Hence of each honest
 *       authority's votes at most entriesMax, less genesis, are for these first certificates.
 *   <li>With voting power W, of which F &lt; W/3 Byzantine, and quorum Q &gt; 2W/3, each of these
 *       certificates has honest power of at least Q − F. So the number of such e, times (Q − F), is
 *       at most entriesMax, less genesis, times (W − F); and (W − F) / (Q − F) &lt; 2.
 * </ol>
 *
 * <p>A vote for a withdrawal creates that withdrawal's entries at once, so the same bound holds.
 *
 * <p>Anyone with one cent can create accounts. In a committee with gateways, ordinary transfers
 * therefore stop creating entries at 80% of entriesMax and gateway credits at 90%, which leaves
 * room for withdrawals.
 *
 * <p>This wants the same entriesMax at every authority of a committee, or room for twice the
 * largest. Reservations overcount: two payers may each reserve the same new pair. Someone with many
 * accounts may hold as many reservations for ever, at the price of freezing those accounts.
 */
public final class EntryReservations {
  private final AccountStore store;
  private final long creditLimit;
  private final long transferLimit;
  private long reserved;

  /**
   * @param hasGateways whether room is kept for credits and withdrawals
   */
  public EntryReservations(AccountStore store, boolean hasGateways) {
    this.store = store;
    long tenth = hasGateways ? store.entriesMax() / 10 : 0;
    creditLimit = store.entriesMax() - tenth;
    transferLimit = creditLimit - tenth;
  }

  /** Whether a transfer may reserve an entry for its recipient. */
  public boolean hasRoomForTransfer(boolean isFromGateway) {
    return store.entries() + reserved < (isFromGateway ? creditLimit : transferLimit);
  }

  /** Whether only the room that is kept for credits and withdrawals is left. */
  public boolean isInReserve() {
    return !hasRoomForTransfer(false);
  }

  /** Whether a withdrawal may create so many entries. */
  public boolean hasRoomForWithdrawal(int entries) {
    return store.entries() + reserved + entries <= store.entriesMax();
  }

  /** The used fraction of the room for ordinary transfers; from 1 on they create no entries. */
  public double usage() {
    return (double) (store.entries() + reserved) / transferLimit;
  }

  /** Whether genesis may create one more entry. */
  public boolean isLeft() {
    return store.entries() + reserved < store.entriesMax();
  }

  public void reserve() {
    reserved++;
  }

  public void release() {
    if (reserved == 0) {
      throw new IllegalStateException("no entry is reserved");
    }
    reserved--;
  }

  public long reserved() {
    return reserved;
  }
}

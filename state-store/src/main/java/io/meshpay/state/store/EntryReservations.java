package io.meshpay.state.store;

import java.util.function.LongSupplier;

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
 *
 * <h2>Shards</h2>
 *
 * <p>Keys can be ground into one shard, and other members can form a quorum, so each of the S
 * shards has a store of the full capacity. The proof needs only the last claim of step 2, for the
 * authority as a whole. Each shard's accounts therefore get a <i>share</i> of (entriesMax − the
 * authority's genesis entries) / S such votes. Let a shard's <i>growth</i> be the entries that it
 * has created or reserved since genesis, and the <i>window</i> w a constant.
 *
 * <ul>
 *   <li>Any vote that may create an entry in shard d needs growth + (S − 1) w &le; share. Shard d
 *       knows its growth. Another shard uses a report of d's committed state, however old.
 *   <li>The other shard also needs at most w <i>unreported</i> payees in d, this vote included:
 *       those of its pending votes, and those of its postings that d had not applied at the report.
 *   <li>A vote needs neither if its pair is in genesis or a certificate has paid it, because it is
 *       then not for a first certificate.
 *   <li>Nor does it if d has durably reserved an entry for exactly that pair. Shard d does so when
 *       another shard asks, under the same condition as for its own votes. The pair counts in its
 *       growth from then on, and has at most one first certificate.
 * </ul>
 *
 * <p>Take the latest state of d on which any such vote relied. Each of d's own votes for a first
 * certificate counts in that growth. So does each vote of another shard, unless it relied on the
 * window and was unreported at that shard's last such vote, which used this state or an earlier
 * one. The votes thus number at most growth + (S − 1) w, which is at most the share. Both counts of
 * postings are in the stores, so a restart or failover loses only reports, which refuses more votes
 * and never fewer.
 *
 * <p>The windows take up to an eighth of each share, and the last eighth of each is kept for
 * gateways. They only save a round trip: if abandoned votes fill one, each new payee is reserved
 * first. A reservation names its pair because it must not end before that entry appears. A mere
 * count would either end too early, or remain beside the entries and use up the capacity for
 * withdrawals.
 */
public final class EntryReservations {
  private static final int WINDOWS_PER_SHARE = 8;
  private static final int GATEWAY_PARTS_PER_WINDOW = 8;

  /** Enough for any thaw, beside the part for gateways. */
  private static final int WINDOW_MIN = 8;

  private final AccountStore store;
  private final long tenth;
  private long withdrawalLimit;
  private long creditLimit;
  private long transferLimit;
  private long memberGenesis;
  private long ownGenesis;
  private long window;
  private long reserved;
  private LongSupplier reservedForOtherShards = () -> 0;

  /**
   * @param hasGateways whether capacity is set aside for credits and withdrawals
   */
  public EntryReservations(AccountStore store, boolean hasGateways) {
    this.store = store;
    tenth = hasGateways ? store.entriesMax() / 10 : 0;
    withdrawalLimit = store.entriesMax();
    creditLimit = withdrawalLimit - tenth;
    transferLimit = creditLimit - tenth;
  }

  /**
   * Lowers the limits to those of one shard.
   *
   * @param memberEntries at least the genesis entries of all shards; equal in every shard
   * @param ownEntries the genesis entries of this shard
   */
  public void share(int shards, long memberEntries, long ownEntries) {
    memberGenesis = memberEntries;
    ownGenesis = ownEntries;
    long room = store.entriesMax() - memberEntries;
    window = Math.max(WINDOW_MIN, room / shards / shards / WINDOWS_PER_SHARE);
    long base = ownEntries - (shards - 1) * window;
    withdrawalLimit = base + Math.floorDiv(room, shards);
    creditLimit = base + Math.floorDiv(room - tenth, shards);
    transferLimit = base + Math.floorDiv(room - 2 * tenth, shards);
  }

  /** Counts the entries that are reserved for the votes of other shards from now on. */
  public void include(LongSupplier forOtherShards) {
    reservedForOtherShards = forOtherShards;
  }

  private long used() {
    return store.entries() + reserved + reservedForOtherShards.getAsLong();
  }

  /**
   * Returns the smallest entriesMax with which the windows take at most half of each share. With
   * half of that, every vote that creates an entry is refused, and so is every withdrawal.
   */
  public static long entriesMin(int shards) {
    return 2L * WINDOW_MIN * shards * (shards - 1);
  }

  /** Returns the genesis entries of all shards, as given to {@link #share}. */
  public long memberGenesis() {
    return memberGenesis;
  }

  /** Returns the number of entries that this shard has created or reserved since genesis. */
  public long growth() {
    return used() - ownGenesis;
  }

  /** Returns whether a vote may create entries in another shard that reported this growth. */
  public boolean hasRoomInOtherShard(long growth, boolean isFromGateway) {
    return growth <= (isFromGateway ? creditLimit : transferLimit) - ownGenesis;
  }

  /** Returns how many unreported payees this shard may have in another shard. */
  public long window(boolean isFromGateway) {
    return isFromGateway ? window : window - window / GATEWAY_PARTS_PER_WINDOW;
  }

  /** Returns whether a transfer may reserve an entry for its recipient. */
  public boolean hasRoomForTransfer(boolean isFromGateway) {
    return hasRoomFor(1, isFromGateway);
  }

  /** Returns whether a transfer or a thaw may create or reserve this many entries. */
  public boolean hasRoomFor(int entries, boolean isFromGateway) {
    return used() + entries <= (isFromGateway ? creditLimit : transferLimit);
  }

  /** Returns whether only the capacity set aside for credits and withdrawals remains. */
  public boolean isInReserve() {
    return !hasRoomForTransfer(false);
  }

  /** Returns whether a withdrawal may create this many entries. */
  public boolean hasCapacityForWithdrawal(int entries) {
    return used() + entries <= withdrawalLimit;
  }

  /**
   * Returns the used fraction of the capacity for ordinary transfers. At 1 or above, they cannot
   * create entries.
   */
  public double usage() {
    return (double) used() / Math.max(1, transferLimit);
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

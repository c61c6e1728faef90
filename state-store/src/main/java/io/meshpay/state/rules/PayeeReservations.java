package io.meshpay.state.rules;

import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.shard.KnownPayees;
import io.meshpay.state.shard.ReservationLog;
import io.meshpay.state.store.AccountCursor;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.EntryReservations;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The pairs for which this shard has reserved an entry at the request of other shards, as one
 * leadership knows them. {@link EntryReservations} has the rule. A reservation ends when a credit
 * creates its pair, or when a later leadership finds the pair. The share bounds their number.
 *
 * <p>A record of the {@link ReservationLog} is an account and a token (i32, little-endian).
 *
 * <p>Any thread may create the object. Use it only on the ledger's thread.
 */
final class PayeeReservations {
  static final int RECORD_BYTES = PublicKey.BYTES + Integer.BYTES;

  /** A reservation precedes its vote, so a payer could otherwise get any number without paying. */
  static final int PER_CLAIMANT_MAX = ThawOrder.ORDERS_MAX;

  private final AccountStore store;
  private final KnownPayees fingerprints;
  private final ReservationLog log;
  private final AccountCursor payee = new AccountCursor();
  private final LongHashSet reserved = new LongHashSet();
  private final Long2LongHashMap countByClaimant = new Long2LongHashMap(0);
  private final ByteArrayOutputStream unwritten = new ByteArrayOutputStream();
  private CompletableFuture<Void> written = CompletableFuture.completedFuture(null);

  /** The records of earlier leaders, until the ledger's thread has compared them with the store. */
  private byte @Nullable [] inherited;

  PayeeReservations(
      AccountStore store, KnownPayees fingerprints, byte[] records, ReservationLog log) {
    if (records.length % RECORD_BYTES != 0) {
      throw new IllegalArgumentException(
          "%d bytes are not a whole number of reservations".formatted(records.length));
    }
    this.store = store;
    this.fingerprints = fingerprints;
    this.log = log;
    inherited = records;
  }

  private LongHashSet reserved() {
    if (inherited != null) {
      UnsafeBuffer records = new UnsafeBuffer(inherited);
      inherited = null;
      for (int at = 0; at < records.capacity(); at += RECORD_BYTES) {
        int token = records.getInt(at + PublicKey.BYTES, ByteOrder.LITTLE_ENDIAN);
        payee.load(store, records, at, token);
        if (!payee.hasPair()) {
          reserved.add(fingerprints.fingerprint(records, at, token));
        }
      }
    }
    return reserved;
  }

  /** Returns whether a later leader may have made reservations that this object lacks. */
  boolean isStale() {
    return log.hasEnded();
  }

  int count() {
    return reserved().size();
  }

  /** Returns whether a pair that does not exist has a reservation, after making one if allowed. */
  boolean reserve(CapacityMessage.Pair pair, long claimant, boolean hasRoom) {
    long fingerprint = fingerprints.fingerprint(ThawRules.key(pair.account()), 0, pair.token());
    if (reserved().contains(fingerprint)) {
      return true;
    }
    long count = countByClaimant.get(claimant);
    if (!hasRoom || count == PER_CLAIMANT_MAX) {
      return false;
    }
    countByClaimant.put(claimant, count + 1);
    reserved.add(fingerprint);
    ByteBuffer record = ByteBuffer.allocate(RECORD_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    unwritten.writeBytes(record.put(pair.account().toBytes()).putInt(pair.token()).array());
    return true;
  }

  /** Ends the reservation of a pair that now exists, if it has one. */
  void release(DirectBuffer account, int offset, int token) {
    if (!reserved().isEmpty()) {
      reserved.remove(fingerprints.fingerprint(account, offset, token));
    }
  }

  /** Returns a future that completes once all reservations so far are committed. */
  CompletableFuture<Void> commit() {
    if (unwritten.size() > 0) {
      written = log.append(unwritten.toByteArray());
      unwritten.reset();
    }
    return written;
  }
}

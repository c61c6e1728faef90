package io.meshpay.state.rules;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.store.AccountRecord;
import io.meshpay.state.store.SipHash;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Rate-limits new votes, so that one funded wallet can neither fill the account map nor grow the
 * journal without bound. It is off until {@link #enforce} is called.
 *
 * <p>A vote needs one order token, and {@link EntryQuota} for the entries that it may create. An
 * account with any quota has a token bucket of its own. A credit yields few such accounts, so their
 * rates have a bounded sum. What an account lacks, it takes from a {@link TurnQueue} that all
 * share. Accounts with and without quota queue in separate <i>lanes</i>, because the queue itself
 * creates more of the latter.
 *
 * <p>A refusal is always temporary, and its detail is the milliseconds until the order's turn. It
 * is OVERLOADED, to which every client responds by resending the same order, so authorities that
 * disagree about a quota never split an account's votes. Only a long wait for entries is
 * ACCOUNTS_FULL, so that the wallet can tell its owner and make other payments; the account keeps
 * its turn. Gateways, duplicates, carried orders, executions and replays are never limited. A wrong
 * clock cannot stop the queues, because only the time that has elapsed counts. A restart refills
 * the buckets and forgets the turns.
 *
 * <p>Use only on the ledger's thread. An account within its limits causes no allocation.
 */
public final class VoteLimiter {
  /** A new account, and the two entries of its first withdrawal, which is always free. */
  private static final int ENTRIES_PER_ACCOUNT = 3;

  /** An account that holds the quota of several credits, such as a stall, has a higher rate. */
  private static final int BUSY_QUOTA = 2 * EntryQuota.PER_CREDIT;

  private static final int BUSY_RATE_FACTOR = 10;
  private static final long LONG_WAIT_MICROS = TimeUnit.MINUTES.toMicros(10);

  /** An account with quota may ask for a reservation this often, and 16 times at once. */
  private static final long RESERVATION_MICROS = TimeUnit.HOURS.toMicros(4);

  private static final long RESERVATIONS_BURST_MICROS = 16 * RESERVATION_MICROS;
  private static final int BUCKETS_MIN = 1 << 8;
  private static final int BUCKETS_MAX = 1 << 20;

  private final Issuers issuers;
  private @Nullable Enforcement enforcement;

  VoteLimiter(Issuers issuers) {
    this.issuers = issuers;
  }

  /**
   * Starts limiting votes.
   *
   * @param accountsMax sizes the table of token buckets
   * @param salt secret random numbers, so that nobody can choose a key that shares a bucket
   */
  public void enforce(
      QuotaSettings settings, long accountsMax, LongSupplier clockMicros, LongSupplier salt) {
    enforcement = new Enforcement(settings, accountsMax, clockMicros, salt);
  }

  /**
   * Admits the vote for a transfer or refuses it; returns whether it refused. Call it after all
   * other checks, as for the methods below.
   *
   * @param balance the payer's record for the order's token
   */
  boolean refusesTransfer(
      DirectBuffer payer,
      int offset,
      AccountRecord balance,
      boolean isToNew,
      LedgerVerdict verdict) {
    boolean lacksQuota = isToNew && EntryQuota.spare(balance) == 0;
    return refuses(payer, offset, balance, lacksQuota ? ENTRIES_PER_ACCOUNT : 0, verdict);
  }

  /** Like {@link #refusesTransfer}, for a withdrawal or thaw whose vote destroys quota. */
  boolean refusesSpending(
      DirectBuffer payer, int offset, AccountRecord balance, int units, LedgerVerdict verdict) {
    return refuses(payer, offset, balance, EntryQuota.spare(balance) < units ? units : 0, verdict);
  }

  private boolean refuses(
      DirectBuffer payer,
      int offset,
      AccountRecord balance,
      int sharedEntries,
      LedgerVerdict verdict) {
    return enforcement != null
        && !issuers.has(payer, offset)
        && enforcement.refusesVote(payer, offset, balance.quota(), sharedEntries, verdict);
  }

  /**
   * Admits or refuses a request to reserve a payee's entry in another shard. No vote need follow a
   * reservation, so it cannot be paid with quota.
   */
  boolean refusesReservation(
      DirectBuffer payer, int offset, AccountRecord balance, LedgerVerdict verdict) {
    return enforcement != null
        && !issuers.has(payer, offset)
        && enforcement.refusesReservation(payer, offset, balance.quota(), verdict);
  }

  private static boolean refuseForEntries(long waitMicros, LedgerVerdict verdict) {
    return refuse(
        waitMicros > LONG_WAIT_MICROS ? ErrorCode.ACCOUNTS_FULL : ErrorCode.OVERLOADED,
        waitMicros,
        verdict);
  }

  /** Refuses if there is a time to wait; returns whether it did. */
  private static boolean refuse(ErrorCode code, long waitMicros, LedgerVerdict verdict) {
    if (waitMicros > 0) {
      verdict.refuse(code, Math.ceilDiv(waitMicros, 1000));
    }
    return waitMicros > 0;
  }

  private record Lane(TurnQueue orders, TurnQueue entries) {
    Lane(QuotaSettings settings) {
      this(
          new TurnQueue(settings.sharedOrderMicros(), settings.sharedOrders()),
          new TurnQueue(settings.sharedEntryMicros(), settings.sharedEntries()));
    }
  }

  private static final class Enforcement {
    private final QuotaSettings settings;
    private final LongSupplier clockMicros;
    private final SipHash hash;
    private final Lane withQuota;
    private final Lane withoutQuota;

    /**
     * The time at which each token bucket is full again. Accounts whose hashes collide share a
     * bucket; evicting one would instead refill it.
     */
    private final long[] orderBuckets;

    private final long[] reservationBuckets;

    private long lastClockMicros;
    private long elapsedMicros;

    Enforcement(
        QuotaSettings settings, long accountsMax, LongSupplier clockMicros, LongSupplier salt) {
      this.settings = settings;
      this.clockMicros = clockMicros;
      hash = new SipHash(salt.getAsLong(), salt.getAsLong());
      withQuota = new Lane(settings);
      withoutQuota = new Lane(settings);
      int buckets = Math.clamp(accountsMax / 4, BUCKETS_MIN, BUCKETS_MAX);
      orderBuckets = new long[BitUtil.findNextPositivePowerOfTwo(buckets)];
      reservationBuckets = new long[orderBuckets.length];
      lastClockMicros = clockMicros.getAsLong();
    }

    /** Takes everything that the vote needs, or nothing. */
    boolean refusesVote(
        DirectBuffer payer, int offset, int quota, int sharedEntries, LedgerVerdict verdict) {
      long now = now();
      long account = hash.of(payer, offset, PublicKey.BYTES);
      Lane lane = quota > 0 ? withQuota : withoutQuota;
      // A turn for few entries must not serve for more.
      long claimant = account + sharedEntries;
      if (sharedEntries > 0
          && refuseForEntries(lane.entries().waitMicros(claimant, sharedEntries, now), verdict)) {
        return true;
      }
      long orderMicros = settings.ownOrderMicros() / (quota > BUSY_QUOTA ? BUSY_RATE_FACTOR : 1);
      long burstMicros = settings.ownOrders() * settings.ownOrderMicros();
      if (quota == 0 || !takeToken(orderBuckets, account, orderMicros, burstMicros, now)) {
        if (refuse(ErrorCode.OVERLOADED, lane.orders().waitMicros(account, 1, now), verdict)) {
          return true;
        }
        lane.orders().use(account);
      }
      if (sharedEntries > 0) {
        lane.entries().use(claimant);
      }
      return false;
    }

    boolean refusesReservation(DirectBuffer payer, int offset, int quota, LedgerVerdict verdict) {
      long now = now();
      long account = hash.of(payer, offset, PublicKey.BYTES);
      if (quota > 0
          && takeToken(
              reservationBuckets, account, RESERVATION_MICROS, RESERVATIONS_BURST_MICROS, now)) {
        return false;
      }
      TurnQueue entries = (quota > 0 ? withQuota : withoutQuota).entries();
      long claimant = account + ENTRIES_PER_ACCOUNT;
      if (refuseForEntries(entries.waitMicros(claimant, ENTRIES_PER_ACCOUNT, now), verdict)) {
        return true;
      }
      entries.use(claimant);
      return false;
    }

    private static boolean takeToken(
        long[] fullAtMicros, long account, long tokenMicros, long burstMicros, long now) {
      int bucket = (int) account & (fullAtMicros.length - 1);
      long fullAt = Math.max(fullAtMicros[bucket], now) + tokenMicros;
      boolean hasToken = fullAt - now <= burstMicros;
      if (hasToken) {
        fullAtMicros[bucket] = fullAt;
      }
      return hasToken;
    }

    private long now() {
      long clock = clockMicros.getAsLong();
      elapsedMicros += Math.max(0, clock - lastClockMicros);
      lastClockMicros = clock;
      return elapsedMicros;
    }
  }
}

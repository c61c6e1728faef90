package io.meshpay.authority.peer.sync;

import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.value.PublicKey;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how much of this authority's journal each other member has applied durably, so that no
 * segment is deleted while a member still needs it for catch-up.
 *
 * <p>If a member's heartbeat carries a state digest that this authority had at some journal
 * position, the member has confirmed everything up to that position. Under constant load digests
 * never match, so members are instead queried about the accounts and receipts in the old segments.
 * Members send heartbeats and responses only after fsync. Confirmations are not persisted: after a
 * restart, no segment is deleted until the members have confirmed it again.
 *
 * <p>The public methods are thread-safe. The others are confined to the thread of {@link
 * AntiEntropy}.
 */
public final class ReplicationTracker {
  /** Requests in flight to one member. */
  private static final int WINDOW = 16;

  /**
   * What a member must have applied: an account's orders up to a sequence number, or a receipt.
   *
   * @param receipt if not null, the member must hold it or one that it does not supersede. That the
   *     withdrawal has ended there is not enough, as this may be the only copy of the prevailing
   *     receipt
   */
  public record Requirement(PublicKey account, long sequenceNumber, @Nullable Settlement receipt) {
    /** Returns a key that is equal for requirements that one request can confirm. */
    public Subject subject() {
      return new Subject(account, receipt == null ? Subject.ORDERS : sequenceNumber);
    }

    /** Returns the stricter of two requirements with the same subject. */
    public Requirement and(Requirement other) {
      if (receipt != null && other.receipt != null) {
        return other.receipt.supersedes(receipt) ? other : this;
      }
      return other.sequenceNumber > sequenceNumber ? other : this;
    }
  }

  /** An account's orders, or its withdrawal with that sequence number. */
  public record Subject(PublicKey account, long withdrawal) {
    private static final long ORDERS = -1;
  }

  private record Challenge(Range range, List<Requirement> required) {}

  /** Journal positions, including both ends. */
  private record Range(long first, long last) {
    static final Range NONE = new Range(1, 0);

    /** Returns the union, or only the newer range if there is a gap between the two. */
    Range merge(Range newer) {
      return newer.first > last + 1 || first > newer.last + 1
          ? newer
          : new Range(Math.min(first, newer.first), Math.max(last, newer.last));
    }
  }

  private final AntiEntropy.Environment environment;
  private final LongSupplier requestIds;
  private final AtomicLongArray byDigest;
  private final AtomicReferenceArray<Range> byRounds;
  private final Round[] rounds;
  private final int window;
  private volatile List<ReplicationTracker> shards = List.of();
  private volatile Challenge challenge = new Challenge(Range.NONE, List.of());

  ReplicationTracker(int members, AntiEntropy.Environment environment, LongSupplier requestIds) {
    this(members, environment, requestIds, WINDOW);
  }

  private ReplicationTracker(
      int members, AntiEntropy.Environment environment, LongSupplier requestIds, int window) {
    this.window = window;
    this.environment = environment;
    this.requestIds = requestIds;
    byDigest = new AtomicLongArray(members);
    byRounds =
        new AtomicReferenceArray<>(Collections.nCopies(members, Range.NONE).toArray(Range[]::new));
    rounds = Stream.generate(() -> new Round(challenge)).limit(members).toArray(Round[]::new);
  }

  /**
   * Returns the position of this authority's journal up to which a member has applied everything.
   */
  public long confirmedPosition(int authority) {
    return extendByRounds(authority, byDigest.get(authority));
  }

  /**
   * Extends a position that a member has confirmed by the rounds that continue from it. Rounds
   * beyond a gap prove nothing, because the member may have lost data since they were planned.
   */
  public long extendByRounds(int authority, long confirmedPosition) {
    Range range = byRounds.get(authority);
    return range.first() > confirmedPosition + 1
        ? confirmedPosition
        : Math.max(confirmedPosition, range.last());
  }

  /**
   * Asks the members to confirm a range of the journal, replacing the previous range.
   *
   * @param required covers everything in the range
   */
  public void requestConfirmation(
      long firstPosition, long lastPosition, List<Requirement> required) {
    challenge = new Challenge(new Range(firstPosition, lastPosition), List.copyOf(required));
  }

  /**
   * Creates a tracker for the journal of each shard of a cluster. They share this one's window and
   * responses, but learn nothing from digests, which cover all shards. Call this at most once.
   */
  public List<ReplicationTracker> trackShards(int count) {
    int share = Math.max(1, WINDOW / count);
    shards =
        Stream.generate(() -> new ReplicationTracker(rounds.length, environment, requestIds, share))
            .limit(count)
            .toList();
    return shards;
  }

  void confirm(int authority, long position) {
    byDigest.accumulateAndGet(authority, position, Math::max);
  }

  /** Discards the confirmations of a member that has lost data. */
  void forget(int authority) {
    shards.forEach(shard -> shard.forget(authority));
    byDigest.set(authority, 0);
    byRounds.set(authority, Range.NONE);
    rounds[authority] = new Round(challenge);
  }

  /** Repeats the requests that a member has not answered, or not satisfied. */
  void poll(int authority) {
    shards.forEach(shard -> shard.poll(authority));
    Challenge current = challenge;
    if (confirmedPosition(authority) >= current.range().last()) {
      return;
    }
    if (!rounds[authority].challenge.equals(current)) {
      rounds[authority] = new Round(current);
    }
    List.copyOf(rounds[authority].open.values()).forEach(open -> send(authority, open));
    fillWindow(authority, rounds[authority]);
  }

  void onResponse(int authority, AccountInfo info) {
    shards.forEach(shard -> shard.onResponse(authority, info));
    Requirement required = rounds[authority].open.get(new Subject(info.account(), Subject.ORDERS));
    if (required != null && info.nextSequenceNumber() > required.sequenceNumber()) {
      satisfy(authority, required);
    }
  }

  void onResponse(int authority, Settlement held) {
    shards.forEach(shard -> shard.onResponse(authority, held));
    Requirement required =
        rounds[authority].open.get(new Subject(held.account(), held.sequenceNumber()));
    if (required != null && required.receipt() != null && !required.receipt().supersedes(held)) {
      satisfy(authority, required);
    }
  }

  private void satisfy(int authority, Requirement required) {
    rounds[authority].open.remove(required.subject());
    fillWindow(authority, rounds[authority]);
  }

  private void fillWindow(int authority, Round round) {
    List<Requirement> required = round.challenge.required();

    while (round.open.size() < window && round.next < required.size()) {
      Requirement next = required.get(round.next++);
      round.open.put(next.subject(), next);
      send(authority, next);
    }
    if (round.open.isEmpty()) {
      byRounds.accumulateAndGet(authority, round.challenge.range(), Range::merge);
    }
  }

  private void send(int authority, Requirement required) {
    long id = requestIds.getAsLong();
    environment.send(
        authority,
        required.receipt() == null
            ? new AccountInfoRequest(id, required.account())
            : new SettlementRequest(id, required.account(), required.sequenceNumber()));
  }

  /** One member's progress through a challenge. */
  private static final class Round {
    final Challenge challenge;
    final Map<Subject, Requirement> open = new LinkedHashMap<>();
    int next;

    Round(Challenge challenge) {
      this.challenge = challenge;
    }
  }
}

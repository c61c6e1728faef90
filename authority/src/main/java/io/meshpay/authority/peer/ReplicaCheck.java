package io.meshpay.authority.peer;

import io.meshpay.protocol.message.AccountInfo;
import io.meshpay.protocol.message.AccountInfoRequest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.rules.AccountView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Establishes how much of this authority's journal each other member has applied durably, so that
 * no segment is deleted that a member still needs.
 *
 * <p>A heartbeat whose state digest equals one of this authority's confirms everything up to that
 * point. Under constant load digests never match, so members are then asked about the accounts in
 * the old segments. Heartbeats and responses are both sent only after fsync. Nothing is persisted:
 * after a restart nothing is deleted until the members have confirmed it again.
 *
 * <p>The public methods are for any thread, the others for the thread of {@link Peers}.
 */
public final class ReplicaCheck {
  /** Requests in flight to one member. */
  private static final int WINDOW = 16;

  /**
   * What a member must have applied of one account.
   *
   * @param sequenceNumber the highest one that was executed
   * @param hasReceipt whether a withdrawal has ended
   */
  public record Requirement(PublicKey account, long sequenceNumber, boolean hasReceipt) {
    /** Combines two requirements of one account. */
    public Requirement and(Requirement other) {
      return new Requirement(
          account, Math.max(sequenceNumber, other.sequenceNumber), hasReceipt || other.hasReceipt);
    }
  }

  private record Challenge(long lastPosition, List<Requirement> required) {}

  private final OwnState own;
  private final Peers.Surroundings surroundings;
  private final LongSupplier requestIds;
  private final AtomicLongArray confirmed;
  private final Round[] rounds;
  private volatile Challenge challenge = new Challenge(0, List.of());

  ReplicaCheck(
      int members, OwnState own, Peers.Surroundings surroundings, LongSupplier requestIds) {
    this.own = own;
    this.surroundings = surroundings;
    this.requestIds = requestIds;
    confirmed = new AtomicLongArray(members);
    rounds = Stream.generate(() -> new Round(challenge)).limit(members).toArray(Round[]::new);
  }

  /** The position of this authority's journal up to which a member has applied everything. */
  public long confirmedPosition(int authority) {
    return confirmed.get(authority);
  }

  /**
   * Has the members confirm a range of the journal, in place of the previous range.
   *
   * @param required covers everything up to the position that any awaited member has not confirmed
   */
  public void ask(long lastPosition, List<Requirement> required) {
    challenge = new Challenge(lastPosition, List.copyOf(required));
  }

  void confirm(int authority, long position) {
    confirmed.accumulateAndGet(authority, position, Math::max);
  }

  /** The member has lost data, so its confirmations are void. */
  void forget(int authority) {
    confirmed.set(authority, 0);
    // The current range may rest on those confirmations, so the member cannot satisfy it.
    rounds[authority] = new Round(challenge);
    rounds[authority].isVoid = true;
  }

  /** Repeats the requests that a member has not answered, or not satisfied. */
  void poll(int authority) {
    Challenge current = challenge;
    if (confirmed.get(authority) >= current.lastPosition()) {
      return;
    }
    if (!rounds[authority].challenge.equals(current)) {
      rounds[authority] = new Round(current);
    }
    List.copyOf(rounds[authority].open.keySet()).forEach(key -> send(authority, key));
    fillWindow(authority, rounds[authority]);
  }

  void onAnswer(int authority, AccountInfo info) {
    Round round = rounds[authority];
    Requirement required = round.open.get(info.account());
    if (required == null || info.nextSequenceNumber() <= required.sequenceNumber()) {
      return;
    }
    if (!required.hasReceipt()
        || info.balances().stream().allMatch(balance -> balance.locked().signum() == 0)) {
      satisfy(authority, round, required);
      return;
    }
    // An account has one open withdrawal at most, so a later one proves that the earlier has ended.
    own.progress(
        List.of(info.account()),
        found -> {
          long later = found.getFirst().openWithdrawal();
          if (later != AccountView.NONE && info.nextSequenceNumber() > later) {
            satisfy(authority, round, required);
          }
        });
  }

  private void satisfy(int authority, Round round, Requirement required) {
    if (round.equals(rounds[authority]) && round.open.remove(required.account()) != null) {
      fillWindow(authority, round);
    }
  }

  private void fillWindow(int authority, Round round) {
    List<Requirement> required = round.challenge.required();
    if (round.isVoid) {
      return;
    }
    while (round.open.size() < WINDOW && round.next < required.size()) {
      Requirement next = required.get(round.next++);
      round.open.put(next.account(), next);
      send(authority, next.account());
    }
    if (round.open.isEmpty()) {
      confirm(authority, round.challenge.lastPosition());
    }
  }

  private void send(int authority, PublicKey account) {
    surroundings.send(authority, new AccountInfoRequest(requestIds.getAsLong(), account));
  }

  /** One member's progress through a challenge. */
  private static final class Round {
    final Challenge challenge;
    final Map<PublicKey, Requirement> open = new LinkedHashMap<>();
    int next;
    boolean isVoid;

    Round(Challenge challenge) {
      this.challenge = challenge;
    }
  }
}

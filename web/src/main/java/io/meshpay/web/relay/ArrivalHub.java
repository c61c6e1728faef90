package io.meshpay.web.relay;

import io.meshpay.mesh.fair.FairShare;
import io.meshpay.mesh.fair.Sender;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ArrivalRequest;
import io.meshpay.protocol.message.ArrivalResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.sbe.ArrivalRequestDecoder;
import io.meshpay.protocol.value.PublicKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Holds the phones' long polls for one authority, which allows an address only 256 of them. Not
 * thread-safe.
 *
 * <p>The hub tracks the position of the newest payment to each watched account, with at most one
 * poll of its own per account. That poll is:
 *
 * <ol>
 *   <li>a long poll, while {@link Lane#LONG_POLL} has room. Half of it is reserved for frequent
 *       payees, which are the tills;
 *   <li>otherwise a brief poll as soon as the relay sees a payment to the account confirmed;
 *   <li>otherwise a refresh without waiting, at a bounded rate. It finds the payments that did not
 *       pass through this relay.
 * </ol>
 *
 * <p>A phone's poll that times out is told to continue from the position at which it started, so a
 * late refresh delays a notification but never loses it.
 */
final class ArrivalHub {
  static final int POLLS_PER_PHONE_MAX = 16;
  static final int REFRESHES_PER_SECOND = 200;

  /** Short, because a long poll cannot be cancelled when its phones leave. */
  static final int LONG_POLL_MILLIS = 10_000;

  /** Covers the delay between an execution and its entry in the authority's history index. */
  static final int EXPECTED_ARRIVAL_MILLIS = 500;

  /** The same limit as an authority's. */
  private static final int WAIT_MILLIS_MAX = 30_000;

  private static final long REFRESH_MILLIS_MIN = 1_000;

  /** How long a watch outlives its last poll, because the phone normally polls again. */
  private static final long LINGER_MILLIS = 10_000;

  private static final int FREQUENT_PAYEE_ARRIVALS = 3;

  private record Waiter(Phone phone, long requestId, long firstPosition, long endMillis) {}

  private static final class Watch {
    final PublicKey account;
    final long serial;
    final List<Waiter> waiters = new ArrayList<>(1);

    /** The position of the newest known payment; 0 if none is known. */
    long position;

    long arrivals;
    long usedAtMillis;
    long refreshAtMillis;
    boolean isPolling;
    boolean isPaymentExpected;

    Watch(PublicKey account, long serial) {
      this.account = account;
      this.serial = serial;
    }
  }

  private final int node;
  private final int address;
  private final int waitersMax;
  private final Upstream upstream;
  private final PhoneTable phones;
  private final LongSupplier milliClock;
  private final RandomGenerator random;
  private final Map<PublicKey, Watch> watches = new LinkedHashMap<>();
  private final TreeSet<Watch> refreshes =
      new TreeSet<>(
          Comparator.<Watch>comparingLong(watch -> watch.refreshAtMillis)
              .thenComparingLong(watch -> watch.serial));
  private final TokenBucket refreshRate;
  private final FairShare longPollShare = new FairShare(Lane.LONG_POLL.window());
  private long longPollsResumeAtMillis;

  private long serials;
  private int waiters;

  /**
   * Creates an empty hub.
   *
   * @param address the authority's {@link RelayFrame#address}
   * @param waitersMax at this many polls, only phones without a poll are admitted
   */
  ArrivalHub(
      int address,
      int waitersMax,
      Upstream upstream,
      PhoneTable phones,
      LongSupplier milliClock,
      RandomGenerator random) {
    this.address = address;
    node = RelayFrame.node(address);
    this.waitersMax = waitersMax;
    this.upstream = upstream;
    this.phones = phones;
    this.milliClock = milliClock;
    this.random = random;
    longPollsResumeAtMillis = milliClock.getAsLong();
    refreshRate =
        new TokenBucket(REFRESHES_PER_SECOND, REFRESHES_PER_SECOND / 4, milliClock.getAsLong());
  }

  /** Holds or answers a phone's long poll. Returns the reason for refusing it, or null. */
  @Nullable RelayRefusal admit(Phone phone, ArrivalRequest request) {
    Watch known = watches.get(request.account());
    if (known != null && isResent(known, phone, request)) {
      return null;
    }
    int open = phone.longPolls[node];
    if (open >= POLLS_PER_PHONE_MAX || (open > 0 && waiters >= waitersMax)) {
      return RelayRefusal.LONG_POLLS;
    }
    Watch watch = watches.computeIfAbsent(request.account(), key -> new Watch(key, serials++));
    // Only this account's positions count. Those of other accounts may be from another shard's
    // journal, and a committee file need not show that the authority has shards.
    long firstPosition = request.firstPosition() > 0 ? request.firstPosition() : watch.position + 1;
    watch.usedAtMillis = milliClock.getAsLong();
    if (watch.position >= firstPosition) {
      phones.send(phone, RelayFrame.of(address, arrival(request.requestId(), watch)));
      return null;
    }
    long endMillis = watch.usedAtMillis + Math.min(request.waitMillis(), WAIT_MILLIS_MAX);
    watch.waiters.add(new Waiter(phone, request.requestId(), firstPosition, endMillis));
    phone.longPolls[node]++;
    waiters++;
    if (watch.isPaymentExpected || !refreshes.contains(watch)) {
      poll(watch);
    }
    return null;
  }

  private static boolean isResent(Watch watch, Phone phone, ArrivalRequest request) {
    return watch.waiters.stream()
        .anyMatch(waiter -> waiter.phone.equals(phone) && waiter.requestId == request.requestId());
  }

  private static ArrivalResponse arrival(long requestId, Watch watch) {
    return new ArrivalResponse(requestId, watch.position, watch.position + 1);
  }

  /** Reports that the authority has acknowledged a payment to an account. */
  void onPaid(PublicKey account) {
    Watch watch = watches.get(account);
    if (watch != null) {
      watch.isPaymentExpected = true;
      poll(watch);
    }
  }

  private void poll(Watch watch) {
    if (watch.isPolling || watch.waiters.isEmpty() || !upstream.isConnected()) {
      return;
    }
    refreshes.remove(watch);
    Phone phone = watch.waiters.getFirst().phone;
    Sender holder = Sender.of(phone);
    Lane lane = chooseLane(watch, holder);
    int waitMillis =
        switch (lane) {
          case LONG_POLL -> LONG_POLL_MILLIS;
          case EXPECTED_ARRIVAL -> EXPECTED_ARRIVAL_MILLIS;
          case HISTORY, PAYMENT -> 0;
        };
    byte[] request =
        MessageCodec.encode(
            new ArrivalRequest(random.nextLong(), watch.account, watch.position + 1, waitMillis));
    long startMillis = milliClock.getAsLong();
    Exchange.Listener listener =
        response -> {
          if (lane == Lane.LONG_POLL) {
            longPollShare.release(holder);
          }
          onPolled(watch, startMillis, response);
        };
    watch.isPolling = true;
    watch.isPaymentExpected = false;
    if (upstream.submit(new Exchange(lane, phone.sender, request, listener)) != null) {
      listener.onEnded(null);
    }
  }

  /** Takes a slot of the long-poll share if it returns {@link Lane#LONG_POLL}. */
  private Lane chooseLane(Watch watch, Sender holder) {
    boolean isEligible =
        watch.arrivals >= FREQUENT_PAYEE_ARRIVALS
            || longPollShare.held() < Lane.LONG_POLL.window() / 2;
    if (isEligible
        && milliClock.getAsLong() >= longPollsResumeAtMillis
        && longPollShare.tryAcquire(holder)) {
      return Lane.LONG_POLL;
    }
    return watch.isPaymentExpected ? Lane.EXPECTED_ARRIVAL : Lane.HISTORY;
  }

  private void onPolled(Watch watch, long startMillis, byte @Nullable [] response) {
    watch.isPolling = false;
    switch (response == null ? null : RelayFrame.decodeValidated(response)) {
      case ArrivalResponse arrival -> onArrivalResponse(watch, arrival);
      case ErrorMessage error -> onError(watch, error.code());
      case null, default -> {}
    }
    if (watch.waiters.isEmpty()) {
      return;
    }
    // Repeating a poll that ended early would spin against an authority that never waits.
    boolean hasWaited = milliClock.getAsLong() - startMillis >= LONG_POLL_MILLIS / 2;
    if (watch.isPaymentExpected || hasWaited) {
      poll(watch);
    } else {
      refreshLater(watch);
    }
  }

  private void onArrivalResponse(Watch watch, ArrivalResponse response) {
    if (response.position() > watch.position) {
      watch.position = response.position();
      watch.arrivals++;
      answer(
          watch,
          waiter ->
              watch.position >= waiter.firstPosition ? arrival(waiter.requestId, watch) : null);
    }
  }

  private void onError(Watch watch, ErrorCode code) {
    if (code == ErrorCode.OVERLOADED) {
      // Other clients use part of this address's share. Leave the remainder to brief polls.
      longPollsResumeAtMillis = milliClock.getAsLong() + LONG_POLL_MILLIS;
    } else {
      answer(
          watch,
          waiter -> new ErrorMessage(waiter.requestId, code, ArrivalRequestDecoder.TEMPLATE_ID, 0));
    }
  }

  /** Ends the polls for which there is a response, and those of closed phones. */
  private void answer(Watch watch, Function<Waiter, @Nullable Message> responses) {
    watch.waiters.removeIf(waiter -> {
      Message response = responses.apply(waiter);
      if (response == null && !waiter.phone.isClosed) {
        return false;
      }
      // The relay must not make an unreachable authority appear to respond.
      if (response != null && upstream.isConnected()) {
        phones.send(waiter.phone, RelayFrame.of(address, response));
      }
      waiter.phone.longPolls[node]--;
      waiters--;
      watch.usedAtMillis = milliClock.getAsLong();
      return true;
    });
  }

  /** Jitter spreads an account's refreshes across the authorities; the first one suffices. */
  private void refreshLater(Watch watch) {
    long periodMillis =
        Math.max(REFRESH_MILLIS_MIN, 1_000L * refreshes.size() / REFRESHES_PER_SECOND);
    refreshes.remove(watch);
    watch.refreshAtMillis =
        milliClock.getAsLong() + periodMillis / 2 + random.nextLong(periodMillis);
    refreshes.add(watch);
  }

  /** Sends the refreshes that are due. */
  void refresh() {
    long nowMillis = milliClock.getAsLong();
    while (!refreshes.isEmpty()
        && refreshes.first().refreshAtMillis <= nowMillis
        && refreshRate.tryTake(nowMillis)) {
      poll(refreshes.removeFirst());
    }
  }

  /** Ends the polls that time out before the next call, and forgets unused watches. */
  void expire(long nextCallMillis) {
    Function<Waiter, @Nullable Message> timeouts =
        waiter ->
            waiter.endMillis < nextCallMillis
                ? new ArrivalResponse(waiter.requestId, 0, waiter.firstPosition)
                : null;
    for (Iterator<Watch> each = watches.values().iterator(); each.hasNext(); ) {
      Watch watch = each.next();
      answer(watch, timeouts);
      boolean isSpare =
          watches.size() > waitersMax || nextCallMillis - watch.usedAtMillis > LINGER_MILLIS;
      if (watch.waiters.isEmpty() && !watch.isPolling && isSpare) {
        refreshes.remove(watch);
        each.remove();
      }
    }
  }

  /** Ends all polls of phones, which thereby learn of a later epoch. The hub is not used again. */
  void close(long newEpoch) {
    for (Watch watch : watches.values()) {
      for (Waiter waiter : watch.waiters) {
        Message error =
            new ErrorMessage(
                waiter.requestId,
                ErrorCode.WRONG_EPOCH,
                ArrivalRequestDecoder.TEMPLATE_ID,
                newEpoch);
        phones.send(waiter.phone, RelayFrame.of(address, error));
      }
      watch.waiters.clear();
    }
  }

  /** Forgets all positions, because the authority may return with a restored journal. */
  void onDisconnected() {
    refreshes.clear();
    watches.values().forEach(watch -> watch.position = 0);
  }

  /** Resumes at the refresh rate, so that a flapping link causes no burst of polls. */
  void onConnected() {
    watches.values().forEach(this::refreshLater);
  }

  /** Returns the number of polls that are open for phones. */
  int size() {
    return waiters;
  }
}

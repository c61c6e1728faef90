package io.meshpay.authority.history;

import io.meshpay.authority.history.LongPollLimiter.Permits;
import io.meshpay.pipeline.response.RecentRecipients;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ArrivalRequest;
import io.meshpay.protocol.transport.Link;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Holds the long polls that wait for an incoming payment to an account. Requests arrive on the
 * event loops, and the history thread repeatedly checks which can be completed. The check is cheap,
 * because only accounts flagged by {@link RecentRecipients} are looked up in the history index. A
 * payment is reported only once it is indexed, because the client's next request queries the index.
 */
final class ArrivalLongPolls {
  static final int WAITING_MAX = 4_096;
  static final int WAITING_PER_SOURCE_MAX = 256;

  /** Well below the idle timeout of connections, unless that is configured very low. */
  static final long WAIT_MILLIS_MAX = 30_000;

  /** A few milliseconds of work, which bounds the delay for other history requests. */
  private static final int LOOKUPS_PER_PASS = 64;

  private final LongSupplier nanoClock;
  private final long basePosition;
  private final LongPollLimiter places = new LongPollLimiter(WAITING_MAX, WAITING_PER_SOURCE_MAX);
  private final Queue<LongPoll> incoming = new ConcurrentLinkedQueue<>();

  /** Confined to the history thread, like its elements. Ordered by which poll is checked next. */
  private final Queue<LongPoll> waiting = new ArrayDeque<>();

  private volatile RecentRecipients paid = new RecentRecipients();

  private static final class LongPoll {
    final Link link;
    final Permits places;
    final long endNanos;

    /** Includes the first position at which payments count. */
    ArrivalRequest request;

    /** The durable position when the poll started. Hints cover only later changes. */
    long unseenPosition;

    /**
     * No payment has arrived up to this journal position; negative if the poll starts in an earlier
     * epoch.
     */
    long checkedPosition;

    LongPoll(Link link, Permits places, ArrivalRequest request, long endNanos) {
      this.link = link;
      this.places = places;
      this.request = request;
      this.endNanos = endNanos;
    }

    void begin(long basePosition, long fedPosition, long durablePosition) {
      if (request.firstPosition() <= 0) {
        request =
            new ArrivalRequest(
                request.requestId(),
                request.account(),
                basePosition + fedPosition + 1,
                request.waitMillis());
      }
      checkedPosition = request.firstPosition() - basePosition - 1;
      unseenPosition = durablePosition;
    }
  }

  /**
   * @param nanoClock a monotonic clock, in nanoseconds
   * @param basePosition see {@link EpochHistory#currentBase}
   */
  ArrivalLongPolls(LongSupplier nanoClock, long basePosition) {
    this.basePosition = basePosition;
    this.nanoClock = nanoClock;
  }

  /** Sets the source of hints about recently paid accounts. */
  void follow(RecentRecipients accounts) {
    paid = accounts;
  }

  /** Registers a long poll. Returns the reason for rejecting it, or null. Thread-safe. */
  @Nullable ErrorCode admit(Link link, ArrivalRequest request) {
    if (!link.isConnection()) {
      // A UDP source address is unverified and disconnects go unnoticed. This code makes the client
      // use TCP.
      return ErrorCode.MESSAGE_TOO_LARGE;
    }
    Permits taken = places.tryAcquire(link);
    if (taken == null) {
      return ErrorCode.OVERLOADED;
    }
    long waitMillis = Math.min(request.waitMillis(), WAIT_MILLIS_MAX);
    long endNanos = nanoClock.getAsLong() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
    incoming.add(new LongPoll(link, taken, request, endNanos));
    return null;
  }

  /** Cancels the long polls of a closed link. Thread-safe. */
  void closed(Link link) {
    places.close(link);
  }

  /** Returns the number of long polls rejected for lack of capacity. Thread-safe. */
  long refused() {
    return places.refused();
  }

  /** Returns the number of waiting long polls. Thread-safe. */
  int size() {
    return places.taken();
  }

  /**
   * Activates newly registered polls. Call before serving later history requests, so that a client
   * that polls and then reads its history sees every payment in one of the two.
   */
  void acceptIncoming(HistoryReader history) {
    if (incoming.isEmpty()) {
      return;
    }
    paid.setWatched(
        true); // Enable hints before reading the position, so that no payment falls in between.
    long durablePosition = history.durablePosition();
    for (LongPoll longPoll = incoming.poll(); longPoll != null; longPoll = incoming.poll()) {
      longPoll.begin(basePosition, history.fedPosition(), durablePosition);
      waiting.add(longPoll);
    }
  }

  /**
   * Completes the polls whose payment has arrived or whose timeout has expired.
   *
   * @param responder receives each request that is ready for a response
   */
  void completeReady(HistoryReader history, BiConsumer<Link, ArrivalRequest> responder) {
    if (waiting.isEmpty()) {
      return;
    }
    long nowNanos = nanoClock.getAsLong();
    int lookups = 0;
    for (int left = waiting.size(); left > 0 && lookups < LOOKUPS_PER_PASS; left--) {
      LongPoll longPoll = waiting.remove();
      // The response to a poll from an earlier epoch moves the client on to the current one.
      boolean isDue = nowNanos - longPoll.endNanos >= 0 || longPoll.checkedPosition < 0;
      if (longPoll.places.isClosed()) {
        continue;
      }
      if (isDue || mayHaveArrived(longPoll, history)) {
        lookups++;
        if (isDue || hasArrived(longPoll, history)) {
          end(longPoll, responder);
          continue;
        }
      }
      waiting.add(longPoll);
    }
    paid.setWatched(!waiting.isEmpty());
  }

  private boolean mayHaveArrived(LongPoll longPoll, HistoryReader history) {
    long changedPosition =
        Math.max(longPoll.unseenPosition, paid.lastPosition(longPoll.request.account()));
    return Math.min(changedPosition, history.fedPosition()) > longPoll.checkedPosition;
  }

  private boolean hasArrived(LongPoll longPoll, HistoryReader history) {
    long fedPosition = history.fedPosition();
    try {
      if (history.lastReceived(longPoll.request.account())
          >= longPoll.request.firstPosition() - basePosition) {
        return true;
      }
      longPoll.checkedPosition = fedPosition;
      return false;
    } catch (IOException | RuntimeException | Error e) {
      return true; // Building the response will hit the same error and report it.
    }
  }

  /** Completes all polls at shutdown. */
  void end(BiConsumer<Link, ArrivalRequest> responder) {
    waiting.addAll(incoming);
    incoming.clear();
    waiting.forEach(longPoll -> end(longPoll, responder));
    waiting.clear();
    paid.setWatched(false);
  }

  private void end(LongPoll longPoll, BiConsumer<Link, ArrivalRequest> responder) {
    places.release(longPoll.link, longPoll.places);
    responder.accept(longPoll.link, longPoll.request);
  }
}

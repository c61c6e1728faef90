package io.meshpay.authority.history;

import io.meshpay.authority.history.WaitingPlaces.Places;
import io.meshpay.pipeline.answer.PaidAccounts;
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
 * Who waits for a payment to an account. Requests come on the event loops; the thread of the
 * history looks again and again who is to be answered, which costs little: only whom {@link
 * PaidAccounts} has a hint for is looked up in the index. Told is what the index has, as who is
 * told asks it next.
 */
final class Arrivals {
  static final int WAITING_MAX = 4_096;
  static final int WAITING_OF_SOURCE_MAX = 256;

  /** Well below the time after which a connection counts as idle, unless that is set very low. */
  static final long WAIT_MILLIS_MAX = 30_000;

  /** Some milliseconds' worth: questions don't wait longer, however many are to be answered. */
  private static final int LOOKED_UP_AT_ONCE = 64;

  private final LongSupplier nanoClock;
  private final WaitingPlaces places = new WaitingPlaces(WAITING_MAX, WAITING_OF_SOURCE_MAX);
  private final Queue<Wait> coming = new ConcurrentLinkedQueue<>();

  /** The history thread's, as is what stands in each. Who is to be looked at next comes first. */
  private final Queue<Wait> waiting = new ArrayDeque<>();

  private volatile PaidAccounts paid = new PaidAccounts();

  private static final class Wait {
    final Link link;
    final Places places;
    final long endNanos;

    /** With the position from which on payments count. */
    ArrivalRequest request;

    /** Where the last change stood when it began: hints tell only of what came later. */
    long unseenPosition;

    /** Up to where nothing has come. */
    long lookedPosition;

    Wait(Link link, Places places, ArrivalRequest request, long endNanos) {
      this.link = link;
      this.places = places;
      this.request = request;
      this.endNanos = endNanos;
    }

    void begin(long fedPosition, long durablePosition) {
      if (request.firstPosition() <= 0) {
        request =
            new ArrivalRequest(
                request.requestId(), request.account(), fedPosition + 1, request.waitMillis());
      }
      lookedPosition = request.firstPosition() - 1;
      unseenPosition = durablePosition;
    }
  }

  /**
   * @param nanoClock in nanoseconds since any moment
   */
  Arrivals(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** From now on hints come from there. */
  void follow(PaidAccounts accounts) {
    paid = accounts;
  }

  /** Lets a request wait; any thread. Returns why it may not. */
  @Nullable ErrorCode admit(Link link, ArrivalRequest request) {
    if (!link.isConnection()) {
      // Whose address it is isn't known, and who has moved on isn't noticed. By TCP it may wait.
      return ErrorCode.MESSAGE_TOO_LARGE;
    }
    Places taken = places.take(link);
    if (taken == null) {
      return ErrorCode.OVERLOADED;
    }
    long waitMillis = Math.min(request.waitMillis(), WAIT_MILLIS_MAX);
    long endNanos = nanoClock.getAsLong() + TimeUnit.MILLISECONDS.toNanos(waitMillis);
    coming.add(new Wait(link, taken, request, endNanos));
    return null;
  }

  /** Nobody waits there any more; any thread. */
  void closed(Link link) {
    places.close(link);
  }

  /** How many requests were refused for lack of room; any thread. */
  long refused() {
    return places.refused();
  }

  /** How many requests wait; any thread. */
  int size() {
    return places.taken();
  }

  /**
   * Takes in who has come. To be called before questions are answered that came later: who waits
   * and then asks for the history learns of each payment by one of the two.
   */
  void takeIn(HistoryReader history) {
    if (coming.isEmpty()) {
      return;
    }
    paid.setWatched(true); // Before the position is read, so that nothing is between the two.
    long durablePosition = history.durablePosition();
    for (Wait wait = coming.poll(); wait != null; wait = coming.poll()) {
      wait.begin(history.fedPosition(), durablePosition);
      waiting.add(wait);
    }
  }

  /**
   * Looks for whom a payment has come, or whose time is over.
   *
   * @param answering gets each request that is to be answered now
   */
  void look(HistoryReader history, BiConsumer<Link, ArrivalRequest> answering) {
    if (waiting.isEmpty()) {
      return;
    }
    long nowNanos = nanoClock.getAsLong();
    int lookedUp = 0;
    for (int left = waiting.size(); left > 0 && lookedUp < LOOKED_UP_AT_ONCE; left--) {
      Wait wait = waiting.remove();
      boolean isTimeOver = nowNanos - wait.endNanos >= 0;
      if (wait.places.isClosed()) {
        continue;
      }
      if (isTimeOver || mayHaveArrived(wait, history)) {
        lookedUp++;
        if (isTimeOver || hasArrived(wait, history)) {
          end(wait, answering);
          continue;
        }
      }
      waiting.add(wait);
    }
    paid.setWatched(!waiting.isEmpty());
  }

  private boolean mayHaveArrived(Wait wait, HistoryReader history) {
    long changedPosition = Math.max(wait.unseenPosition, paid.lastPosition(wait.request.account()));
    return Math.min(changedPosition, history.fedPosition()) > wait.lookedPosition;
  }

  private static boolean hasArrived(Wait wait, HistoryReader history) {
    long fedPosition = history.fedPosition();
    try {
      if (history.lastReceived(wait.request.account()) >= wait.request.firstPosition()) {
        return true;
      }
      wait.lookedPosition = fedPosition;
      return false;
    } catch (IOException | RuntimeException | Error e) {
      return true; // Who makes the answer fails at the same, and says so.
    }
  }

  /** Has all answered, as nothing is looked for any more. */
  void end(BiConsumer<Link, ArrivalRequest> answering) {
    waiting.addAll(coming);
    coming.clear();
    waiting.forEach(wait -> end(wait, answering));
    waiting.clear();
    paid.setWatched(false);
  }

  private void end(Wait wait, BiConsumer<Link, ArrivalRequest> answering) {
    places.free(wait.link, wait.places);
    answering.accept(wait.link, wait.request);
  }
}

package io.meshpay.authority.history;

import io.meshpay.authority.peer.PeerRateLimiter;
import io.meshpay.mesh.fair.FairQueue;
import io.meshpay.mesh.fair.Sender;
import io.meshpay.protocol.transport.Link;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The bounded queue of requests for the history service. Clients share its capacity fairly, and
 * each committee member has reserved capacity for its catch-up requests. Thread-safe.
 */
public final class HistoryQueue<T> {
  static final int CLIENTS_MAX = 1_024;
  static final int MEMBER_RESERVE = 256;

  private final FairQueue<T> queue;
  private final ToIntFunction<Link> memberOf;
  private long refused;
  private boolean isWoken;

  /**
   * @param memberOf see {@link PeerRateLimiter#memberOf}
   */
  public HistoryQueue(ToIntFunction<Link> memberOf) {
    this(CLIENTS_MAX, MEMBER_RESERVE, memberOf);
  }

  /** Creates a queue with custom limits; see {@link FairQueue#FairQueue}. */
  public HistoryQueue(int clientsMax, int memberReserve, ToIntFunction<Link> memberOf) {
    queue = new FairQueue<>(clientsMax, memberReserve);
    this.memberOf = memberOf;
  }

  /** Returns false if the sender has used up its share; the response is then OVERLOADED. */
  public synchronized boolean offer(Link link, T request) {
    int member = memberOf.applyAsInt(link);
    boolean isQueued =
        (member != PeerRateLimiter.NO_MEMBER && queue.offerReserved(member, request))
            || queue.offer(Sender.ofLink(link), request);
    if (isQueued) {
      notifyAll();
    } else {
      refused++;
    }
    return isQueued;
  }

  /** Returns the next request in fair order, or null if there is none. */
  public synchronized @Nullable T poll() {
    return queue.poll();
  }

  /** As {@link #poll()}, but waits up to this long for a request or a {@link #wake}. */
  synchronized @Nullable T poll(long millis) throws InterruptedException {
    if (queue.size() == 0 && !isWoken) {
      TimeUnit.MILLISECONDS.timedWait(this, millis);
    }
    isWoken = false;
    return queue.poll();
  }

  /** Ends the current or the next wait for a request. */
  synchronized void wake() {
    isWoken = true;
    notifyAll();
  }

  /** Returns the number of rejected requests. */
  public synchronized long refused() {
    return refused;
  }
}

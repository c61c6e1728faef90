package io.meshpay.cluster.route;

import io.meshpay.authority.peer.PeerRateLimiter;
import io.meshpay.cluster.route.ForwardedLinks.ForwardedLink;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.transport.Link;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Tells the machines which links belong to other members, so that their reserved capacity works in
 * every shard. Only the primary can tell, because it verifies the heartbeats. On every tick it
 * informs the machine at which such a link ends, and that machine marks the frames that it
 * forwards. A mark that is not renewed expires. Thread-safe.
 */
final class MemberLinks {
  static final int NO_MEMBER = PeerRateLimiter.NO_MEMBER;
  static final int LIFETIME_TICKS = 8;

  private record Mark(int member, long lastTick) {}

  private final AtomicReference<@Nullable ToIntFunction<Link>> recognizer = new AtomicReference<>();

  /** On the primary, the members' links and those with a peer message since the last tick. */
  private final Set<Link> candidates = ConcurrentHashMap.newKeySet();

  private final Map<Link, Mark> marks = new ConcurrentHashMap<>();
  private volatile long ticks;

  Registration recognizeWith(ToIntFunction<Link> members) {
    recognizer.set(members);
    return () -> recognizer.compareAndSet(members, null);
  }

  int memberOf(Link link) {
    if (link instanceof ForwardedLink forwarded) {
      return forwarded.member();
    }
    Mark mark = marks.get(link);
    return mark == null ? NO_MEMBER : mark.member;
  }

  void onPeerMessage(Link link) {
    candidates.add(link);
  }

  void assign(Link link, int member) {
    if (link instanceof ForwardedLink forwarded) {
      forwarded.assign(member);
    } else if (member >= 0 && member < Committee.AUTHORITIES_MAX) {
      marks.put(link, new Mark(member, ticks + LIFETIME_TICKS));
    }
  }

  void onClosed(Link link) {
    candidates.remove(link);
    marks.remove(link);
  }

  synchronized void tick() {
    long now = ticks + 1;
    ticks = now;
    marks.values().removeIf(mark -> mark.lastTick < now);
    ToIntFunction<Link> members = recognizer.get();
    for (Iterator<Link> each = candidates.iterator(); each.hasNext(); ) {
      Link link = each.next();
      int member = members == null ? NO_MEMBER : members.applyAsInt(link);
      if (member == NO_MEMBER) {
        each.remove();
      } else {
        assign(link, member);
      }
    }
  }
}

package io.meshpay.authority.peer;

import io.meshpay.protocol.transport.Link;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Whose heartbeats and gossip are looked at. They come by the port that clients use, and each costs
 * a signature on an event loop: forged ones would push the true ones out, and hold up payments.
 *
 * <p>The link that has brought a member's newest heartbeat is that member's, as only its key makes
 * one, and is always heard. All others are strangers, and get a few messages a second: each link,
 * each machine, and all together. So a flood from a few machines doesn't even delay a member's new
 * link. From any thread.
 */
public final class PeerAdmission {
  /** A member's link is known after its first two or three. */
  static final int OF_LINK_MAX = 8;

  /** Room for a committee of a hundred on one machine. */
  static final int OF_SOURCE_MAX = 256;

  /** A twentieth of a core. */
  static final int OF_STRANGERS_MAX = 1_024;

  private static final long COUNTED_MICROS = TimeUnit.SECONDS.toMicros(1);

  /** Their addresses may be forged, so that all count as one machine. */
  private static final Object DATAGRAMS = new Object();

  private final @Nullable Link[] memberLinks;
  private final LongSupplier nowMicros;
  private final Map<Link, Integer> byLink = new HashMap<>();
  private final Map<Object, Integer> bySource = new HashMap<>();
  private int ofStrangers;
  private long countedSinceMicros;

  /**
   * @param nowMicros since any moment
   */
  public PeerAdmission(int members, LongSupplier nowMicros) {
    memberLinks = new Link[members];
    this.nowMicros = nowMicros;
    countedSinceMicros = nowMicros.getAsLong();
  }

  /** Whether one more message of this link is to be looked at. */
  public synchronized boolean admits(Link link) {
    if (Arrays.asList(memberLinks).contains(link)) {
      return true;
    }
    forgetOldCounts();
    Object source = link.isConnection() ? link.source() : DATAGRAMS;
    if (ofStrangers >= OF_STRANGERS_MAX
        || bySource.getOrDefault(source, 0) >= OF_SOURCE_MAX
        || byLink.getOrDefault(link, 0) >= OF_LINK_MAX) {
      return false;
    }
    ofStrangers++;
    bySource.merge(source, 1, Integer::sum);
    byLink.merge(link, 1, Integer::sum);
    return true;
  }

  private void forgetOldCounts() {
    long now = nowMicros.getAsLong();
    if (now - countedSinceMicros >= COUNTED_MICROS) {
      countedSinceMicros = now;
      ofStrangers = 0;
      bySource.clear();
      byLink.clear();
    }
  }

  /** A link has brought a new heartbeat that this member has signed. */
  public synchronized void trust(Link link, int member) {
    memberLinks[member] = link;
  }

  /**
   * A link has brought a forged heartbeat, or an old one: it may only have passed one on before.
   */
  public synchronized void distrust(Link link) {
    Arrays.asList(memberLinks).replaceAll(known -> link.equals(known) ? null : known);
  }
}

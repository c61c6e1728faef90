package io.meshpay.cluster.route;

import io.meshpay.cluster.config.Placement;
import io.meshpay.cluster.route.RouterCounters.Event;
import io.meshpay.pipeline.admission.Ingress;
import io.meshpay.pipeline.driver.DisruptorDriver;
import io.meshpay.pipeline.request.FrameRoutingTable;
import io.meshpay.pipeline.request.RequestKind;
import io.meshpay.protocol.batch.BatchShape;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import java.net.InetAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;

/**
 * Keeps the connections of one source address from filling a shard's ring.
 *
 * <p>On a single machine, their backpressure windows do that. In a cluster a source has windows on
 * every machine, sized for all shards that the machine leads, and may aim them all at one shard.
 * The last quarter of the ring, which batches never use, is therefore closed to a source that has
 * half a ring of requests in flight in this shard.
 *
 * <p>Thread-safe. It locks and allocates only for the first request of a link or session.
 */
public final class SourceQuota implements FrameReceiver {
  /** The votes for a larger window would not fit in a connection's send buffer. */
  private static final int WINDOW_FRAMES_MAX = 8_192;

  private final FrameReceiver next;
  private final LongSupplier ringDepth;
  private final int ringSlots;
  private final RouterCounters counters;
  private final Map<Link, CountedLink> links = new ConcurrentHashMap<>();
  private final Map<InetAddress, Source> sources = new ConcurrentHashMap<>();

  public SourceQuota(
      FrameReceiver next, LongSupplier ringDepth, int ringSlots, RouterCounters counters) {
    this.next = next;
    this.ringDepth = ringDepth;
    this.ringSlots = ringSlots;
    this.counters = counters;
  }

  /** Returns a connection's window: a full turn for each shard that a machine leads. */
  public static int framesPerConnection(Placement placement, int ringSlots) {
    int led = Math.ceilDiv(placement.shards(), placement.machines());
    return Math.min(led * DisruptorDriver.turnSlotsMax(ringSlots), WINDOW_FRAMES_MAX);
  }

  @Override
  public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
    // The other services have their own fair queues, and recognize a link by its identity.
    Link responder = link.isConnection() && usesRing(buffer, offset, length) ? counted(link) : link;
    if (responder instanceof CountedLink counted
        && counted.source.inFlight.getAndIncrement() >= ringSlots / 2
        && ringDepth.getAsLong() >= ringSlots - ringSlots / Ingress.SLOTS_PER_UNBATCHED) {
      counters.add(Event.QUEUE_FULL, 1);
      Refusals.refuse(responder, buffer, offset, length, Refusals.RETRY, 0);
    } else {
      next.onFrame(responder, buffer, offset, length);
    }
  }

  private static boolean usesRing(DirectBuffer buffer, int offset, int length) {
    return BatchShape.isBatch(Refusals.template(buffer, offset, length))
        || FrameRoutingTable.destination(buffer, offset, length) instanceof RequestKind;
  }

  /** Returns the link itself if it has no address, as with the requests of a machine's services. */
  @SuppressWarnings("ReferenceEquality") // The sessions of a connection are equal links.
  private Link counted(Link link) {
    CountedLink known = links.get(link);
    if (known != null && known.link == link) {
      return known;
    }
    Source source;
    if (known != null) {
      source = known.source;
    } else if (link.source() instanceof InetAddress address) {
      source = sources.compute(address, (key, old) -> (old == null ? new Source(key) : old).join());
    } else {
      return link;
    }
    CountedLink counted = new CountedLink(link, source);
    links.put(link, counted);
    return counted;
  }

  @Override
  public void onUnframed(Link link, long claimedBytes) {
    next.onUnframed(link, claimedBytes);
  }

  @Override
  public void onClosed(Link link) {
    CountedLink closed = links.remove(link);
    if (closed != null) {
      sources.computeIfPresent(
          closed.source.address, (_, source) -> --source.links == 0 ? null : source);
    }
    next.onClosed(link);
  }

  private static final class Source {
    final InetAddress address;
    final AtomicInteger inFlight = new AtomicInteger();

    /** Guarded by its entry in the map of sources. */
    int links;

    Source(InetAddress address) {
      this.address = address;
    }

    Source join() {
      links++;
      return this;
    }
  }

  /** A connection whose frames in flight also count for its source. */
  private static final class CountedLink implements Link {
    final Link link;
    final Source source;

    CountedLink(Link link, Source source) {
      this.link = link;
      this.source = source;
    }

    @Override
    public int messageBytesMax() {
      return link.messageBytesMax();
    }

    @Override
    public Object source() {
      return source.address;
    }

    @Override
    public int weightMax() {
      return link.weightMax();
    }

    @Override
    public void countAs(int frames) {
      source.inFlight.addAndGet(frames - 1);
      link.countAs(frames);
    }

    @Override
    public void send(DirectBuffer buffer, int offset, int length) {
      link.send(buffer, offset, length);
    }

    @Override
    public void flush() {
      link.flush();
    }

    @Override
    public void completed(int frames) {
      source.inFlight.addAndGet(-frames);
      link.completed(frames);
    }
  }
}

package io.meshpay.mesh.wifi;

import io.meshpay.mesh.netlink.NetlinkSocket;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Looks at a mesh for whoever watches it, once a second however many ask; sooner when a radio comes
 * or goes, and while a path is looked for. Any thread.
 *
 * <p>The kernel tells of no change of a path by itself, and forgets how often one has changed when
 * it forgets the path: so that is summed up here, from one look to the next.
 */
public final class MeshWatch implements AutoCloseable {
  private static final long FRESH_MILLIS = 1_000;
  private static final long SEARCHING_MILLIS = 50;

  /** What is looked at; {@link MeshInterface} is one. */
  public interface Mesh extends AutoCloseable {
    List<MeshNeighbour> neighbours() throws IOException;

    List<MeshPath> paths() throws IOException;

    @Override
    void close();
  }

  /**
   * What was seen.
   *
   * @param peers radios that frames are exchanged with
   * @param pathsByHops ways in use, by how many hops they have
   * @param metricMax of the most expensive one, in units of 10.24 µs of airtime
   * @param pathChanges how many times a way has become another one, since the first look
   */
  public record View(
      int peers, Map<Integer, Integer> pathsByHops, long metricMax, long pathChanges) {
    static final View NOTHING = new View(0, Map.of(), 0, 0);
  }

  /**
   * How well frames get to the next radio.
   *
   * @param sentPackets to neighbours since the first look, and {@code failedPackets} of them in
   *     vain
   * @param hopMetric the mean of all hops in use, in units of 10.24 µs of airtime
   */
  public record Delivery(long sentPackets, long failedPackets, double hopMetric) {}

  private final Mesh mesh;
  private final LongSupplier nowMillis;
  private final Map<MacAddress, Integer> changes = new HashMap<>();
  private final PathSearches searches = new PathSearches();
  private Map<MacAddress, MeshNeighbour> known = Map.of();
  private Delivery delivery = new Delivery(0, 0, 0);
  private View view = View.NOTHING;
  private long pathChanges;
  private long seenAtMillis;
  private boolean hasLooked;
  private boolean hasCounted;
  private boolean isClosed;

  /**
   * @param mesh is closed with this
   * @param nowMillis milliseconds since any moment
   */
  public MeshWatch(Mesh mesh, LongSupplier nowMillis) {
    this.mesh = mesh;
    this.nowMillis = nowMillis;
  }

  /** Keeps one current on a thread of its own, until it is closed. */
  public static MeshWatch follow(MeshInterface mesh, LongSupplier nowMillis) throws IOException {
    MeshWatch watch = new MeshWatch(mesh, nowMillis);
    try {
      NetlinkSocket events = mesh.listen();
      Thread.ofPlatform().daemon().name("mesh-watch").start(() -> watch.lookAfter(events));
      return watch;
    } catch (IOException e) {
      watch.close();
      throw e;
    }
  }

  private void lookAfter(NetlinkSocket events) {
    try (events) {
      boolean isNews = false;
      while (true) {
        long pauseMillis;
        synchronized (this) {
          if (isClosed) {
            return;
          }
          lookIfOlderThan(isNews ? SEARCHING_MILLIS : freshMillis());
          pauseMillis = freshMillis();
        }
        isNews = awaitNews(events, pauseMillis);
      }
    }
  }

  private static boolean awaitNews(NetlinkSocket events, long millisMax) {
    try {
      return events.receive((int) millisMax) != null;
    } catch (IOException overrun) {
      return true; // ENOBUFS: more has happened than the socket holds (netlink(7)).
    }
  }

  private long freshMillis() {
    return searches.isSearching() ? SEARCHING_MILLIS : FRESH_MILLIS;
  }

  public PathSearches searches() {
    return searches;
  }

  /** How many radios were {@linkplain MeshNeighbour#isKeptOut kept out} at the last look. */
  public synchronized long keptOut() {
    return known.values().stream().filter(MeshNeighbour::isKeptOut).count();
  }

  /** As of the last look. */
  public synchronized Delivery delivery() {
    return delivery;
  }

  /** How it is now. Nothing where the kernel can't say, as after the radio was pulled out. */
  public synchronized View view() {
    lookIfOlderThan(freshMillis());
    return view;
  }

  private void lookIfOlderThan(long millis) {
    long now = nowMillis.getAsLong();
    if (!isClosed && (!hasLooked || now - seenAtMillis >= millis)) {
      hasLooked = true;
      seenAtMillis = now;
      view = look();
    }
  }

  /** Looks no more, and closes the mesh: what was seen last stays. */
  @Override
  public synchronized void close() {
    isClosed = true;
    mesh.close();
  }

  private View look() {
    try {
      List<MeshNeighbour> neighbours = mesh.neighbours();
      int peers = (int) neighbours.stream().filter(MeshNeighbour::isThere).count();
      List<MeshPath> paths = mesh.paths();
      Map<Integer, Integer> byHops = new HashMap<>();
      long metricMax = 0;
      for (MeshPath path : paths) {
        if (path.isActive()) {
          byHops.merge(path.hops(), 1, Integer::sum);
          metricMax = Math.max(metricMax, path.metric());
        }
      }
      countChanges(paths);
      countDelivery(neighbours, paths);
      searches.see(paths, seenAtMillis);
      return new View(peers, Map.copyOf(byHops), metricMax, pathChanges);
    } catch (IOException gone) {
      return new View(0, Map.of(), 0, pathChanges);
    }
  }

  private void countChanges(List<MeshPath> paths) {
    Map<MacAddress, Integer> now = new HashMap<>();
    for (MeshPath path : paths) {
      int before = changes.getOrDefault(path.destination(), 0);
      if (hasCounted) {
        // A path that was forgotten and found again begins anew.
        pathChanges += path.changes() < before ? path.changes() : path.changes() - before;
      }
      now.put(path.destination(), path.changes());
    }
    hasCounted = true;
    changes.clear();
    changes.putAll(now);
  }

  private void countDelivery(List<MeshNeighbour> neighbours, List<MeshPath> paths) {
    long sent = delivery.sentPackets;
    long failed = delivery.failedPackets;
    Map<MacAddress, MeshNeighbour> now = new HashMap<>();
    for (MeshNeighbour each : neighbours) {
      // One that comes back begins at 0.
      MeshNeighbour before = known.getOrDefault(each.mac(), each);
      sent += Math.max(0, each.sentPackets() - before.sentPackets());
      failed += Math.max(0, each.failedPackets() - before.failedPackets());
      now.put(each.mac(), each);
    }
    known = now;
    double hopMetric =
        paths.stream()
            .filter(path -> path.isActive() && path.hops() > 0)
            .mapToDouble(path -> (double) path.metric() / path.hops())
            .average()
            .orElse(0);
    delivery = new Delivery(sent, failed, hopMetric);
  }
}

package io.meshpay.mesh.discovery;

import io.meshpay.mesh.discovery.NodeDirectory.Verdict;
import io.meshpay.mesh.security.GroupCipher;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.message.DiscoveryRequest;
import io.meshpay.protocol.message.PeerDiscovery;
import io.meshpay.protocol.message.SurveyRequest;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Discovers the authorities and gateways of a committee on a mesh by multicast, and announces this
 * node, on a dedicated thread. A node announces its address at startup, when the address changes,
 * on request, and every ten seconds.
 *
 * <p>A multicast occupies the whole mesh while it is flooded, so responses are rate-limited: one
 * announcement serves all requests within a second.
 *
 * <p>A node also answers the requests of earlier epochs. The requester cannot verify that
 * announcement, but can ask its address for the links that lead to the later epoch.
 */
public final class MeshDiscovery implements AutoCloseable {

  static final long ANNOUNCE_MILLIS = TimeUnit.SECONDS.toMillis(10);
  private static final long RESPONSE_INTERVAL_MILLIS = TimeUnit.SECONDS.toMillis(1);

  /** Random delay that keeps the responses of different nodes from colliding. */
  private static final int JITTER_MILLIS = 40;

  /**
   * A new node sends only this many requests and then just listens, so that a mesh can have
   * thousands of nodes.
   */
  private static final int REQUESTS_MAX = 5;

  private static final long REQUEST_BACKOFF_MILLIS = 250;

  /** How often this node checks whether its own address has changed. */
  private static final long ADDRESS_CHECK_MILLIS = TimeUnit.SECONDS.toMillis(1);

  private static final Logger LOG = LoggerFactory.getLogger(MeshDiscovery.class);

  private final NodeDirectory directory;
  private final @Nullable String interfaceName;
  private final RandomGenerator random;
  private final @Nullable GroupCipher cipher;
  private final AtomicLongArray verdicts = new AtomicLongArray(Verdict.values().length);
  private final SurveyResponder surveys = new SurveyResponder();
  private final CountDownLatch complete = new CountDownLatch(1);
  private final LaterEpochNodes laterEpoch = new LaterEpochNodes();
  private volatile Runnable onLaterEpoch = () -> {};
  private @Nullable Thread thread;
  private volatile @Nullable DiscoverySocket socket;
  private volatile boolean isClosed;

  // Owned by the discovery thread.
  private @Nullable String address;
  private long announceAt;
  private long announcedAt = Long.MIN_VALUE / 2;
  private long requestAt;
  private int requestsSent;

  /**
   * Creates an instance that is idle until started.
   *
   * @param interfaceName the mesh interface, such as {@code mesh0}; null to use only the addresses
   *     in the committee file
   * @param random the source of jitter
   * @param cipher the mesh's group cipher; null if the mesh has no key
   */
  public MeshDiscovery(
      NodeDirectory directory,
      @Nullable String interfaceName,
      RandomGenerator random,
      @Nullable GroupCipher cipher) {
    this.directory = directory;
    this.interfaceName = interfaceName;
    this.random = random;
    this.cipher = cipher;
  }

  /** Creates an instance with the default verifier and random source. */
  public static MeshDiscovery of(MeshSecurity security, @Nullable String interfaceName) {
    return new MeshDiscovery(
        new NodeDirectory(security.committee(), SignatureVerifiers.ready()),
        interfaceName,
        new SplittableRandom(),
        security.newGroupCipher());
  }

  /** Returns whether discovery can work on an interface; it cannot on loopback. */
  public static boolean supportsDiscovery(String interfaceName) {
    return DiscoverySocket.supportsMulticast(interfaceName);
  }

  /**
   * Starts discovery if the interface supports multicast.
   *
   * @param announcer announces this node; null to only listen
   * @param onNewAddress called on the discovery thread with the index of a node that has a new
   *     address
   */
  public void start(@Nullable AnnouncementSigner announcer, IntConsumer onNewAddress) {
    if (announcer != null) {
      surveys.offer(NodeService.ofMember(directory.committee(), announcer.node()));
    }
    String meshInterface = interfaceName;
    if (meshInterface != null && DiscoverySocket.supportsMulticast(meshInterface)) {
      Thread started =
          Thread.ofPlatform()
              .daemon()
              .name("mesh-discovery")
              .unstarted(() -> run(meshInterface, announcer, onNewAddress));
      thread = started;
      started.start();
    }
  }

  /** Advertises a wallet in responses to mesh surveys. */
  public void advertiseClient() {
    surveys.offer(NodeService.CLIENT);
  }

  /**
   * Advertises a store-and-forward node, and its number of stored payments, in responses to mesh
   * surveys.
   */
  public void advertiseDtnNode(IntSupplier payments) {
    surveys.offerDtn(payments);
  }

  /** Returns the announced endpoints by node index. Thread-safe. */
  public Map<Integer, Endpoint> announced() {
    Map<Integer, Endpoint> found = new TreeMap<>();
    for (int node = 0; node < directory.size(); node++) {
      NodeDirectory.Location place = directory.location(node, nowMillis());
      if (place != null) {
        found.put(node, place.endpoint());
      }
    }
    return found;
  }

  /**
   * Returns the addresses of a few nodes that claim to be in a later epoch. They are unverified, so
   * use them only for responses that can be verified by themselves. Thread-safe.
   */
  public List<Endpoint> laterEpochEndpoints() {
    return laterEpoch.endpoints();
  }

  /**
   * Takes over the nodes that an earlier epoch's discovery has found and that are still ahead, so
   * that a client that is several epochs behind need not discover them again. Thread-safe.
   */
  public void inheritLaterEpochNodes(MeshDiscovery earlier) {
    laterEpoch.inherit(earlier.laterEpoch, directory.committee().epoch());
  }

  /** Sets the task that the discovery thread runs when {@link #laterEpochEndpoints} changes. */
  public void onLaterEpoch(Runnable task) {
    onLaterEpoch = task;
  }

  /**
   * Returns the current endpoint of a node. Thread-safe.
   *
   * @param configured the endpoint in the committee file
   * @return null if no address is known
   */
  public @Nullable Endpoint find(int node, Endpoint configured) {
    return directory.find(node, configured, nowMillis());
  }

  /**
   * Waits until every node of the committee has announced itself, or until the timeout.
   *
   * @return whether all nodes have announced themselves
   */
  public boolean awaitAll(long millisMax) throws InterruptedException {
    return complete.await(millisMax, TimeUnit.MILLISECONDS);
  }

  /** Returns the number of announcements with this result. */
  public long count(Verdict verdict) {
    return verdicts.get(verdict.ordinal());
  }

  private static long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  private void run(
      String meshInterface, @Nullable AnnouncementSigner announcer, IntConsumer onNewAddress) {
    boolean wasHealthy = true;
    while (!isClosed) {
      try (DiscoverySocket open =
          DiscoverySocket.open(meshInterface, DiscoverySocket.PORT, cipher)) {
        socket = open;
        long now = nowMillis();
        announceAt = now;
        requestAt = now;
        requestsSent = 0;
        wasHealthy = true;
        while (!isClosed) {
          runOnce(open, announcer, onNewAddress);
        }
      } catch (IOException | RuntimeException e) {
        // Reopen the socket: a radio that is plugged in again is a new interface.
        if (wasHealthy && !isClosed) {
          LOG.warn(
              "cannot discover nodes on interface {}: {}; retrying", meshInterface, e.getMessage());
        }
        wasHealthy = false;
        pause();
      }
    }
  }

  private void pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(ADDRESS_CHECK_MILLIS);
    } catch (InterruptedException closed) {
      isClosed = true;
    }
  }

  private void runOnce(
      DiscoverySocket open, @Nullable AnnouncementSigner announcer, IntConsumer onNewAddress)
      throws IOException {
    long now = nowMillis();
    if (announcer != null) {
      announce(announcer, open, now);
    }
    if (now >= requestAt) {
      sendRequest(open, now);
    }
    long due = Math.min(requestAt, announcer == null ? Long.MAX_VALUE : announceAt);
    DiscoverySocket.Received received = open.receive(Math.min(due - now, ADDRESS_CHECK_MILLIS));
    if (received != null) {
      receive(received, open, onNewAddress, nowMillis());
    }
  }

  private void announce(AnnouncementSigner self, DiscoverySocket open, long now)
      throws IOException {
    @Nullable String current = open.ownAddress();
    boolean hasMoved = current != null && !current.equals(address);
    if (current != null && (hasMoved || now >= announceAt)) {
      address = current;
      announcedAt = now;
      announceAt = now + ANNOUNCE_MILLIS + random.nextInt(JITTER_MILLIS);
      open.multicast(self.announce(current));
    }
  }

  /** Repeats the discovery request with exponential backoff while any node is still unknown. */
  private void sendRequest(DiscoverySocket open, long now) throws IOException {
    boolean shouldRequest = requestsSent < REQUESTS_MAX && !directory.isComplete(now);
    if (shouldRequest) {
      open.multicast(new DiscoveryRequest(random.nextLong(), directory.committee().epoch()));
    }
    requestAt = shouldRequest ? now + (REQUEST_BACKOFF_MILLIS << requestsSent) : Long.MAX_VALUE;
    requestsSent++;
  }

  private void receive(
      DiscoverySocket.Received received, DiscoverySocket open, IntConsumer onNewAddress, long now) {
    switch (received.message()) {
      case null -> count(Verdict.FORGED, 1);
      case SurveyRequest request -> surveys.respond(request, received.from(), open, now);
      case PeerDiscovery announcement -> {
        Verdict verdict =
            directory.accept(announcement, received.from().getAddress(), open.interfaceName(), now);
        count(verdict, 1);
        if (announcement.epoch() > directory.committee().epoch()
            && laterEpoch.accept(
                announcement, received.from().getAddress(), open.interfaceName(), now)) {
          onLaterEpoch.run();
        }
        if (verdict == Verdict.NEWS) {
          onNewAddress.accept(announcement.authority());
          if (directory.isComplete(now)) {
            complete.countDown();
          }
        }
      }
      case DiscoveryRequest request when request.epoch() <= directory.committee().epoch() ->
          announceAt =
              Math.min(
                  announceAt,
                  Math.max(
                      now + random.nextInt(JITTER_MILLIS), announcedAt + RESPONSE_INTERVAL_MILLIS));
      default -> count(Verdict.FOREIGN, 1);
    }
  }

  private void count(Verdict verdict, long more) {
    verdicts.addAndGet(verdict.ordinal(), more);
  }

  @Override
  public void close() {
    isClosed = true;
    @Nullable DiscoverySocket open = socket;
    if (open != null) {
      open.wakeUp();
    }
    @Nullable Thread started = thread;
    if (started != null) {
      started.interrupt();
    }
  }
}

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
 * Finds the nodes of a committee on a mesh, and lets them find this one, on a thread of its own. A
 * node says where it is when it starts, when its address changes, when somebody asks, and every ten
 * seconds.
 *
 * <p>Everybody on the mesh waits while a datagram to all is passed on, so answers are rare: one
 * that was heard by all serves whoever asks within a second.
 */
public final class MeshDiscovery implements AutoCloseable {

  static final long ANNOUNCE_MILLIS = TimeUnit.SECONDS.toMillis(10);
  private static final long ANSWER_MILLIS = TimeUnit.SECONDS.toMillis(1);

  /** So that not all answer in the same moment, and are lost in each other's frames. */
  private static final int SPREAD_MILLIS = 40;

  /** Who has just come asks, and then listens: all that a mesh of thousands can bear. */
  private static final int ASKS_MAX = 5;

  private static final long ASK_MILLIS = 250;

  /** How often it looks at its own address. */
  private static final long LOOK_MILLIS = TimeUnit.SECONDS.toMillis(1);

  private static final Logger LOG = LoggerFactory.getLogger(MeshDiscovery.class);

  private final NodeDirectory directory;
  private final @Nullable String interfaceName;
  private final RandomGenerator random;
  private final @Nullable GroupCipher cipher;
  private final AtomicLongArray verdicts = new AtomicLongArray(Verdict.values().length);
  private final SurveyAnswers surveys = new SurveyAnswers();
  private final CountDownLatch complete = new CountDownLatch(1);
  private @Nullable Thread thread;
  private volatile @Nullable MulticastSocket socket;
  private volatile boolean isClosed;

  // The thread's own.
  private @Nullable String address;
  private long announceAt;
  private long announcedAt = Long.MIN_VALUE / 2;
  private long askAt;
  private int asks;

  /**
   * Finds nobody until it is started.
   *
   * @param interfaceName the mesh's, such as {@code mesh0}; null to go by the committee file alone
   * @param random spreads the answers
   * @param cipher of the mesh; null if it has no key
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

  /** One with this machine's verifier and randomness. */
  public static MeshDiscovery of(MeshSecurity security, @Nullable String interfaceName) {
    return new MeshDiscovery(
        new NodeDirectory(security.committee(), SignatureVerifiers.ready()),
        interfaceName,
        new SplittableRandom(),
        security.toAll());
  }

  /** Whether others can be found by an interface: not by the loopback's. */
  public static boolean isPossible(String interfaceName) {
    return MulticastSocket.isPossible(interfaceName);
  }

  /**
   * Begins, if there is an interface that can reach many at once.
   *
   * @param announcer says where this node is; null for who only looks
   * @param onNews is told on a thread of this which node is somewhere new
   */
  public void start(@Nullable Announcer announcer, IntConsumer onNews) {
    if (announcer != null) {
      surveys.offer(NodeService.ofMember(directory.committee(), announcer.node()));
    }
    String through = interfaceName;
    if (through != null && MulticastSocket.isPossible(through)) {
      Thread started =
          Thread.ofPlatform()
              .daemon()
              .name("mesh-discovery")
              .unstarted(() -> run(through, announcer, onNews));
      thread = started;
      started.start();
    }
  }

  /** From now on it tells surveys that a wallet is here. */
  public void showClient() {
    surveys.offer(NodeService.CLIENT);
  }

  /** From now on it tells surveys that payments are carried here, and how many. */
  public void showCarrier(IntSupplier payments) {
    surveys.carry(payments);
  }

  /** The members that have said where they are, by their places in the committee; any thread. */
  public Map<Integer, Endpoint> announced() {
    Map<Integer, Endpoint> found = new TreeMap<>();
    for (int node = 0; node < directory.size(); node++) {
      NodeDirectory.Place place = directory.place(node, nowMillis());
      if (place != null) {
        found.put(node, place.endpoint());
      }
    }
    return found;
  }

  /**
   * Where to look for a node now; any thread.
   *
   * @param configured what the committee file says
   * @return null if nobody knows
   */
  public @Nullable Endpoint find(int node, Endpoint configured) {
    return directory.find(node, configured, nowMillis());
  }

  /**
   * Waits until every node of the committee has said where it is, or until the time is over.
   *
   * @return whether all have
   */
  public boolean awaitAll(long millisMax) throws InterruptedException {
    return complete.await(millisMax, TimeUnit.MILLISECONDS);
  }

  /** How many announcements had this end. */
  public long count(Verdict verdict) {
    return verdicts.get(verdict.ordinal());
  }

  private static long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  private void run(String through, @Nullable Announcer announcer, IntConsumer onNews) {
    boolean wasWell = true;
    while (!isClosed) {
      try (MulticastSocket open = MulticastSocket.open(through, MulticastSocket.PORT, cipher)) {
        socket = open;
        long now = nowMillis();
        announceAt = now;
        askAt = now;
        asks = 0;
        wasWell = true;
        while (!isClosed) {
          turn(open, announcer, onNews);
        }
      } catch (IOException | RuntimeException e) {
        // A radio that is plugged in again is another interface.
        if (wasWell && !isClosed) {
          LOG.warn("nobody can be found by {}: {}; trying again", through, e.getMessage());
        }
        wasWell = false;
        pause();
      }
    }
  }

  private void pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(LOOK_MILLIS);
    } catch (InterruptedException closed) {
      isClosed = true;
    }
  }

  private void turn(MulticastSocket open, @Nullable Announcer announcer, IntConsumer onNews)
      throws IOException {
    long now = nowMillis();
    if (announcer != null) {
      announce(announcer, open, now);
    }
    if (now >= askAt) {
      ask(open, now);
    }
    long due = Math.min(askAt, announcer == null ? Long.MAX_VALUE : announceAt);
    MulticastSocket.Received received = open.receive(Math.min(due - now, LOOK_MILLIS));
    if (received != null) {
      receive(received, open, onNews, nowMillis());
    }
  }

  private void announce(Announcer self, MulticastSocket open, long now) throws IOException {
    @Nullable String current = open.ownAddress();
    boolean hasMoved = current != null && !current.equals(address);
    if (current != null && (hasMoved || now >= announceAt)) {
      address = current;
      announcedAt = now;
      announceAt = now + ANNOUNCE_MILLIS + random.nextInt(SPREAD_MILLIS);
      open.sendToAll(self.announce(current));
    }
  }

  /** Asks again while somebody hasn't been heard, each time after twice as long. */
  private void ask(MulticastSocket open, long now) throws IOException {
    boolean isToAsk = asks < ASKS_MAX && !directory.isComplete(now);
    if (isToAsk) {
      open.sendToAll(new DiscoveryRequest(random.nextLong(), directory.committee().epoch()));
    }
    askAt = isToAsk ? now + (ASK_MILLIS << asks) : Long.MAX_VALUE;
    asks++;
  }

  private void receive(
      MulticastSocket.Received received, MulticastSocket open, IntConsumer onNews, long now) {
    switch (received.message()) {
      case null -> count(Verdict.FORGED, 1);
      case SurveyRequest request -> surveys.answer(request, received.from(), open, now);
      case PeerDiscovery said -> {
        Verdict verdict =
            directory.take(said, received.from().getAddress(), open.interfaceName(), now);
        count(verdict, 1);
        if (verdict == Verdict.NEWS) {
          onNews.accept(said.authority());
          if (directory.isComplete(now)) {
            complete.countDown();
          }
        }
      }
      case DiscoveryRequest request when request.epoch() == directory.committee().epoch() ->
          announceAt =
              Math.min(
                  announceAt,
                  Math.max(now + random.nextInt(SPREAD_MILLIS), announcedAt + ANSWER_MILLIS));
      default -> count(Verdict.FOREIGN, 1);
    }
  }

  private void count(Verdict verdict, long more) {
    verdicts.addAndGet(verdict.ordinal(), more);
  }

  @Override
  public void close() {
    isClosed = true;
    @Nullable MulticastSocket open = socket;
    if (open != null) {
      open.wakeUp();
    }
    @Nullable Thread started = thread;
    if (started != null) {
      started.interrupt();
    }
  }
}

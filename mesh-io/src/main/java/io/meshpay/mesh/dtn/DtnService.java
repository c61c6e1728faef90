package io.meshpay.mesh.dtn;

import io.meshpay.mesh.security.GroupCipher;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs store-and-forward for this process: a {@link DtnNode} on its own thread, with a UDP socket
 * on the mesh interface. Payments in lost datagrams are requested again at the neighbours' next
 * encounter.
 */
public final class DtnService implements AutoCloseable {
  /** The UDP port of all DTN nodes. */
  public static final int PORT = 7398;

  private static final long SCAN_MICROS = TimeUnit.SECONDS.toMicros(1);

  /** A short delay that batches changes into one offer. */
  private static final long OFFER_DELAY_MICROS = TimeUnit.MILLISECONDS.toMicros(50);

  /**
   * How long after startup new neighbours are greeted. Those that come into range later see this
   * node as new anyway.
   */
  private static final long GREET_MICROS = TimeUnit.SECONDS.toMicros(10);

  private static final Logger LOG = LoggerFactory.getLogger(DtnService.class);

  /**
   * The dependencies of a DTN node.
   *
   * @param cipher the mesh's group cipher; null if the mesh has no key
   * @param check used only by the node's thread
   */
  public record Dependencies(
      Committee committee,
      @Nullable GroupCipher cipher,
      DtnSignatureCheck check,
      DtnSettings settings) {}

  private final Dependencies dependencies;
  private final DtnSocketConfig config;
  private final Consumer<DtnPayment> onChange;
  private final boolean isFollowing;
  private volatile Committee committee;
  private final Queue<Consumer<DtnNode<InetSocketAddress>>> tasks = new ConcurrentLinkedQueue<>();
  private final Thread thread;
  private volatile @Nullable DtnSocket socket;
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile int neighbours;
  private volatile int payments;

  // Owned by the node's thread.
  private DtnNode<InetSocketAddress> node;
  private DtnLinkExchange<InetSocketAddress> links;
  private Collection<InetSocketAddress> near = List.of();
  private long scanAtMicros;
  private long greetUntilMicros;
  private long offerAtMicros = Long.MAX_VALUE;

  private DtnService(
      Dependencies dependencies,
      DtnSocketConfig config,
      boolean isFollowing,
      Consumer<DtnPayment> onChange) {
    this.dependencies = dependencies;
    this.config = config;
    this.isFollowing = isFollowing;
    this.onChange = onChange;
    committee = dependencies.committee();
    node = newNode(dependencies.check());
    links = newLinkExchange();
    thread = Thread.ofPlatform().daemon().name("dtn").unstarted(this::run);
  }

  private DtnNode<InetSocketAddress> newNode(DtnSignatureCheck check) {
    return new DtnNode<>(
        committee,
        check,
        dependencies.settings(),
        this::send,
        payment -> {
          offerAtMicros = Math.min(offerAtMicros, nowMicros() + OFFER_DELAY_MICROS);
          onChange.accept(payment);
        });
  }

  private DtnLinkExchange<InetSocketAddress> newLinkExchange() {
    return new DtnLinkExchange<>(
        committee, isFollowing ? SignatureVerifiers.ready() : null, this::send);
  }

  /**
   * Starts a service that stays in one epoch, as that of an authority does.
   *
   * @param onChange called on the node's thread for each payment that is new or has gained votes
   */
  public static DtnService open(
      Dependencies dependencies, DtnSocketConfig config, Consumer<DtnPayment> onChange) {
    return new DtnService(dependencies, config, /* isFollowing= */ false, onChange).start();
  }

  /** Like {@link #open}, but moves to the later committees that neighbours prove. */
  public static DtnService openFollowing(
      Dependencies dependencies, DtnSocketConfig config, Consumer<DtnPayment> onChange) {
    return new DtnService(dependencies, config, /* isFollowing= */ true, onChange).start();
  }

  private DtnService start() {
    thread.start();
    return this;
  }

  /** Returns the newest committee. It changes before any payment of its epoch is reported. */
  public Committee committee() {
    return committee;
  }

  /** Runs a task on the node's thread. */
  public void execute(Consumer<DtnNode<InetSocketAddress>> task) {
    tasks.add(task);
    DtnSocket open = socket;
    if (open != null) {
      open.wakeUp();
    }
  }

  /** Returns the number of DTN nodes in range. */
  public int neighbours() {
    return neighbours;
  }

  /** Returns the number of stored payments. */
  public int payments() {
    return payments;
  }

  /** Returns the monotonic time in microseconds, by which the node dates orders and votes. */
  public static long nowMicros() {
    return TimeUnit.NANOSECONDS.toMicros(System.nanoTime());
  }

  private void run() {
    boolean wasHealthy = true;
    while (!isClosed()) {
      try (DtnSocket open = DtnSocket.open(config)) {
        socket = open;
        wasHealthy = true;
        near = List.of();
        greetUntilMicros = nowMicros() + GREET_MICROS;
        while (!isClosed()) {
          runOnce(open);
        }
      } catch (IOException | RuntimeException e) {
        // Reopen the socket: a radio that is plugged in again is a new interface.
        if (wasHealthy && !isClosed()) {
          LOG.warn("cannot run store-and-forward on {}: {}; retrying", config, e.getMessage());
        }
        wasHealthy = false;
        pause();
      }
    }
  }

  private boolean isClosed() {
    return closed.getCount() == 0;
  }

  private void pause() {
    try {
      boolean _ = closed.await(SCAN_MICROS, TimeUnit.MICROSECONDS);
    } catch (InterruptedException e) {
      closed.countDown();
    }
  }

  private void runOnce(DtnSocket open) throws IOException {
    for (Consumer<DtnNode<InetSocketAddress>> task = tasks.poll();
        task != null;
        task = tasks.poll()) {
      task.accept(node);
    }
    long now = nowMicros();
    if (now >= scanAtMicros) {
      scanAtMicros = now + SCAN_MICROS;
      Collection<InetSocketAddress> before = near;
      near = open.neighboursInRange();
      if (now < greetUntilMicros) {
        node.greet(near.stream().filter(each -> !before.contains(each)).toList());
      }
      links.retry(near);
      neighbours = near.size();
      offerAtMicros = now;
    }
    if (now >= offerAtMicros) {
      offerAtMicros = Long.MAX_VALUE;
      node.meet(near, now);
      payments = node.size();
    }
    long dueMicros = Math.min(scanAtMicros, offerAtMicros) - now;
    open.receive(TimeUnit.MICROSECONDS.toMillis(dueMicros) + 1, this::receive);
  }

  private void receive(InetSocketAddress from, byte[] datagram) {
    GroupCipher cipher = dependencies.cipher();
    byte[] frame =
        cipher == null ? datagram : cipher.decrypt(Buffers.of(datagram), datagram.length);
    if (frame == null) {
      return;
    }
    try {
      Message message = MessageCodec.decode(Buffers.of(frame), 0, frame.length);
      node.onMessage(from, message, nowMicros());
      // A link is far larger than its request, so it goes only to neighbours, not to any address.
      Committee next =
          near.contains(from) || !(message instanceof LinkRequest)
              ? links.onMessage(from, message, nowMicros())
              : null;
      if (next != null) {
        moveTo(next);
      }
    } catch (MalformedMessageException e) {
      LOG.debug("dropped a malformed message from {}", from, e);
    }
  }

  private void moveTo(Committee next) {
    if (next.members().size() > DtnNode.AUTHORITIES_MAX) {
      LOG.warn(
          "store-and-forward cannot follow to epoch {}: it has too many authorities", next.epoch());
      return;
    }
    committee = next;
    DtnNode<InetSocketAddress> previous = node;
    node = newNode(DtnSignatureCheck.of(new CertificateCheck(next, SignatureVerifiers.best())));
    node.inherit(previous);
    links = newLinkExchange();
    // The greeting asks for offers again, and tells the neighbours of the new epoch.
    node.greet(near);
    offerAtMicros = nowMicros();
  }

  private void send(InetSocketAddress neighbour, Message message) {
    DtnSocket open = socket;
    if (open != null) {
      byte[] frame = MessageCodec.encode(message);
      GroupCipher cipher = dependencies.cipher();
      open.send(neighbour, cipher == null ? frame : cipher.encrypt(frame));
    }
  }

  @Override
  public void close() {
    closed.countDown();
    DtnSocket open = socket;
    if (open != null) {
      open.wakeUp();
    }
    thread.interrupt();
  }
}

package io.meshpay.mesh.link;

import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.discovery.MeshDiscovery;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.mesh.security.MeshSecurity;
import io.meshpay.mesh.wifi.WirelessInterfaces;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.vertx.core.Context;
import java.util.SplittableRandom;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Asks each member of a committee every few seconds, over its own TCP connections, whether it would
 * vote. Thread-safe.
 *
 * <p>An answer counts until its connection closes or the next answer is overdue, measured from when
 * its poll was sent. Readers check that deadline themselves, so a blocked event loop cannot keep an
 * answer fresh.
 */
public final class ReadinessPoller implements AutoCloseable {
  /** The time that a member has to answer. */
  public static final long TIMEOUT_MILLIS = 3_000;

  static final long PERIOD_MILLIS = 2_000;
  static final long RADIO_PERIOD_MILLIS = 8_000;

  /** A member that would not vote is polled this many times as often, to notice its return. */
  private static final int TICKS_PER_PERIOD = 4;

  private static final Logger LOG = LoggerFactory.getLogger(ReadinessPoller.class);

  /** The member that runs the poller, which knows its own state without asking. */
  public record Self(int index, Supplier<Readiness> readiness) {
    /** For a node that is not a member. */
    public static final Self NONE = new Self(-1, () -> Readiness.UNKNOWN);
  }

  private record Answer(Readiness readiness, long expiresAtMillis) {}

  private final MeshNetwork network;
  private final Context context;
  private final @Nullable MeshKeys meshKeys;
  private final @Nullable String interfaceName;
  private final Self self;
  private final long periodMillis;
  private final long timer;
  private volatile Epoch epoch;
  private volatile boolean isClosed;
  private volatile boolean isLogging;

  // Owned by the event loop.
  private long requestIds;
  private @Nullable String logged;
  private long loggedAtMillis;
  private boolean hasWarned;

  /**
   * Starts to poll.
   *
   * @param meshKeys null if the mesh has no key
   * @param interfaceName the interface for discovery; null for none
   */
  public ReadinessPoller(
      Committee committee,
      Self self,
      MeshNetwork network,
      @Nullable MeshKeys meshKeys,
      @Nullable String interfaceName) {
    context = network.loops().getFirst();
    this.network = network.confinedTo(context);
    this.self = self;
    this.meshKeys = meshKeys;
    this.interfaceName = interfaceName;
    periodMillis = WirelessInterfaces.isRadio(interfaceName) ? RADIO_PERIOD_MILLIS : PERIOD_MILLIS;
    epoch = new Epoch(committee);
    execute(epoch::open);
    timer = context.owner().setPeriodic(periodMillis / TICKS_PER_PERIOD, _ -> execute(this::tick));
  }

  /** Logs each change from the first quorum on, at most once per period. */
  public ReadinessPoller logChanges() {
    isLogging = true;
    return this;
  }

  /** Returns the answers that are fresh now. */
  public CommitteeReadiness view() {
    Epoch current = epoch;
    return new CommitteeReadiness(
        current.committee,
        IntStream.range(0, current.answers.length()).mapToObj(current::readiness).toList());
  }

  /** Polls a later committee from now on, or the same one at other endpoints. */
  public void follow(Committee next) {
    execute(() -> {
      if (next.id().equals(epoch.committee.id())) {
        epoch.links.moveTo(next);
      } else if (!isClosed) {
        epoch.close();
        epoch = new Epoch(next);
        epoch.open();
      }
    });
  }

  private void tick() {
    if (!isClosed) {
      IntStream.range(0, epoch.answers.length()).forEach(epoch::pollIfDue);
      if (isLogging) {
        log(view());
      }
    }
  }

  private void log(CommitteeReadiness view) {
    String unready = view.describeUnready();
    long now = nowMillis();
    if (logged == null
        ? !view.canPay()
        : unready.equals(logged) || now - loggedAtMillis < periodMillis) {
      return;
    }
    logged = unready;
    loggedAtMillis = now;
    if (view.canPay()) {
      // Gateways and web nodes log only warnings, so the recovery needs the same level.
      LOG.atLevel(hasWarned ? Level.WARN : Level.INFO)
          .log("a quorum is ready to vote{}", unready.isEmpty() ? "" : ", but " + unready);
    } else {
      LOG.warn("no quorum is ready to vote, so payments cannot complete: {}", unready);
    }
    hasWarned = !view.canPay();
  }

  private void execute(Runnable task) {
    try {
      context.runOnContext(_ -> task.run());
    } catch (RejectedExecutionException closed) {
      LOG.debug("the event loop has stopped", closed);
    }
  }

  private static long nowMillis() {
    return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
  }

  /** Stops polling, and closes the connections in the background. */
  @Override
  public void close() {
    isClosed = true;
    var _ = context.owner().cancelTimer(timer);
    execute(() -> epoch.close());
  }

  /** The connections to one committee, and the latest poll of each member. */
  private final class Epoch implements AuthorityLink.ResponseEvents {
    private final Committee committee;
    private final MeshDiscovery discovery;
    private final CommitteeLinks links;
    private final AtomicReferenceArray<@Nullable Answer> answers;
    private final long[] pollIds;
    private final long[] sentAtMillis;
    private final long[] dueAtMillis;

    Epoch(Committee committee) {
      this.committee = committee;
      int members = committee.members().size();
      answers = new AtomicReferenceArray<>(members);
      pollIds = new long[members];
      sentAtMillis = new long[members];
      dueAtMillis = new long[members];
      MeshSecurity security = MeshSecurity.of(committee, meshKeys);
      discovery = MeshDiscovery.of(security, interfaceName);
      RandomGenerator random = new SplittableRandom();
      // Any node may answer, so that a standby or an authority of another epoch can say what it is.
      LinkConnector nodes =
          new NodeConnector(network, MeshLimits.DEFAULT, security.forInterface(interfaceName))
              .toAnyNode();
      Function<Committee, LinkConnector> connectors =
          newest ->
              new ClusterConnector(
                  nodes, newest, ClusterConnector.Routing.TO_PRIMARY, context, random);
      links = new CommitteeLinks(committee, discovery, false, connectors, random, context, this);
      links.learnMachines(_ -> {});
    }

    void open() {
      discovery.start(null, node -> execute(() -> links.onAddressChanged(node)));
      IntStream.range(0, pollIds.length).filter(each -> each != self.index()).forEach(links::open);
    }

    Readiness readiness(int member) {
      if (member == self.index()) {
        return self.readiness().get();
      }
      Answer answer = answers.get(member);
      return answer != null && nowMillis() < answer.expiresAtMillis()
          ? answer.readiness()
          : Readiness.UNKNOWN;
    }

    void pollIfDue(int member) {
      AuthorityLink link = links.link(member);
      if (link != null && link.isReachable() && nowMillis() >= dueAtMillis[member]) {
        poll(member);
      }
    }

    private void poll(int member) {
      pollIds[member] = ++requestIds;
      sentAtMillis[member] = nowMillis();
      dueAtMillis[member] = sentAtMillis[member] + periodMillis + TIMEOUT_MILLIS;
      byte[] frame = MessageCodec.encode(Readiness.poll(pollIds[member]));
      links.send(member, Buffers.of(frame), frame.length, true);
    }

    @Override
    public void onConnected(int member) {
      poll(member);
    }

    @Override
    public void onDisconnected(int member) {
      answers.set(member, null);
    }

    @Override
    public void onResponse(int member, Message.Response response) {
      if (response.requestId() == pollIds[member]) {
        Readiness readiness = Readiness.of(response, committee, member);
        long nextMillis = sentAtMillis[member] + periodMillis;
        long tickMillis = periodMillis / TICKS_PER_PERIOD;
        // The next poll leaves at the last tick of the period.
        dueAtMillis[member] = readiness.isReady() ? nextMillis - tickMillis : nowMillis();
        answers.set(member, new Answer(readiness, nextMillis + TIMEOUT_MILLIS));
      }
    }

    void close() {
      discovery.close();
      var _ = links.close();
    }
  }
}

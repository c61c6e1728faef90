package io.meshpay.simulator.crowd;

import io.meshpay.mesh.dtn.DtnAuthorityAdapter;
import io.meshpay.mesh.dtn.DtnNode;
import io.meshpay.mesh.dtn.DtnPayment;
import io.meshpay.mesh.dtn.DtnSignatureCheck;
import io.meshpay.protocol.certificate.CertificateCheck;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.EventScheduler;
import io.meshpay.simulator.engine.SeededRandom;
import io.meshpay.simulator.replica.FaultFreeCommittee;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import org.agrona.ExpandableArrayBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One run of the mobility simulation, in which people walk, meet, pay and relay each other's
 * payments.
 */
final class CrowdSimulation {
  private static final long SECOND_MICROS = TimeUnit.SECONDS.toMicros(1);

  /** Updates are batched for this long before they are announced to neighbours. */
  private static final long ANNOUNCE_DELAY_MICROS = TimeUnit.MILLISECONDS.toMicros(100);

  private static final int TOKEN = 1;
  private static final long AMOUNT = 1;
  private static final int PAYER_TRIES = 20;
  private static final int CONNECTIVITY_SAMPLE_SECONDS = 10;

  /** A payment that has started but has not reached the payee. */
  private record PendingPayment(int payer, int payee, long atMicros, int hops) {}

  private final CrowdSettings settings;
  private final SeededRandom seededRandom;
  private final SplittableRandom payments;
  private final EventScheduler timeline = new EventScheduler();
  private final EventScheduler.Clock clock = timeline.new Clock();
  private final FaultFreeCommittee committee;
  private final RadioTopology plane;
  private final RadioChannel air;

  /** Null in store-and-forward mode. */
  private final @Nullable RoutedPayments routed;

  private final DtnSignatureCheck check;
  private final List<Node> nodes = new ArrayList<>();
  private final List<Walker> walkers = new ArrayList<>();
  private final Map<Long, PendingPayment> open = new HashMap<>();
  private final ExpandableArrayBuffer encoded = new ExpandableArrayBuffer();
  private final CrowdResult.Builder result;
  private final IntConsumer onMinute;
  private final @Nullable CrowdRecording recording;

  /**
   * @param onMinute called after each simulated minute
   * @param recording receives the data for the map replay; null to record nothing
   */
  CrowdSimulation(CrowdSettings settings, IntConsumer onMinute, @Nullable CrowdRecording recording)
      throws IOException {
    this.settings = settings;
    this.onMinute = onMinute;
    this.recording = recording;
    seededRandom = new SeededRandom(settings.seed());
    payments = seededRandom.streamFor("payments");
    committee =
        FaultFreeCommittee.open(
            settings.authorities(), settings.people(), seededRandom, clock::epochMicros);
    plane =
        new RadioTopology(
            settings.nodes(),
            settings.widthMetres(),
            settings.heightMetres(),
            settings.rangeMetres());
    air = new RadioChannel(plane, settings.nodes());
    check =
        new CachingSignatureCheck(
            DtnSignatureCheck.of(
                new CertificateCheck(committee.committee(), committee.verifier())));
    routed =
        settings.paying() == CrowdPaymentMode.CARRY
            ? null
            : new RoutedPayments(
                settings, committee, new MeshRoutes(settings, plane, air, timeline), timeline);
    result = new CrowdResult.Builder(settings);
    placeAuthorities();
    placeRelays();
    SplittableRandom walks = seededRandom.streamFor("walks");
    for (int i = 0; i < settings.people(); i++) {
      walkers.add(new Walker(settings, walks.split()));
    }
    for (int i = 0; i < settings.nodes(); i++) {
      nodes.add(new Node(i));
    }
  }

  /** Places the authorities evenly over the field, or all at its centre. */
  private void placeAuthorities() {
    int columns = (int) Math.ceil(Math.sqrt(settings.authorities()));
    int rows = Math.ceilDiv(settings.authorities(), columns);
    for (int i = 0; i < settings.authorities(); i++) {
      int row = i / columns;
      plane.put(
          i,
          (settings.isTogether() ? 0.5 : (i % columns + 0.5) / columns) * settings.widthMetres(),
          (settings.isTogether() ? 0.5 : (row + 0.5) / rows) * settings.heightMetres());
    }
  }

  /** Places the relays on an evenly spaced grid. */
  private void placeRelays() {
    int rows =
        (int)
            Math.ceil(
                Math.sqrt(
                    (double) settings.relays() * settings.heightMetres() / settings.widthMetres()));
    for (int i = 0; i < settings.relays(); i++) {
      int column = i / rows;
      plane.put(
          settings.authorities() + i,
          (column + 0.5) / Math.ceilDiv(settings.relays(), rows) * settings.widthMetres(),
          (i % rows + 0.5) / rows * settings.heightMetres());
    }
  }

  /** Verifies each signature only once for all nodes, since every node eventually sees it. */
  private static final class CachingSignatureCheck implements DtnSignatureCheck {
    private final DtnSignatureCheck check;
    private final Set<Digest> orders = new HashSet<>();
    private final Set<SignedLeaf> votes = new HashSet<>();

    CachingSignatureCheck(DtnSignatureCheck check) {
      this.check = check;
    }

    @Override
    public boolean isValidOrder(TransferOrder order) {
      Digest digest = order.digest();
      return orders.contains(digest) || (check.isValidOrder(order) && orders.add(digest));
    }

    @Override
    public boolean isValidVote(Digest order, SignedLeaf vote) {
      return votes.contains(vote) || (check.isValidVote(order, vote) && votes.add(vote));
    }
  }

  /** A node with a radio. The lowest IDs are authorities, and the rest are people. */
  private final class Node implements DtnNode.NeighbourSender<Integer> {
    private final int id;
    private final DtnNode<Integer> dtnNode;
    private final @Nullable DtnAuthorityAdapter authority;
    private boolean isAnnounceScheduled;
    private long nextNumber;
    private @Nullable Digest pending;

    Node(int id) {
      this.id = id;
      dtnNode = new DtnNode<>(committee.committee(), check, settings.carry(), this, this::onChange);
      authority =
          id < settings.authorities()
              ? new DtnAuthorityAdapter(id, dtnNode, this::submitToPipeline)
              : null;
      if (authority == null) {
        dtnNode.ownAccount(account());
      }
      if (routed == null) {
        timeline.after(
            seededRandom.streamFor("phases").nextLong(SECOND_MICROS) * (id + 1) % SECOND_MICROS,
            this::scanNeighbours);
      }
    }

    private Signer signer() {
      return committee.signer(id - settings.authorities());
    }

    private PublicKey account() {
      return signer().publicKey();
    }

    private void submitToPipeline(Message.Request request) {
      // Deferred to avoid re-entering the DTN node while it is still processing.
      timeline.after(
          0,
          () ->
              committee
                  .call(id, request)
                  .forEach(answer -> {
                    if (authority != null) {
                      authority.onResponse(answer);
                    }
                  }));
    }

    /** Scans for neighbours once per second. */
    private void scanNeighbours() {
      dtnNode.meet(plane.neighbours(id), timeline.nowMicros());
      timeline.after(SECOND_MICROS, this::scanNeighbours);
    }

    private void onChange(DtnPayment payment) {
      if (!isAnnounceScheduled) {
        isAnnounceScheduled = true;
        timeline.after(
            ANNOUNCE_DELAY_MICROS,
            () -> {
              isAnnounceScheduled = false;
              dtnNode.meet(plane.neighbours(id), timeline.nowMicros());
            });
      }
      if (authority != null) {
        authority.onChange(payment);
      } else if (payment.isCertified()) {
        onCertified(payment);
      }
    }

    private void onCertified(DtnPayment payment) {
      if (payment.digest().equals(pending)) {
        paid();
      }
      if (payment.order().recipient().equals(account())) {
        accept(payment.digest());
      }
    }

    private void paid() {
      pending = null;
      nextNumber++;
    }

    boolean mayPay() {
      return pending == null;
    }

    void pay(int payee) {
      TransferOrder order =
          TransferOrder.sign(
              signer(),
              committee.committee().signingContext(),
              new UUID(settings.seed(), timeline.eventCount()),
              nodes.get(payee).account(),
              TOKEN,
              AMOUNT,
              nextNumber,
              clock.epochMicros());
      pending = order.digest();
      open.put(
          keyOf(order.digest()),
          new PendingPayment(
              id, payee, timeline.nowMicros(), routed == null ? MeshRoutes.NONE : routed.hops(id)));
      if (routed == null) {
        var _ = dtnNode.add(order, timeline.nowMicros());
      } else {
        routed.pay(
            id,
            order,
            () -> {
              paid();
              accept(order.digest()); // The payer shows the certificate to the payee.
            });
      }
    }

    @Override
    public void send(Integer neighbour, Message message) {
      int bytes = MessageCodec.encode(message, encoded, 0);
      long arrives = air.send(id, neighbour, bytes, timeline.nowMicros());
      if (arrives >= 0) {
        timeline.after(
            arrives - timeline.nowMicros(),
            () -> {
              if (plane.isInRange(id, neighbour)) {
                nodes.get(neighbour).dtnNode.onMessage(id, message, timeline.nowMicros());
              }
            });
      }
    }
  }

  /** Records that the payee has received the certificate. */
  private void accept(Digest order) {
    PendingPayment pendingPayment = open.remove(keyOf(order));
    if (pendingPayment != null) {
      result.accepted(timeline.nowMicros() - pendingPayment.atMicros(), pendingPayment.hops());
      if (recording != null) {
        recording.paid(
            pendingPayment.payer(),
            pendingPayment.payee(),
            pendingPayment.atMicros(),
            timeline.nowMicros());
      }
    }
  }

  private static long keyOf(Digest order) {
    return ByteBuffer.wrap(order.toBytes()).getLong();
  }

  /** Runs the simulation to completion. */
  CrowdResult run() {
    timeline.after(0, this::walk);
    timeline.after(untilNextPayment(), this::pay);
    long payMicros = TimeUnit.MINUTES.toMicros(settings.minutes());
    long endMicros = payMicros * 3 / 2;
    while (timeline.nowMicros() < endMicros && timeline.next()) {
      // The scheduled events do all the work.
    }
    for (int i = 0; i < settings.nodes(); i++) {
      result.busy(Math.min(1, air.busyMicros(i) / endMicros));
    }
    return result.build(air, open.size(), timeline.digest());
  }

  private void walk() {
    for (int i = settings.relays(); i < walkers.size(); i++) {
      Walker walker = walkers.get(i);
      walker.step();
      plane.put(settings.authorities() + i, walker.x(), walker.y());
    }
    plane.updateNeighbours();
    if (routed != null) {
      routed.onSecond();
    }
    long second = timeline.nowMicros() / SECOND_MICROS;
    if (second % CONNECTIVITY_SAMPLE_SECONDS == 0) {
      int quorum = Math.toIntExact(committee.committee().quorum());
      int connected = plane.connected(settings.authorities(), quorum);
      result.connected((double) connected / settings.people());
    }
    if (recording != null) {
      recording.sample(second, plane);
    }
    if (second % TimeUnit.MINUTES.toSeconds(1) == 0) {
      onMinute.accept((int) TimeUnit.SECONDS.toMinutes(second));
    }
    timeline.after(SECOND_MICROS, this::walk);
  }

  /** Returns an exponentially distributed delay, for Poisson arrivals at the configured rate. */
  private long untilNextPayment() {
    return Math.round(
        -Math.log(1 - payments.nextDouble()) * SECOND_MICROS / settings.paymentsPerSecond());
  }

  private void pay() {
    if (timeline.nowMicros() >= TimeUnit.MINUTES.toMicros(settings.minutes())) {
      return;
    }
    Node payer = null;
    for (int i = 0; i < PAYER_TRIES && payer == null; i++) {
      Node candidate = nodes.get(settings.authorities() + payments.nextInt(settings.people()));
      payer = candidate.mayPay() ? candidate : null;
    }
    if (payer == null) {
      result.notStarted();
    } else {
      payer.pay(payee(payer.id));
      result.begun();
    }
    timeline.after(untilNextPayment(), this::pay);
  }

  /**
   * Picks a neighbour, because people pay face to face, or a random person if nobody is in range.
   */
  private int payee(int payer) {
    List<Integer> near =
        plane.neighbours(payer).stream().filter(each -> each >= settings.authorities()).toList();
    if (!near.isEmpty()) {
      return near.get(payments.nextInt(near.size()));
    }
    int other = settings.authorities() + payments.nextInt(settings.people() - 1);
    return other >= payer ? other + 1 : other;
  }
}

package io.meshpay.mesh.dtn;

import io.meshpay.mesh.fair.BoundedMap;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.message.CarriedList;
import io.meshpay.protocol.message.CarriedList.Offered;
import io.meshpay.protocol.message.Gossip;
import io.meshpay.protocol.message.GossipItem;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A store-and-forward (DTN) node that relays payments for others when no route to the authorities
 * exists. It sends each neighbour the list of its stored payments once. After that, it lists only
 * payments that are new or have changed. Neighbours request the payments that they are missing, so
 * no payment is transferred twice. Not thread-safe.
 *
 * @param <N> the type of a neighbour's address
 */
public final class DtnNode<N> {
  /** The largest committee, limited by the 64-bit vote mask in an offer. */
  public static final int AUTHORITIES_MAX = Long.SIZE;

  /** The authority index of a node that is not an authority. */
  private static final int NO_AUTHORITY = 0xFFFF;

  /** The copy budget that means no limit. */
  private static final int UNLIMITED = 255;

  private static final int LIST_FIXED_BYTES = 64;
  private static final int OFFERED_BYTES = 23;
  private static final int GOSSIP_FIXED_BYTES = 64;
  private static final int OFFERS_AT_ONCE_MAX = 1_000;
  private static final int PENDING_REQUESTS_MAX = 4_096;
  private static final long REQUEST_TIMEOUT_MICROS = TimeUnit.SECONDS.toMicros(3);
  private static final long NEVER = Long.MIN_VALUE / 2;
  private static final long INTRODUCTION_MICROS = TimeUnit.SECONDS.toMicros(30);
  private static final long GREETING_MICROS = TimeUnit.SECONDS.toMicros(1);
  private static final long EXPIRY_PERIOD_MICROS = TimeUnit.MINUTES.toMicros(1);

  /** Sends messages to neighbours. */
  public interface NeighbourSender<N> {
    void send(N neighbour, Message message);
  }

  private static final class Neighbour {
    /** The last change number that has been offered to this neighbour. */
    long offeredUntil;

    /** When the neighbour last requested a full list of offers. */
    long greetedMicros = NEVER;

    /**
     * The neighbour has restarted and lost its state up to this change, including payments that it
     * supplied.
     */
    long forgottenUntil;

    /** When this node last sent its delivery predictabilities to the neighbour. */
    long introducedMicros = NEVER;

    /** The neighbour's delivery predictabilities, if it has sent any. */
    final DeliveryPredictability encounters = new DeliveryPredictability();
  }

  /** A payment that has been requested from a neighbour. */
  private record PendingRequest(long votes, long untilMicros, Offered offered) {}

  private final Committee committee;
  private final DtnSignatureCheck check;
  private final DtnSettings settings;
  private final NeighbourSender<N> sender;
  private final Consumer<DtnPayment> onChange;
  private final DtnPaymentStore store;
  private final CarriedList greeting;

  /**
   * The destinations on this node: short IDs of local accounts, and the local authority's index.
   */
  private final Set<Integer> localDestinations = new HashSet<>();

  private final Set<PublicKey> accounts = new HashSet<>();
  private int authority = NO_AUTHORITY;

  private final Map<N, Neighbour> neighbours = new LinkedHashMap<>();
  private final DeliveryPredictability encounters = new DeliveryPredictability();
  private final Map<Long, PendingRequest> requested = BoundedMap.fifo(PENDING_REQUESTS_MAX);

  private long expiredAtMicros;

  /**
   * Creates a node.
   *
   * @param committee a committee of at most {@link #AUTHORITIES_MAX} authorities
   * @param onChange called for each payment that is new or has gained votes
   */
  public DtnNode(
      Committee committee,
      DtnSignatureCheck check,
      DtnSettings settings,
      NeighbourSender<N> sender,
      Consumer<DtnPayment> onChange) {
    if (committee.members().size() > AUTHORITIES_MAX) {
      throw new IllegalArgumentException(
          "store-and-forward supports committees of at most " + AUTHORITIES_MAX + " authorities");
    }
    this.committee = committee;
    this.check = check;
    this.settings = settings;
    this.sender = sender;
    this.onChange = onChange;
    store = new DtnPaymentStore(settings.paymentsMax(), this::expiryMicros);
    greeting = new CarriedList(committee.epoch(), List.of(), List.of(), List.of());
  }

  /** Registers a local account, making this node a destination for payments from and to it. */
  public void ownAccount(PublicKey account) {
    accounts.add(account);
    localDestinations.add(DtnPayment.shortIdOf(account));
  }

  /** Registers this node as an authority, making it a destination for orders that lack its vote. */
  public void ownAuthority(int index) {
    authority = index;
    localDestinations.add(index);
  }

  private DtnPayment newPayment(TransferOrder order, Digest digest, long signedMicros, int copies) {
    boolean isOwn = accounts.contains(order.sender()) || accounts.contains(order.recipient());
    return new DtnPayment(committee.epoch(), order, digest, signedMicros, copies, isOwn);
  }

  private long expiryMicros(DtnPayment payment) {
    return payment.isOwn
        ? Long.MAX_VALUE
        : payment.signedMicros() + ttlMicros(payment.isCertified());
  }

  /**
   * Takes over the accounts and unfinished payments of this node's previous epoch. Orders outlive
   * an epoch, but their votes must be collected again. Certified payments are dropped, because the
   * change has executed or carried them.
   */
  void inherit(DtnNode<N> previous) {
    previous.accounts.forEach(this::ownAccount);
    for (DtnPayment each = previous.store.firstAfter(0); each != null; each = each.newer) {
      if (!each.isCertified()) {
        store.changed(newPayment(each.order(), each.digest(), each.signedMicros(), freshCopies()));
      }
    }
  }

  /** Returns the number of stored payments. */
  public int size() {
    return store.size();
  }

  /** Returns the stored payment for an order, or null if there is none. */
  public @Nullable DtnPayment find(Digest order) {
    return store.find(DtnPayment.shortIdOf(order));
  }

  /** Stores a locally created order for forwarding. */
  public DtnPayment add(TransferOrder order, long nowMicros) {
    DtnPayment payment = newPayment(order, order.digest(), nowMicros, freshCopies());
    store.changed(payment);
    onChange.accept(payment);
    return payment;
  }

  private int freshCopies() {
    return settings.forwarding() == ForwardingStrategy.SPRAY ? settings.copies() : UNLIMITED;
  }

  /** Adds a valid vote that was obtained outside store-and-forward. */
  public void addVote(DtnPayment payment, SignedLeaf vote) {
    if (!payment.isCertified() && !payment.hasVoteOf(vote.authority())) {
      payment.add(vote, isQuorum(payment.votes() | 1L << vote.authority()));
      payment.copies = freshCopies();
      payment.learnedFrom = null;
      store.changed(payment);
      onChange.accept(payment);
    }
  }

  private boolean isQuorum(long votes) {
    return committee.power(i -> (votes & 1L << i) != 0) >= committee.quorum();
  }

  /** Updates the set of neighbours in range, and sends each one the offers that it has not seen. */
  public void meet(Collection<N> near, long nowMicros) {
    expire(nowMicros);
    neighbours.keySet().retainAll(near);
    for (N each : near) {
      Neighbour neighbour = neighbours.get(each);
      if (neighbour == null) {
        neighbour = new Neighbour();
        neighbours.put(each, neighbour);
      }
      if (settings.forwarding() == ForwardingStrategy.PROPHET
          && nowMicros - neighbour.introducedMicros >= INTRODUCTION_MICROS) {
        neighbour.introducedMicros = nowMicros;
        introduce(each, nowMicros);
      }
      sendOffers(each, neighbour, nowMicros);
    }
  }

  /**
   * Asks the neighbours to offer all their payments again. A node calls this after it starts,
   * because its radio may have been in range for a long time and received their offers while no
   * process was listening.
   */
  public void greet(Collection<N> near) {
    near.forEach(each -> sender.send(each, greeting));
  }

  /**
   * Sends this node's destinations and delivery predictabilities, so that the neighbour can decide
   * what to offer.
   */
  private void introduce(N to, long nowMicros) {
    for (int each : localDestinations) {
      encounters.met(each, nowMicros);
    }
    List<CarriedList.Chance> chances = encounters.advertise(nowMicros);
    if (!chances.isEmpty()) {
      sender.send(to, new CarriedList(committee.epoch(), List.of(), List.of(), chances));
    }
  }

  private void sendOffers(N to, Neighbour neighbour, long nowMicros) {
    List<Offered> offered = new ArrayList<>();
    int looked = 0;
    for (DtnPayment each = store.firstAfter(neighbour.offeredUntil);
        each != null && looked < OFFERS_AT_ONCE_MAX;
        each = each.newer) {
      looked++;
      neighbour.offeredUntil = each.change;
      boolean isKnown = to.equals(each.learnedFrom) && each.change > neighbour.forgottenUntil;
      int copies = isKnown ? -1 : copiesFor(each, neighbour);
      if (copies >= 0) {
        offered.add(offer(each, copies, nowMicros));
      }
    }
    int most = (settings.bytesMax() - LIST_FIXED_BYTES) / OFFERED_BYTES;
    for (int from = 0; from < offered.size(); from += most) {
      List<Offered> some = offered.subList(from, Math.min(offered.size(), from + most));
      sender.send(to, new CarriedList(committee.epoch(), some, List.of(), List.of()));
    }
  }

  private static Offered offer(DtnPayment payment, int copies, long nowMicros) {
    long minutes = TimeUnit.MICROSECONDS.toMinutes(nowMicros - payment.signedMicros());
    return new Offered(
        payment.shortId(),
        payment.votes(),
        payment.recipient(),
        Math.clamp(minutes, 0, CarriedList.AGE_MINUTES_MAX),
        copies);
  }

  /**
   * Returns the copy budget to offer a neighbour: 0 if it may take the payment only as a
   * destination, or -1 for no offer.
   */
  private int copiesFor(DtnPayment payment, Neighbour neighbour) {
    return switch (settings.forwarding()) {
      case EPIDEMIC -> UNLIMITED;
      case SPRAY -> payment.copies / 2;
      case PROPHET -> isBetterRelay(payment, neighbour.encounters) ? UNLIMITED : 0;
    };
  }

  /**
   * Returns whether the other node is more likely than this one to meet the payment's destinations.
   */
  private boolean isBetterRelay(DtnPayment payment, DeliveryPredictability other) {
    if (other.of(payment.recipient()) > encounters.of(payment.recipient())) {
      return true;
    }
    double own = 0;
    double others = 0;
    for (int i = 0; i < committee.members().size(); i++) {
      if (payment.isCertified() || !payment.hasVoteOf(i)) {
        own += encounters.of(i);
        others += other.of(i);
      }
    }
    return others > own;
  }

  /** Handles an untrusted message from a neighbour. */
  public void onMessage(N from, Message message, long nowMicros) {
    switch (message) {
      case CarriedList list when list.equals(greeting) -> onGreeting(from, nowMicros);
      case CarriedList list when list.epoch() == committee.epoch() -> onList(from, list, nowMicros);
      case Gossip gossip when gossip.epoch() == committee.epoch() ->
          onGossip(from, gossip, nowMicros);
      default -> {}
    }
  }

  private void onGreeting(N from, long nowMicros) {
    Neighbour neighbour = neighbours.get(from);
    if (neighbour != null && nowMicros - neighbour.greetedMicros >= GREETING_MICROS) {
      neighbour.greetedMicros = nowMicros;
      neighbour.offeredUntil = 0;
      neighbour.forgottenUntil = store.changes();
      sendOffers(from, neighbour, nowMicros);
    }
  }

  private void onList(N from, CarriedList list, long nowMicros) {
    if (!list.chances().isEmpty()) {
      // The neighbour may have discovered this node first.
      Neighbour neighbour = neighbours.computeIfAbsent(from, _ -> new Neighbour());
      neighbour.encounters.replaceWith(list.chances());
      encounters.updateTransitively(list.chances(), nowMicros);
    }
    List<Long> wanted = new ArrayList<>();
    for (Offered each : list.offered()) {
      if (isWanted(each, nowMicros)) {
        requested.put(
            each.order(),
            new PendingRequest(each.votes(), nowMicros + REQUEST_TIMEOUT_MICROS, each));
        wanted.add(each.order());
      }
    }
    if (!wanted.isEmpty()) {
      sender.send(from, new CarriedList(committee.epoch(), List.of(), wanted, List.of()));
    }
    sendPayments(from, list.wanted());
  }

  private boolean isWanted(Offered offered, long nowMicros) {
    DtnPayment known = store.find(offered.order());
    if (known == null ? store.hasTombstone(offered.order()) : known.isCertified()) {
      return false;
    }
    if (known != null && (offered.votes() & ~known.votes()) == 0) {
      return false;
    }
    PendingRequest before = requested.get(offered.order());
    if (before != null
        && before.untilMicros > nowMicros
        && (offered.votes() & ~before.votes) == 0) {
      return false;
    }
    long age = TimeUnit.MINUTES.toMicros(offered.ageMinutes());
    return age < ttlMicros(isQuorum(offered.votes()))
        && (offered.copies() > 0 || known != null || isLocalDestination(offered));
  }

  private boolean isLocalDestination(Offered offered) {
    return localDestinations.contains(offered.recipient())
        || (authority != NO_AUTHORITY && (offered.votes() & 1L << authority) == 0)
        || (authority != NO_AUTHORITY && isQuorum(offered.votes()));
  }

  private void sendPayments(N to, List<Long> wanted) {
    List<GossipItem> items = new ArrayList<>();
    int bytes = GOSSIP_FIXED_BYTES;
    for (long name : wanted) {
      DtnPayment payment = store.find(name);
      if (payment != null) {
        int more = bytesOf(payment.known());
        if (!items.isEmpty() && bytes + more > settings.bytesMax()) {
          sender.send(to, new Gossip(committee.epoch(), NO_AUTHORITY, items));
          items = new ArrayList<>();
          bytes = GOSSIP_FIXED_BYTES;
        }
        items.add(new GossipItem.CertificateItem(payment.known()));
        bytes += more;
        if (payment.copies != UNLIMITED) {
          payment.copies -= payment.copies / 2;
        }
      }
    }
    if (!items.isEmpty()) {
      sender.send(to, new Gossip(committee.epoch(), NO_AUTHORITY, items));
    }
  }

  private static int bytesOf(TransferCertificate known) {
    int bytes = 2 * Layout.HEADER_BYTES + TransferOrder.BYTES;
    for (SignedLeaf vote : known.votes()) {
      bytes += SignedLeaf.BYTES + vote.pathEncodedLength();
    }
    return bytes;
  }

  private void onGossip(N from, Gossip gossip, long nowMicros) {
    for (GossipItem item : gossip.items()) {
      if (item instanceof GossipItem.CertificateItem given
          && given.certificate() instanceof TransferCertificate known
          && known.epoch() == committee.epoch()) {
        receivePayment(from, known, nowMicros);
      }
    }
  }

  /**
   * Stores a received payment, but only if it was requested, so that unsolicited payments cost no
   * signature verification.
   */
  private void receivePayment(N from, TransferCertificate given, long nowMicros) {
    Digest digest = given.order().digest();
    PendingRequest wanted = requested.remove(DtnPayment.shortIdOf(digest));
    if (wanted == null) {
      return;
    }
    DtnPayment payment = store.find(DtnPayment.shortIdOf(digest));
    if (payment == null) {
      if (!check.isValidOrder(given.order())) {
        return;
      }
      long age = TimeUnit.MINUTES.toMicros(wanted.offered.ageMinutes());
      payment = newPayment(given.order(), digest, nowMicros - age, wanted.offered.copies());
    } else if (!payment.digest().equals(digest)) {
      return; // A different order with the same short ID.
    }
    boolean isNew = payment.change == 0;
    boolean isMore = merge(payment, given);
    if (isMore && !isNew && payment.copies != UNLIMITED) {
      // The sender has given up these copies, and new votes should spread as far as the order did.
      payment.copies = Math.min(payment.copies + wanted.offered.copies(), settings.copies());
    }
    if (isNew || isMore) {
      payment.learnedFrom = payment.known().equals(given) ? from : null;
      store.changed(payment);
      onChange.accept(payment);
    }
  }

  /**
   * Adds the valid new votes, and returns whether there were any. A known vote is never replaced.
   */
  private boolean merge(DtnPayment payment, TransferCertificate given) {
    long before = payment.votes();
    for (SignedLeaf vote : given.votes()) {
      if (!payment.isCertified()
          && vote.authority() < committee.members().size()
          && !payment.hasVoteOf(vote.authority())
          && check.isValidVote(payment.digest(), vote)) {
        payment.add(vote, isQuorum(payment.votes() | 1L << vote.authority()));
      }
    }
    if (payment.known().equals(given)) {
      payment.replace(
          given, payment.isCertified()); // Lets the nodes of a large simulation share one object.
    }
    return payment.votes() != before;
  }

  private long ttlMicros(boolean isCertified) {
    return isCertified ? settings.certificateMicros() : settings.orderMicros();
  }

  private void expire(long nowMicros) {
    if (nowMicros - expiredAtMicros >= EXPIRY_PERIOD_MICROS) {
      expiredAtMicros = nowMicros;
      store.expire(nowMicros);
      requested.values().removeIf(each -> each.untilMicros <= nowMicros);
    }
  }
}

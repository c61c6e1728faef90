package io.meshpay.mesh.discovery;

import io.meshpay.mesh.fair.FairShare;
import io.meshpay.mesh.fair.Sender;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.crypto.SignatureBatch;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.message.PeerDiscovery;
import io.meshpay.protocol.value.PublicKey;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Where the authorities and gateways of a committee say that they are. One thread {@linkplain #take
 * takes} what comes from the mesh, any thread may look.
 *
 * <p>Believed is what a member has signed, and nothing older than what is known of it. It is
 * forgotten after a while, and then anything signed counts again: who has an old announcement of a
 * node that is silent can send others to where it was, and no further than until it speaks.
 */
public final class NodeDirectory {
  /** Three announcements may get lost, and some more time pass. */
  static final long LIFE_MILLIS = TimeUnit.SECONDS.toMillis(45);

  /** What strangers can have verified in a second: many times what all members say. */
  private static final int CHECKS_PER_SECOND = 400;

  /** In addition, for each node, from the address that sent its last authentic announcement. */
  static final int RESERVED_CHECKS_PER_SECOND = 4;

  /** What came of an announcement. */
  public enum Verdict {
    /** The node is where nobody knew it to be. */
    NEWS,
    /** It is where it was. */
    KNOWN,
    /** Of another committee or epoch, which may be on the same mesh. */
    FOREIGN,
    /** Said before, or not as new as what is known. */
    OLD,
    /** Nobody has signed that, or it is no address. */
    FORGED,
    /** Not looked at, as too many came at once. */
    DROPPED
  }

  /**
   * Where a node is.
   *
   * @param endpoint with the interface that leads there
   * @param saidMicros by the node's clock
   * @param heardMillis by this machine's
   */
  public record Place(Endpoint endpoint, long saidMicros, long heardMillis) {}

  private final Committee committee;
  private final SignatureVerifier verifier;
  private final SignatureBatch one = new SignatureBatch(1);
  private final AtomicReferenceArray<@Nullable Place> places;
  private final @Nullable InetAddress[] senders;
  private final int[] reservedChecks;
  private final FairShare checks = new FairShare(CHECKS_PER_SECOND);
  private long second;

  /**
   * @param verifier used by the thread that takes announcements
   */
  public NodeDirectory(Committee committee, SignatureVerifier verifier) {
    this.committee = committee;
    this.verifier = verifier;
    places = new AtomicReferenceArray<>(committee.members().size() + committee.gateways().size());
    senders = new InetAddress[places.length()];
    reservedChecks = new int[places.length()];
  }

  /** Whose nodes these are. */
  public Committee committee() {
    return committee;
  }

  /** How many nodes there are, known or not; gateways are behind the authorities. */
  public int size() {
    return places.length();
  }

  /**
   * Takes what somebody says, who may be anybody.
   *
   * @param sender the source address of the datagram
   * @param interfaceName by which it came
   */
  public Verdict take(
      PeerDiscovery said, InetAddress sender, String interfaceName, long nowMillis) {
    @Nullable PublicKey key = key(said.authority());
    if (key == null || said.epoch() != committee.epoch()) {
      return Verdict.FOREIGN;
    }
    @Nullable Place known = place(said.authority(), nowMillis);
    if (known != null && said.timestampMicros() <= known.saidMicros()) {
      return Verdict.OLD;
    }
    if (!mayCheck(said.authority(), sender, nowMillis)) {
      return Verdict.DROPPED;
    }
    @Nullable Endpoint endpoint = endpoint(said.endpoint(), interfaceName);
    if (endpoint == null || !isSigned(said, key)) {
      return Verdict.FORGED;
    }
    senders[said.authority()] = sender;
    places.set(said.authority(), new Place(endpoint, said.timestampMicros(), nowMillis));
    return known == null || !known.endpoint().equals(endpoint) ? Verdict.NEWS : Verdict.KNOWN;
  }

  private @Nullable PublicKey key(int node) {
    int authorities = committee.members().size();
    if (node < authorities) {
      return committee.members().get(node).key();
    }
    return node < size() ? committee.gateways().get(node - authorities).key() : null;
  }

  private boolean mayCheck(int node, InetAddress sender, long nowMillis) {
    long now = TimeUnit.MILLISECONDS.toSeconds(nowMillis);
    if (now != second) {
      second = now;
      checks.clear();
      Arrays.fill(reservedChecks, 0);
    }
    if (sender.equals(senders[node]) && reservedChecks[node] < RESERVED_CHECKS_PER_SECOND) {
      reservedChecks[node]++;
      return true;
    }
    return checks.tryAcquire(new Sender(sender, node));
  }

  private boolean isSigned(PeerDiscovery said, PublicKey key) {
    one.clear();
    var _ =
        one.add(
            key,
            said.signature(),
            committee.signingContext().prefix(Domain.ANNOUNCEMENT),
            said.signedBody());
    verifier.verify(one);
    return one.isValid(0);
  }

  /** An address alone: to look up a name would let others choose what this machine asks whom. */
  private static @Nullable Endpoint endpoint(String text, String interfaceName) {
    try {
      Endpoint said = Endpoint.parse(text);
      String host = said.host().replaceAll("%.*", ""); // The sender's interface means nothing here.
      InetAddress address = InetAddress.ofLiteral(host);
      if (address.isAnyLocalAddress() || address.isMulticastAddress()) {
        return null;
      }
      boolean needsZone = address.isLinkLocalAddress() && host.contains(":");
      return new Endpoint(needsZone ? host + "%" + interfaceName : host, said.port());
    } catch (IllegalArgumentException notOne) {
      return null;
    }
  }

  /** Where a node is; null if it hasn't been heard for a while. */
  public @Nullable Place place(int node, long nowMillis) {
    @Nullable Place place = places.get(node);
    return place == null || nowMillis - place.heardMillis() > LIFE_MILLIS ? null : place;
  }

  /**
   * Where to look for a node.
   *
   * @param configured what the committee file says
   * @return where it says that it is, else the file's; null if that is no address either
   */
  public @Nullable Endpoint find(int node, Endpoint configured, long nowMillis) {
    @Nullable Place place = place(node, nowMillis);
    if (place != null) {
      return place.endpoint();
    }
    return configured.isAnywhere() ? null : configured;
  }

  /** Whether every node has been heard lately. */
  public boolean isComplete(long nowMillis) {
    for (int node = 0; node < size(); node++) {
      if (place(node, nowMillis) == null) {
        return false;
      }
    }
    return true;
  }
}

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
 * The announced addresses of a committee's authorities and gateways, with a rate limit on verifying
 * announcements. One thread {@linkplain #accept accepts} announcements; any thread may read.
 *
 * <p>An announcement is accepted only if the announced node has signed it and it is newer than that
 * node's current entry. Once the entry has expired, even an older signed announcement is accepted.
 * An attacker can therefore replay an old announcement of a silent node and direct others to its
 * former address, but only until the node announces itself again.
 */
public final class NodeDirectory {
  /** Tolerates three lost announcements, plus a margin. */
  static final long TTL_MILLIS = TimeUnit.SECONDS.toMillis(45);

  /**
   * The rate limit on signature checks for unknown senders, far above the rate of all members
   * together.
   */
  private static final int CHECKS_PER_SECOND = 400;

  /**
   * Additional signature checks reserved for each node, available to the address that sent its last
   * authentic announcement.
   */
  static final int RESERVED_CHECKS_PER_SECOND = 4;

  /** The result of processing an announcement. */
  public enum Verdict {
    /** The node has a new address. */
    NEWS,
    /** The node's address is unchanged. */
    KNOWN,
    /** The announcement is for another committee or epoch, which may share the mesh. */
    FOREIGN,
    /** The announcement is a duplicate, or older than the current entry. */
    OLD,
    /** The signature or the address is invalid. */
    FORGED,
    /** The announcement was not verified because of the rate limit. */
    DROPPED
  }

  /**
   * The announced location of a node.
   *
   * @param endpoint the endpoint, including the local interface that reaches it
   * @param saidMicros the announcement's timestamp, by the node's clock
   * @param heardMillis the time of receipt, by this machine's clock
   */
  public record Location(Endpoint endpoint, long saidMicros, long heardMillis) {}

  private final Committee committee;
  private final SignatureVerifier verifier;
  private final SignatureBatch singleSignature = new SignatureBatch(1);
  private final AtomicReferenceArray<@Nullable Location> locations;
  private final @Nullable InetAddress[] senders;
  private final int[] reservedChecks;
  private final FairShare checks = new FairShare(CHECKS_PER_SECOND);
  private long second;

  /**
   * Creates an empty directory.
   *
   * @param verifier used by the thread that accepts announcements
   */
  public NodeDirectory(Committee committee, SignatureVerifier verifier) {
    this.committee = committee;
    this.verifier = verifier;
    locations =
        new AtomicReferenceArray<>(committee.members().size() + committee.gateways().size());
    senders = new InetAddress[locations.length()];
    reservedChecks = new int[locations.length()];
  }

  /** Returns the committee whose nodes are tracked. */
  public Committee committee() {
    return committee;
  }

  /** Returns the number of nodes, announced or not. Gateways are indexed after the authorities. */
  public int size() {
    return locations.length();
  }

  /**
   * Validates an untrusted announcement and records it.
   *
   * @param sender the source address of the datagram
   * @param interfaceName the interface on which it arrived
   */
  public Verdict accept(
      PeerDiscovery announcement, InetAddress sender, String interfaceName, long nowMillis) {
    @Nullable PublicKey key = key(announcement.authority());
    if (key == null || announcement.epoch() != committee.epoch()) {
      return Verdict.FOREIGN;
    }
    @Nullable Location known = location(announcement.authority(), nowMillis);
    if (known != null && announcement.timestampMicros() <= known.saidMicros()) {
      return Verdict.OLD;
    }
    if (!tryAcquireCheck(announcement.authority(), sender, nowMillis)) {
      return Verdict.DROPPED;
    }
    @Nullable Endpoint endpoint = endpoint(announcement.endpoint(), interfaceName);
    if (endpoint == null || !isSigned(announcement, key)) {
      return Verdict.FORGED;
    }
    senders[announcement.authority()] = sender;
    locations.set(
        announcement.authority(),
        new Location(endpoint, announcement.timestampMicros(), nowMillis));
    return known == null || !known.endpoint().equals(endpoint) ? Verdict.NEWS : Verdict.KNOWN;
  }

  private @Nullable PublicKey key(int node) {
    int authorities = committee.members().size();
    if (node < authorities) {
      return committee.members().get(node).key();
    }
    return node < size() ? committee.gateways().get(node - authorities).key() : null;
  }

  private boolean tryAcquireCheck(int node, InetAddress sender, long nowMillis) {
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

  private boolean isSigned(PeerDiscovery announcement, PublicKey key) {
    singleSignature.clear();
    var _ =
        singleSignature.add(
            key,
            announcement.signature(),
            committee.signingContext().prefix(Domain.ANNOUNCEMENT),
            announcement.signedBody());
    verifier.verify(singleSignature);
    return singleSignature.isValid(0);
  }

  /**
   * Parses an endpoint with a literal address. Resolving a host name would let others control this
   * machine's DNS queries.
   */
  static @Nullable Endpoint endpoint(String text, String interfaceName) {
    try {
      Endpoint announcement = Endpoint.parse(text);
      String host =
          announcement
              .host()
              .replaceAll("%.*", ""); // The sender's zone is meaningless on this machine.
      InetAddress address = InetAddress.ofLiteral(host);
      if (address.isAnyLocalAddress() || address.isMulticastAddress()) {
        return null;
      }
      boolean needsZone = address.isLinkLocalAddress() && host.contains(":");
      return new Endpoint(needsZone ? host + "%" + interfaceName : host, announcement.port());
    } catch (IllegalArgumentException invalid) {
      return null;
    }
  }

  /** Returns a node's announced location, or null if there is none or it has expired. */
  public @Nullable Location location(int node, long nowMillis) {
    @Nullable Location location = locations.get(node);
    return location == null || nowMillis - location.heardMillis() > TTL_MILLIS ? null : location;
  }

  /**
   * Returns the endpoint at which to contact a node.
   *
   * @param configured the endpoint in the committee file
   * @return the announced endpoint if there is one, otherwise the configured one; null if that has
   *     no address either
   */
  public @Nullable Endpoint find(int node, Endpoint configured, long nowMillis) {
    @Nullable Location location = location(node, nowMillis);
    if (location != null) {
      return location.endpoint();
    }
    return configured.isAnywhere() ? null : configured;
  }

  /** Returns whether every node has an unexpired announcement. */
  public boolean isComplete(long nowMillis) {
    for (int node = 0; node < size(); node++) {
      if (location(node, nowMillis) == null) {
        return false;
      }
    }
    return true;
  }
}

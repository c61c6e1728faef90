package io.meshpay.mesh.security;

import io.meshpay.mesh.CloseableLink;
import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.wifi.WirelessInterfaces;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.transport.FrameReceiver;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.bouncycastle.math.ec.rfc7748.X25519;
import org.jspecify.annotations.Nullable;

/**
 * The entry point for end-to-end encryption on a mesh: opens encrypted links to the nodes of a
 * committee, and wraps a server's receiver to accept them. Thread-safe.
 */
public final class MeshSecurity {
  /**
   * The node index for a link to any server on the mesh, such as a standby member or a node of
   * another epoch. The session is encrypted, but only the mesh key authenticates the server, so use
   * it only for responses that can be verified by themselves.
   */
  public static final int ANY_NODE = -1;

  private static final long EXPIRY_PERIOD_MILLIS = 60_000;
  private static final long NEVER = Long.MIN_VALUE / 2;

  private final List<DecryptingReceiver> receivers = new CopyOnWriteArrayList<>();
  private final Committee committee;
  private final @Nullable MeshKeys mesh;
  private final SignatureVerifier verifier;
  private final SecureRandom random;
  private final LongSupplier nanoClock;
  private final FrameRejectionCounts refusals = new FrameRejectionCounts();

  // By node index; gateways follow the authorities.
  private final AtomicLongArray restartedNanos;

  /**
   * Creates an instance.
   *
   * @param mesh the mesh keys; null if the mesh has none, in which case any client is accepted
   * @param verifier a verifier for exclusive use
   * @param nanoClock a monotonic clock in nanoseconds
   */
  public MeshSecurity(
      Committee committee,
      @Nullable MeshKeys mesh,
      SignatureVerifier verifier,
      SecureRandom random,
      LongSupplier nanoClock) {
    this.committee = committee;
    this.mesh = mesh;
    this.verifier = verifier;
    this.random = random;
    this.nanoClock = nanoClock;
    int nodes = committee.members().size() + committee.gateways().size();
    restartedNanos = new AtomicLongArray(nodes);
    for (int node = 0; node < nodes; node++) {
      restartedNanos.set(node, NEVER);
    }
  }

  /** Creates an instance with the default verifier, random source and clock. */
  public static MeshSecurity of(Committee committee, @Nullable MeshKeys mesh) {
    return new MeshSecurity(
        committee, mesh, SignatureVerifiers.ready(), new SecureRandom(), System::nanoTime);
  }

  /**
   * Wraps a server's receiver so that it accepts frames encrypted for this node. Plaintext frames
   * are accepted too, unless the mesh has a key.
   *
   * @param node this node's index
   */
  public FrameReceiver serve(int node, Signer signer, FrameReceiver receiver) {
    return serve(new RotatingPrekeys(committee, node, signer, random, nanoClock), receiver);
  }

  /**
   * Like {@link #serve}, for a standby or retired member, which has no key of the committee.
   * Clients send it only link requests, unless they connect to {@link #ANY_NODE}.
   */
  public FrameReceiver serveAnonymously(FrameReceiver receiver) {
    return serve(new RotatingPrekeys(random, nanoClock), receiver);
  }

  private FrameReceiver serve(RotatingPrekeys own, FrameReceiver receiver) {
    DecryptingReceiver sealed = new DecryptingReceiver(receiver, own, mesh, refusals, nanoClock);
    receivers.add(sealed);
    return sealed;
  }

  /** Makes a server discard expired keys even while no frames arrive, until its Vert.x closes. */
  public void expireKeysOn(MeshNetwork network) {
    long _ = vertx(network).setPeriodic(EXPIRY_PERIOD_MILLIS, _ -> expireKeys());
  }

  void expireKeys() {
    receivers.forEach(DecryptingReceiver::expireKeys);
  }

  long nowNanos() {
    return nanoClock.getAsLong();
  }

  /**
   * Returns this object if links over the interface must be encrypted: if the mesh has a key, or
   * the interface is a radio, which anyone nearby can monitor. Otherwise returns null, because an
   * attacker who can tap a cable can also tamper with the machines at its ends.
   */
  public @Nullable MeshSecurity forInterface(@Nullable String interfaceName) {
    return mesh != null || WirelessInterfaces.isRadio(interfaceName) ? this : null;
  }

  /** Opens an encrypted TCP link to a node; see {@link MeshNetwork#connectTcp}. */
  public Future<CloseableLink> connectTcp(
      int node,
      MeshNetwork network,
      InetSocketAddress address,
      FrameReceiver receiver,
      MeshLimits limits) {
    ClientSessionHandler client = new ClientSessionHandler(this, node, receiver, timers(network));
    return network
        .connectTcp(address, client, withEncryptionOverhead(limits))
        .compose(client::start);
  }

  /** Opens an encrypted UDP link to a node; see {@link MeshNetwork#connectUdp}. */
  public Future<CloseableLink> connectUdp(
      int node,
      MeshNetwork network,
      InetSocketAddress address,
      FrameReceiver receiver,
      MeshLimits limits) {
    ClientSessionHandler client = new ClientSessionHandler(this, node, receiver, timers(network));
    return network.connectUdp(address, client, limits).compose(client::start);
  }

  private static ClientSession.Timers timers(MeshNetwork network) {
    return (millis, task) -> vertx(network).setTimer(millis, _ -> task.run());
  }

  private static Vertx vertx(MeshNetwork network) {
    return network.loops().getFirst().owner();
  }

  /** Returns limits that leave space for the envelope around the largest message. */
  public static MeshLimits withEncryptionOverhead(MeshLimits limits) {
    return limits.withFrameBytesMax(limits.frameBytesMax() + SessionCipher.OVERHEAD_BYTES_MAX);
  }

  /** Returns the counts of rejected frames. */
  public FrameRejectionCounts refusals() {
    return refusals;
  }

  /**
   * Returns whether a frame is a node's rejection of a client whose mesh key is missing or unknown.
   * Clients receive it instead of a response, whether or not they encrypt.
   */
  public static boolean isExclusion(DirectBuffer buffer, int offset, int length) {
    return EnvelopeType.isAt(buffer, offset)
        && EnvelopeType.at(buffer, offset, length) == EnvelopeType.REFUSED
        && buffer.getByte(offset + EnvelopeType.FIELDS_OFFSET) == FrameRejection.STRANGER.ordinal();
  }

  /** Returns the mesh keys, or null if the mesh has none. */
  public @Nullable MeshKeys mesh() {
    return mesh;
  }

  public Committee committee() {
    return committee;
  }

  /** Parses a KEY envelope; returns null unless the node has signed it for this challenge. */
  synchronized @Nullable SignedPrekey readKey(
      int node, DirectBuffer buffer, int offset, byte[] challenge) {
    return SignedPrekey.read(buffer, offset, committee, node, challenge, verifier);
  }

  /** Returns a new cipher for multicast traffic, or null if the mesh has no key. */
  public @Nullable GroupCipher newGroupCipher() {
    return mesh == null ? null : new GroupCipher(mesh, random.nextLong(), refusals);
  }

  byte[] newChallenge() {
    byte[] challenge = new byte[SignedPrekey.CHALLENGE_BYTES];
    random.nextBytes(challenge);
    return challenge;
  }

  boolean mayRestartSession(int node) {
    long now = nanoClock.getAsLong();
    long last = restartedNanos.get(node);
    return (last == NEVER || now - last > ClientSessionHandler.pauseNanos())
        && restartedNanos.compareAndSet(node, last, now);
  }

  /** Creates a client session with a node; returns null if the node's key is invalid. */
  @Nullable SessionCipher newClientSession(SignedPrekey key) {
    byte[] secret = new byte[SessionCipher.X25519_BYTES];
    X25519.generatePrivateKey(random, secret);
    return SessionCipher.ofClient(secret, key, NullKey.primaryOf(mesh));
  }
}

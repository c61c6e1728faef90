package io.meshpay.mesh.security;

import io.meshpay.mesh.MeshLimits;
import io.meshpay.mesh.MeshNetwork;
import io.meshpay.mesh.OwnLink;
import io.meshpay.mesh.wifi.Radios;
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
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.bouncycastle.math.ec.rfc7748.X25519;
import org.jspecify.annotations.Nullable;

/**
 * How this process speaks with the nodes of a committee so that nobody in between can read it, and
 * how it lets others speak with it. Any thread.
 */
public final class MeshSecurity {
  private static final long EXPIRY_PERIOD_MILLIS = 60_000;
  private static final long NEVER = Long.MIN_VALUE / 2;

  private final List<SealedReceiver> receivers = new CopyOnWriteArrayList<>();
  private final Committee committee;
  private final @Nullable MeshKeys mesh;
  private final SignatureVerifier verifier;
  private final SecureRandom random;
  private final LongSupplier nanoClock;
  private final RefusalCounts refusals = new RefusalCounts();

  // By node; gateways are behind the authorities.
  private final AtomicReferenceArray<@Nullable NodeKey> known;
  private final AtomicLongArray begunAnewNanos;

  /**
   * @param mesh null if the mesh has no key: then anybody may speak
   * @param verifier used by nobody else
   * @param nanoClock in nanoseconds since any moment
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
    known = new AtomicReferenceArray<>(nodes);
    begunAnewNanos = new AtomicLongArray(nodes);
    for (int node = 0; node < nodes; node++) {
      begunAnewNanos.set(node, NEVER);
    }
  }

  /** One with this machine's verifier, randomness and clock. */
  public static MeshSecurity of(Committee committee, @Nullable MeshKeys mesh) {
    return new MeshSecurity(
        committee, mesh, SignatureVerifiers.ready(), new SecureRandom(), System::nanoTime);
  }

  /**
   * Stands before who answers: takes what is encrypted for this node, and what isn't, unless the
   * mesh has a key.
   *
   * @param node which one this is
   */
  public FrameReceiver serve(int node, Signer signer, FrameReceiver receiver) {
    NodeKeys own = new NodeKeys(committee, node, signer, random, nanoClock);
    SealedReceiver sealed = new SealedReceiver(receiver, own, mesh, refusals, nanoClock);
    receivers.add(sealed);
    return sealed;
  }

  /** Makes a server discard expired keys even while no frames arrive, until its Vert.x closes. */
  public void expireKeysOn(MeshNetwork network) {
    long _ = timers(network).setPeriodic(EXPIRY_PERIOD_MILLIS, _ -> expireKeys());
  }

  void expireKeys() {
    receivers.forEach(SealedReceiver::expireKeys);
  }

  long nowNanos() {
    return nanoClock.getAsLong();
  }

  /**
   * What encrypts the way to others by an interface: this if the mesh has a key or if it is a
   * radio, which anybody near can hear. Null on a cable: who listens there could as well change the
   * machines at its ends.
   */
  public @Nullable MeshSecurity through(@Nullable String interfaceName) {
    return mesh != null || Radios.isRadio(interfaceName) ? this : null;
  }

  /** Connects to a node by TCP, as {@link MeshNetwork#connectTcp} does. */
  public Future<OwnLink> connectTcp(
      int node,
      MeshNetwork network,
      InetSocketAddress address,
      FrameReceiver receiver,
      MeshLimits limits) {
    SealedClient client = new SealedClient(this, node, receiver, timers(network));
    return network.connectTcp(address, client, withEnvelopes(limits)).compose(client::begin);
  }

  /** Exchanges datagrams with a node, as {@link MeshNetwork#connectUdp} does. */
  public Future<OwnLink> connectUdp(
      int node,
      MeshNetwork network,
      InetSocketAddress address,
      FrameReceiver receiver,
      MeshLimits limits) {
    SealedClient client = new SealedClient(this, node, receiver, timers(network));
    return network.connectUdp(address, client, limits).compose(client::begin);
  }

  private static Vertx timers(MeshNetwork network) {
    return network.loops().getFirst().owner();
  }

  /** So that the longest messages have room with what stands around them. */
  public static MeshLimits withEnvelopes(MeshLimits limits) {
    return limits.withFrameBytesMax(limits.frameBytesMax() + SessionEnd.GROWTH_BYTES_MAX);
  }

  /** What wasn't taken here. */
  public RefusalCounts refusals() {
    return refusals;
  }

  /**
   * Whether a node says with a frame that it takes nothing from who has no key of the mesh, or this
   * one. Clients get it instead of an answer, whether they encrypt or not.
   */
  public static boolean isExclusion(DirectBuffer buffer, int offset, int length) {
    return Envelope.isAt(buffer, offset)
        && Envelope.at(buffer, offset, length) == Envelope.REFUSED
        && buffer.getByte(offset + Envelope.FIELDS) == Refusal.STRANGER.ordinal();
  }

  /** The keys of the mesh; null if it has none. */
  public @Nullable MeshKeys mesh() {
    return mesh;
  }

  public Committee committee() {
    return committee;
  }

  /** Reads an envelope with a node's key; null unless the node has signed it. */
  synchronized @Nullable NodeKey readKey(int node, DirectBuffer buffer, int offset) {
    return NodeKey.read(buffer, offset, committee, node, verifier);
  }

  /** Encrypts and decrypts what is said to everybody; null if the mesh has no key. */
  public @Nullable GroupCipher toAll() {
    return mesh == null ? null : new GroupCipher(mesh, random.nextLong(), refusals);
  }

  /** What a node's key was when it was last asked; null if it wasn't. */
  @Nullable NodeKey keyOf(int node) {
    return known.get(node);
  }

  void learn(int node, NodeKey key) {
    known.set(node, key);
  }

  void forget(int node) {
    known.set(node, null);
  }

  boolean mayBeginAnew(int node) {
    long now = nanoClock.getAsLong();
    long last = begunAnewNanos.get(node);
    return (last == NEVER || now - last > SealedClient.pauseNanos())
        && begunAnewNanos.compareAndSet(node, last, now);
  }

  /** A new session with a node; null if its key is none. */
  @Nullable SessionEnd agree(NodeKey key) {
    byte[] secret = new byte[SessionEnd.X25519_BYTES];
    X25519.generatePrivateKey(random, secret);
    return SessionEnd.ofClient(secret, key, mesh == null ? null : mesh.used());
  }
}

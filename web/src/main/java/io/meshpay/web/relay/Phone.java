package io.meshpay.web.relay;

import io.meshpay.mesh.fair.Sender;
import io.meshpay.protocol.value.Digest;
import io.meshpay.protocol.value.PublicKey;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/** One WebSocket and what it holds of the relay's limits. */
final class Phone {
  /** The port to the phone's WebSocket. */
  interface Socket {
    /** Writes a binary message. {@link PhoneTable#onWritten} is called once it has left. */
    void send(byte[] frame);

    void ping();

    void close(CloseReason reason);
  }

  /** A phone that sends this many times its rate limit is ignoring OVERLOADED. */
  private static final int FLOOD_FACTOR = 5;

  private static final int BURST_SECONDS = 2;

  final Socket socket;
  final String source;
  final Sender sender;
  final TokenBucket requestRate;
  final TokenBucket frameRate;

  /** The accounts that this phone may read, oldest proof first. */
  final SequencedSet<PublicKey> provenAccounts = new LinkedHashSet<>();

  final SequencedSet<OwnerOnlyFilter.SpentNumber> spentNumbers = new LinkedHashSet<>();

  /** Drawn when the phone first asks for it. */
  @Nullable Digest challenge;

  /** By node, so that a slow node cannot use up the allowance for the others. */
  int[] requestsInFlight;

  int[] longPolls;
  int unreadBytes;
  long heardAtMillis;
  boolean isPinged;
  boolean isClosed;

  Phone(Socket socket, String source, int nodes, long requestsPerSecond, long nowMillis) {
    this.socket = socket;
    this.source = source;
    sender = new Sender(source, socket);
    requestRate = new TokenBucket(requestsPerSecond, BURST_SECONDS * requestsPerSecond, nowMillis);
    long framesPerSecond = FLOOD_FACTOR * requestsPerSecond;
    frameRate = new TokenBucket(framesPerSecond, BURST_SECONDS * framesPerSecond, nowMillis);
    requestsInFlight = new int[nodes];
    longPolls = new int[nodes];
    heardAtMillis = nowMillis;
  }
}

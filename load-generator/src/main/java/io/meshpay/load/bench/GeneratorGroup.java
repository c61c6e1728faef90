package io.meshpay.load.bench;

import static io.meshpay.load.Preconditions.require;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.load.report.GeneratorShare;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.console.Progress;
import io.meshpay.protocol.file.FailureText;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A barrier for the generators of one run, over TCP. Generator 1 accepts the others, and releases
 * them all once each has arrived. They therefore start within a one-way network delay of each
 * other, whatever their clocks say.
 *
 * <p>A generator is admitted only if its number is free and its terms, which include the list of
 * wallets, equal those of generator 1. The numbers then select disjoint wallets.
 */
final class GeneratorGroup implements AutoCloseable {
  static final int GENERATORS_MAX = 1_000;

  /** A generator that runs alone, and never waits. */
  static final GeneratorGroup ALONE = new GeneratorGroup(null);

  private static final String GREETING = "MeshPay bench rendezvous 1";
  private static final int GREETING_TIMEOUT_MILLIS = 10_000;
  private static final long REDIAL_MILLIS = 250;

  /**
   * A generator's place in its group.
   *
   * @param number from 1 to {@code count}
   * @param rendezvous the address on which generator 1 listens
   * @param timeoutSeconds the longest wait for the others at each barrier
   */
  record Member(int number, int count, Endpoint rendezvous, int timeoutSeconds) {
    Member {
      require(
          count >= 2 && count <= GENERATORS_MAX && number >= 1 && number <= count,
          "invalid --generator: N must be 2 to " + GENERATORS_MAX + ", and K 1 to N");
      require(
          timeoutSeconds >= 1 && timeoutSeconds <= 86_400,
          "--rendezvous-timeout must be 1 to 86400");
    }

    private InetSocketAddress address() {
      return new InetSocketAddress(rendezvous.host(), rendezvous.port());
    }

    private long deadline() {
      return System.nanoTime() + TimeUnit.SECONDS.toNanos(timeoutSeconds);
    }
  }

  private final @Nullable Member self;

  /** By number: all others at generator 1, and only generator 1 at the others. */
  private final SortedMap<Integer, Socket> peers = new TreeMap<>();

  private String run = "";

  private GeneratorGroup(@Nullable Member self) {
    this.self = self;
  }

  /**
   * Waits until all generators have joined.
   *
   * @param terms what all must agree on, by name
   */
  static GeneratorGroup join(Member self, Map<String, String> terms, Progress progress)
      throws CommandFailure, InterruptedException {
    SortedMap<String, String> all = new TreeMap<>(terms);
    all.put("number of generators", Integer.toString(self.count()));
    GeneratorGroup group = new GeneratorGroup(self);
    boolean isJoined = false;
    try {
      progress.note(
          "Generator %d of %d is waiting for the others at %s."
              .formatted(self.number(), self.count(), self.rendezvous()));
      if (self.number() == 1) {
        group.admitAll(self, all, progress);
      } else {
        group.dial(self, all);
      }
      group.await();
      isJoined = true;
      return group;
    } catch (IOException e) {
      throw CommandFailure.failed(
          "the rendezvous at %s failed: %s".formatted(self.rendezvous(), FailureText.describe(e)));
    } finally {
      if (!isJoined) {
        group.close();
      }
    }
  }

  private void admitAll(Member self, SortedMap<String, String> terms, Progress progress)
      throws IOException, CommandFailure {
    run = UUID.randomUUID().toString();
    long deadline = self.deadline();
    try (ServerSocket server = new ServerSocket()) {
      server.bind(self.address(), self.count());
      while (peers.size() < self.count() - 1) {
        server.setSoTimeout(millisUntil(deadline));
        Socket socket = server.accept();
        try {
          admit(self, socket, terms);
        } catch (IOException refused) {
          progress.note(
              "Refused %s: %s."
                  .formatted(
                      socket.getInetAddress().getHostAddress(), FailureText.describe(refused)));
          socket.close();
        }
      }
    } catch (SocketTimeoutException e) {
      throw late(
          self,
          IntStream.rangeClosed(2, self.count())
              .filter(each -> !peers.containsKey(each))
              .findFirst()
              .orElseThrow());
    }
  }

  private void admit(Member self, Socket socket, SortedMap<String, String> terms)
      throws IOException {
    socket.setSoTimeout(GREETING_TIMEOUT_MILLIS);
    socket.setTcpNoDelay(true);
    DataInputStream in = new DataInputStream(socket.getInputStream());
    List<String> lines = in.readUTF().lines().toList();
    if (lines.isEmpty() || !lines.getFirst().equals(GREETING)) {
      throw new IOException("it is not a generator");
    }
    int number = in.readInt();
    String refusal =
        terms.entrySet().stream()
            .filter(term -> !lines.contains(term.toString()))
            .map(term ->
                "the %s of generator %d differs from that of generator 1, which is %s"
                    .formatted(term.getKey(), number, term.getValue()))
            .findFirst()
            .orElse(
                number < 2 || number > self.count() || peers.containsKey(number)
                    ? "generator " + number + " has already joined"
                    : "");
    DataOutputStream out = new DataOutputStream(socket.getOutputStream());
    out.writeUTF(GREETING);
    out.writeUTF(refusal);
    if (!refusal.isEmpty()) {
      throw new IOException(refusal);
    }
    out.writeUTF(run);
    peers.put(number, socket);
  }

  private void dial(Member self, SortedMap<String, String> terms)
      throws IOException, CommandFailure, InterruptedException {
    Socket socket = connect(self);
    peers.put(1, socket);
    socket.setSoTimeout(millisUntil(self.deadline()));
    socket.setTcpNoDelay(true);
    DataOutputStream out = new DataOutputStream(socket.getOutputStream());
    out.writeUTF(
        terms.entrySet().stream()
            .map(Object::toString)
            .collect(Collectors.joining("\n", GREETING + "\n", "")));
    out.writeInt(self.number());
    DataInputStream in = new DataInputStream(socket.getInputStream());
    try {
      if (!in.readUTF().equals(GREETING)) {
        throw new EOFException();
      }
    } catch (EOFException e) {
      throw new IOException("no generator 1 responds there", e);
    }
    String refusal = in.readUTF();
    if (!refusal.isEmpty()) {
      throw new IOException(refusal);
    }
    run = in.readUTF();
  }

  /** Redials, because generator 1 may start last, and its name may not resolve until then. */
  private static Socket connect(Member self)
      throws IOException, CommandFailure, InterruptedException {
    for (long deadline = self.deadline();
        System.nanoTime() - deadline < 0;
        Thread.sleep(REDIAL_MILLIS)) {
      Socket socket = new Socket();
      try {
        socket.connect(self.address(), millisUntil(deadline));
        return socket;
      } catch (IOException notListening) {
        socket.close();
      }
    }
    throw late(self, 1);
  }

  /** Waits until all generators have called this. */
  void await() throws CommandFailure {
    var _ = any(false);
  }

  /** Waits until all generators have called this, and returns whether any of them passed true. */
  boolean any(boolean own) throws CommandFailure {
    if (self == null) {
      return own;
    }
    if (self.number() != 1) {
      send(own);
      return receive(self);
    }
    boolean result = receive(self) || own;
    send(result);
    return result;
  }

  private void send(boolean value) throws CommandFailure {
    for (var peer : peers.entrySet()) {
      try {
        peer.getValue().getOutputStream().write(value ? 1 : 0);
      } catch (IOException e) {
        throw left(peer.getKey());
      }
    }
  }

  private boolean receive(Member self) throws CommandFailure {
    long deadline = self.deadline();
    boolean isAny = false;
    for (var peer : peers.entrySet()) {
      try {
        peer.getValue().setSoTimeout(millisUntil(deadline));
        isAny |= new DataInputStream(peer.getValue().getInputStream()).readBoolean();
      } catch (SocketTimeoutException e) {
        throw late(self, peer.getKey());
      } catch (IOException e) {
        throw left(peer.getKey());
      }
    }
    return isAny;
  }

  /** Never returns 0, which a socket takes for no timeout. */
  private static int millisUntil(long deadline) {
    return Math.clamp(
        TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime()), 1, Integer.MAX_VALUE);
  }

  private static CommandFailure late(Member self, int number) {
    return CommandFailure.failed(
        "generator %d was not ready at %s within %d s. Check its output, or raise --rendezvous-timeout"
            .formatted(number, self.rendezvous(), self.timeoutSeconds()));
  }

  private static CommandFailure left(int number) {
    return CommandFailure.failed(
        "generator "
            + number
            + " has left the run. Check its output, then start all generators again");
  }

  boolean isAlone() {
    return self == null;
  }

  /** Returns this generator's part of the result; null if it ran alone. */
  @Nullable GeneratorShare share(List<String> histograms) {
    return self == null ? null : new GeneratorShare(run, self.number(), self.count(), histograms);
  }

  @Override
  public void close() {
    for (Socket socket : peers.values()) {
      try {
        socket.close();
      } catch (IOException ignored) {
        // Nothing is sent any more.
      }
    }
  }
}

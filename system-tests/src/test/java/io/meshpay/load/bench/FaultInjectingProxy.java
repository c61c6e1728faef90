package io.meshpay.load.bench;

import io.meshpay.protocol.layout.Layout;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.MessageShape;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.ErrorDecoder;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.meshpay.protocol.value.Digest;
import io.meshpay.simulator.engine.BatchMessage;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A TCP proxy in front of an authority. It injects one fault into the responses of a measurement,
 * and keeps its own record of every payment, which shares no code with the load generator's. It is
 * the end of the clients' encrypted sessions, so the authority must accept plaintext.
 */
final class FaultInjectingProxy implements AutoCloseable {
  /** The delay of every vote and acknowledgement, which also limits a closed loop's rate. */
  static final long BASE_DELAY_NANOS = 50_000_000;

  static final long FAULT_NANOS = 1_200_000_000;

  enum Fault {
    NONE,
    /** Each response during the fault is late by the fault's length. */
    DELAY,
    /** No response passes until the end of the fault. */
    STALL,
    /** One response is lost. */
    DROP,
    /** A connection is reset instead of delivering one response. */
    RESET
  }

  /** The times are those of the first request and of the first acknowledgement. */
  static final class Payment {
    final long requestedNanos = System.nanoTime();
    @Nullable Long acknowledgedNanos;
    boolean isBatched;
    final TransferOrder order;

    Payment(TransferOrder order) {
      this.order = order;
    }
  }

  private record Request(List<Digest> orders, boolean isConfirmation) {}

  private final ServerSocket server;
  private final int targetPort;
  private final Fault fault;
  private final UnaryOperator<FrameReceiver> encryption;
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();
  private final Map<Digest, List<Digest>> ordersByRoot = new HashMap<>();
  private final Map<Digest, Payment> payments = new HashMap<>();
  private final List<Payment> measured = new ArrayList<>();
  private boolean isMeasuring;
  private @Nullable Long faultDueNanos;
  private @Nullable Long faultBeganNanos;
  private int paymentsHit;

  /**
   * @param encryption wraps the receiver of a connection's decrypted requests
   */
  FaultInjectingProxy(
      int port, int targetPort, Fault fault, UnaryOperator<FrameReceiver> encryption)
      throws IOException {
    this.encryption = encryption;
    server = new ServerSocket(port, 64, InetAddress.getLoopbackAddress());
    this.targetPort = targetPort;
    this.fault = fault;
    var _ = threads.submit(this::accept);
  }

  /**
   * Begins the record, unless there is one. The fault begins with the first response after the
   * offset.
   */
  synchronized void beginMeasurement(long faultOffsetNanos) {
    if (faultDueNanos == null) {
      isMeasuring = true;
      faultDueNanos = System.nanoTime() + faultOffsetNanos;
    }
  }

  synchronized void endMeasurement() {
    isMeasuring = false;
  }

  /** Returns the payments of the measurement, in the order of their first requests. */
  synchronized List<Payment> measured() {
    return List.copyOf(measured);
  }

  /** Returns the number of payments in the response with which the fault began. */
  synchronized int paymentsHit() {
    return paymentsHit;
  }

  private Void accept() throws IOException {
    while (true) {
      Connection connection =
          new Connection(server.accept(), new Socket(InetAddress.getLoopbackAddress(), targetPort));
      var _ = threads.submit(connection::forwardRequests);
      var _ = threads.submit(connection::forwardResponses);
    }
  }

  private synchronized @Nullable Request onRequest(byte[] message)
      throws MalformedMessageException {
    BatchMessage batch = BatchMessage.decodeOrNull(message);
    Object decoded =
        batch != null ? batch : MessageCodec.decode(new UnsafeBuffer(message), 0, message.length);
    return switch (decoded) {
      case TransferRequest single -> onOrders(List.of(single.order()));
      case BatchMessage.Transfers transfers when transfers.size() > 0 -> {
        List<Digest> orders = BatchMessage.digests(transfers.orders());
        ordersByRoot.put(BatchMessage.tree(orders).root(), orders);
        yield onOrders(transfers.orders());
      }
      case ConfirmationRequest single ->
          new Request(List.of(single.certificate().order().digest()), true);
      case BatchMessage.Confirmation confirmation -> {
        List<Digest> orders = Objects.requireNonNull(ordersByRoot.get(confirmation.root()));
        orders.forEach(order -> payment(order).isBatched = true);
        yield new Request(orders, true);
      }
      default -> null;
    };
  }

  private Request onOrders(List<TransferOrder> orders) {
    for (TransferOrder order : orders) {
      Payment payment = new Payment(order);
      if (payments.putIfAbsent(order.digest(), payment) == null && isMeasuring) {
        measured.add(payment);
      }
    }
    return new Request(BatchMessage.digests(orders), false);
  }

  private Payment payment(Digest order) {
    return Objects.requireNonNull(payments.get(order));
  }

  private synchronized void onAcknowledged(List<Digest> orders) {
    for (Digest order : orders) {
      Payment payment = payment(order);
      payment.acknowledgedNanos =
          Objects.requireNonNullElse(payment.acknowledgedNanos, System.nanoTime());
    }
  }

  /** Returns whether the fault begins with the response to this request. */
  private synchronized boolean beginsFault(Request request) {
    if (!isMeasuring
        || faultBeganNanos != null
        || faultDueNanos == null
        || System.nanoTime() < faultDueNanos) {
      return false;
    }
    faultBeganNanos = System.nanoTime();
    paymentsHit = request.orders().size();
    return true;
  }

  private synchronized long delayNanos() {
    long left =
        faultBeganNanos == null
            ? 0
            : Math.max(0, faultBeganNanos + FAULT_NANOS - System.nanoTime());
    return BASE_DELAY_NANOS
        + (fault == Fault.STALL ? left : fault == Fault.DELAY && left > 0 ? FAULT_NANOS : 0);
  }

  /** Each direction ends with an exception when either side closes. */
  private final class Connection implements FrameReceiver, Link {
    private final Socket client;
    private final Socket target;
    private final Map<Long, Request> requests = new ConcurrentHashMap<>();
    private volatile Link session = this;

    Connection(Socket client, Socket target) throws IOException {
      this.client = client;
      this.target = target;
      for (Socket socket : List.of(client, target)) {
        socket.setTcpNoDelay(true);
        sockets.add(socket);
      }
    }

    Void forwardRequests() throws IOException {
      FrameReceiver decrypting = encryption.apply(this);
      try (target;
          DataInputStream in = input(client)) {
        while (true) {
          byte[] frame = read(in);
          decrypting.onFrame(this, new UnsafeBuffer(frame), 0, frame.length);
        }
      }
    }

    @Override
    public void onFrame(Link link, DirectBuffer buffer, int offset, int length) {
      session = link;
      byte[] message = copy(buffer, offset, length);
      try {
        Request request = onRequest(message);
        if (request != null) {
          requests.put(requestId(message), request);
        }
        write(target, message);
      } catch (IOException | MalformedMessageException e) {
        throw new IllegalStateException(e);
      }
    }

    @Override
    public void onUnframed(Link link, long claimedBytes) {}

    @Override
    public synchronized void send(DirectBuffer buffer, int offset, int length) {
      try {
        write(client, copy(buffer, offset, length));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public int messageBytesMax() {
      return Integer.MAX_VALUE;
    }

    @Override
    public void flush() {}

    @Override
    public void completed(int frames) {}

    Void forwardResponses() throws IOException {
      try (client;
          DataInputStream in = input(target);
          ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor()) {
        while (true) {
          byte[] message = read(in);
          Request request = requests.get(requestId(message));
          boolean isHit = request != null && beginsFault(request);
          if (isHit && fault == Fault.RESET) {
            // The pause lets the client read the earlier responses, which a reset may discard.
            client.setSoLinger(true, 0);
            var _ = timer.schedule(() -> {}, 4 * BASE_DELAY_NANOS, TimeUnit.NANOSECONDS);
            return null;
          }
          if (!isHit || fault != Fault.DROP) {
            var _ =
                timer.schedule(
                    () -> deliver(request, message),
                    request == null ? 0 : delayNanos(),
                    TimeUnit.NANOSECONDS);
          }
        }
      }
    }

    private Void deliver(@Nullable Request request, byte[] response) {
      boolean isError =
          Layout.template(new UnsafeBuffer(response), 0, response.length)
              == ErrorDecoder.TEMPLATE_ID;
      if (request != null && request.isConfirmation() && !isError) {
        onAcknowledged(request.orders());
      }
      session.send(new UnsafeBuffer(response), 0, response.length);
      return null;
    }
  }

  private static byte[] copy(DirectBuffer buffer, int offset, int length) {
    byte[] bytes = new byte[length];
    buffer.getBytes(offset, bytes);
    return bytes;
  }

  private static DataInputStream input(Socket socket) throws IOException {
    return new DataInputStream(new BufferedInputStream(socket.getInputStream()));
  }

  private static byte[] read(DataInputStream in) throws IOException {
    return in.readNBytes(Integer.reverseBytes(in.readInt()));
  }

  private static void write(Socket socket, byte[] message) throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + message.length);
    socket
        .getOutputStream()
        .write(frame.putInt(Integer.reverseBytes(message.length)).put(message).array());
  }

  private static long requestId(byte[] message) {
    return ByteBuffer.wrap(message).getLong(MessageShape.REQUEST_ID_OFFSET);
  }

  @Override
  public void close() throws IOException {
    server.close();
    for (Socket socket : sockets) {
      socket.close();
    }
    threads.close();
  }
}

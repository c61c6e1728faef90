package io.meshpay.node.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.node.http.NodeHttpServer.Limits;
import io.meshpay.node.run.VertxFutures;
import io.meshpay.testing.Await;
import io.meshpay.testing.Seed;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the limits that all HTTP servers share, with clients at several loopback addresses. */
final class ConnectionLimitsTest {
  private static final int TIMEOUT_MILLIS = 20_000;
  private static final int BUDGET_BYTES = 256 << 10;
  private static final int BODY_BYTES_MAX = 16 << 10;
  private static final String GET = "GET / HTTP/1.1\r\nHost: a\r\n";
  private static final String POST = "POST /body HTTP/1.1\r\nHost: a\r\n";
  private static final String UPGRADE =
      """
      GET /socket HTTP/1.1\r
      Host: a\r
      Connection: Upgrade\r
      Upgrade: websocket\r
      Sec-WebSocket-Version: 13\r
      Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r
      \r
      """;

  /** Input that never ends. WebSocket frames have a mask of zeros. */
  enum Unfinished {
    REQUEST_LINE(false, "GET /" + "a".repeat(4_000)),
    HEADERS(false, GET + "a: b\r\n".repeat(1_000)),
    HEADERS_AFTER_A_REQUEST(false, GET + "\r\n" + GET + "a: b\r\n".repeat(1_000)),
    BODY(false, POST + "Content-Length: 9000\r\n\r\n" + "a".repeat(8_000)),
    CHUNKS(false, POST + "Transfer-Encoding: chunked\r\n\r\n" + "1\r\na\r\n".repeat(1_000)),
    FRAME(true, "\u0082\u00fe\100\0\0\0\0\0" + "a".repeat(8_000)),
    FRAGMENT_AND_PONG(true, "\2\u00fe\040\0\0\0\0\0" + "a".repeat(0x2000) + "\u008a\u0080\0\0\0\0");

    final boolean isWebSocket;
    final String text;

    Unfinished(boolean isWebSocket, String text) {
      this.isWebSocket = isWebSocket;
      this.text = text;
    }
  }

  private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(1));
  private final AtomicLong clockNanos = new AtomicLong();
  private final AtomicInteger bodies = new AtomicInteger();
  private final List<Socket> sockets = new ArrayList<>();

  @SuppressWarnings("NullAway.Init") // each test starts one with its own limits
  private NodeHttpServer server;

  private int port;

  private void start(int perSourceMax, int connectionsMax, boolean isBehindProxy) throws Exception {
    Limits limits = new Limits(600, perSourceMax, connectionsMax, BUDGET_BYTES);
    server = new NodeHttpServer(vertx, limits, this::serve, clockNanos::get);
    port =
        server
            .trust(TrustedProxies.of(isBehindProxy, ""))
            .configure(options -> options.setSendBufferSize(4_096))
            .listen("127.0.0.1", 0);
  }

  private void serve(HttpServerRequest request) {
    switch (request.path()) {
      case "/socket" -> request.toWebSocket().onSuccess(socket -> socket.frameHandler(_ -> {}));
      case "/large" -> request.response().end(Buffer.buffer(new byte[100 << 10]));
      case "/body" ->
          RequestBody.read(
              request,
              BODY_BYTES_MAX,
              _ -> request.response().end("body " + bodies.incrementAndGet()),
              () -> request.response().setStatusCode(413).end());
      default -> request.response().putHeader("Source", NodeHttpServer.source(request)).end();
    }
  }

  @AfterEach
  void close() throws Exception {
    for (Socket socket : sockets) {
      socket.close();
    }
    VertxFutures.await(vertx.close(), TIMEOUT_MILLIS);
  }

  @Test
  void manySourcesThatHoldAllConnectionsLoseThemToNewcomers() throws Exception {
    start(3, 31, false);
    Socket phone = connect(100);
    for (int i = 0; i < 30; i++) {
      var _ = connect(1 + i % 10);
    }
    Await.until(() -> server.openConnections() == 31);
    for (int source = 101; source < 111; source++) {
      assertServed(connect(source));
    }
    assertServed(phone);
    assertEquals(31, server.openConnections());
    assertEquals(10, server.refusedConnections());
  }

  @Test
  void aSourceAtItsLimitLosesItsLeastRecentlyUsedConnection() throws Exception {
    start(2, 100, false);
    Socket used = connect(1);
    Socket idle = connect(1);
    Await.until(() -> server.openConnections() == 2);
    assertServed(used);
    assertServed(connect(1));
    assertClosed(idle);
    assertServed(used);
  }

  @ParameterizedTest
  @EnumSource
  void unfinishedInputStaysWithinTheBudgetAtItsSourcesExpense(Unfinished input) throws Exception {
    start(1_000, 1_000, false);
    Socket slowPhone = connect(2);
    send(slowPhone, GET);
    for (int i = 0; i < 40; i++) {
      var _ = hold(input);
    }
    Await.until(() -> server.refusedConnections() >= 20 && server.bufferedBytes() <= BUDGET_BYTES);
    send(slowPhone, "\r\n");
    assertTrue(head(slowPhone).startsWith("HTTP/1.1 200"));
    for (Socket socket : sockets) {
      socket.close();
    }
    Await.until(() -> server.bufferedBytes() == 0 && server.openConnections() == 0);
  }

  @Test
  void unreadResponsesCountAgainstTheBudget() throws Exception {
    start(1_000, 1_000, false);
    Socket phone = connect(2);
    for (int i = 0; i < 10; i++) {
      send(connect(1), "GET /large HTTP/1.1\r\nHost: a\r\n\r\n");
    }
    Await.until(() -> server.refusedConnections() >= 7 && server.bufferedBytes() <= BUDGET_BYTES);
    assertServed(phone);
  }

  @ParameterizedTest
  @EnumSource
  void unfinishedInputHasADeadlineButAnIdleConnectionHasNone(Unfinished input) throws Exception {
    start(10, 10, false);
    Socket idle = connect(1);
    assertServed(idle);
    Socket held = hold(input);
    Await.until(() -> {
      clockNanos.addAndGet(ConnectionTable.MESSAGE_NANOS_MAX);
      return server.timedOutConnections() == 1;
    });
    assertClosed(held);
    assertServed(idle);
    assertEquals(0, bodies.get());
  }

  @Test
  void tricklingDoesNotExtendTheDeadline() throws Exception {
    start(10, 10, false);
    Socket slow = connect(1);
    send(slow, GET);
    Await.until(() -> server.bufferedBytes() > 0);
    long before = server.bufferedBytes();
    clockNanos.addAndGet(ConnectionTable.MESSAGE_NANOS_MAX - 1);
    send(slow, "a: b\r\n");
    Await.until(() -> server.bufferedBytes() > before);
    clockNanos.incrementAndGet();
    assertClosed(slow);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOversizedBodyIsRefusedBeforeItEnds(boolean isChunked) throws Exception {
    start(10, 10, false);
    Socket client = connect(1);
    send(
        client,
        isChunked
            ? POST + "Transfer-Encoding: chunked\r\n\r\nfffff\r\n" + "a".repeat(BODY_BYTES_MAX + 1)
            : POST + "Content-Length: 1000000000\r\n\r\n");
    assertTrue(head(client).startsWith("HTTP/1.1 413"));
    send(client, "a".repeat(2 * BUDGET_BYTES));
    clockNanos.addAndGet(ConnectionTable.MESSAGE_NANOS_MAX / 2);
    assertClosed(client);
    assertEquals(0, server.refusedConnections(), "discarded input takes no memory");

    Socket exact = connect(1);
    send(
        exact,
        POST + "Content-Length: " + BODY_BYTES_MAX + "\r\n\r\n" + "a".repeat(BODY_BYTES_MAX));
    assertTrue(head(exact).startsWith("HTTP/1.1 200"));
    assertEquals(1, bodies.get());
  }

  @Test
  void phonesBehindAProxyAreSeparateSources() throws Exception {
    start(4, 4, true);
    Socket phone = connect(1);
    assertTrue(forward(phone, "192.0.2.1").contains("192.0.2.1"));
    for (int i = 0; i < 10; i++) {
      String response = forward(connect(1), "192.0.2.1, 2001:db8::" + (i + 1));
      assertTrue(response.contains("Source: 2001:db8::\r"), response);
    }
    assertServed(phone);
  }

  @Test
  void withoutAProxyTheForwardedHeaderIsIgnored() throws Exception {
    start(4, 4, false);
    assertFalse(forward(connect(1), "192.0.2.1").contains("192.0.2.1"));
  }

  @Test
  void forwardedAddressesAreParsedWithoutLookupsOrFailures() {
    assertEquals("fe80::", SourceAddress.forwarded(List.of("192.0.2.1", "fe80::7%nowhere0")));
    assertEquals("192.0.2.1", SourceAddress.forwarded(List.of("::ffff:192.0.2.1")));
    assertNull(SourceAddress.forwarded(List.of("192.0.2.1, localhost")));
    SplittableRandom random = Seed.splittable();
    String alphabet = "019af:.,%[] ";
    for (int round = 0; round < 5_000; round++) {
      StringBuilder header = new StringBuilder();
      random
          .ints(random.nextInt(12), 0, alphabet.length())
          .forEach(i -> header.append(alphabet.charAt(i)));
      String source = SourceAddress.forwarded(List.of(header.toString()));
      if (source != null) {
        assertEquals(source, SourceAddress.forwarded(List.of(source)), header::toString);
      }
    }
  }

  @Test
  void onlyListedProxiesAreServed() throws Exception {
    server = new NodeHttpServer(vertx, Limits.STATUS_ONLY, this::serve, clockNanos::get);
    port =
        server
            .trust(TrustedProxies.of(false, "fd00::/8, 127.0.0.4/31 127.0.0.9"))
            .listen("127.0.0.1", 0);

    for (int source = 1; source <= 10; source++) {
      String response = forward(connect(source), "192.0.2.1");
      boolean isListed = source == 4 || source == 5 || source == 9;
      assertEquals(isListed, response.contains("192.0.2.1"), response);
      assertEquals(!isListed, response.startsWith("HTTP/1.1 403"), response);
    }
  }

  /** Connects from the address 127.0.0.{@code source}. */
  private Socket connect(int source) throws IOException {
    Socket socket = new Socket();
    sockets.add(socket);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    socket.setReceiveBufferSize(4_096);
    socket.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0." + source), 0));
    socket.connect(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port));
    return socket;
  }

  private Socket hold(Unfinished input) throws IOException {
    Socket socket = connect(1);
    if (input.isWebSocket) {
      send(socket, UPGRADE);
      assertTrue(head(socket).startsWith("HTTP/1.1 101"));
    }
    send(socket, input.text);
    return socket;
  }

  private static void send(Socket socket, String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(ISO_8859_1));
  }

  private static String forward(Socket proxy, String addresses) throws IOException {
    send(proxy, GET + "X-Forwarded-For: " + addresses + "\r\n\r\n");
    return head(proxy);
  }

  /** Reads the head of a response. */
  private static String head(Socket socket) throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = socket.getInputStream().read();
      assertTrue(next >= 0, "the connection was closed");
      head.append((char) next);
    }
    return head.toString();
  }

  private static void assertServed(Socket socket) throws IOException {
    send(socket, GET + "\r\n");
    assertTrue(head(socket).startsWith("HTTP/1.1 200"));
  }

  /** Fails with a timeout if the server keeps the connection open. */
  private static void assertClosed(Socket socket) throws IOException {
    try {
      var _ = socket.getInputStream().readAllBytes();
    } catch (SocketException reset) {
      // The server closed it with input unread.
    }
  }
}

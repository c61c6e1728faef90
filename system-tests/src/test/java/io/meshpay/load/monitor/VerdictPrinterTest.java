package io.meshpay.load.monitor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.sun.net.httpserver.HttpServer;
import io.meshpay.node.http.StatusClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.Test;

final class VerdictPrinterTest {
  private final StringWriter out = new StringWriter();
  private final VerdictPrinter printer =
      new VerdictPrinter(new PrintWriter(out), Clock.fixed(Instant.EPOCH, ZoneOffset.UTC));

  private static String series(String action, String code, String cause) {
    return "{\"metric\": {\"action\": \"%s\", \"cause\": \"%s\"}, \"value\": [1, \"%s\"]}"
        .formatted(action, cause, code);
  }

  /** Returns the lines that one response of Prometheus causes. */
  private List<String> poll(int status, String... series) throws IOException, InterruptedException {
    byte[] body = ("{\"data\": {\"result\": [" + String.join(",", series) + "]}}").getBytes(UTF_8);
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/api/v1/query",
        exchange -> {
          try (exchange) {
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
          }
        });
    server.start();
    try (StatusClient prometheus = new StatusClient("127.0.0.1", server.getAddress().getPort())) {
      out.getBuffer().setLength(0);
      printer.poll(prometheus);
      return out.toString().lines().toList();
    } finally {
      server.stop(0);
    }
  }

  @Test
  void printsAnActionWhenItsVerdictOrCauseChanges() throws Exception {
    String topUp = series("top_up", "299", "no gateway is scraped");
    String withdraw = series("withdraw", "300", "the gateway is down");
    assertEquals(
        List.of(
            "00:00:00  Can people pay? Yes",
            "00:00:00  Can people top up? Unknown: no gateway is scraped",
            "00:00:00  Can people withdraw? No: the gateway is down"),
        poll(200, withdraw, topUp, series("pay", "99", "")));
    assertEquals(List.of(), poll(200, series("pay", "99", ""), topUp, withdraw));
    assertEquals(
        List.of("00:00:00  Can people pay? At risk: one is down"),
        poll(200, series("pay", "100", "one is down"), topUp, withdraw));
    assertEquals(
        List.of("00:00:00  Can people pay? At risk: one is slow"),
        poll(200, series("pay", "100", "one is slow"), topUp, withdraw));
  }

  @Test
  void aYesDoesNotOutliveItsEvidence() throws Exception {
    String yes = "00:00:00  Can people pay? Yes";
    String unknown = "00:00:00  Can people pay? Unknown";
    assertEquals(yes, poll(200, series("pay", "0", "")).getFirst());
    assertEquals(unknown + ": Prometheus does not answer", poll(503).getFirst());
    assertEquals(yes, poll(200, series("pay", "0", "")).getFirst());
    assertEquals(unknown + ": Prometheus has no verdict yet", poll(200).getFirst());
    assertEquals(unknown, poll(200, series("pay", "NaN", "")).getFirst());
  }
}

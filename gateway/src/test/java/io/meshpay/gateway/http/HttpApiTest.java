package io.meshpay.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.NotPaidException;
import io.meshpay.client.command.CommandFailure;
import io.meshpay.gateway.config.ApiScope;
import io.meshpay.gateway.config.GatewayConfig.Http;
import io.meshpay.gateway.config.GatewayConfig.Tls;
import io.meshpay.gateway.credit.CreditIssuer;
import io.meshpay.gateway.credit.CreditWorker;
import io.meshpay.gateway.credit.FakeIssuerAccount;
import io.meshpay.gateway.credit.LedgerGuard;
import io.meshpay.gateway.ledger.Channel;
import io.meshpay.gateway.ledger.LedgerTemplate;
import io.meshpay.gateway.ledger.Payees;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.WithdrawalRecord;
import io.meshpay.gateway.replication.LedgerCopies;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.status.GatewayHealthMonitor;
import io.meshpay.gateway.status.GatewayMetrics;
import io.meshpay.gateway.status.GatewayState;
import io.meshpay.gateway.status.GatewayTelemetry;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.node.tls.PinnedTls;
import io.meshpay.protocol.address.Address;
import io.meshpay.testing.Await;
import io.meshpay.testing.TestCommittee;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.vertx.core.Vertx;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests the gateway's HTTP API from the point of view of a bank's system. */
@Timeout(60)
@Tag("system")
final class HttpApiTest {
  private static final String ANNA = Address.format(TestCommittee.key(1).publicKey());
  private static final String TOKEN = "correct horse battery";

  private final TestCommittee committee = TestCommittee.of(1);
  private final FakeIssuerAccount issuance =
      new FakeIssuerAccount(new SplittableRandom(1), Integer.MAX_VALUE);
  private final Vertx vertx = Vertx.vertx();
  private final HttpClient http = HttpClient.newHttpClient();
  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final GatewayMetrics metrics = new GatewayMetrics(registry, committee.committee());

  private final Semaphore settlements = new Semaphore(0);

  @TempDir private Path folder;
  private PrimaryLedger ledger;
  private CreditWorker worker;
  private GatewayHealthMonitor watch;
  private HttpApi api;
  private int port;
  private volatile boolean isLedgerBehind;
  private volatile boolean isQuorumLost;

  @BeforeEach
  void open() throws Exception {
    ledger =
        LedgerTemplate.openFile(folder.resolve("bank.books"), System::currentTimeMillis, registry);
    worker =
        CreditWorker.start(
            new CreditIssuer(ledger, issuance, committee::committee, this::guard),
            () -> {},
            metrics);
    watch = GatewayHealthMonitor.start(ledger, () -> "", _ -> worker.booked());
    metrics.add("gateway-1", watch::view);
    api = api(Map.of(TOKEN, ApiScope.CONSOLE, "till", ApiScope.TILL, "desk", ApiScope.DESK));
    port = api.open("127.0.0.1", 0);
    Await.until(worker::isLedgerVerified);
  }

  private void guard(long walletNextNumber) throws NotPaidException {
    if (isQuorumLost) {
      throw new NotPaidException("NO_QUORUM", "no quorum");
    }
    if (isLedgerBehind) {
      throw new NotPaidException(LedgerGuard.LEDGER_BEHIND, "restore the ledger");
    }
  }

  @Test
  void nothingIsBookedWhileTheLedgerIsBehind() throws Exception {
    isLedgerBehind = true;
    worker.booked();
    Await.until(worker::isLedgerBehind);
    assertEquals(503, credit("first", "1.00").statusCode());
    assertEquals(List.of(), ledger.after(0, 1));
  }

  private HttpApi api(Map<String, ApiScope> tokens) {
    GatewayTelemetry telemetry =
        new GatewayTelemetry(
            vertx,
            registry,
            () ->
                new GatewayTelemetry.Identity(
                    "gateway-1",
                    committee.committee(),
                    issuance.address(),
                    null,
                    FormatLevel.LATEST),
            watch::view,
            worker::problem,
            () -> LedgerCopies.NONE);
    return new HttpApi(
        vertx,
        committee::committee,
        ledger,
        worker,
        new SiteOperations()
            .serve(Till.Login.class, (_, request) -> request)
            .serve(Cashier.Balance.class, (_, _) -> new Request.Done())
            .serve(Desk.Balance.class, (_, _) -> new Request.Done())
            .serve(Console.Balance.class, (_, _) -> new Request.Done())
            .serve(Console.Settle.class, (_, _) -> settle()),
        telemetry.pages(),
        metrics,
        new ApiTokens(tokens));
  }

  private void awaitReady() throws Exception {
    while (send(to("/ready").build()).statusCode() != 200) {
      assertNotEquals(GatewayState.BOOKS_AWAY, watch.view().state());
    }
  }

  @AfterEach
  void close() {
    http.close();
    api.close();
    watch.close();
    worker.close();
    ledger.close();
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }

  private HttpRequest.Builder to(String path) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
        .header("Authorization", "Bearer " + TOKEN);
  }

  private HttpResponse<String> send(HttpRequest request) throws Exception {
    return http.send(request, BodyHandlers.ofString());
  }

  private static JsonNode json(HttpResponse<String> answer) {
    return JsonMapper.shared().readTree(answer.body());
  }

  private HttpResponse<String> credit(String id, String amount) throws Exception {
    String body =
        "{\"id\": \"%s\", \"address\": \"%s\", \"amount\": \"%s\", \"token\": \"USD\"}"
            .formatted(id, ANNA, amount);
    return send(to("/credits").POST(BodyPublishers.ofString(body)).build());
  }

  @Test
  void aTransferIsCreditedOnce() throws Exception {
    assertEquals(201, credit("IBAN 1/7", "12.50").statusCode());
    assertEquals(200, credit("IBAN 1/7", "12.50").statusCode());
    assertEquals(409, credit("IBAN 1/7", "13.50").statusCode());
    JsonNode shown = json(send(to("/credits/IBAN%201%2F7").build()));
    assertEquals("12.50", shown.path("amount").asString());
    assertEquals(404, send(to("/credits/other").build()).statusCode());
    assertEquals(201, credit("a+b", "1.00").statusCode());
    assertEquals(200, send(to("/credits/a+b").build()).statusCode());
    while (!shown.path("status").asString().equals("paid_out")) {
      shown = json(send(to("/credits/IBAN%201%2F7").build()));
    }
    assertEquals("receipt 0", shown.path("receipt").asString());
    assertEquals(ANNA + " 12.50 USD", issuance.payments.getFirst());
    assertEquals("paying_out", json(send(to("/status").build())).path("status").asString());
  }

  @Test
  void longPollReturnsNextCredit() throws Exception {
    credit("first", "1.00");
    JsonNode first = json(send(to("/credits").build())).path("credits").path(0);
    String next = "/credits?wait=30&after=" + first.path("number").asString();
    CompletableFuture<HttpResponse<String>> waiting =
        http.sendAsync(to(next).build(), BodyHandlers.ofString());
    credit("second", "2.00");
    JsonNode heard = json(waiting.get()).path("credits");
    assertEquals(1, heard.size());
    assertEquals("second", heard.path(0).path("id").asString());
  }

  @Test
  void withdrawalIsMarkedPaidOnce() throws Exception {
    ledger
        .withdrawals()
        .markAcknowledged(ledger.withdrawals().recordOutcome(withdrawal(0, false)).id());
    ledger
        .withdrawals()
        .markAcknowledged(ledger.withdrawals().recordOutcome(withdrawal(1, true)).id());
    JsonNode listed = json(send(to("/withdrawals").build())).path("withdrawals");
    assertEquals("payable", listed.path(0).path("status").asString());
    assertEquals("20.00", listed.path(0).path("amount").asString());
    assertEquals("voided", listed.path(1).path("status").asString());
    String reference = "{\"reference\": \"transfer 4711\"}";
    assertEquals(200, paid("1", reference));
    assertEquals(200, paid("1", reference), "the answer may have been lost");
    assertEquals(409, paid("1", "{\"reference\": \"transfer 4712\"}"));
    assertEquals(409, paid("2", ""), "the withdrawal was voided");
    assertEquals(404, paid("3", ""));
    assertEquals(404, paid("x", ""));
    assertEquals(400, paid("1", "{\"refrence\": \"transfer 4711\"}"));
    JsonNode shown = json(send(to("/withdrawals/1").build()));
    assertEquals("paid", shown.path("status").asString());
    assertEquals("transfer 4711", shown.path("reference").asString());
  }

  @Test
  void withdrawalBehindAPendingOneIsFoundByAddressAndClaimedOnce() throws Exception {
    var _ = ledger.withdrawals().recordOutcome(withdrawal(0, false));
    ledger
        .withdrawals()
        .markAcknowledged(ledger.withdrawals().recordOutcome(withdrawal(7, false)).id());
    JsonNode listed = json(send(to("/withdrawals?address=" + ANNA).build())).path("withdrawals");
    assertEquals("pending", listed.path(0).path("status").asString());
    assertEquals("7", listed.path(1).path("sequenceNumber").asString());
    assertEquals(400, send(to("/withdrawals?address=mp1").build()).statusCode());

    assertEquals(409, claim(1, "desk 1"), "the withdrawal is pending");
    assertEquals(400, claim(2, ""));
    assertEquals(201, claim(2, "desk 1"));
    assertEquals(200, claim(2, "desk 1"), "the response may have been lost");
    assertEquals(409, claim(2, "desk 2"));
    assertEquals("desk 1", json(send(to("/withdrawals/2").build())).path("reference").asString());
  }

  @Test
  void aStallIsPaidOnlyToItsConfirmedPayee() throws Exception {
    ledger
        .withdrawals()
        .markAcknowledged(ledger.withdrawals().recordOutcome(withdrawal(0, false)).id());
    Payees payees = new Payees(ledger.transactions());
    payees.set(ANNA, new Payees.Payee("tea", Channel.BANK, "bank", true));
    assertEquals(409, claim(1, "program"));
    assertEquals(List.of(), ledger.payouts().of(1));

    payees.set(ANNA, new Payees.Payee("tea", Channel.BANK, "second bank", false));
    assertEquals(
        "second bank", json(send(to("/withdrawals").build())).at("/withdrawals/0/to").asString());
    assertEquals(201, claim(1, "program"));
    payees.set(ANNA, new Payees.Payee("tea", Channel.BANK, "third bank", false));
    assertEquals("second bank", json(send(to("/withdrawals/1").build())).path("to").asString());
  }

  @Test
  void noPayoutIsClaimedWhileTheLedgerIsBehind() throws Exception {
    ledger
        .withdrawals()
        .markAcknowledged(ledger.withdrawals().recordOutcome(withdrawal(0, false)).id());
    isLedgerBehind = true;
    worker.booked();
    Await.until(worker::isLedgerBehind);
    assertEquals(503, claim(1, "desk 1"), "the ledger may have lost an earlier payout");
    assertTrue(ledger.withdrawals().after(0, 1).getFirst().isUnpaid());
  }

  @Test
  void noPayoutIsClaimedWhileTheLedgerCannotBeChecked() throws Exception {
    ledger
        .withdrawals()
        .markAcknowledged(ledger.withdrawals().recordOutcome(withdrawal(0, false)).id());
    isQuorumLost = true;
    worker.booked();
    Await.until(() -> !worker.isLedgerVerified());
    assertEquals(503, claim(1, "desk 1"));
    assertTrue(ledger.withdrawals().after(0, 1).getFirst().isUnpaid());

    isQuorumLost = false;
    worker.booked();
    Await.until(worker::isLedgerVerified);
    assertEquals(201, claim(1, "desk 1"));
  }

  private int claim(int number, String reference) throws Exception {
    var body = BodyPublishers.ofString("{\"reference\": \"" + reference + "\"}");
    return send(to("/withdrawals/" + number + "/claim").POST(body).build()).statusCode();
  }

  private int paid(String number, String body) throws Exception {
    return send(to("/withdrawals/" + number + "/paid").POST(BodyPublishers.ofString(body)).build())
        .statusCode();
  }

  private static WithdrawalRecord withdrawal(long number, boolean isVoided) {
    return new WithdrawalRecord(
        ANNA, number, "USD", 2_000, "bank", isVoided, ANNA, "certificate", "receipt");
  }

  @Test
  void rejectsRequestWithoutValidApiToken() throws Exception {
    for (String shown : new String[] {"Bearer wrong", "Bearer", TOKEN}) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/credits"))
              .header("Authorization", shown)
              .POST(BodyPublishers.ofString("{}"))
              .build();
      assertEquals(401, send(request).statusCode());
    }
  }

  @Request.Api("till")
  interface Till {
    record Login() implements Request<Login> {}
  }

  @Request.Api("cashier")
  interface Cashier {
    record Balance() implements Request<Request.Done> {}
  }

  @Request.Api("desk")
  interface Desk {
    record Balance() implements Request<Request.Done> {}
  }

  @Request.Api("console")
  interface Console {
    record Balance() implements Request<Request.Done> {}

    record Settle() implements Request<Request.Done> {}
  }

  private Request.Done settle() {
    settlements.acquireUninterruptibly();
    return new Request.Done();
  }

  private HttpRequest postAs(String token, String path, String body) {
    return to(path)
        .setHeader("Authorization", "Bearer " + token)
        .POST(HttpRequest.BodyPublishers.ofString(body))
        .build();
  }

  @Test
  void aScopedTokenReachesOnlyItsOwnPaths() throws Exception {
    String credit =
        "{\"id\": \"x\", \"address\": \"%s\", \"amount\": \"1\", \"token\": \"USD\"}"
            .formatted(ANNA);
    for (String path :
        List.of(
            "/credits",
            "/withdrawals/1/paid",
            "/console/balance",
            "/console/settle",
            "//credits")) {
      assertEquals(403, send(postAs("till", path, credit)).statusCode(), path);
    }
    for (String path : List.of("/credits", "/credits/x", "/withdrawals")) {
      assertEquals(
          403, send(to(path).setHeader("Authorization", "Bearer till").build()).statusCode());
    }
    assertEquals(404, send(postAs("till", "/till/../credits", credit)).statusCode());
    assertEquals(403, send(postAs("desk", "/console/settle", "{}")).statusCode());
    assertEquals(List.of(), ledger.after(0, 1));

    assertEquals(200, send(postAs("till", "/till/login", "{}")).statusCode());
    assertEquals(200, send(postAs("desk", "/console/balance", "{}")).statusCode());
    assertEquals(201, send(postAs("desk", "/credits", credit)).statusCode());
  }

  @Test
  void aBusyConsoleDelaysNeitherTillsNorCredits() throws Exception {
    int admitted = 32;
    List<CompletableFuture<HttpResponse<String>>> waiting =
        Stream.generate(() ->
                http.sendAsync(
                    postAs(TOKEN, "/console/settle", "{}"), HttpResponse.BodyHandlers.ofString()))
            .limit(admitted)
            .toList();
    try {
      Await.until(() -> settlements.getQueueLength() == admitted);
      assertEquals(503, send(postAs(TOKEN, "/console/settle", "{}")).statusCode());
      assertEquals(200, send(postAs("till", "/till/login", "{}")).statusCode());
      assertEquals(201, credit("first", "1.00").statusCode());
    } finally {
      settlements.release(admitted);
    }
    waiting.forEach(each -> assertEquals(200, each.join().statusCode()));
  }

  @Test
  void theTlsListenerServesTheApiWithItsPinnedCertificateAndNoStatusPages() throws Exception {
    PinnedTls identity = PinnedTls.create();
    identity.write(folder.resolve("tls.pem"));
    String origin =
        "https://127.0.0.1:" + api.openTls(new Tls("127.0.0.1", 0, folder.resolve("tls.pem")));
    HttpRequest credits = to("").uri(URI.create(origin + "/credits")).build();
    HttpRequest metrics = HttpRequest.newBuilder(URI.create(origin + "/metrics")).build();
    try (HttpClient pinned = pinning(identity);
        HttpClient other = pinning(PinnedTls.create())) {
      assertEquals(200, pinned.send(credits, HttpResponse.BodyHandlers.discarding()).statusCode());
      assertEquals(401, pinned.send(metrics, HttpResponse.BodyHandlers.discarding()).statusCode());
      HttpRequest manual = HttpRequest.newBuilder(URI.create(origin + "/docs")).build();
      assertEquals(401, pinned.send(manual, HttpResponse.BodyHandlers.discarding()).statusCode());
      assertThrows(
          SSLHandshakeException.class,
          () -> other.send(credits, HttpResponse.BodyHandlers.discarding()));
    }
  }

  private HttpClient pinning(PinnedTls identity) throws Exception {
    Path file = Files.writeString(folder.resolve("pinned.pem"), identity.certificatePem());
    return HttpClient.newBuilder().sslContext(PinnedTls.clientContext(file)).build();
  }

  @Test
  void oneTokenCannotHaveTwoScopes() throws Exception {
    Path file = Files.writeString(folder.resolve("token"), TOKEN);
    Http settings = new Http("127.0.0.1", 0, file, Map.of(ApiScope.TILL, file), null);
    CommandFailure refused =
        assertThrows(CommandFailure.class, () -> ApiTokens.read(settings, _ -> {}));
    assertTrue(String.valueOf(refused.getMessage()).contains("two scopes"), refused::getMessage);
  }

  @Test
  void statusPagesNeedNoApiToken() throws Exception {
    credit("first", "12.50");
    credit("first", "12.50");
    credit("first", "13.00");
    awaitReady();
    for (String path : new String[] {"/health", "/ready", "/status", "/metrics"}) {
      HttpRequest bare =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path)).build();
      assertEquals(200, send(bare).statusCode(), path);
    }
    URI manual = URI.create("http://127.0.0.1:" + port + "/docs");
    assertEquals(302, send(HttpRequest.newBuilder(manual).build()).statusCode());
    HttpRequest metrics = to("/metrics").build();
    Await.until(() -> send(metrics).body().contains("meshpay_gateway_paid_out_total 1.0"));
    String shown = send(metrics).body();
    for (String result : new String[] {"booked", "repeated", "refused"}) {
      String line = "meshpay_gateway_credits_total{result=\"%s\"} 1.0".formatted(result);
      assertTrue(shown.contains(line), shown);
    }
    assertTrue(
        shown.contains("meshpay_gateway_money_total{direction=\"in\",token=\"USD\"} 12.5"), shown);
    assertTrue(shown.contains("hikaricp_connections_max{pool=\"books\"} 1.0"), shown);
  }

  @Test
  void apiIsDisabledWithoutApiToken() throws Exception {
    try (HttpApi closed = api(Map.of())) {
      int other = closed.open("127.0.0.1", 0);
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + other + "/credits"))
              .header("Authorization", "Bearer ")
              .POST(BodyPublishers.ofString("{}"))
              .build();
      assertEquals(403, send(request).statusCode());
    }
    assertEquals(List.of(), ledger.after(0, 10));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "[]",
        "{\"id\": 7}",
        "{\"id\": \"x\", \"address\": \"mp1nobody\", \"amount\": \"1\", \"token\": \"USD\"}",
        "{\"id\": \"x\", \"address\": \"%s\", \"amount\": \"1,5\", \"token\": \"USD\"}",
        "{\"id\": \"x\", \"address\": \"%s\", \"amount\": \"1\", \"token\": \"EUR\"}",
        "{\"id\": \"\", \"address\": \"%s\", \"amount\": \"1\", \"token\": \"USD\"}",
        "{\"id\": \"x\", \"address\": \"%s\", \"amount\": \"1\", \"token\": \"USD\", \"nmae\": \"\"}",
      })
  void invalidCreditIsRejectedAndChangesNothing(String body) throws Exception {
    HttpResponse<String> refused =
        send(to("/credits").POST(BodyPublishers.ofString(body.replace("%s", ANNA))).build());
    assertEquals(400, refused.statusCode(), refused.body());
    assertTrue(json(refused).path("error").asString().length() > 5, refused.body());
    assertEquals(0, json(send(to("/credits").build())).path("credits").size());
  }

  @Test
  void servesAllDocumentedPaths() throws Exception {
    credit("first", "1.00");
    ledger
        .withdrawals()
        .markAcknowledged(ledger.withdrawals().recordOutcome(withdrawal(0, false)).id());
    Path root = Path.of(System.getProperty("meshpay.root", ".."));
    List<String> paths =
        Files.readAllLines(root.resolve("docs/reference/gateway-api.yaml")).stream()
            .filter(line -> line.matches("  /.*:"))
            .map(line -> line.strip().replace(":", "").replace("{id}", "first"))
            .map(path -> path.replace("{number}", "1"))
            .map(path ->
                path.replace("till/{operation}", "till/login").replace("{operation}", "balance"))
            .toList();
    assertEquals(14, paths.size());
    awaitReady();
    for (String path : paths) {
      HttpRequest.Builder request = to(path);
      boolean isPosted = path.matches(".*/(paid|claim|login|balance)");
      var body = BodyPublishers.ofString("{\"reference\": \"one payout\"}");
      assertEquals(200, send((isPosted ? request.POST(body) : request).build()).statusCode(), path);
    }
  }

  @Test
  void aBodyThatIsTooLongIsRefused() throws Exception {
    String body = "x".repeat(1 << 20);
    assertEquals(
        413, send(to("/credits").POST(BodyPublishers.ofString(body)).build()).statusCode());
  }
}

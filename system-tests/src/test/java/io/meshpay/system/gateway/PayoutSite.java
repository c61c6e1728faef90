package io.meshpay.system.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.client.MeshPay;
import io.meshpay.command.file.OwnerOnlyFiles;
import io.meshpay.protocol.address.Address;
import io.meshpay.site.accounts.custody.CardLimits;
import io.meshpay.site.accounts.custody.CustodialKeys;
import io.meshpay.site.accounts.custody.SitePlan;
import io.meshpay.system.cluster.CommitteeFixture;
import io.meshpay.system.cluster.EmbeddedAuthorities;
import io.meshpay.testing.Await;
import io.meshpay.testing.PostgresProcess;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Authorities, a site's gateway and a visitor, all in this process. */
final class PayoutSite {
  private static final String API_TOKEN = "t".repeat(32);

  final GatewayOperator operator;
  final MeshPay visitor;
  private final CustodialKeys keys;
  private final CommitteeFixture committee;
  private final EmbeddedAuthorities authorities;
  private GatewayOperator.Service gateway;
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /**
   * @param postgres null for a ledger file
   */
  PayoutSite(Path directory, @Nullable PostgresProcess postgres) throws Exception {
    committee = CommitteeFixture.create(directory.resolve("committee"), 1, 1);
    authorities = EmbeddedAuthorities.start(committee.members());
    Path config = committee.files().gatewayConfig(1);
    String secret = CustodialKeys.generateSecret();
    keys = CustodialKeys.parse(secret);
    OwnerOnlyFiles.write(config.resolveSibling("secret"), secret.getBytes(StandardCharsets.UTF_8));
    OwnerOnlyFiles.write(config.resolveSibling("api"), API_TOKEN.getBytes(StandardCharsets.UTF_8));
    SitePlan plan =
        new SitePlan(
            "Market",
            "USD",
            ZoneOffset.UTC,
            LocalTime.MIDNIGHT,
            "Association",
            ModelBank.ACCOUNT,
            keys.fingerprint(),
            List.of(),
            CardLimits.defaults(2),
            /* balanceCapUnits= */ 0);
    Files.writeString(config.resolveSibling("plan.json"), plan.toJson());
    Files.writeString(
        config,
        """
        wallet = "gateway.wallet"
        committee = "%s"
        [http]
        tokenFile = "api"
        [site]
        plan = "plan.json"
        secretFile = "secret"
        """
            .formatted(committee.files().committee()));
    operator = new GatewayOperator(config, postgres);
    gateway = operator.new Service();
    visitor = MeshPay.open(committee.files().wallet(1, 1), committee.files().committee());
  }

  static String newKey() {
    return UUID.randomUUID().toString().replace("-", "");
  }

  /** Adds a stall with a fee of 2.5 %, and returns its id. Without an IBAN it is paid in cash. */
  String addStall(String name, String iban) {
    return call(
            "add-stall",
            Map.of(
                "key",
                newKey(),
                "name",
                name,
                "feeBasisPoints",
                250,
                "payeeName",
                name,
                "iban",
                iban))
        .path("stallId")
        .asString();
  }

  void sell(String stall, long cents) throws Exception {
    visitor.pay(Address.format(keys.stallAccount(stall)), ModelBank.decimal(cents));
  }

  String feeAddress() {
    return Address.format(keys.feeAccount());
  }

  long feeAccountCents() {
    return Long.parseLong(
        call("balance", Map.of("address", feeAddress())).path("units").asString());
  }

  /** Opens the wallet that the gateway holds for a stall. */
  MeshPay walletOf(String stall) throws Exception {
    call("statement", Map.of("stall", stall));
    Path wallet =
        committee
            .files()
            .gatewayConfig(1)
            .resolveSibling("gateway.held/stall-" + stall + ".wallet");
    return MeshPay.open(wallet, committee.files().committee());
  }

  /** Sends a console operation once, and returns its result or error. */
  CompletableFuture<JsonNode> send(String operation, Map<String, ?> body) {
    HttpRequest request =
        HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + gateway.httpPort() + "/console/" + operation))
            .headers("Authorization", "Bearer " + API_TOKEN, "X-Caller", "organiser-1")
            .POST(HttpRequest.BodyPublishers.ofString(JsonMapper.shared().writeValueAsString(body)))
            .build();
    return http.sendAsync(request, HttpResponse.BodyHandlers.ofString())
        .thenApply(response -> JsonMapper.shared().readTree(response.body()));
  }

  /** Repeats an operation until its outcome is known. */
  JsonNode attempt(String operation, Map<String, ?> body) {
    List<JsonNode> responses = new ArrayList<>();
    Await.until(
        () ->
            responses.add(send(operation, body).join())
                && !responses.getLast().path("code").asString("").equals("UNAVAILABLE")
                && responses.getLast().path("complete").asBoolean(true),
        () -> responses.getLast().toString());
    return responses.getLast();
  }

  JsonNode call(String operation, Map<String, ?> body) {
    JsonNode response = attempt(operation, body);
    assertEquals("", response.path("code").asString(""), response.toString());
    return response;
  }

  /** Asserts a refusal that changes no payout and records no action. */
  void assertRefused(String code, String operation, Map<String, ?> body) {
    List<JsonNode> before = state();
    assertEquals(code, attempt(operation, body).path("code").asString(""));
    assertEquals(before, state());
  }

  private List<JsonNode> state() {
    JsonNode payouts = call("payouts", Map.of());
    return List.of(
        payouts.path("stalls"),
        payouts.path("held"),
        payouts.path("bankOrders"),
        call("actions", Map.of()));
  }

  /** Rebuilds the ledger, which puts every unpaid withdrawal on hold. */
  void restore() throws Exception {
    gateway.close();
    operator.run("restore");
    gateway = operator.new Service();
  }

  void stop() throws Exception {
    http.shutdownNow();
    visitor.close();
    gateway.close();
    operator.close();
    authorities.close();
  }
}

package io.meshpay.site.desk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.command.Output;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.site.api.ApiRefusal;
import io.meshpay.site.api.ApiServer;
import io.meshpay.site.api.LoginCodes;
import io.meshpay.site.console.ConsoleRequest;
import io.meshpay.site.console.NodeActionLog;
import io.meshpay.testing.Await;
import io.meshpay.testing.Seed;
import io.meshpay.web.config.WebConfig;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.vertx.core.Vertx;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

final class DeskApiTest {
  private static final String TOP_UP =
      "{\"key\":\"%s\",\"address\":\"%s\",\"units\":\"1250\"}"
          .formatted("a".repeat(32), TestNode.address(1));
  private static final String BLOCK_CARD =
      "{\"key\":\"%s\",\"kind\":\"CARD_BLOCK\",\"serial\":\"%s\"}"
          .formatted("a".repeat(32), FakeCard.SERIAL);

  private final Vertx vertx = Vertx.vertx();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final MeterRegistry registry = new SimpleMeterRegistry();

  @TempDir private Path directory;
  private TestNode node;
  private DeskApi api;
  private int port;

  @BeforeEach
  void open() throws Exception {
    node = new TestNode(directory);
    start();
  }

  private void start() throws Exception {
    api =
        DeskApi.open(
            WebConfig.read(directory.resolve("web.toml")), () -> TestNode.COMMITTEE, registry);
    port =
        vertx
            .createHttpServer()
            .requestHandler(api::serve)
            .listen(0, "127.0.0.1")
            .toCompletionStage()
            .toCompletableFuture()
            .get()
            .actualPort();
  }

  @AfterEach
  void close() {
    http.close();
    api.close();
    node.close();
    vertx.close().toCompletionStage().toCompletableFuture().join();
  }

  @Test
  void aLoginWorksUntilItIsRevokedAndOnlyItsHashIsStored() throws Exception {
    String code = addCashier();
    assertFalse(Files.readString(directory.resolve("cashiers.json")).contains(code));
    assertEquals(401, post("top-up", LoginCodes.hash(code), TOP_UP).statusCode());
    assertEquals(200, post("top-up", code, TOP_UP).statusCode());

    assertEquals(ExitCode.DONE, node.run(new CashierCommand(), "revoke", "anna").exitCode());
    for (String refused : List.of(code, "")) {
      assertEquals(401, post("top-up", refused, TOP_UP.replace("aaaa", "bbbb")).statusCode());
    }
    assertEquals(1, node.gateway.credits.size());
    JsonNode listed = node.run(new CashierCommand(), "list").json().path("cashiers").path(0);
    assertTrue(listed.path("revoked").asBoolean());
    assertEquals("12.50", listed.path("shifts").path(0).path("net").asString());

    assertTrue(
        post("shift", addCashier(), "{}").body().contains("\"remainingUnits\":\"8750\""),
        "a new login keeps the limit's history");
    assertEquals(401, post("shift", code, "{}").statusCode());
  }

  @Test
  void refusedCommandsLeaveTheCashiersUnchanged() throws Exception {
    var _ = addCashier();
    String before = Files.readString(directory.resolve("cashiers.json"));
    assertEquals(
        "EXISTS",
        node.run(new CashierCommand(), "add", "anna", "--limit", "5", "--token", "USD")
            .text("code"));
    assertEquals(
        "USAGE",
        node.run(new CashierCommand(), "add", "a b", "--limit", "5", "--token", "USD")
            .text("code"));
    assertEquals(
        "USAGE",
        node.run(new CashierCommand(), "add", "ben", "--limit", "0", "--token", "USD")
            .text("code"));
    assertEquals(
        "USAGE", node.run(new CashierCommand(), "add", "ben", "--limit", "5").text("code"));
    assertEquals("UNKNOWN_CASHIER", node.run(new CashierCommand(), "revoke", "ben").text("code"));
    assertEquals(before, Files.readString(directory.resolve("cashiers.json")));
  }

  @Test
  void aGatewayFailureIsUnknownAndItsReasonStaysOnTheNode() throws Exception {
    String code = addCashier();
    node.gateway.losesResponse = () -> true;
    HttpResponse<String> lost = post("top-up", code, TOP_UP);
    assertEquals(503, lost.statusCode());
    assertFalse(lost.body().contains("127.0.0.1"));
    assertTrue(String.valueOf(api.problem()).contains(node.gateway.origin().toString()));
    assertEquals(
        1,
        registry
            .counter("meshpay.web.desk.requests", "operation", "top-up", "result", "unavailable")
            .count());

    node.gateway.losesResponse = () -> false;
    assertTrue(post("top-up", code, TOP_UP).body().contains("\"repeat\":true"));
    assertNull(api.problem());
    assertEquals(1, node.gateway.credits.size());
  }

  @Test
  void malformedRequestsAreRefusedAndCreditNothing() throws Exception {
    String code = addCashier();
    assertEquals(404, post("credits", code, TOP_UP).statusCode());
    assertEquals(413, post("top-up", code, TOP_UP + " ".repeat(2_000)).statusCode());
    for (String units : List.of("0", "-1", "12.50", "1e3", "9223372036854775808")) {
      assertEquals(400, post("top-up", code, TOP_UP.replace("1250", units)).statusCode(), units);
    }
    SplittableRandom random = Seed.splittable();
    for (int round = 0; round < 200; round++) {
      boolean isTopUp = random.nextBoolean();
      StringBuilder body = new StringBuilder(isTopUp ? TOP_UP : BLOCK_CARD);
      body.setCharAt(random.nextInt(body.length()), "#[-%ä\0".charAt(random.nextInt(6)));
      body.setLength(random.nextBoolean() ? body.length() : random.nextInt(body.length()));
      String operation = isTopUp ? "top-up" : "change-card";
      assertEquals(400, post(operation, code, body.toString()).statusCode(), body::toString);
    }
    assertEquals(List.of(), node.gateway.credits);
    assertEquals(List.of(), DeskJournal.read(directory, TestNode.COMMITTEE));
  }

  @Test
  void aTopUpSaysWhetherItHasReachedTheWallet() throws Exception {
    String code = addCashier();
    node.gateway.paysCredits = false;
    assertTrue(post("top-up", code, TOP_UP).body().contains("\"arrived\":false"));
    assertTrue(post("shift", code, "{}").body().contains("\"notArrived\":[{"));

    node.gateway.credits.getFirst().put("status", "paid_out");
    assertTrue(post("top-up", code, TOP_UP).body().contains("\"arrived\":true"));
    assertTrue(post("shift", code, "{}").body().contains("\"notArrived\":[]"));
    assertEquals(1, node.gateway.credits.size());
  }

  @Test
  void slotsBelongToCashiersAndARevocationStopsWaitingRequests() throws Exception {
    String anna = addCashier();
    String ben = addCashier("ben");
    CompletableFuture<Boolean> gatewayResumes = new CompletableFuture<>();
    node.gateway.losesResponse = gatewayResumes::join;
    List<CompletableFuture<HttpResponse<String>>> requests = new ArrayList<>();
    try {
      for (int i = 0; i <= ApiServer.IN_FLIGHT_PER_CALLER_MAX; i++) {
        requests.add(send("top-up", anna, TOP_UP.replace("a".repeat(32), "%032x".formatted(i))));
      }
      Await.until(
          () -> requests.stream().anyMatch(Future::isDone) && !node.gateway.credits.isEmpty());
      // All of these come from Anna's address.
      assertEquals(429, post("login", anna, "{}").statusCode());
      assertEquals(401, post("login", "wrong", "{}").statusCode());
      assertEquals(200, post("login", ben, "{}").statusCode());
      assertEquals(ExitCode.DONE, node.run(new CashierCommand(), "revoke", "anna").exitCode());
    } finally {
      gatewayResumes.complete(false);
    }
    assertEquals(
        Map.of(200, 1L, 401, ApiServer.IN_FLIGHT_PER_CALLER_MAX - 1L, 429, 1L),
        requests.stream()
            .collect(
                Collectors.groupingBy(each -> each.join().statusCode(), Collectors.counting())));
    assertEquals(1, node.gateway.credits.size());
  }

  @Test
  void aCorruptJournalClosesOnlyTheDeskUntilItIsMovedAside() throws Exception {
    String code = addCashier();
    api.close();
    Path journal = directory.resolve(DeskJournal.FILE);
    Files.writeString(journal, "damaged\n", StandardOpenOption.APPEND);
    String corrupt = Files.readString(journal);
    start();
    assertEquals(503, post("top-up", code, TOP_UP).statusCode());
    assertTrue(String.valueOf(api.problem()).contains("move it aside"), api.problem());
    assertThrows(
        OperatorException.class, () -> DeskApi.checkJournal(directory, TestNode.COMMITTEE));
    assertEquals(List.of(), node.gateway.credits);
    assertEquals(corrupt, Files.readString(journal));

    Files.move(journal, directory.resolve("aside"));
    api.close();
    start();
    assertEquals(200, post("top-up", code, TOP_UP).statusCode());
  }

  @Test
  void anInstallationNeitherRevivesALoginNorUndoesALimit() throws Exception {
    install("a", "b", "c");
    assertEquals(200, post("login", "code-a", "{}").statusCode());
    console("revoke-cashier", 1, "name", "a");
    console("limit-cashier", 2, "name", "b", "limitUnits", "700");
    install("a", "b", "c", "d");
    assertEquals(401, post("top-up", "code-a", TOP_UP).statusCode());
    assertEquals(409, post("top-up", "code-b", TOP_UP).statusCode());
    assertEquals(200, post("top-up", "code-c", TOP_UP).statusCode());
    assertEquals(200, post("login", "code-d", "{}").statusCode());

    String replaced =
        console("add-cashier", 3, "name", "a", "limitUnits", "5").path("code").asString();
    install("a");
    assertEquals(200, post("login", replaced, "{}").statusCode());
    for (String code : List.of("code-a", "code-b", "code-c", "code-d", "site")) {
      assertEquals(401, post("login", code, "{}").statusCode(), code);
    }
    assertEquals(
        "1250", console("drawers", 0).path("inDrawersUnits").asString(), "c still holds cash");
    assertEquals(
        "0",
        console("count-drawer", 4, "cashier", "c", "shift", "1", "countedUnits", "1250")
            .path("differenceUnits")
            .asString());
  }

  @Test
  void aLateRepeatDoesNotUndoALaterChange() throws Exception {
    JsonNode added = console("add-cashier", 1, "name", "a", "limitUnits", "500");
    console("limit-cashier", 2, "name", "a", "limitUnits", "600");
    console("limit-cashier", 3, "name", "a", "limitUnits", "700");
    console("revoke-cashier", 4, "name", "a");
    api.close();
    start();
    assertEquals(added, console("add-cashier", 1, "name", "a", "limitUnits", "500"));
    console("limit-cashier", 2, "name", "a", "limitUnits", "600");

    String code = added.path("code").asString();
    assertEquals(401, post("login", code, "{}").statusCode());
    assertEquals("700", console("cashiers", 0).at("/cashiers/0/limitUnits").asString());
    JsonNode log = JsonMapper.shared().readTree(directory.resolve("console-actions.json"));
    assertEquals(
        List.of("organiser-1", "organiser-1", "organiser-1", "organiser-1"),
        log.findValuesAsString("caller"));
    assertFalse(files().contains(code));
  }

  @Test
  void drawersAddUpWithoutTheGatewayAndAfterARestart() throws Exception {
    install("a", "b");
    console("move-cash", 1, "cashier", "a", "direction", "float", "units", "10000");
    assertEquals(200, post("top-up", "code-a", TOP_UP).statusCode());
    assertEquals(
        1,
        JsonMapper.shared().readTree(post("shift", "code-a", "{}").body()).path("recent").size());
    node.gateway.close();
    for (int repeat = 0; repeat < 2; repeat++) {
      console("move-cash", 2, "cashier", "a", "direction", "toSafe", "units", "6000");
    }
    console("move-cash", 3, "cashier", "a", "direction", "fromSafe", "units", "500");
    console("move-cash", 4, "cashier", "b", "direction", "float", "units", "2000");
    String closing = "{\"key\":\"%s\",\"countedUnits\":\"5700\"}".formatted("c".repeat(32));
    assertTrue(
        post("close-shift", "code-a", closing).body().contains("\"differenceUnits\":\"-50\""));
    console("count-drawer", 5, "cashier", "a", "shift", "1", "countedUnits", "5740");
    api.close();
    start();

    JsonNode drawers = console("drawers", 0);
    assertEquals(
        List.of("5750", "5740", "organiser-1", "0", "1250", "2000", "-760", "-10"),
        List.of(
                "/drawers/0/closed/0/expectedUnits",
                "/drawers/0/closed/0/countedUnits",
                "/drawers/0/closed/0/countedBy",
                "/drawers/0/open/expectedUnits",
                "/takenUnits",
                "/inDrawersUnits",
                "/inSafeUnits",
                "/differenceUnits")
            .stream()
            .map(path -> drawers.at(path).asString())
            .toList());
  }

  @Test
  void refusedConsoleOperationsChangeNoFile() throws Exception {
    install("a");
    console("move-cash", 1, "cashier", "a", "direction", "float", "units", "100");
    node.gateway.refusesPosts = true;
    assertEquals(503, post("top-up", "code-a", TOP_UP).statusCode());
    assertRefused(
        "EXCEEDS_DRAWER", "move-cash", 2, "cashier", "a", "direction", "toSafe", "units", "101");
    assertRefused(
        "KEY_REUSED", "move-cash", 1, "cashier", "a", "direction", "float", "units", "101");
    assertRefused(
        "UNKNOWN_CASHIER", "move-cash", 2, "cashier", "b", "direction", "float", "units", "1");
    assertRefused(
        "INVALID_REQUEST", "move-cash", 2, "cashier", "a", "direction", "home", "units", "1");
    assertRefused(
        "INVALID_REQUEST", "move-cash", 2, "cashier", "a", "direction", "float", "units", "-1");
    assertRefused(
        "SHIFT_UNRESOLVED", "count-drawer", 2, "cashier", "a", "shift", "1", "countedUnits", "0");
    assertRefused(
        "UNKNOWN_SHIFT", "count-drawer", 2, "cashier", "a", "shift", "2", "countedUnits", "0");
    assertRefused("EXISTS", "add-cashier", 2, "name", "a", "limitUnits", "1");
    assertRefused("INVALID_REQUEST", "add-cashier", 2, "name", "<b>", "limitUnits", "1");
    assertRefused("UNKNOWN_CASHIER", "revoke-cashier", 2, "name", "b");
  }

  private void assertRefused(String code, String operation, int key, String... fields)
      throws Exception {
    String before = files();
    assertEquals(
        code, assertThrows(ApiRefusal.class, () -> console(operation, key, fields)).code());
    assertEquals(before, files());
  }

  /** Returns the text of all of the node's files. */
  private String files() throws Exception {
    StringBuilder text = new StringBuilder();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path each : files.sorted().toList()) {
        text.append(Files.readString(each));
      }
    }
    return text.toString();
  }

  /** Replaces the site's cashiers as an installation does. Each has the code {@code code-NAME}. */
  private void install(String... names) throws Exception {
    List<SiteCashiers.Login> logins =
        Stream.of(names).map(name -> new SiteCashiers.Login(name, 10_000, "code-" + name)).toList();
    DurableFiles.replace(
        directory.resolve(SiteCashiers.FILE), SiteCashiers.json(TestNode.USD, logins));
  }

  /** Calls a console operation with names and values in turn. */
  private JsonNode console(String operation, int key, String... fields) throws Exception {
    ObjectNode body = Output.object().put("key", "%032x".formatted(key));
    for (int i = 0; i < fields.length; i += 2) {
      body.put(fields[i], fields[i + 1]);
    }
    NodeActionLog log = new NodeActionLog(directory, InstantSource.system());
    return Objects.requireNonNull(api.consoleOperations().get(operation))
        .call(new ConsoleRequest(operation, "organiser-1", body.toString(), log));
  }

  private String addCashier() {
    return addCashier("anna");
  }

  private String addCashier(String name) {
    String link =
        node.run(new CashierCommand(), "add", name, "--limit", "100", "--token", "USD")
            .text("link");
    assertTrue(link.contains("/desk#login="), link);
    return link.substring(link.indexOf('=') + 1);
  }

  private HttpResponse<String> post(String path, String code, String body) throws Exception {
    return send(path, code, body).get();
  }

  private CompletableFuture<HttpResponse<String>> send(String path, String code, String body) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/desk/" + path))
            .header("Authorization", "Bearer " + code)
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    return http.sendAsync(request, HttpResponse.BodyHandlers.ofString());
  }
}

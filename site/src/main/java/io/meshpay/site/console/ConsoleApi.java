package io.meshpay.site.console;

import io.meshpay.gateway.site.Operation;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.site.api.ApiRefusal;
import io.meshpay.site.api.ApiServer;
import io.meshpay.site.api.ApiServer.Call;
import io.meshpay.site.api.LoginCodes;
import io.meshpay.site.contract.ClockRequest.RecordClockChange;
import io.meshpay.site.contract.ClockRequest.SetClock;
import io.meshpay.site.contract.DrawerRequest;
import io.meshpay.site.contract.LoginRequest;
import io.meshpay.site.contract.LoginRequest.RevokeLogin;
import io.meshpay.site.contract.Operations;
import io.meshpay.site.contract.PayoutRequest;
import io.meshpay.site.desk.DeskFiles;
import io.meshpay.site.desk.GatewayException;
import io.meshpay.site.forwarding.Forwarder;
import io.meshpay.site.forwarding.GatewayConnection;
import io.meshpay.site.forwarding.LoginApi;
import io.meshpay.site.health.ClockSetter;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/**
 * The API of the console, {@code /api/console/*}. It authenticates organisers, answers {@code
 * health} and what concerns their logins or the clocks, and forwards everything else to the
 * gateway. See {@code docs/reference/site-api.md}.
 */
public final class ConsoleApi implements AutoCloseable {
  private static final int BODY_BYTES_MAX = 4_096;

  /** Base64 makes a file a third larger. */
  private static final int STATEMENT_BYTES_MAX = PayoutRequest.ImportStatement.BYTES_MAX / 2 * 3;

  private static final int LOGIN_DIGITS = 32;

  /** Shorter than the page's timeout. */
  private static final Duration SLOW_TIMEOUT = Duration.ofSeconds(55);

  /** Longer than the desk's node waits for a slow operation, and shorter than the page does. */
  private static final Duration REMOTE_TIMEOUT = Duration.ofSeconds(57);

  private final Map<String, Operation> operations = Operations.forwarded("console");
  private final Forwarder gateway;
  private final OrganiserLogins logins;
  private final DeskFiles desk;
  private final Path tokenFile;
  private final Callable<JsonNode> health;
  private final ClockSetter clocks;
  private final ApiServer server;

  /**
   * @param directory the node's directory, with {@link OrganiserFile#NAME}
   * @param gateway a connection with the console scope
   * @param tokenFile the file of its API token
   */
  public ConsoleApi(
      Path directory,
      GatewayConnection gateway,
      Path tokenFile,
      DeskFiles desk,
      Callable<JsonNode> health,
      ClockSetter clocks,
      MeterRegistry registry) {
    this.gateway = new Forwarder(gateway, "console");
    logins = new OrganiserLogins(directory, this.gateway);
    this.tokenFile = tokenFile;
    this.desk = desk;
    this.health = health;
    this.clocks = clocks;
    server =
        new ApiServer("console", names(), BODY_BYTES_MAX, logins::nameOf, this::dispatch, registry);
  }

  /** Returns the API of a node that forwards it to the desk's, and knows no login itself. */
  public static LoginApi remote(GatewayConnection desk, MeterRegistry registry) {
    Forwarder forwarder = new Forwarder(desk, "api/console", REMOTE_TIMEOUT);
    return new LoginApi("console", names(), STATEMENT_BYTES_MAX, forwarder, Call::body, registry);
  }

  private static Set<String> names() {
    Set<String> names = new HashSet<>(Operations.forwarded("console").keySet());
    names.add("health");
    return names;
  }

  /** Serves a request. Call it on the event loop, before the body is read. */
  public void serve(HttpServerRequest request) {
    server.serve(
        request, logins::nameOf, isStatement(request) ? STATEMENT_BYTES_MAX : BODY_BYTES_MAX);
  }

  /** The body is read before admission, so only a known login may send a large one. */
  private boolean isStatement(HttpServerRequest request) {
    try {
      return "/api/console/import-statement".equals(request.path())
          && logins.nameOf(ApiServer.loginCodeOf(request)) != null;
    } catch (IOException _) {
      return false; // Admission reports it.
    }
  }

  private JsonNode dispatch(Call call) throws Exception {
    Operation operation = operations.get(call.operation());
    boolean isLocal = operation == null || operation.request() == LoginRequest.Login.class;
    Organiser login =
        logins.authorize(call.loginCode(), operation == null || operation.isQuery(), !isLocal);
    return switch (call.operation()) {
      case "login" -> SiteJson.toTree(new LoginRequest.OwnLogin(login.name(), login.isReadOnly()));
      case "logins" -> SiteJson.toTree(logins.list(login));
      case "revoke-login" -> SiteJson.toTree(logins.revoke(login, parse(call, RevokeLogin.class)));
      case "health" -> health.call();
      case "set-clock" -> setClock(login, parse(call, SetClock.class));
      case "add-cashier" -> forward(call, withLoginCode(call.body()));
      default -> forward(call, call.body());
    };
  }

  private static <T> T parse(Call call, Class<T> type) throws ApiRefusal {
    try {
      return SiteJson.readRequest(call.body(), type);
    } catch (IllegalArgumentException e) {
      throw ApiRefusal.invalid(e.getMessage());
    }
  }

  private JsonNode setClock(Organiser caller, SetClock request) throws Exception {
    ClockSetter.ChangeLog log =
        newMillis ->
            gateway.call(
                new RecordClockChange(newMillis), caller.name(), GatewayConnection.TIMEOUT);
    return SiteJson.toTree(clocks.set(request, log));
  }

  private JsonNode forward(Call call, String body) throws ApiRefusal, IOException {
    Operation operation = Objects.requireNonNull(operations.get(call.operation()));
    try {
      desk.handOver();
    } catch (IOException e) {
      // A damaged file of the desk must not keep an organiser from revoking a till.
      if (e instanceof GatewayException
          || DrawerRequest.class.isAssignableFrom(operation.request())) {
        throw e;
      }
    }
    return gateway.forward(
        operation.name(),
        call.caller(),
        body,
        operation.isSlow() ? SLOW_TIMEOUT : GatewayConnection.TIMEOUT);
  }

  /**
   * Derives a new login from the request's key, so that a repeat returns the same code although
   * nothing stores it. The hash is truncated, so it cannot be extended.
   */
  private String withLoginCode(String body) throws ApiRefusal, IOException {
    String prefix = "MeshPay cashier login\0" + Files.readString(tokenFile) + "\0";
    return Forwarder.withField(
        body,
        "code",
        request ->
            JsonNodeFactory.instance.stringNode(
                LoginCodes.hash(prefix + request.path("key").asString(""))
                    .substring(0, LOGIN_DIGITS)));
  }

  @Override
  public void close() {
    server.close();
  }
}

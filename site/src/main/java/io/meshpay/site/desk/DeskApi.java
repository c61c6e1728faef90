package io.meshpay.site.desk;

import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.site.api.ApiRefusal;
import io.meshpay.site.api.ApiServer;
import io.meshpay.site.console.ConsoleOperation;
import io.meshpay.site.desk.DeskEndpoints.Endpoint;
import io.meshpay.web.config.WebConfig;
import io.micrometer.core.instrument.MeterRegistry;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * The API of the cash desk, {@code /api/desk/*}. {@code docs/reference/site-api.md} describes the
 * API.
 */
public final class DeskApi implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DeskApi.class);
  private static final int BODY_BYTES_MAX = 1_024;
  private static final Map<String, Endpoint> ENDPOINTS =
      Arrays.stream(Endpoint.values())
          .collect(Collectors.toUnmodifiableMap(Endpoint::segment, each -> each));

  private final CashierFile cashiers;
  private final GatewayClient gateway;

  /** Both are null if the journal is unusable. */
  private final @Nullable Desk desk;

  private final @Nullable DeskEndpoints endpoints;
  private final DeskConsole console;
  private final ApiServer server;

  private volatile @Nullable String journalProblem;

  private DeskApi(
      CashierFile cashiers,
      GatewayClient gateway,
      TopUpPolicy policy,
      @Nullable Desk desk,
      Path tokenFile,
      MeterRegistry registry) {
    this.cashiers = cashiers;
    this.gateway = gateway;
    this.desk = desk;
    endpoints = desk == null ? null : new DeskEndpoints(desk, gateway, policy);
    console = new DeskConsole(this::desk, cashiers, tokenFile);
    server =
        new ApiServer(
            "desk",
            ENDPOINTS.keySet(),
            BODY_BYTES_MAX,
            cashiers::recognise,
            this::dispatch,
            registry);
  }

  /**
   * Opens the desk's journal in the node's directory. Does not contact the gateway. If the journal
   * is unusable, the desk answers 503, so that the node can still relay payments.
   *
   * @param config must have a desk
   * @param committee supplies the current committee, because a change can add tokens
   */
  public static DeskApi open(
      WebConfig config, Supplier<Committee> committee, MeterRegistry registry)
      throws OperatorException, IOException {
    WebConfig.Desk settings = Objects.requireNonNull(config.desk());
    GatewayClient gateway = GatewayClient.open(Objects.requireNonNull(config.deskGateway()));
    TopUpPolicy policy =
        new TopUpPolicy(gateway.connection(), settings.balanceCap(), settings.largeTopUp());
    CashierFile cashiers = new CashierFile(config.directory(), committee);
    try {
      DeskJournal journal = DeskJournal.open(config.directory(), committee.get());
      Desk desk = new Desk(journal, gateway, policy, committee, System::currentTimeMillis);
      return new DeskApi(cashiers, gateway, policy, desk, settings.tokenFile(), registry);
    } catch (OperatorException | IOException e) {
      if (e instanceof OperatorException refusal && !refusal.isConfiguration()) {
        gateway.close(); // Another node runs in this directory.
        throw e;
      }
      DeskApi closed = new DeskApi(cashiers, gateway, policy, null, settings.tokenFile(), registry);
      closed.journalProblem = FailureText.describe(e);
      LOG.error("the cash desk is off until the web node is restarted: {}", closed.journalProblem);
      return closed;
    } catch (RuntimeException e) {
      gateway.close();
      throw e;
    }
  }

  /** Checks that a node could use the journal in this directory. Changes nothing. */
  public static void checkJournal(Path directory, Committee committee)
      throws OperatorException, IOException {
    var _ = DeskJournal.read(directory, committee);
  }

  /** Serves a request. Call it on the event loop, before the body is read. */
  public void serve(HttpServerRequest request) {
    server.serve(request);
  }

  private Cashier authenticate(String code) throws DeskEndpoints.UnknownLogin, IOException {
    Cashier cashier = cashiers.authenticate(code);
    if (cashier == null) {
      throw new DeskEndpoints.UnknownLogin();
    }
    return cashier;
  }

  private ObjectNode dispatch(ApiServer.Call call)
      throws ApiRefusal, GatewayException, IOException {
    if (endpoints == null) {
      throw new IOException(journalProblem);
    }
    Endpoint endpoint = Objects.requireNonNull(ENDPOINTS.get(call.operation()));
    try {
      return endpoints.call(endpoint, () -> authenticate(call.loginCode()), call.body());
    } catch (DeskEndpoints.UnknownLogin _) {
      throw ApiRefusal.unauthorized();
    } catch (DeskEndpoints.InvalidRequest e) {
      throw ApiRefusal.invalid(e.getMessage());
    } catch (DeskRefusal e) {
      throw ApiRefusal.conflict(e.code().name(), e.getMessage());
    }
  }

  /** Returns the console's operations on cashiers and drawers, by name. */
  public Map<String, ConsoleOperation> consoleOperations() {
    return console.operations();
  }

  /** Asks the gateway how many of the desk's top-ups its ledger lacks. */
  public int topUpsMissingInLedger() throws GatewayException, IOException {
    return desk().missingInLedger().size();
  }

  private Desk desk() throws IOException {
    if (desk == null) {
      throw new IOException(journalProblem);
    }
    return desk;
  }

  /** Returns why the desk was last unavailable, or null if it has worked since. */
  public @Nullable String problem() {
    return journalProblem == null ? server.problem() : journalProblem;
  }

  /** Lets running requests finish. Cashiers repeat any that are cut off. */
  @Override
  public void close() {
    server.close();
    gateway.close();
    try {
      if (desk != null) {
        desk.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

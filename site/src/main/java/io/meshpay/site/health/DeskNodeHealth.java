package io.meshpay.site.health;

import io.meshpay.client.command.Output;
import io.meshpay.command.client.AuthorityHealthReport;
import io.meshpay.mesh.security.MeshKeys;
import io.meshpay.node.http.StatusClient;
import io.meshpay.node.http.StatusClient.Credentials;
import io.meshpay.node.http.StatusClient.Page;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.file.InputFile;
import io.meshpay.site.forwarding.GatewayConnection;
import io.meshpay.site.health.SiteServices.Role;
import io.meshpay.site.health.SiteServices.Service;
import io.meshpay.web.config.WebConfig;
import io.meshpay.web.relay.RelayStatus;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The part of a site's health that only the desk's node can see, and the console's view of the
 * whole. Thread-safe.
 */
public final class DeskNodeHealth implements AutoCloseable {
  /** The field of the node's {@code /status} that holds the {@link #report}. */
  public static final String STATUS_FIELD = "site";

  /** A hung gateway or disk must not make this node look down. */
  private static final Duration WAIT = Duration.ofSeconds(2);

  private static final int BACKUP_STATUS_VERSION = 1;
  private static final int BACKUP_STATUS_BYTES_MAX = 64 << 10;

  private final WebConfig.Desk settings;
  private final Callable<Integer> topUpsMissing;
  private final InstantSource clock;
  private final StatusClient gatewayPages;
  private final Credentials siteCredentials;
  private CompletableFuture<ObjectNode> deskCheck =
      CompletableFuture.completedFuture(Output.object());

  /**
   * @param topUpsMissing counts the desk's top-ups that the ledger lacks; it may block
   */
  public DeskNodeHealth(
      WebConfig.Desk settings,
      @Nullable MeshKeys meshKeys,
      Callable<Integer> topUpsMissing,
      InstantSource clock)
      throws OperatorException {
    this.settings = settings;
    gatewayPages =
        new StatusClient(
            settings.gateway().toString(),
            new Credentials(GatewayConnection.readToken(settings.tokenFile()), null));
    siteCredentials = Credentials.NONE.orTokenOf(meshKeys);
    this.topUpsMissing = topUpsMissing;
    this.clock = clock;
  }

  /** Collects the gateway's status page, the state of the backups and that of the desk's ledger. */
  public CompletableFuture<ObjectNode> report() {
    return gatewayPages
        .poll("/status", WAIT)
        .thenCombineAsync(
            checkDesk()
                .copy()
                .completeOnTimeout(Output.object(), WAIT.toMillis(), TimeUnit.MILLISECONDS),
            (gateway, desk) -> {
              ObjectNode json = desk.deepCopy();
              if (!gateway.json().isMissingNode()) {
                json.set("gateway", gateway.json());
              }
              WebConfig.Console console = settings.console();
              if (console != null && console.backupStatus() != null) {
                json.set("backup", backup(console.backupStatus()));
              }
              return json;
            },
            Thread::startVirtualThread);
  }

  /** Requests share a running check, so that status requests cannot crowd out the cashiers. */
  private synchronized CompletableFuture<ObjectNode> checkDesk() {
    if (deskCheck.isDone()) {
      deskCheck = CompletableFuture.supplyAsync(this::askDesk, Thread::startVirtualThread);
    }
    return deskCheck;
  }

  private ObjectNode askDesk() {
    try {
      return Output.object().put("topUpsMissing", topUpsMissing.call());
    } catch (Exception e) {
      return Output.object().put("deskProblem", String.valueOf(e.getMessage()));
    }
  }

  private static ObjectNode backup(Path file) {
    ObjectNode json = Output.object();
    if (Files.notExists(file)) {
      return json;
    }
    try {
      JsonNode status =
          JsonMapper.shared().readTree(InputFile.readWhole(file, BACKUP_STATUS_BYTES_MAX));
      if (status.path("version").asInt(0) != BACKUP_STATUS_VERSION) {
        return json.put("problem", file + " is not a backup status of this version of MeshPay");
      }
      for (String field : List.of("lastSuccessMillis", "everyMinutes", "problem", "place")) {
        if (status.hasNonNull(field)) {
          json.put(field, status.path(field).asString());
        }
      }
      return json;
    } catch (IOException | JacksonException e) {
      return json.put("problem", "cannot read " + file + ": " + FailureText.describe(e));
    }
  }

  /**
   * Answers the console's {@code health}.
   *
   * @param ownPage this node's status page
   */
  public ObjectNode assess(RelayStatus relay, CompletableFuture<ObjectNode> ownPage)
      throws IOException {
    Committee committee = relay.committee();
    List<AuthorityHealthReport> authorities = new ArrayList<>();
    for (int i = 0; i < relay.readiness().size(); i++) {
      authorities.add(
          new AuthorityHealthReport(
              committee.members().get(i),
              relay.reachable().get(i),
              relay.readiness().get(i),
              Page.NONE.json()));
    }
    Map<Service, Page> pages = SiteServices.statusPages(services(), siteCredentials, ownPage);
    return new SiteHealth(pages, committee, authorities, clock.instant()).toJson();
  }

  /** Returns the clock sockets of the machines other than this one, by their names. */
  public Map<String, SocketAddress> otherClocks() throws IOException {
    List<Service> services = services();
    Map<String, SocketAddress> sockets = new HashMap<>();
    for (Service each : services) {
      InetSocketAddress socket = new InetSocketAddress(each.status().getHost(), ClockSetter.PORT);
      if (!socket.isUnresolved() && !socket.getAddress().isLoopbackAddress()) {
        sockets.put(each.machine(), socket);
      }
    }
    services.stream()
        .filter(each -> each.role() == Role.DESK)
        .forEach(each -> sockets.remove(each.machine()));
    return sockets;
  }

  /** Read for each request, so that an installation takes effect without a restart. */
  private List<Service> services() throws IOException {
    WebConfig.Console console = settings.console();
    if (console != null) {
      return SiteServices.read(console.services()).services();
    }
    URI unused = URI.create("http://127.0.0.1");
    return List.of(
        new Service("web", Role.DESK, "web", unused),
        new Service("gateway", Role.GATEWAY, "gateway", unused));
  }

  @Override
  public void close() {
    gatewayPages.close();
  }
}

package io.meshpay.system.released;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.authority.Authority;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.committee.local.GatewayProcess;
import io.meshpay.mesh.FreePorts;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.system.cluster.LauncherEnvironment;
import io.meshpay.testing.Await;
import io.meshpay.web.config.WebConfig;
import io.meshpay.web.server.Pages;
import io.meshpay.web.server.RunningWebNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs a copy of the site that a release wrote in the middle of an event. The gateway is a process;
 * the authorities and the web node run in the test's JVM.
 */
final class ReleasedEvent implements AutoCloseable {
  private static final int AUTHORITIES = 4;
  private static final int RECORDED_FIRST_PORT = 28_900;
  private static final Pattern RECORDED_PORT = Pattern.compile("(?<=:|port = )289[0-4]\\d\\b");
  private static final int PORTS = 50;
  private static final int WITHDRAWALS_PORT_OFFSET = 2;

  private final Path folder;
  private final int firstPort;
  private final List<Authority> authorities = new ArrayList<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private @Nullable GatewayProcess gateway;
  private @Nullable RunningWebNode web;

  /** Moves an unpacked {@code site.zip} to free ports. */
  ReleasedEvent(Path folder) throws IOException {
    this.folder = folder;
    firstPort = FreePorts.consecutiveOnLoopback(PORTS);
    movePorts(folder);
  }

  private void movePorts(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.filter(each -> each.toString().matches(".*\\.(toml|json)")).toList()) {
        Files.writeString(
            file,
            RECORDED_PORT
                .matcher(Files.readString(file))
                .replaceAll(
                    port ->
                        String.valueOf(
                            Integer.parseInt(port.group()) - RECORDED_FIRST_PORT + firstPort)));
      }
    }
  }

  /** Starts the authorities. Each rebuilds its account map, in a size that suits a test. */
  void startAuthorities() throws Exception {
    for (int i = 1; i <= AUTHORITIES; i++) {
      Path config = folder.resolve("m%d/authority-%d/authority.toml".formatted(i, i));
      Files.writeString(
          config, Files.readString(config).replace("accountsMax = 1000000", "accountsMax = 1000"));
      authorities.add(
          Authority.start(
              AuthorityConfig.read(config),
              null,
              false,
              () -> TimeUnit.MILLISECONDS.toMicros(InstantSource.system().millis())));
    }
  }

  /** Starts the gateway and the web node from the directory of their machine. */
  void startDesk(Path machine) throws Exception {
    LauncherEnvironment.emulate();
    Endpoint endpoint = Endpoint.parse("127.0.0.1:" + (firstPort + WITHDRAWALS_PORT_OFFSET));
    gateway =
        new GatewayProcess(
            "gateway-1", endpoint, machine.resolve("gateway-1/gateway.toml"), machine);
    gateway.awaitReady();
    web =
        RunningWebNode.start(
            WebConfig.read(machine.resolve("web-1/web.toml")),
            Pages.load(getClass().getClassLoader()));
  }

  private void stopDesk() {
    if (web != null) {
      web.close();
      web = null;
    }
    if (gateway != null) {
      gateway.handle().destroyForcibly();
      gateway.handle().onExit().join();
      gateway = null;
    }
  }

  /**
   * Sends a request to the web node, repeats it while its outcome is unknown, and asserts its
   * status.
   *
   * @param login the name of a printed login, such as {@code till/tea/1}
   */
  JsonNode post(int status, String operation, String login, Object body) throws Exception {
    int port = Objects.requireNonNull(web).port();
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/" + operation))
            .header("Authorization", "Bearer " + codeOf(login))
            .POST(BodyPublishers.ofString(JsonMapper.shared().writeValueAsString(body)))
            .build();
    List<HttpResponse<String>> responses = new ArrayList<>();
    Await.until(
        () ->
            responses.add(http.send(request, BodyHandlers.ofString()))
                && !List.of(429, 503).contains(responses.getLast().statusCode()),
        () -> operation + ": " + responses.getLast().body());
    HttpResponse<String> response = responses.getLast();
    assertEquals(status, response.statusCode(), operation + ": " + response.body());
    return JsonMapper.shared().readTree(response.body());
  }

  private String codeOf(String login) {
    return JsonMapper.shared()
        .readTree(folder.resolve("keys/logins.json"))
        .path("logins")
        .valueStream()
        .filter(each -> each.path("name").asString().equals(login))
        .findFirst()
        .orElseThrow()
        .path("code")
        .asString();
  }

  @Override
  public void close() {
    http.shutdownNow();
    stopDesk();
    authorities.forEach(Authority::stop);
  }
}

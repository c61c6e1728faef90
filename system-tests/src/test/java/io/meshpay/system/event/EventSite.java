package io.meshpay.system.event;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.committee.local.JavaCommand;
import io.meshpay.mesh.FreePorts;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.site.setup.bundle.Bundle;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Service;
import io.meshpay.system.cluster.LauncherEnvironment;
import io.meshpay.system.cluster.RelayPhone;
import io.meshpay.testing.Await;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A site that {@code site build} has made, with each service in its own process. The processes
 * share a wall clock that the test sets, through libfaketime.
 */
final class EventSite implements AutoCloseable {
  static final String GATEWAY = "gateway-1";
  static final String WEB = "web-1";

  private static final List<String> MACHINES = List.of("north", "east", "south", "west", "desk");
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  /** An HTTP response; status 0 if there was none. */
  record Response(int status, JsonNode json) {
    String code() {
      return json.path("code").asString("");
    }
  }

  private Path directory;
  private MachineManifest manifest;
  private final Map<String, JsonNode> logins = new HashMap<>();
  private final Map<String, Process> processes = new HashMap<>();
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private volatile long clockOffsetSeconds;

  /**
   * Builds the site and unpacks its bundles.
   *
   * @param event the part of {@code site.toml} that is not about machines
   */
  EventSite(Path organiser, String event) throws IOException {
    this(organiser, event, MACHINES);
  }

  /**
   * @param machines the authorities, and then "desk"
   */
  EventSite(Path organiser, String event, List<String> machines) throws IOException {
    LauncherEnvironment.emulate();
    StringBuilder toml = new StringBuilder(event);
    toml.append("[web]\ndomain = \"localhost\"\n[network]\nlink = \"loopback\"\n");
    toml.append(
        "firstPort = %d\n".formatted(FreePorts.consecutiveOnLoopback(10 * machines.size())));
    for (String machine : machines) {
      String roles = machine.equals("desk") ? "'gateway', 'desk', 'access-point'" : "'authority'";
      toml.append("[[machine]]\nname = '%s'\nroles = [%s]\n".formatted(machine, roles));
    }
    Files.writeString(organiser.resolve("site.toml"), toml);
    CommandRun.runJson(0, "site", "build", "--dir", organiser.toString());
    directory = organiser.resolve("installed");
    for (String machine : machines) {
      Bundle.read(organiser.resolve("bundles/" + machine + ".zip")).unpack(directory);
    }
    manifest = MachineManifest.read(directory);
    JsonMapper.shared()
        .readTree(organiser.resolve("keys/logins.json"))
        .path("logins")
        .forEach(each -> logins.put(each.path("name").asString(), each));
  }

  /** Returns a field of a printed login, such as the {@code pin} of {@code till/coffee/1}. */
  String login(String name, String field) {
    return Objects.requireNonNull(logins.get(name), name).path(field).asString();
  }

  Path file(String name) {
    return directory.resolve(name);
  }

  RelayPhone newPhone() throws IOException {
    Committee committee = CommitteeFile.read(file(WEB + "/committee.json"));
    RelayPhone phone = new RelayPhone(http, manifest.site().url(), committee);
    services()
        .map(Service::directory)
        .filter(each -> !processes.containsKey(each))
        .forEach(phone::skip);
    return phone;
  }

  Instant now() {
    return Instant.now().plusSeconds(clockOffsetSeconds);
  }

  /** Sets the clock, which keeps running. Processes notice it within two seconds. */
  void setClock(Instant time) throws IOException {
    clockOffsetSeconds = Duration.between(Instant.now(), time).toSeconds();
    Files.writeString(file("clock.draft"), "%+d".formatted(clockOffsetSeconds));
    Files.move(file("clock.draft"), file("clock"), StandardCopyOption.ATOMIC_MOVE);
  }

  private Stream<Service> services() {
    return manifest.machines().stream().flatMap(each -> each.services().stream());
  }

  /** Starts the services that are not running, and waits until all are ready. */
  void startAll() throws Exception {
    for (Service each : services().toList()) {
      if (!processes.containsKey(each.directory())) {
        processes.put(each.directory(), start(each));
      }
    }
    for (Service each : services().toList()) {
      Process process = Objects.requireNonNull(processes.get(each.directory()));
      HttpRequest.Builder ready = HttpRequest.newBuilder(URI.create(each.statusUrl() + "/ready"));
      poll(() -> !process.isAlive() || send(ready).join().status() == 200);
      assertTrue(process.isAlive(), Files.readString(file(each.directory() + ".log")));
    }
  }

  /** The variables are those of libfaketime's README, sections 2 and 4. */
  private Process start(Service service) throws IOException {
    String settings = file(service.settingsFile()).toString();
    ProcessBuilder process =
        new ProcessBuilder(JavaCommand.of(List.of(service.command(), "run", "--config", settings)))
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(file(service.directory() + ".log").toFile()));
    process
        .environment()
        .putAll(
            Map.of(
                "LD_PRELOAD", libfaketime().toString(),
                "FAKETIME_TIMESTAMP_FILE", file("clock").toString(),
                "FAKETIME_CACHE_DURATION", "1",
                "FAKETIME_DONT_FAKE_MONOTONIC", "1",
                "FAKETIME_FORCE_MONOTONIC_FIX", "0",
                "NO_FAKE_STAT", "1"));
    return process.start();
  }

  private static Path libfaketime() throws IOException {
    try (Stream<Path> directories = Files.list(Path.of("/usr/lib"))) {
      return directories
          .map(each -> each.resolve("faketime/libfaketimeMT.so.1"))
          .filter(Files::exists)
          .findFirst()
          .orElseThrow(() -> new IOException("install the Debian package libfaketime"));
    }
  }

  /** Sends SIGKILL to a service, and waits for its end. */
  void kill(String service) throws InterruptedException {
    Objects.requireNonNull(processes.remove(service)).destroyForcibly().waitFor();
  }

  /** Sends SIGTERM to all services, and waits for their end. */
  void stopAll() {
    processes.values().forEach(Process::destroy);
    processes.values().forEach(each -> each.onExit().join());
    processes.clear();
  }

  /** Continues with the services of another installation of this site. */
  void moveTo(Path host) throws IOException {
    Files.copy(file("clock"), host.resolve("clock"));
    directory = host;
    manifest = MachineManifest.read(host);
  }

  /** Sends one request to an API of the web node, such as {@code till/refund}. */
  CompletableFuture<Response> post(String operation, String login, Map<String, ?> body) {
    return send(
        HttpRequest.newBuilder(URI.create(manifest.site().url() + "/api/" + operation))
            .header("Authorization", "Bearer " + login)
            .header("Content-Type", "application/json")
            .POST(BodyPublishers.ofString(JsonMapper.shared().writeValueAsString(body))));
  }

  /** Repeats a request while its outcome is unknown, as the pages do. */
  Response attempt(String operation, String login, Map<String, ?> body) throws Exception {
    AtomicReference<Response> last = new AtomicReference<>();
    Await.until(
        () -> {
          if (last.getAndSet(post(operation, login, body).join()) != null) {
            LockSupport.parkNanos(POLL_NANOS);
          }
          return !List.of(0, 429, 503).contains(Objects.requireNonNull(last.get()).status());
        },
        () -> operation + ": " + last.get());
    return Objects.requireNonNull(last.get());
  }

  /** Makes a request that must succeed. */
  JsonNode call(String operation, String login, Map<String, ?> body) throws Exception {
    Response response = attempt(operation, login, body);
    assertEquals(200, response.status(), operation + ": " + response.json());
    return response.json();
  }

  /** Like {@link Await#until}, for a condition that costs the servers a request. */
  static void poll(Await.Condition<Exception> condition) throws Exception {
    Await.until(
        () -> {
          boolean holds = condition.holds();
          LockSupport.parkNanos(holds ? 0 : POLL_NANOS);
          return holds;
        });
  }

  private CompletableFuture<Response> send(HttpRequest.Builder request) {
    return http.sendAsync(request.build(), BodyHandlers.ofString())
        .handle(
            (response, failure) -> {
              boolean isJson = failure == null && response.body().startsWith("{");
              return new Response(
                  failure == null ? response.statusCode() : 0,
                  JsonMapper.shared().readTree(isJson ? response.body() : "{}"));
            });
  }

  @Override
  public void close() {
    processes.values().forEach(Process::destroyForcibly);
    processes.values().forEach(each -> each.onExit().join());
    http.shutdownNow();
  }
}

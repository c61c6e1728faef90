package io.meshpay.system.released;

import io.meshpay.authority.Authority;
import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.client.committee.CommitteeFile;
import io.meshpay.command.ProgressReporter;
import io.meshpay.committee.local.GatewayProcess;
import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.committee.local.LocalCluster;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.mesh.FreePorts;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.system.cluster.LauncherEnvironment;
import io.meshpay.web.config.WebConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a committee directory written by a released version, with its four authorities moved to
 * free ports.
 */
final class ReleasedCommittee {
  private static final int AUTHORITIES = 4;
  private static final String GATEWAY_CONFIG = "gateway-1/gateway.toml";
  static final String WEB_CONFIG = "web-1/web.toml";

  /** Later than any recorded order, regardless of the build machine's clock. */
  private static final long CLOCK_MICROS =
      TimeUnit.SECONDS.toMicros(Instant.parse("2100-01-01T00:00:00Z").getEpochSecond());

  private final Path folder;
  private @Nullable Endpoint gatewayEndpoint;
  private int gatewayHttpPort;

  private ReleasedCommittee(Path folder) {
    this.folder = folder;
  }

  /**
   * Unpacks the recorded committee.
   *
   * @param version the commit that wrote it
   */
  static ReleasedCommittee unpack(String version, Path into) throws IOException, OperatorException {
    ReleasedArchive.unpack(version, "committee.zip", into);
    ReleasedCommittee committee = new ReleasedCommittee(into.resolve("net"));
    committee.moveToFreePorts();
    return committee;
  }

  private void moveToFreePorts() throws IOException, OperatorException {
    Committee committee = CommitteeFile.read(file("committee.json"));
    List<Integer> free = FreePorts.onLoopback(2 * AUTHORITIES + 2);
    int firstPort = committee.members().getFirst().endpoint().port();
    Map<Integer, Integer> endpoints = new HashMap<>();
    for (int i = 0; i < AUTHORITIES; i++) {
      int mesh = firstPort + 10 * i;
      endpoints.put(mesh, free.get(2 * i));
      movePorts(
          config(i + 1), "port = ", Map.of(mesh, free.get(2 * i), mesh + 1, free.get(2 * i + 1)));
    }
    if (Files.exists(file(GATEWAY_CONFIG))) {
      gatewayEndpoint = Endpoint.parse("127.0.0.1:" + free.get(2 * AUTHORITIES));
      gatewayHttpPort = free.getLast();
      endpoints.put(firstPort + 40, gatewayEndpoint.port());
      int oldHttpPort = GatewayConfig.read(file(GATEWAY_CONFIG)).http().port();
      movePorts(file(GATEWAY_CONFIG), "port = ", Map.of(oldHttpPort, gatewayHttpPort));
      if (Files.exists(file(WEB_CONFIG))) {
        int webPort = WebConfig.read(file(WEB_CONFIG)).http().port();
        movePorts(file(WEB_CONFIG), "port = ", Map.of(webPort, 0, webPort + 1, 0));
        movePorts(file(WEB_CONFIG), ":", Map.of(oldHttpPort, gatewayHttpPort));
      }
    }
    // Since epochs exist, authorities and wallets keep copies of the committee file.
    try (Stream<Path> files = Files.walk(folder)) {
      for (Path copy : files.filter(ReleasedCommittee::isCommitteeFile).toList()) {
        movePorts(copy, ":", endpoints);
      }
    }
  }

  private static boolean isCommitteeFile(Path file) {
    return file.endsWith("committee.json") || file.toString().endsWith(".committee");
  }

  /** Starts the gateway as a process, and waits until it accepts withdrawals. */
  GatewayProcess startGateway() throws Exception {
    LauncherEnvironment.emulate();
    GatewayProcess gateway =
        new GatewayProcess(
            "gateway-1", Objects.requireNonNull(gatewayEndpoint), file(GATEWAY_CONFIG), folder);
    gateway.awaitReady();
    return gateway;
  }

  int gatewayHttpPort() {
    return gatewayHttpPort;
  }

  private static void replace(Path file, String what, String by) throws IOException {
    String text = Files.readString(file);
    if (!text.contains(what)) {
      throw new IllegalStateException("no \"" + what + "\" in " + file);
    }
    Files.writeString(file, text.replace(what, by));
  }

  /** Replaces all ports in one pass, because a new port may equal one of the old ones. */
  private static void movePorts(Path file, String prefix, Map<Integer, Integer> moves)
      throws IOException {
    String text = Files.readString(file);
    for (int port : moves.keySet()) {
      if (!text.contains(prefix + port)) {
        throw new IllegalStateException("no port " + port + " in " + file);
      }
    }
    Files.writeString(
        file,
        Pattern.compile("(?<=" + Pattern.quote(prefix) + ")[0-9]{1,5}(?![0-9])")
            .matcher(text)
            .replaceAll(
                found -> {
                  Integer moved = moves.get(Integer.valueOf(found.group()));
                  return moved == null ? found.group() : moved.toString();
                }));
  }

  Path file(String name) {
    return folder.resolve(name);
  }

  private Path config(int authority) {
    return file("authority-" + authority + "/authority.toml");
  }

  /** Starts all four authorities as processes. */
  LocalCluster startProcesses() throws Exception {
    LauncherEnvironment.emulate();
    List<LocalAuthority> members = new ArrayList<>();
    for (int i = 1; i <= AUTHORITIES; i++) {
      AuthorityConfig config = AuthorityConfig.read(config(i));
      members.add(
          new LocalAuthority(config.name(), config(i), config.http().host(), config.http().port()));
    }
    return LocalCluster.start(members, file("logs"), ProgressReporter.onStderr());
  }

  /** Starts all four authorities in this process. */
  Running start() throws IOException, OperatorException, InterruptedException {
    Running running = new Running(new ArrayList<>());
    try {
      for (int i = 1; i <= AUTHORITIES; i++) {
        running.authorities.add(start(AuthorityConfig.read(config(i))));
      }
      return running;
    } catch (IOException | OperatorException | InterruptedException | RuntimeException failure) {
      running.close();
      throw failure;
    }
  }

  /**
   * Starts an authority on a different data directory.
   *
   * @param data a subdirectory of the committee's directory
   */
  Running startOn(int authority, String data)
      throws IOException, OperatorException, InterruptedException {
    replace(config(authority), "data = \"data\"", "data = \"../" + data + "\"");
    return new Running(List.of(start(AuthorityConfig.read(config(authority)))));
  }

  private Authority start(AuthorityConfig config)
      throws IOException, OperatorException, InterruptedException {
    Path sealed = file("authority-passphrase");
    char[] passphrase =
        Files.exists(sealed) ? Files.readString(sealed).strip().toCharArray() : null;
    return Authority.start(config, passphrase, false, () -> CLOCK_MICROS);
  }

  /** Authorities that run until this is closed. */
  record Running(List<Authority> authorities) implements AutoCloseable {
    @Override
    public void close() {
      authorities.forEach(Authority::stop);
    }
  }
}

package io.meshpay.load.monitor;

import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A working copy of the Prometheus configuration in {@code grafana/} with generated scrape targets.
 * Only the target directories differ from the original.
 *
 * @param root the directory
 */
public record PrometheusDirectory(Path root) {
  private static final String CONFIG = "prometheus.yml";
  private static final String RULES = "rules";

  /**
   * Writes the configuration.
   *
   * @param grafana the project's {@code grafana/} directory
   * @param folder the destination; existing files are overwritten
   * @param committee the value of the label {@code committee}
   * @param generator the metrics address of a load generator; null for none
   */
  public static PrometheusDirectory write(
      Path grafana,
      Path folder,
      String committee,
      List<LocalAuthority> authorities,
      List<ScrapeTarget> gateways,
      List<ScrapeTarget> webNodes,
      @Nullable InetSocketAddress generator)
      throws IOException {
    Path rules = Files.createDirectories(folder.resolve(RULES));
    Files.writeString(folder.resolve(CONFIG), Files.readString(grafana.resolve(CONFIG)));
    try (Stream<Path> files = Files.list(grafana.resolve(RULES))) {
      for (Path file : files.toList()) {
        Files.writeString(rules.resolve(file.getFileName()), Files.readString(file));
      }
    }
    PrometheusDirectory directory = new PrometheusDirectory(folder);
    directory.writeMembers(committee, authorities, gateways);
    writeTargets(folder, committee, "web", webNodes);
    if (generator != null) {
      Path generators = Files.createDirectories(folder.resolve("load-targets"));
      String host = generator.getAddress().getHostAddress();
      Files.writeString(
          generators.resolve("generator.yml"),
          "- {targets: [\"%s\"], labels: {committee: \"%s\"}}%n"
              .formatted(hostAndPort(host, generator.getPort()), committee));
    }
    return directory;
  }

  /**
   * Replaces the targets that a committee change affects. A running Prometheus picks them up; see
   * {@code file_sd_config} in its manual.
   */
  void writeMembers(String committee, List<LocalAuthority> authorities, List<ScrapeTarget> gateways)
      throws IOException {
    DurableFiles.replace(
        Files.createDirectories(root.resolve("targets")).resolve("committee.yml"),
        authorities.stream()
            .map(
                each ->
                    target(committee, "authority", each.member(), each.httpHost(), each.httpPort()))
            .collect(Collectors.joining()));
    writeTargets(root, committee, "gateway", gateways);
  }

  private static void writeTargets(
      Path folder, String committee, String role, List<ScrapeTarget> nodes) throws IOException {
    DurableFiles.replace(
        Files.createDirectories(folder.resolve(role + "-targets")).resolve(role + ".yml"),
        nodes.stream()
            .map(each -> target(committee, role, each.name(), each.httpHost(), each.httpPort()))
            .collect(Collectors.joining()));
  }

  private static String target(String committee, String label, String name, String host, int port) {
    return "- {targets: [\"%s\"], labels: {committee: \"%s\", %s: \"%s\"}}%n"
        .formatted(hostAndPort(host, port), committee, label, name);
  }

  private static String hostAndPort(String host, int port) {
    return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
  }

  /** Returns the path of the configuration file. */
  public Path config() {
    return root.resolve(CONFIG);
  }

  /** Returns the directory of the time series database. */
  Path data() {
    return root.resolve("data");
  }

  /** Returns the path of the log file. */
  Path log() {
    return root.resolve("prometheus.log");
  }
}

package io.meshpay.load.monitor;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.command.file.OwnerOnlyFiles;
import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.node.config.TomlText;
import io.meshpay.node.http.StatusAccess;
import io.meshpay.node.http.StatusClient;
import io.meshpay.node.run.OperatorException;
import io.meshpay.node.tls.TlsIdentity;
import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateParsingException;
import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A working copy of the Prometheus configuration in {@code grafana/} with generated scrape targets.
 * Only the target directories differ from the original, and a job for each protected target,
 * because Prometheus sets credentials per job.
 *
 * @param root the directory
 */
public record PrometheusDirectory(Path root) {
  private static final String CONFIG = "prometheus.yml";
  private static final String RULES = "rules";
  private static final String TOKEN = "status-token";
  private static final String AUTHORIZATION = "authorization: {credentials_file: " + TOKEN + "}";
  private static final String JOBS = "\nscrape_configs:\n";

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
    String jobs =
        protectedJobs(committee, "authority", targets(authorities))
            + protectedJobs(committee, "gateway", gateways)
            + protectedJobs(committee, "web", webNodes);
    String config = Files.readString(grafana.resolve(CONFIG)).replace(JOBS, JOBS + jobs);
    String token = meshToken(authorities);
    if (token != null) {
      Files.deleteIfExists(folder.resolve(TOKEN));
      OwnerOnlyFiles.writeDurably(folder.resolve(TOKEN), token);
      config = config.replace("# " + AUTHORIZATION, AUTHORIZATION);
    }
    Files.writeString(folder.resolve(CONFIG), config);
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
        openTargets(committee, "authority", targets(authorities)));
    writeTargets(root, committee, "gateway", gateways);
  }

  private static void writeTargets(
      Path folder, String committee, String role, List<ScrapeTarget> nodes) throws IOException {
    DurableFiles.replace(
        Files.createDirectories(folder.resolve(role + "-targets")).resolve(role + ".yml"),
        openTargets(committee, role, nodes));
  }

  /** Returns the default token of the committee's status ports, or null if it is unknown. */
  private static @Nullable String meshToken(List<LocalAuthority> authorities) {
    for (LocalAuthority each : authorities) {
      try {
        Path committee = AuthorityConfig.read(each.config()).committee();
        return StatusClient.Credentials.NONE.orTokenBeside(committee).token();
      } catch (OperatorException _) {
        // Another authority's files may be readable.
      }
    }
    return null;
  }

  private static List<ScrapeTarget> targets(List<LocalAuthority> authorities) {
    return authorities.stream()
        .map(each ->
            new ScrapeTarget(each.member(), each.httpHost(), each.httpPort(), each.access()))
        .toList();
  }

  private static String openTargets(String committee, String role, List<ScrapeTarget> nodes) {
    return nodes.stream()
        .filter(each -> each.access().equals(StatusAccess.OPEN))
        .map(each -> target(committee, role, each, ""))
        .collect(Collectors.joining());
  }

  /** A TOML string is also a double-quoted YAML scalar. */
  private static String protectedJobs(String committee, String role, List<ScrapeTarget> nodes)
      throws IOException {
    StringBuilder jobs = new StringBuilder();
    for (int i = 0; i < nodes.size(); i++) {
      StatusAccess access = nodes.get(i).access();
      if (access.equals(StatusAccess.OPEN)) {
        continue;
      }
      jobs.append(
          "  - job_name: meshpay-%s-%d%n    scheme: %s%n".formatted(role, i, access.scheme()));
      if (access.tokenFile() != null) {
        jobs.append(
            "    authorization: {credentials_file: %s}%n".formatted(quoted(access.tokenFile())));
      } else {
        jobs.append("    # " + AUTHORIZATION + "\n");
      }
      if (access.tls() != null) {
        Path certificate = access.tls().certificate();
        jobs.append(
            "    tls_config: {ca_file: %s, server_name: %s}%n"
                .formatted(quoted(certificate), TomlText.quoted(firstName(certificate))));
      }
      jobs.append("    static_configs:%n      ".formatted())
          .append(target(committee, role, nodes.get(i), ", job: meshpay-" + role));
    }
    return jobs.toString();
  }

  private static String quoted(Path file) {
    return TomlText.quoted(file.toAbsolutePath().toString());
  }

  /** The bind address need not be in the certificate, so Prometheus expects a name that is. */
  private static String firstName(Path certificate) throws IOException {
    try {
      Collection<List<?>> names =
          TlsIdentity.readCertificates(certificate).getFirst().getSubjectAlternativeNames();
      if (names == null) {
        throw new IOException(
            certificate + " has no subject alternative name, which Prometheus requires");
      }
      return String.valueOf(names.iterator().next().get(1)).replace('*', 'a');
    } catch (OperatorException | CertificateParsingException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static String target(
      String committee, String role, ScrapeTarget node, String moreLabels) {
    return "- {targets: [\"%s\"], labels: {committee: \"%s\", %s: \"%s\"%s}}%n"
        .formatted(
            hostAndPort(node.httpHost(), node.httpPort()),
            committee,
            role,
            node.name(),
            moreLabels);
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

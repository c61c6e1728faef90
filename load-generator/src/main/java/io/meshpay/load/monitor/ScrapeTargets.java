package io.meshpay.load.monitor;

import io.meshpay.authority.config.AuthorityConfig;
import io.meshpay.cluster.config.MachineConfig;
import io.meshpay.committee.local.LocalAuthority;
import io.meshpay.committee.setup.CommitteeLayout;
import io.meshpay.gateway.config.GatewayConfig;
import io.meshpay.node.config.CommitteeFiles;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.web.config.WebConfig;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Reads the Prometheus scrape targets from a directory written by {@code meshpay committee create},
 * including the members that plans in its subdirectories have added.
 */
final class ScrapeTargets {
  /** Reaches {@code CHANGE/NAME/authority.toml} and {@code NAME-cluster/MACHINE/authority.toml}. */
  private static final int DEPTH_MAX = 3;

  private ScrapeTargets() {}

  /**
   * Returns the current epoch's authorities that are configured in the directory, whether or not
   * they are running. A cluster is represented by its machines.
   *
   * @throws NoSuchFileException if there are none
   * @throws OperatorException if a configuration cannot be read
   */
  static List<LocalAuthority> authoritiesIn(Path folder) throws IOException, OperatorException {
    Committee committee = newestCommittee(folder);
    Map<String, LocalAuthority> byName = new HashMap<>();
    Map<String, List<LocalAuthority>> machinesByName = new HashMap<>();
    for (Path file : find(folder, "authority.toml")) {
      AuthorityConfig config = AuthorityConfig.read(file);
      if (config.cluster() != null) {
        String name = config.name() + "." + MachineConfig.read(config).self().name();
        machinesByName
            .computeIfAbsent(config.name(), _ -> new ArrayList<>())
            .add(LocalAuthority.of(name, file, config));
        continue;
      }
      boolean isCurrent = Files.isDirectory(config.data().resolve("epochs/" + committee.epoch()));
      // A replaced authority and its replacement have the same name.
      if (isCurrent || !byName.containsKey(config.name())) {
        byName.put(config.name(), LocalAuthority.of(config.name(), file, config));
      }
    }
    return committee.members().stream()
        .map(AuthorityMember::name)
        .flatMap(name ->
            machinesByName.containsKey(name)
                ? machinesByName.get(name).stream()
                : Stream.ofNullable(byName.get(name)))
        .toList();
  }

  private static Committee newestCommittee(Path folder) throws IOException, OperatorException {
    Committee newest = null;
    for (Path file : find(folder, "authority.toml")) {
      Committee committee = CommitteeFiles.readCommittee(AuthorityConfig.read(file).committee());
      if (newest == null
          || (committee.genesisId().equals(newest.genesisId())
              && committee.epoch() > newest.epoch())) {
        newest = committee;
      }
    }
    if (newest == null) {
      throw new NoSuchFileException(new CommitteeLayout(folder).authorityConfig(1).toString());
    }
    return newest;
  }

  /** Returns the files with this name, the least deeply nested first. */
  private static List<Path> find(Path folder, String name) {
    List<Path> found = new ArrayList<>();
    List<File> level = List.of(folder.toFile());
    for (int depth = 1; depth < DEPTH_MAX; depth++) {
      // Unlike Files.walk, listFiles skips the directories of other users.
      level =
          level.stream()
              .filter(each -> !each.getName().equals("wallets"))
              .map(each -> each.listFiles(child -> !child.isHidden() && child.isDirectory()))
              .filter(Objects::nonNull)
              .flatMap(Arrays::stream)
              .sorted()
              .toList();
      level.stream()
          .map(each -> each.toPath().resolve(name))
          .filter(Files::exists)
          .forEach(found::add);
    }
    return found;
  }

  /** Returns the gateways that are not revoked, and whose configuration sets a fixed HTTP port. */
  static List<ScrapeTarget> gateways(Path folder) throws IOException, OperatorException {
    Committee committee = newestCommittee(folder);
    List<Path> files = find(folder, "gateway.toml");
    List<ScrapeTarget> gateways = new ArrayList<>();
    for (int index = 0; index < committee.gateways().size(); index++) {
      String name = committee.gateways().get(index).name();
      Path file =
          files.stream()
              .filter(each -> each.endsWith(Path.of(name, "gateway.toml")))
              .findFirst()
              .orElse(null);
      GatewayConfig.Http http =
          file == null || committee.isRetired(index) ? null : GatewayConfig.read(file).http();
      GatewayConfig.Status status = http == null ? null : http.status();
      if (status != null && status.port() != 0 && status.access().tokenFile() != null) {
        gateways.add(new ScrapeTarget(name, status.host(), status.port(), status.access()));
      } else if (http != null && http.port() != 0) {
        gateways.add(new ScrapeTarget(name, http.host(), http.port()));
      }
    }
    return List.copyOf(gateways);
  }

  /** Returns the web nodes whose configuration sets a fixed status port. */
  static List<ScrapeTarget> webNodes(Path folder) throws OperatorException {
    CommitteeLayout files = new CommitteeLayout(folder);
    List<ScrapeTarget> webNodes = new ArrayList<>();
    for (int number = 1; Files.exists(files.webConfig(number)); number++) {
      WebConfig.Listener status = WebConfig.read(files.webConfig(number)).status();
      if (status.port() != 0) {
        webNodes.add(
            new ScrapeTarget(
                CommitteeLayout.webName(number), status.host(), status.port(), status.access()));
      }
    }
    return List.copyOf(webNodes);
  }
}

package io.meshpay.site.setup.install;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.command.Finding;
import io.meshpay.command.file.OwnerOnlyFiles;
import io.meshpay.node.file.FormatLevel;
import io.meshpay.node.file.FormatLevelFile;
import io.meshpay.node.http.StatusClient.Credentials;
import io.meshpay.node.http.StatusClient.Page;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.error.ExitCode;
import io.meshpay.site.health.DeskNodeHealth;
import io.meshpay.site.health.SiteServices;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Service;
import io.meshpay.site.witness.WitnessClient;
import io.meshpay.site.witness.WitnessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Finalizes the upgrade of one machine of a site: its authority's data, and its gateway's ledger.
 * The witnesses have the level of the ledger in their log.
 */
public record SiteUpgrade(LinuxHost host) {
  /**
   * Finalizes this machine's services, and returns their names. A repeat completes an interrupted
   * run.
   *
   * @param isInstalled false for an unpacked bundle, whose gateway the operator stops and starts
   */
  public List<String> finalizeMachine(boolean isInstalled) throws IOException, CommandFailure {
    try (var _ = host.lock()) {
      List<Service> services = Admission.signers(MachineManifest.read(host.data()).machine());
      requireUpgraded();
      for (Service service : services) {
        if (isInstalled && service.command().equals("gateway")) {
          finalizeGateway(service);
        } else {
          require(service, run(service));
        }
      }
      return services.stream().map(Service::directory).toList();
    }
  }

  private void requireUpgraded() throws IOException, CommandFailure {
    Set<String> machines = new TreeSet<>();
    authorityPages()
        .forEach((service, page) -> {
          if (!FormatLevel.LATEST.isReadBy(page.json())) {
            machines.add(service.machine());
          }
        });
    WitnessGroup group = WitnessGroup.read(host.data());
    if (group != null) {
      machines.addAll(new WitnessClient(group).notReading(FormatLevel.LATEST));
    }
    if (!machines.isEmpty()) {
      throw CommandFailure.refused(
          "NOT_UPGRADED",
          ("nothing was changed, because the services on %s run an earlier release or do not"
                  + " answer. Upgrade and start every machine first")
              .formatted(String.join(", ", machines)));
    }
  }

  /** Stops the gateway only if nothing else prevents the migration. */
  private void finalizeGateway(Service gateway) throws IOException, CommandFailure {
    String unit = SystemSettings.unitOf(gateway);
    LinuxHost.Exit exit = run(gateway);
    try {
      if (exit.json().path("code").asString("").equals("LEDGER_IN_USE")) {
        host.run("systemctl", "stop", unit);
        exit = run(gateway);
      }
    } finally {
      host.run("systemctl", "start", unit);
    }
    require(gateway, exit);
  }

  private LinuxHost.Exit run(Service service) throws IOException {
    return host.meshpay(
        service.command(),
        "finalize",
        "--config",
        host.data().resolve(service.settingsFile()),
        "--json");
  }

  private static void require(Service service, LinuxHost.Exit exit) throws CommandFailure {
    if (exit.code() != ExitCode.DONE) {
      throw CommandFailure.failed(
          "cannot finalize %s: %s"
              .formatted(service.directory(), exit.json().path("message").asString(exit.output())));
    }
  }

  /** Gives a new authority the highest level of the others, so that it can roll back with them. */
  void inheritLevel(Path authority) throws IOException {
    Collection<Page> pages = authorityPages().values();
    FormatLevel level =
        Stream.of(FormatLevel.values())
            .filter(each -> pages.stream().anyMatch(page -> each.isWrittenBy(page.json())))
            .max(Comparator.naturalOrder())
            .orElse(FormatLevel.OLDEST);
    Path data = authority.resolve("data");
    if (!Files.exists(data)) {
      OwnerOnlyFiles.createDirectory(data);
    }
    host.handOver(data);
    try {
      new FormatLevelFile(data).raise(level);
    } catch (OperatorException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private Map<SiteServices.Service, Page> authorityPages() throws IOException {
    Service any = MachineManifest.read(host.data()).machine().services().getFirst();
    return SiteServices.statusPages(
        SiteServices.read(host.data().resolve(SiteServices.FILE)).services().stream()
            .filter(each -> each.role() == SiteServices.Role.AUTHORITY)
            .toList(),
        Credentials.NONE.orTokenBeside(any.committeeFile(host.data())),
        null);
  }

  /** Warns of the machines with a service that answers, and is not finalized. */
  public static Optional<Finding> check(Map<SiteServices.Service, Page> pages) {
    Set<String> machines = new TreeSet<>();
    pages.forEach((service, page) -> {
      JsonNode status =
          service.role() == SiteServices.Role.AUTHORITY
              ? page.json()
              : page.json().path(DeskNodeHealth.STATUS_FIELD).path("gateway");
      if (!status.isMissingNode() && !FormatLevel.LATEST.isWrittenBy(status)) {
        machines.add(service.machine());
      }
    });
    return machines.isEmpty()
        ? Optional.empty()
        : Optional.of(
            Finding.warning(
                "upgrade",
                "not finalized on %s; when you no longer want to roll back, run \"sudo meshpay site finalize\" there"
                    .formatted(String.join(", ", machines))));
  }
}

package io.meshpay.site.setup.install;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.gateway.replication.LedgerFile;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.Service;
import io.meshpay.site.witness.LogWitness;
import io.meshpay.site.witness.WitnessGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Refuses an installation that cannot work on this machine, before anything is changed. */
record InstallationCheck(LinuxHost host, MachineManifest manifest) {
  /** Refuses a machine that belongs to something else, or whose site has been closed. */
  void requireOwnMachine() throws IOException, CommandFailure {
    if (Files.exists(host.data().resolve("closed"))) {
      throw refusal(
          "SITE_CLOSED",
          "this machine's site has been closed, and its keys must never be used again. To use the"
              + " machine for another event, move %s away".formatted(host.data()));
    }
    if (host.hasManifest()) {
      MachineManifest installed = MachineManifest.read(host.data());
      if (!installed.site().id().equals(manifest.site().id())) {
        throw refusal(
            "OTHER_SITE",
            ("this machine belongs to another site, \"%s\". If that event is over, run \"meshpay"
                    + " site install --undo\" and move %s away")
                .formatted(installed.site().name(), host.data()));
      }
      if (!installed.name().equals(manifest.name())) {
        throw refusal(
            "OTHER_MACHINE",
            "this machine is %1$s, not %2$s; install %1$s.zip here"
                .formatted(installed.name(), manifest.name()));
      }
      return;
    }
    for (Service service : manifest.machine().services()) {
      Path directory = host.data().resolve(service.directory());
      if (Files.exists(directory)) {
        throw refusal("OTHER_SITE", directory + " was not installed from a bundle; move it away");
      }
    }
  }

  /** Refuses a bundle that would stop a member of the committee, or abandon the ledger's log. */
  void requireSafeRoles() throws IOException, CommandFailure {
    if (!host.hasManifest()) {
      return;
    }
    Map<String, String> authorities = manifest.authorities();
    boolean hasLog = Files.exists(host.data().resolve(LogWitness.DIRECTORY));
    for (Service service : MachineManifest.read(host.data()).machine().services()) {
      Path directory = host.data().resolve(service.directory());
      if (service.command().equals("gateway")) {
        hasLog |= Files.exists(LedgerFile.writerFileBeside(service.wallet(host.data())));
      } else if (service.command().equals("authority")
          && !authorities.containsKey(service.directory())
          && Admission.isMember(host.data(), service)) {
        throw refusal(
            "STILL_A_MEMBER",
            "this bundle would stop %s, which is in the committee. Use the latest bundle, and finish \"meshpay site replace\" first. If that is done and this authority cannot start, move %s away"
                .formatted(service.directory(), directory));
      }
    }
    if (hasLog && authorities.size() < WitnessGroup.MEMBERS_MIN) {
      throw refusal(
          "LOG_IN_USE",
          "the ledger's log needs four authority machines, but this bundle has %d. Use the latest bundle, or give the role \"authority\" back in site.toml and build again"
              .formatted(authorities.size()));
    }
  }

  /** Refuses a machine that lacks systemd, a program or a network interface. */
  void requireEquipment() throws IOException, CommandFailure {
    if (!Files.isDirectory(host.path("/run/systemd/system")) || !Files.isDirectory(host.data())) {
      throw refusal(
          "NOT_SUPPORTED",
          "a site needs systemd and the MeshPay package; see docs/event/network.md");
    }
    SystemSettings settings = new SystemSettings(manifest);
    Map<String, String> missing = new TreeMap<>();
    if (!settings.interfaces().isEmpty()) {
      missing.put("ip", "iproute2");
    }
    for (String unit : settings.units()) {
      switch (unit) {
        case SystemSettings.MESH -> missing.put("wpa_supplicant", "wpasupplicant");
        case SystemSettings.ACCESS_POINT -> missing.put("hostapd", "hostapd");
        case SystemSettings.DNS -> missing.put("dnsmasq", "dnsmasq-base");
        default -> {}
      }
    }
    missing.keySet().removeIf(host::hasProgram);
    if (!missing.isEmpty()) {
      throw refusal(
          "PROGRAM_MISSING",
          "this machine lacks %s; run: sudo apt-get install %s"
              .formatted(
                  String.join(" and ", missing.keySet()), String.join(" ", missing.values())));
    }
    for (String name : settings.cablePorts()) {
      requireCablePort(name);
    }
    var _ = SystemSettings.on(host, manifest);
  }

  private void requireCablePort(String name) throws IOException, CommandFailure {
    List<String> present = new ArrayList<>();
    for (Path each : LinuxHost.list(host.path("/sys/class/net"))) {
      if (Files.isDirectory(each)
          && !each.endsWith("lo")
          && !Files.exists(each.resolve("phy80211"))) {
        present.add(String.valueOf(each.getFileName()));
      }
    }
    if (!present.contains(name)) {
      throw refusal(
          "INTERFACE_MISSING",
          ("this machine has no cable port %s; its cable ports: %s. Plug it in, or correct the name for"
                  + " the machine %s in site.toml and build again")
              .formatted(
                  name, present.isEmpty() ? "none" : String.join(", ", present), manifest.name()));
    }
  }

  static CommandFailure refusal(String code, String message) {
    return CommandFailure.refused(code, "nothing was changed: " + message);
  }
}

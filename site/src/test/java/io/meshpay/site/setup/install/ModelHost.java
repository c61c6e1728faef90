package io.meshpay.site.setup.install;

import io.meshpay.gateway.command.GatewayCommand;
import io.meshpay.site.setup.bundle.Bundle;
import io.meshpay.site.setup.bundle.MachineManifest;
import io.meshpay.site.setup.bundle.MachineManifest.AccessPoint;
import io.meshpay.site.setup.bundle.MachineManifest.Backup;
import io.meshpay.site.setup.bundle.MachineManifest.Link;
import io.meshpay.site.setup.bundle.MachineManifest.Machine;
import io.meshpay.site.setup.bundle.MachineManifest.Mesh;
import io.meshpay.site.setup.bundle.MachineManifest.Network;
import io.meshpay.site.setup.bundle.MachineManifest.Policy;
import io.meshpay.site.setup.bundle.MachineManifest.Role;
import io.meshpay.site.setup.bundle.MachineManifest.Service;
import io.meshpay.site.setup.bundle.MachineManifest.Site;
import io.meshpay.site.setup.install.LinuxHost.Exit;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine;

/** A machine in a directory, with a model of systemctl. cli/packages/test-site.sh has real ones. */
final class ModelHost {
  static final String SITE_ID = "5".repeat(32);
  static final Path HOME = Path.of(System.getProperty("meshpay.root"));

  final LinuxHost host;
  final Set<String> enabled = new TreeSet<>();
  final Set<String> active = new TreeSet<>();
  final List<String> restarted = new ArrayList<>();

  /** What commands that only read print. */
  final Map<String, String> outputs = new TreeMap<>();

  /** The number of programs after which the next one fails. */
  int programsLeft = Integer.MAX_VALUE;

  /** Answers the MeshPay commands that need running authorities. */
  Function<List<String>, Exit> meshCommands = _ -> new Exit(0, "");

  /** The source of the file system of every path outside the machine. Its own is /dev/sda1. */
  String ownFileSystem = "/dev/sda1";

  String otherFileSystem = "/dev/sdb1";

  LinuxHost.Programs certbot = _ -> new Exit(0, "");

  ModelHost(Path root) throws IOException {
    Path data = root.resolve("var/lib/meshpay");
    host = new LinuxHost(root, data, HOME, System.getProperty("user.name"), this::run);
    for (String directory : List.of("var/lib/meshpay", "etc", "run/systemd/system", "usr/sbin")) {
      Files.createDirectories(root.resolve(directory));
    }
    for (String program : List.of("ip", "iw", "hostapd", "dnsmasq", "nft", "wpa_supplicant")) {
      Files.createFile(
          root.resolve("usr/sbin/" + program),
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
    Files.writeString(root.resolve("etc/hosts"), "127.0.0.1 localhost\n");
    plugIn("wlan0", 0, "down", "AP", "mesh point");
    plugIn("wlan1", 1, "down", "AP", "mesh point");
  }

  /** Adds or replaces a radio, whose MAC address ends with its number. */
  void plugIn(String name, int number, String state, String... modes) throws IOException {
    Path phy = Files.createDirectories(host.path("/sys/class/net/" + name + "/phy80211"));
    Files.writeString(phy.resolve("name"), "phy" + number + "\n");
    Files.writeString(phy.resolve("macaddress"), "02:00:00:00:00:0" + number + "\n");
    Files.writeString(phy.resolveSibling("operstate"), state + "\n");
    outputs.put(
        "iw phy phy" + number + " info",
        "\tSupported interface modes:\n\t\t * managed\n\t\t * %s\n\tBand 1:\n\t\t * mesh point\n"
            .formatted(String.join("\n\t\t * ", modes)));
  }

  /** The machine m1 has all roles, and m2 to m5 have an authority each. */
  static MachineManifest manifest(String siteId, int number, Path backups) {
    List<Machine> machines = new ArrayList<>();
    for (int i = 1; i <= 5; i++) {
      Stream<String> services =
          i == 1 ? Stream.of("authority-1", "gateway-1", "web-1") : Stream.of("authority-" + i);
      machines.add(
          new Machine(
              "m" + i,
              "10.78.0." + i,
              i == 1 ? List.of(Role.values()) : List.of(Role.AUTHORITY),
              services.map(name -> new Service(name, "http://127.0.0.1:1")).toList()));
    }
    return new MachineManifest(
        new Site(siteId, "Festival", "https://pay.example.net", "DE", true),
        "m" + number,
        machines,
        new Network(Link.MESH, "wlan0", 24, new Mesh("festival", 1)),
        number == 1 ? new AccessPoint("wlan1", "10.77.0.1", 20, "Caf\u00e9 $1", 11) : null,
        number == 1 ? new Backup(backups.toString(), 15, 2) : null,
        List.of());
  }

  /** Returns the files of m1, with this text in its keys and in the web node's settings. */
  static Bundle.Builder files(String edition) {
    return new Bundle.Builder()
        .add(MachineManifest.WITNESS_KEY_FILE, Policy.ONCE, "ab".repeat(32))
        .add("authority-1/authority.key", Policy.ONCE, edition)
        .add("gateway-1/site.secret", Policy.ONCE, edition)
        .add(
            "gateway-1/gateway.toml",
            Policy.REPLACE,
            "wallet = \"gateway.wallet\"\ncommittee = \"committee.json\"\n")
        .add("web-1/committee.json", Policy.ONCE, edition)
        .add("web-1/web.toml", Policy.REPLACE, edition);
  }

  Path data(String path) {
    return host.data().resolve(path);
  }

  /** Returns the contents of all files outside /run. */
  Map<String, String> snapshot() throws IOException {
    Map<String, String> files = new TreeMap<>();
    try (Stream<Path> all = Files.walk(host.root())) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        files.put(
            "/" + host.root().relativize(file),
            Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    files.keySet().removeIf(path -> path.startsWith("/run/"));
    return files;
  }

  private Exit run(List<String> command) throws IOException {
    if (programsLeft-- <= 0) {
      throw new IOException("killed");
    }
    List<String> arguments = command.subList(1, command.size());
    return switch (command.getFirst()) {
      case "systemctl" ->
          systemctl(
              command.get(1),
              arguments.stream().filter(each -> each.matches("meshpay-.*|certbot.timer")).toList());
      case "certbot" -> certbot.run(command);
      case "chown", "chmod", "sh" -> LinuxHost.unpacked(host.data()).programs().run(command);
      case "iw" -> new Exit(0, outputs.getOrDefault(String.join(" ", command), ""));
      case "findmnt" ->
          new Exit(
              0,
              Path.of(command.getLast()).startsWith(host.root()) ? ownFileSystem : otherFileSystem);
      case "lsblk" ->
          command.getLast().startsWith("/dev/")
              ? new Exit(0, command.getLast().replaceFirst("/dev/(([a-z]+).*)", "$1\n$2"))
              : new Exit(32, "not a block device");
      case "sync" -> new Exit(0, "");
      default ->
          arguments.get(1).equals("backup")
              ? gateway(arguments.subList(1, arguments.size()))
              : meshCommands.apply(arguments);
    };
  }

  private static Exit gateway(List<String> arguments) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output, true);
    int code =
        new CommandLine(new GatewayCommand())
            .setOut(writer)
            .setErr(writer)
            .execute(arguments.toArray(String[]::new));
    return new Exit(code, output.toString());
  }

  private Exit systemctl(String verb, List<String> units) {
    switch (verb) {
      case "enable" -> enabled.addAll(units);
      case "start" -> active.addAll(units);
      case "restart" -> restarted.addAll(units);
      case "stop" -> units.forEach(active::remove);
      case "disable" -> {
        units.forEach(enabled::remove);
        units.forEach(active::remove);
      }
      case "is-enabled" -> {
        return new Exit(0, units.stream().anyMatch(enabled::contains) ? "enabled" : "disabled");
      }
      case "is-active" -> {
        return new Exit(0, units.stream().anyMatch(active::contains) ? "active" : "inactive");
      }
      default -> {}
    }
    return new Exit(0, "");
  }
}

package io.meshpay.site.setup.install;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Brings system files and units into a wanted state, and lists what that has changed. A dry run
 * produces the same list, and changes nothing.
 */
final class SystemChanges {
  private static final String UNITS = "/etc/systemd/system";
  private static final String DROP_IN = "site.conf";
  private static final String HOSTS_COMMENT = " # meshpay site install";
  private static final String NETWORK_MANAGER = "NetworkManager.service";

  /** One change. */
  @FunctionalInterface
  interface Action {
    void run() throws IOException;
  }

  private final LinuxHost host;
  private final boolean isDryRun;
  private final List<String> descriptions = new ArrayList<>();
  private final Set<String> outdatedUnits = new TreeSet<>();
  private final Set<String> keptStopped = new TreeSet<>();

  /** Lets the next run finish an interrupted one. A boot deletes it, and restarts everything. */
  private final Path outdatedFile;

  SystemChanges(LinuxHost host, boolean isDryRun) throws IOException {
    this.host = host;
    this.isDryRun = isDryRun;
    outdatedFile = host.path("/run/meshpay-site.outdated");
    if (Files.exists(outdatedFile)) {
      outdatedUnits.addAll(Files.readAllLines(outdatedFile));
    }
  }

  List<String> descriptions() {
    return List.copyOf(descriptions);
  }

  void make(String description, Action action) throws IOException {
    descriptions.add(description);
    if (!isDryRun) {
      action.run();
    }
  }

  /** Records that a unit must restart. Call it before changing the unit's files. */
  void outdate(String unit) throws IOException {
    if (outdatedUnits.add(unit) && !isDryRun) {
      DurableFiles.replace(outdatedFile, String.join("\n", outdatedUnits));
    }
  }

  /** Leaves the start of these units to the caller. */
  void keepStopped(List<String> units) {
    keptStopped.addAll(units);
  }

  /** Makes the system match the settings; null removes everything that a site has set up. */
  void apply(@Nullable SystemSettings settings) throws IOException {
    List<String> units = settings == null ? List.of() : settings.units();
    removeUnitsExcept(units);
    set(
        "/etc/meshpay/site/hostapd.conf",
        settings == null ? null : settings.hostapd(host.home()),
        SystemSettings.ACCESS_POINT);
    set(
        "/etc/meshpay/site/dnsmasq.conf",
        settings == null ? null : settings.dnsmasq(host.home()),
        SystemSettings.DNS);
    set(
        "/etc/NetworkManager/conf.d/meshpay.conf",
        settings == null ? null : settings.networkManager(),
        NETWORK_MANAGER);
    set(
        "/etc/systemd/sleep.conf.d/meshpay.conf",
        settings == null ? null : SystemSettings.NO_SLEEP,
        "sleep.target");
    setHostsEntry(settings == null ? null : settings.hostsEntry());
    if (settings != null) {
      for (String unit : units) {
        set(dropInOf(unit), settings.dropIn(unit), unit);
      }
    }
    activate(units);
  }

  private static String dropInOf(String unit) {
    return UNITS + "/" + unit + ".d/" + DROP_IN;
  }

  private void removeUnitsExcept(List<String> wanted) throws IOException {
    List<String> obsolete =
        LinuxHost.list(host.path(UNITS)).stream()
            .filter(directory -> Files.exists(directory.resolve(DROP_IN)))
            .map(directory -> String.valueOf(directory.getFileName()).replaceFirst("\\.d$", ""))
            .filter(unit -> unit.startsWith("meshpay-") && !wanted.contains(unit))
            .toList();
    systemctl("disable --now", "stop and disable", obsolete);
    for (String unit : obsolete) {
      set(dropInOf(unit), null, unit);
    }
  }

  /** Writes a file that the unit reads, or removes it if the text is null. */
  private void set(String name, @Nullable String text, String unit) throws IOException {
    Path file = host.path(name);
    Path directory = file.resolveSibling(".").normalize();
    if (text == null && Files.exists(file)) {
      outdate(unit);
      make(
          "remove " + name,
          () -> {
            Files.delete(file);
            if (!unit.equals(NETWORK_MANAGER) && LinuxHost.list(directory).isEmpty()) {
              Files.delete(directory);
            }
            DurableFiles.forceFolderOf(Files.exists(directory) ? file : directory);
          });
    } else if (text != null && !text.equals(read(file))) {
      outdate(unit);
      make("write " + name, () -> write(file, text));
    }
  }

  private void setHostsEntry(@Nullable String entry) throws IOException {
    Path file = host.path("/etc/hosts");
    List<String> old = read(file).lines().toList();
    List<String> ours = entry == null ? List.of() : List.of(entry + HOSTS_COMMENT);
    if (!old.stream().filter(line -> line.endsWith(HOSTS_COMMENT)).toList().equals(ours)) {
      List<String> lines = new ArrayList<>(old);
      lines.removeIf(line -> line.endsWith(HOSTS_COMMENT));
      lines.addAll(ours);
      make("update /etc/hosts", () -> write(file, String.join("\n", lines) + "\n"));
    }
  }

  /** ISO 8859-1 preserves every byte of the lines that others have written. */
  private static String read(Path file) throws IOException {
    return Files.exists(file) ? Files.readString(file, ISO_8859_1) : "";
  }

  private static void write(Path file, String text) throws IOException {
    DurableFiles.createFolders(file.resolveSibling(".").normalize());
    DurableFiles.replace(file, text.getBytes(ISO_8859_1));
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
  }

  private void activate(List<String> units) throws IOException {
    List<String> disabled = new ArrayList<>();
    List<String> stopped = new ArrayList<>();
    List<String> outdated = new ArrayList<>();
    for (String unit : units) {
      if (!query("is-enabled", unit).equals("enabled")) {
        disabled.add(unit);
      }
      if (!query("is-active", unit).matches("active|activating|reloading")) {
        stopped.add(unit);
      } else if (outdatedUnits.contains(unit)) {
        outdated.add(unit);
      }
    }
    stopped.removeAll(keptStopped);
    if (!outdatedUnits.isEmpty() && !isDryRun) {
      host.run("systemctl", "daemon-reload");
    }
    systemctl("enable", "enable", disabled);
    if (!disabled.isEmpty() && !isDryRun) {
      // systemctl does not fsync its links, and the operator may pull the plug next.
      host.run("sync", "--file-system", host.path(UNITS));
    }
    if (outdatedUnits.contains(NETWORK_MANAGER)
        && query("is-active", NETWORK_MANAGER).equals("active")) {
      systemctl("reload", "reload", List.of(NETWORK_MANAGER));
    }
    // A unit may wait for other machines, so these do not wait for it.
    systemctl("restart --no-block", "restart", outdated);
    systemctl("start --no-block", "start", stopped);
    if (!isDryRun) {
      Files.deleteIfExists(outdatedFile);
    }
  }

  String query(String verb, String unit) throws IOException {
    // Warnings come before the answer.
    return host.programs()
        .run(List.of("systemctl", verb, unit))
        .output()
        .replaceFirst("(?s).*\n", "");
  }

  private void systemctl(String command, String description, Collection<String> units)
      throws IOException {
    if (!units.isEmpty()) {
      Object[] words =
          Stream.concat(Stream.of(("systemctl " + command).split(" ")), units.stream()).toArray();
      make(description + " " + String.join(" ", units), () -> host.run(words));
    }
  }
}

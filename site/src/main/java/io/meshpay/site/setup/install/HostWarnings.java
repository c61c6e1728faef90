package io.meshpay.site.setup.install;

import io.meshpay.site.setup.bundle.MachineManifest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Finds settings of a machine that let the installation succeed, but disturb the site later. */
public record HostWarnings(LinuxHost host, MachineManifest manifest) {
  /**
   * Channels 36 to 64 have the flag NO-OUTDOOR in the EU and elsewhere (db.txt in wireless-regdb).
   */
  private static final int INDOOR_CHANNEL_MIN = 36;

  private static final int INDOOR_CHANNEL_MAX = 64;

  /** Returns the problems of the network interfaces, each with its remedy. */
  public List<String> network(SystemSettings settings) throws IOException {
    List<String> warnings = new ArrayList<>();
    List<Path> files = new ArrayList<>(LinuxHost.list(host.path("/etc/network/interfaces.d")));
    files.addFirst(host.path("/etc/network/interfaces"));
    files.removeIf(file -> !Files.isRegularFile(file));
    Set<String> names = new TreeSet<>(settings.interfaces());
    names.addAll(settings.renamedRadios().values());
    for (Path file : files) {
      String text = Files.readString(file, StandardCharsets.ISO_8859_1);
      for (String name : names) {
        // interfaces(5)
        if (Pattern.compile("(?m)^\\h*iface\\h+" + Pattern.quote(name) + "\\h")
            .matcher(text)
            .find()) {
          warnings.add(
              "ifupdown also configures %s, and can take it from the site. Remove it from /%s, and restart the machine."
                  .formatted(name, host.root().relativize(file)));
        }
      }
    }
    // Not a refusal, because a spare machine at an event cannot install anything.
    if (manifest.accessPoint() != null && !host.hasProgram("nft")) {
      warnings.add(
          "Without nft, phones can reach every server of this machine. Run: sudo apt-get install nftables");
    }
    MachineManifest.Mesh mesh = manifest.network().mesh();
    if (mesh != null
        && mesh.channel() >= INDOOR_CHANNEL_MIN
        && mesh.channel() <= INDOOR_CHANNEL_MAX) {
      warnings.add(
          "Many countries allow the mesh's channel %d only indoors. Outdoors, choose another if \"iw reg get\" shows NO-OUTDOOR for it."
              .formatted(mesh.channel()));
    }
    return warnings;
  }
}

package io.meshpay.cli.mesh;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.client.command.Output;
import io.meshpay.client.command.PassphraseOption;
import io.meshpay.mesh.wifi.MeshInterface;
import io.meshpay.mesh.wifi.MeshJoinSettings;
import io.meshpay.mesh.wifi.MeshParameter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code meshpay mesh join}: configures a Wi-Fi interface for IEEE 802.11s and joins a mesh. */
@Command(
    name = "join",
    description = "Join a mesh. This disconnects the radio from its current network. Needs root.",
    footer = {
      "",
      "Linux mesh parameters for --set:",
      "  path-life-millis      how long a failed relay can go unnoticed (default: 1000;"
          + " Linux: 5000)",
      "  path-refresh-millis   refresh an active path this long before it expires"
          + " (default: 700)",
      "  ttl                   maximum number of times a frame is forwarded",
      "  peers-max             maximum number of neighbours",
      "  signal-min-dbm        minimum signal strength of a neighbour, such as -80; 0" + " for any",
      "  forwarding            0 disables forwarding for other nodes, to save battery",
      "Also: gate-announcements, retry-millis, confirm-millis, holding-millis,"
          + " path-tries-max, link-seconds"
    })
final class MeshJoinCommand extends MeshInterfaceCommand {
  private static final int JUST_BOOTED_SECONDS = 120;
  private static final int STAGGER_SECONDS = 10;
  private static final int STAGGER_SECONDS_MAX = 3_600;

  @Option(
      names = "--id",
      paramLabel = "ID",
      defaultValue = "meshpay",
      description = "The mesh ID, the same for all radios (default: ${DEFAULT-VALUE}).")
  private String id;

  @Option(
      names = "--channel",
      paramLabel = "N",
      defaultValue = "6",
      description =
          "The channel, the same for all radios: 1 to 14, or 32 and above for 5 GHz"
              + " (default: ${DEFAULT-VALUE}).")
  private int channel;

  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description = "Set a mesh parameter (see below); may be repeated.")
  private Map<String, Integer> overrides = new LinkedHashMap<>();

  @Option(
      names = "--password-file",
      paramLabel = "FILE",
      description =
          "File with the mesh password (SAE) on its first line; needs wpa_supplicant."
              + " Without it the mesh is open.")
  private @Nullable Path passwordFile;

  @Option(
      names = "--stagger",
      paramLabel = "SECONDS",
      description =
          "Wait a random time of up to SECONDS before joining, because radios that join"
              + " at the same time flood the mesh. Allow 0.5 s per radio (default: "
              + STAGGER_SECONDS
              + " in the first two minutes after boot, then 0).")
  private @Nullable Integer staggerSeconds;

  @Override
  void execute(Output output) throws IOException, CommandFailure, InterruptedException {
    MeshJoinSettings setup;
    try {
      setup = new MeshJoinSettings(id, MeshJoinSettings.frequencyMhz(channel), parameters());
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage(String.valueOf(e.getMessage()));
    }
    String password = password();
    try (MeshInterface mesh = MeshInterface.open(interfaceName)) {
      stagger(output);
      if (password == null) {
        mesh.join(setup);
      } else {
        mesh.join(setup, password);
      }
    }
    output.result(
        Output.object()
            .put("status", "joined")
            .put("interface", interfaceName)
            .put("id", id)
            .put("frequencyMhz", setup.frequencyMhz()),
        "%s joined the mesh \"%s\" on channel %d.".formatted(interfaceName, id, channel));
  }

  private @Nullable String password() throws CommandFailure {
    try {
      return passwordFile == null ? null : new String(PassphraseOption.read(passwordFile));
    } catch (IOException e) {
      throw CommandFailure.of(e);
    }
  }

  /**
   * Delays the join to avoid a broadcast storm. Linux remembers only three forwarded broadcasts per
   * low byte of the sequence number (mesh_rmc_check in net/mac80211/mesh.c). Radios that start
   * together use the same sequence numbers, so their broadcasts loop.
   */
  private void stagger(Output output) throws IOException, CommandFailure, InterruptedException {
    int seconds = staggerSeconds != null ? staggerSeconds : isJustBooted() ? STAGGER_SECONDS : 0;
    if (seconds < 0 || seconds > STAGGER_SECONDS_MAX) {
      throw CommandFailure.usage(
          "--stagger must be 0 to " + STAGGER_SECONDS_MAX + ", not " + seconds);
    }
    if (seconds > 0) {
      // Not seeded from the clock: boards without a battery all boot with the same time.
      long millis = new SecureRandom().nextLong(TimeUnit.SECONDS.toMillis(seconds));
      output.note(
          "meshpay: waiting %.1f s, so that not all radios join at once".formatted(millis / 1e3));
      TimeUnit.MILLISECONDS.sleep(millis);
    }
  }

  private static boolean isJustBooted() throws IOException {
    return Double.parseDouble(Files.readString(Path.of("/proc/uptime")).split(" ")[0])
        < JUST_BOOTED_SECONDS;
  }

  private Map<MeshParameter, Integer> parameters() {
    Map<MeshParameter, Integer> parameters = new EnumMap<>(MeshParameter.QUICK_HEALING);
    overrides.forEach((name, value) -> parameters.put(parameter(name, value), value));
    return parameters;
  }

  private static MeshParameter parameter(String name, int value) {
    MeshParameter found =
        Arrays.stream(MeshParameter.values())
            .filter(each -> each.text().equals(name))
            .findFirst()
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "--set "
                        + name
                        + ": no such parameter; use one of "
                        + Arrays.stream(MeshParameter.values())
                            .map(MeshParameter::text)
                            .collect(Collectors.joining(", "))));
    if (value < found.min() || value > found.max()) {
      throw new IllegalArgumentException(
          "--set %s must be %d to %d, not %d".formatted(name, found.min(), found.max(), value));
    }
    return found;
  }
}

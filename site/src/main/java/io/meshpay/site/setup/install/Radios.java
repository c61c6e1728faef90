package io.meshpay.site.setup.install;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.command.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Chooses a machine's radios for the mesh and the access point. The names in a bundle are only a
 * preference: Debian names a USB adapter after its MAC address, so a spare one never has the old
 * name, and other systems number radios in the order in which they appear. {@code hold-interface}
 * therefore finds each chosen radio by its MAC address, and renames it.
 */
final class Radios {
  /** What a radio is used for, as {@code iw phy} lists it under "Supported interface modes". */
  enum Mode {
    MESH("mesh point", "mesh"),
    ACCESS_POINT("AP", "access point");

    private final String inIw;
    private final String label;

    Mode(String inIw, String label) {
      this.inIw = inIw;
      this.label = label;
    }
  }

  /**
   * A radio of this machine.
   *
   * @param address its permanent MAC address, which NetworkManager does not randomize
   * @param modes null if iw, which is optional, does not tell
   * @param isInUse whether it is connected, perhaps as the operator's way to the machine
   */
  record Radio(String name, String address, @Nullable Set<Mode> modes, boolean isInUse) {
    /** Some drivers report no permanent address. */
    boolean hasAddress() {
      return !address.matches("[0:]*");
    }

    boolean isSameDevice(Radio other) {
      return hasAddress() ? address.equals(other.address) : equals(other);
    }
  }

  private final List<Radio> present = new ArrayList<>();

  private final LinuxHost host;

  Radios(LinuxHost host) throws IOException {
    this.host = host;
    for (Path each : LinuxHost.list(host.path("/sys/class/net"))) {
      Path phy = each.resolve("phy80211");
      if (Files.isDirectory(phy)) {
        // Documentation/ABI/testing/sysfs-class-net and net/wireless/sysfs.c in Linux.
        present.add(
            new Radio(
                String.valueOf(each.getFileName()),
                Files.readString(phy.resolve("macaddress")).strip(),
                modes(host, Files.readString(phy.resolve("name")).strip()),
                Files.readString(each.resolve("operstate")).strip().equals("up")));
      }
    }
  }

  private static @Nullable Set<Mode> modes(LinuxHost host, String phy) throws IOException {
    String info = host.outputOf("iw phy " + phy + " info");
    Matcher list = Pattern.compile("Supported interface modes:((\\s+\\* .*)+)").matcher(info);
    if (!list.find()) {
      return null;
    }
    List<String> listed = list.group(1).lines().map(String::strip).toList();
    Set<Mode> modes = EnumSet.allOf(Mode.class);
    modes.removeIf(mode -> !listed.contains("* " + mode.inIw));
    return modes;
  }

  /** Returns the radio for each name, or refuses if a mode has no radio. */
  Map<String, Radio> choose(Map<String, Mode> wanted) throws CommandFailure {
    List<String> names = List.copyOf(wanted.keySet());
    List<Radio> best =
        assignments(names, wanted)
            .max(
                Comparator.comparingLong(each ->
                    IntStream.range(0, names.size())
                        .filter(i -> each.get(i).name().equals(names.get(i)))
                        .count()))
            .orElseThrow(() -> refusal(wanted));
    Map<String, Radio> chosen = new LinkedHashMap<>();
    for (String name : names) {
      boolean isFree =
          !Files.exists(host.path("/sys/class/net/" + name))
              || present.stream()
                  .anyMatch(radio ->
                      radio.name().equals(name) && (best.contains(radio) || !radio.isInUse()));
      if (!isFree) {
        throw InstallationCheck.refusal(
            "INTERFACE_MISSING",
            "%s is no suitable radio, and its name is in use. Give the radio another name in site.toml, and build again"
                .formatted(name));
      }
      chosen.put(name, best.get(chosen.size()));
    }
    return chosen;
  }

  /** Tests whether the radio of this name supports the mode. */
  Finding check(String name, Mode mode) {
    Radio radio = present.stream().filter(each -> each.name().equals(name)).findAny().orElse(null);
    Set<Mode> modes = radio == null ? Set.of() : radio.modes();
    if (modes == null) {
      return Finding.untried("radios", "install iw to test " + name);
    }
    return modes.contains(mode)
        ? Finding.ok("radios", "%s supports the %s".formatted(name, mode.label))
        : Finding.error(
            "radios",
            "%s is missing or cannot serve the %s; plug in a suitable adapter, and install the bundle again"
                .formatted(name, mode.label));
  }

  /** A radio gets another name only if it is known to be suitable and can be found again. */
  private static boolean fits(Radio radio, String name, Map<String, Mode> wanted) {
    Set<Mode> modes = radio.modes();
    if (radio.name().equals(name)) {
      return modes == null || modes.contains(wanted.get(name));
    }
    return modes != null
        && modes.contains(wanted.get(name))
        && radio.hasAddress()
        && (!radio.isInUse() || wanted.containsKey(radio.name()));
  }

  /** Returns every way to give each name a radio of its own. A machine needs at most two. */
  private Stream<List<Radio>> assignments(List<String> names, Map<String, Mode> wanted) {
    if (names.isEmpty()) {
      return Stream.of(List.of());
    }
    return assignments(names.subList(0, names.size() - 1), wanted)
        .flatMap(taken ->
            present.stream()
                .filter(radio -> fits(radio, names.getLast(), wanted))
                .filter(radio -> taken.stream().noneMatch(radio::isSameDevice))
                .map(radio -> Stream.concat(taken.stream(), Stream.of(radio)).toList()));
  }

  private CommandFailure refusal(Map<String, Mode> wanted) {
    StringJoiner found = new StringJoiner(", ").setEmptyValue("none");
    for (Radio radio : present) {
      Set<Mode> modes = radio.modes();
      String support =
          modes == null
              ? "install iw to test it"
              : modes.isEmpty() ? "neither mode" : labels(modes, " or ");
      String use = radio.isInUse() && !wanted.containsKey(radio.name()) ? ", but connected" : "";
      found.add("%s (%s%s)".formatted(radio.name(), support, use));
    }
    return InstallationCheck.refusal(
        "INTERFACE_MISSING",
        "this machine needs one radio for the %s; its radios: %s. Plug in a suitable adapter, or disconnect one"
            .formatted(labels(wanted.values(), " and one for the "), found));
  }

  private static String labels(Collection<Mode> modes, String separator) {
    return modes.stream().map(mode -> mode.label).collect(Collectors.joining(separator));
  }
}

package io.meshpay.mesh.wifi;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Which interfaces send through the air, where anybody can listen. */
public final class Radios {
  private static final Path INTERFACES = Path.of("/sys/class/net");

  private Radios() {}

  /**
   * Whether an interface is a radio's. Linux says so without being asked in netlink: what it drives
   * by cfg80211 has a link to its hardware there (net/wireless/core.c, "phy80211").
   *
   * @param name null for any interface, which is none
   */
  public static boolean isRadio(@Nullable String name) {
    return name != null && Files.exists(INTERFACES.resolve(name).resolve("phy80211"));
  }

  /** Such as {@code phy0}: unlike an interface's name, no other network namespace has it. */
  static String nameOfHardware(String name) {
    try {
      return Files.readString(INTERFACES.resolve(name).resolve("phy80211/name")).strip();
    } catch (IOException noRadio) {
      return "none";
    }
  }
}

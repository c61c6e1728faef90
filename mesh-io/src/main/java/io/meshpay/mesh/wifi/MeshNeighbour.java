package io.meshpay.mesh.wifi;

import io.meshpay.mesh.netlink.Attributes;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A radio that is heard without another between, as the kernel knows it.
 *
 * @param link whether frames can be exchanged with it
 * @param inactiveMillis since it was last heard: one that was switched off keeps its link for a
 *     long time, so this tells better whether it is there
 * @param signalDbm how loud it was, 0 if the driver doesn't say
 * @param metric what a frame to it costs, in units of 10.24 µs of airtime (IEEE 802.11-2020, 14.9);
 *     0 if the kernel doesn't say, as before Linux 5.2
 * @param sentPackets to it, and {@code failedPackets} of them in vain
 */
public record MeshNeighbour(
    MacAddress mac,
    Link link,
    long inactiveMillis,
    int signalDbm,
    long metric,
    long sentPackets,
    long failedPackets) {
  /** Radios send a beacon each second. */
  private static final long SILENT_MILLIS_MAX = 10_000;

  /** How far two radios are with becoming peers (enum nl80211_plink_state, in its order). */
  public enum Link {
    LISTENING,
    OPEN_SENT,
    OPEN_RECEIVED,
    CONFIRMED,
    ESTABLISHED,
    HOLDING,
    BLOCKED,

    /** Not one of the kernel's: it hasn't shown that it has the mesh's password. */
    UNAUTHENTICATED;

    /** In lower case, as commands print it. */
    public String text() {
      return name().toLowerCase(Locale.ROOT).replace('_', ' ');
    }

    private static Link of(long number) {
      return number >= 0 && number <= BLOCKED.ordinal() ? values()[(int) number] : LISTENING;
    }
  }

  /** Whether frames are exchanged with it, and it was heard lately. */
  public boolean isThere() {
    return link == Link.ESTABLISHED && inactiveMillis <= SILENT_MILLIS_MAX;
  }

  /** Whether it was heard lately, and has another password or is just showing its own. */
  public boolean isKeptOut() {
    return link == Link.UNAUTHENTICATED && inactiveMillis <= SILENT_MILLIS_MAX;
  }

  /** Reads one of the kernel's list; null if it isn't what this kernel should say. */
  static @Nullable MeshNeighbour read(Attributes station) {
    byte[] mac = station.bytes(Nl80211.Attribute.MAC);
    if (mac.length != MacAddress.BYTES) {
      return null;
    }
    Attributes info = station.nested(Nl80211.Attribute.STATION_INFO);
    return new MeshNeighbour(
        MacAddress.of(mac),
        isUnauthenticated(info.bytes(Nl80211.StationInfo.FLAGS))
            ? Link.UNAUTHENTICATED
            : Link.of(info.number(Nl80211.StationInfo.LINK_STATE, 0)),
        info.number(Nl80211.StationInfo.INACTIVE_MILLIS, 0),
        (byte) info.number(Nl80211.StationInfo.SIGNAL, 0),
        info.number(Nl80211.StationInfo.AIRTIME_METRIC, 0),
        info.number(Nl80211.StationInfo.TRANSMITTED_PACKETS, 0),
        info.number(Nl80211.StationInfo.FAILED_PACKETS, 0));
  }

  /**
   * In a mesh without a password all count as authenticated (__mesh_sta_info_alloc in
   * net/mac80211/mesh_plink.c).
   *
   * @param flags struct nl80211_sta_flag_update: which are known, and which of them are set
   */
  private static boolean isUnauthenticated(byte[] flags) {
    ByteBuffer update = ByteBuffer.wrap(flags).order(ByteOrder.nativeOrder());
    return flags.length == 2 * Integer.BYTES
        && (update.getInt(0) & ~update.getInt(Integer.BYTES) & Nl80211.STATION_AUTHENTICATED) != 0;
  }
}

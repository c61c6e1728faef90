package io.meshpay.mesh.wifi;

import java.net.Inet6Address;
import java.net.UnknownHostException;
import java.util.HexFormat;

/**
 * The MAC address of a network interface.
 *
 * @param bits the six bytes, most significant first
 */
public record MacAddress(long bits) implements Comparable<MacAddress> {
  /** Length in bytes. */
  public static final int BYTES = 6;

  private static final HexFormat TEXT = HexFormat.ofDelimiter(":");
  private static final int LINK_LOCAL_BYTES = 16;

  /** The universal/local bit, which IPv6 interface identifiers invert. */
  private static final int LOCAL_BIT = 2;

  /** Creates an address from {@value #BYTES} bytes. */
  public static MacAddress of(byte[] bytes) {
    if (bytes.length != BYTES) {
      throw new IllegalArgumentException("a MAC address has 6 bytes, not " + bytes.length);
    }
    long bits = 0;
    for (byte each : bytes) {
      bits = bits << Byte.SIZE | Byte.toUnsignedLong(each);
    }
    return new MacAddress(bits);
  }

  /** Parses the format of {@link #toString}. */
  public static MacAddress parse(String text) {
    return of(TEXT.parseHex(text));
  }

  /** Returns the link-local IPv6 address derived from this MAC address, without a zone. */
  public Inet6Address toLinkLocal() {
    byte[] mac = toBytes();
    byte[] ip = new byte[LINK_LOCAL_BYTES];
    ip[0] = (byte) 0xFE;
    ip[1] = (byte) 0x80;
    ip[8] = (byte) (mac[0] ^ LOCAL_BIT);
    ip[9] = mac[1];
    ip[10] = mac[2];
    ip[11] = (byte) 0xFF;
    ip[12] = (byte) 0xFE;
    ip[13] = mac[3];
    ip[14] = mac[4];
    ip[15] = mac[5];
    try {
      return Inet6Address.getByAddress(null, ip, -1);
    } catch (UnknownHostException impossible) {
      throw new AssertionError(impossible);
    }
  }

  /** Returns a copy of the bytes. */
  public byte[] toBytes() {
    byte[] bytes = new byte[BYTES];
    for (int i = 0; i < BYTES; i++) {
      bytes[i] = (byte) (bits >>> (Byte.SIZE * (BYTES - 1 - i)));
    }
    return bytes;
  }

  @Override
  public int compareTo(MacAddress other) {
    return Long.compareUnsigned(bits, other.bits);
  }

  @Override
  public String toString() {
    return TEXT.formatHex(toBytes());
  }
}

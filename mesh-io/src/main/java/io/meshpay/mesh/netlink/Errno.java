package io.meshpay.mesh.netlink;

/**
 * A Linux error number returned by the kernel.
 *
 * @param number the positive errno value
 */
public record Errno(int number) {
  /**
   * From Linux's asm-generic/errno-base.h and errno.h; the values are the same on x86-64 and
   * aarch64.
   */
  public static final Errno NOENT = new Errno(2);

  public static final Errno INVAL = new Errno(22);
  public static final Errno OPNOTSUPP = new Errno(95);
  public static final Errno NETDOWN = new Errno(100);
  public static final Errno NOTCONN = new Errno(107);

  /** Returns a short description, or the number if the error is not known. */
  public String text() {
    return switch (number) {
      case 1 -> "not permitted";
      case 2 -> "not found";
      case 11 -> "temporarily unavailable";
      case 16 -> "busy";
      case 19 -> "no such device";
      case 22 -> "invalid argument";
      case 95 -> "not supported";
      case 100 -> "the interface is down";
      case 105 -> "receive buffer overflow";
      case 107 -> "not connected to a mesh";
      case 114 -> "already in the requested state";
      case 132 -> "the radio is switched off (rfkill)";
      default -> "error " + number;
    };
  }
}

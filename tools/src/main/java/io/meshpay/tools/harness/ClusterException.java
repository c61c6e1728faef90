package io.meshpay.tools.harness;

/** Thrown when a process of a local cluster fails to start or exits unexpectedly. */
public final class ClusterException extends Exception {
  private static final long serialVersionUID = 1;

  private final boolean isPortTaken;

  ClusterException(String message, boolean isPortTaken) {
    super(message);
    this.isPortTaken = isPortTaken;
  }

  /** Returns whether the cause was a port in use, so that a retry with other ports may succeed. */
  public boolean isPortTaken() {
    return isPortTaken;
  }
}

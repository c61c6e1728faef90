package io.meshpay.cluster.net;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** The failure of a call to a machine. */
public final class MachineCallException extends IOException {
  private static final long serialVersionUID = 1;

  /** The cause of a failure. */
  public enum Kind {
    /** There is no connection, or it was lost. The request may have been handled. */
    UNREACHABLE,
    /** The certificates or handshakes of the two sides do not match. Nothing was sent. */
    MISMATCH,
    /** No response arrived in time. The request may have been handled. */
    TIMEOUT,
    /** A queue is full. The request may have been handled. */
    OVERLOADED,
    /** The handler failed, or the machine does not offer the service. */
    FAILED
  }

  private final Kind kind;

  public MachineCallException(Kind kind, String message) {
    super(message);
    this.kind = kind;
  }

  public Kind kind() {
    return kind;
  }

  /** Returns the exception of this type among a failure and its causes, or null. */
  public static @Nullable MachineCallException of(Throwable failure) {
    for (Throwable each = failure; each != null; each = each.getCause()) {
      if (each instanceof MachineCallException found) {
        return found;
      }
    }
    return null;
  }
}

package io.meshpay.core.data;

import java.io.IOException;

/** A refusal to use data or a key. Its one-line message tells the operator what to do. */
public final class DataRefusedException extends IOException {
  private static final long serialVersionUID = 1;

  private final boolean isTransient;

  /** Creates a refusal that the operator must resolve before a start can succeed. */
  public DataRefusedException(String message) {
    this(message, false);
  }

  public DataRefusedException(String message, boolean isTransient) {
    super(message);
    this.isTransient = isTransient;
  }

  /** Returns whether a restart may succeed without a repair. */
  public boolean isTransient() {
    return isTransient;
  }
}

package io.meshpay.load;

/** Checks the settings of a load test, and the files of its results. */
public final class Preconditions {
  private Preconditions() {}

  /** Throws {@link IllegalArgumentException} with the message unless the condition is true. */
  public static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }
}

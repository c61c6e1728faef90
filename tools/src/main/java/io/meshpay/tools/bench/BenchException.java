package io.meshpay.tools.bench;

/** Thrown when a load test cannot start or fails. The message is meant for the user. */
public final class BenchException extends Exception {
  private static final long serialVersionUID = 1;

  BenchException(String message) {
    super(message);
  }

  BenchException(Exception cause) {
    super(cause.getMessage(), cause);
  }
}

package io.meshpay.protocol.layout;

/**
 * Thrown when bytes are not a well-formed message as specified in {@code docs/spec/encoding.md}.
 * This is a checked exception because any remote sender can cause it.
 */
public final class MalformedMessageException extends Exception {
  private static final long serialVersionUID = 1L;

  /** Creates an exception whose message describes the layout error. */
  public MalformedMessageException(String message) {
    super(message);
  }
}

package io.meshpay.state.epoch;

import java.io.IOException;

/** Signals bytes that are not the canonical encoding of an {@link EpochState}. */
public final class MalformedStateException extends IOException {
  private static final long serialVersionUID = 1;

  MalformedStateException(String why) {
    super("invalid epoch state: " + why + "; fetch it from another authority");
  }
}

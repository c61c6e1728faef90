package io.meshpay.web.relay;

import io.meshpay.protocol.error.ErrorCode;

/** Why the relay answers a request with an ERROR instead of forwarding it. */
enum Refusal {
  MALFORMED(ErrorCode.MALFORMED),
  /** The committee has no such node, or the relay does not forward this message to it. */
  UNSUPPORTED(ErrorCode.UNSUPPORTED),
  /** The node address belongs to another epoch than the relay's. */
  WRONG_EPOCH(ErrorCode.WRONG_EPOCH),
  RATE(ErrorCode.OVERLOADED),
  IN_FLIGHT(ErrorCode.OVERLOADED),
  LONG_POLLS(ErrorCode.OVERLOADED),
  QUEUE_FULL(ErrorCode.OVERLOADED),
  /** Another request to this node has the same request id. */
  ID_IN_USE(ErrorCode.OVERLOADED);

  private final ErrorCode code;

  Refusal(ErrorCode code) {
    this.code = code;
  }

  ErrorCode code() {
    return code;
  }
}

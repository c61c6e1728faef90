package io.meshpay.web.relay;

import io.meshpay.protocol.error.ErrorCode;

/** Why the relay answers a request with an ERROR instead of forwarding it. */
enum RelayRefusal {
  MALFORMED(ErrorCode.MALFORMED),
  /** The committee has no such node, or the relay does not forward this message to it. */
  UNSUPPORTED(ErrorCode.UNSUPPORTED),
  /** The node address belongs to another epoch than the relay's. */
  WRONG_EPOCH(ErrorCode.WRONG_EPOCH),
  /** A read of an account that the phone has not proven. */
  NOT_OWNER(ErrorCode.UNSUPPORTED),
  BAD_PROOF(ErrorCode.BAD_SIGNATURE),
  /** The proof names another origin than this node's. */
  FOREIGN_PROOF(ErrorCode.BAD_SIGNATURE),
  /** Too many proofs wait for verification. */
  PROOFS(ErrorCode.OVERLOADED),
  RATE(ErrorCode.OVERLOADED),
  IN_FLIGHT(ErrorCode.OVERLOADED),
  LONG_POLLS(ErrorCode.OVERLOADED),
  QUEUE_FULL(ErrorCode.OVERLOADED),
  /** Another request to this node has the same request id. */
  ID_IN_USE(ErrorCode.OVERLOADED);

  private final ErrorCode code;

  RelayRefusal(ErrorCode code) {
    this.code = code;
  }

  ErrorCode code() {
    return code;
  }
}

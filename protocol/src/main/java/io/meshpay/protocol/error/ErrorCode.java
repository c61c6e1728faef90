package io.meshpay.protocol.error;

import org.jspecify.annotations.Nullable;

/**
 * The wire code that says why an authority rejected a message. The set is closed: a message with
 * any other code is malformed. {@code docs/spec/errors.md} lists the same codes.
 */
public enum ErrorCode {
  MALFORMED(1, "The message does not follow the layout in docs/spec/encoding.md; fix the sender."),
  UNSUPPORTED(2, "This authority does not support this message type; do not retry."),
  MESSAGE_TOO_LARGE(
      3,
      "The request or its response is too large for this transport (detail: bytes); use" + " TCP."),
  OVERLOADED(4, "The authority's queue is full; send the same message again after a pause."),
  WRONG_EPOCH(
      5,
      "The message belongs to another epoch (detail: this authority's epoch); fetch the"
          + " current committee file."),
  BAD_SIGNATURE(
      6,
      "The sender's signature does not verify; check the key, the epoch and the"
          + " committee file."),
  UNKNOWN_TOKEN(
      7,
      "The committee has no such token (detail: token id); use a token from the"
          + " committee file."),
  UNKNOWN_ACCOUNT(
      8,
      "The sender has no account at this authority; first fund the account, or submit"
          + " the receipts of payments it has received."),
  INVALID_ACCOUNT_KEY(
      9,
      "The recipient's key is non-canonical, not on the curve or of small order; check the"
          + " address."),
  INVALID_AMOUNT(10, "The amount is not between 1 and 2^63-1."),
  INSUFFICIENT_BALANCE(
      11,
      "The amount exceeds the available balance (detail: that balance); submit any"
          + " missing receipts of incoming payments, or pay less."),
  SEQUENCE_ALREADY_USED(
      12,
      "The sequence number is already used (detail: the next unused one); query the"
          + " account again."),
  SEQUENCE_TOO_HIGH(
      13,
      "This authority has not executed an earlier payment (detail: that payment's"
          + " sequence number); submit that payment's certificate first."),
  MISSING_PREDECESSOR(
      14,
      "The certificate cannot be executed before its predecessor (detail: the first"
          + " missing sequence number); submit the predecessor first."),
  CONFLICTING_ORDER(
      15,
      "This authority has voted for another order with this sequence number (attached);"
          + " complete that order first."),
  /** Sent only by older authorities, which compare an order's timestamp with their own clock. */
  TIMESTAMP_IN_FUTURE(
      16,
      "The timestamp is ahead of the authority's clock (detail: the latest accepted"
          + " timestamp); check both clocks."),
  TOO_FEW_VOTES(
      17,
      "The certificate's votes do not reach a quorum (detail: missing voting power);"
          + " collect more votes."),
  VOTES_OUT_OF_ORDER(
      18, "Votes must be unique and sorted by authority index; rebuild the certificate."),
  UNKNOWN_AUTHORITY(
      19,
      "A vote is from an authority outside the committee (detail: its index); rebuild"
          + " the certificate."),
  BAD_VOTE(
      20,
      "A vote's Merkle path or signature does not verify (detail: its authority); drop"
          + " it and collect another."),
  ACCOUNTS_FULL(21, "This authority has no capacity for a new account; contact its operator."),
  NOT_VOTING(
      22,
      "This authority is recovering or stopping and only serves reads; use the other"
          + " authorities."),
  PARTITIONED(
      23, "This authority cannot reach a quorum, so it refuses withdrawals; try again later."),
  HISTORY_UNAVAILABLE(
      24,
      "This authority no longer stores that part of the history (detail: where its"
          + " history starts); query another authority."),
  UNKNOWN_GATEWAY(
      25,
      "The receipt is from a gateway outside the committee (detail: its index); use"
          + " another gateway."),
  WITHDRAWAL_UNDER_WAY(
      26,
      "An earlier withdrawal of the account is still open at this authority (detail:"
          + " its sequence number); submit its settlement receipt first."),
  UNKNOWN_WITHDRAWAL(
      27,
      "The receipt is for another order (detail: 0), or contradicts an earlier receipt"
          + " (detail: 1); contact the gateway's operator."),
  NOT_ENDED(
      28,
      "The withdrawal is not known to be settled or voided; query a gateway, or try again"
          + " later."),
  WITHDRAWAL_EXPIRED(
      29,
      "The withdrawal has expired (detail: expiry time) and will not be paid out;"
          + " request that it be voided."),
  SEVERAL_CARRIED(
      30,
      "Several orders with this sequence number were carried over from an earlier epoch; submit"
          + " the certificate of one of them, or unfreeze the account."),
  THAW_PENDING(
      31,
      "This authority has voted for a thaw that excludes this order; complete that thaw first."),
  THAW_INCOMPLETE(
      32,
      "The thaw omits an order that this authority has voted for, executed or carried over;"
          + " query the conflicting orders again.");

  private static final ErrorCode[] BY_NUMBER = new ErrorCode[values().length + 1];

  static {
    for (ErrorCode code : values()) {
      BY_NUMBER[code.number] = code;
    }
  }

  private final int number;
  private final String advice;

  ErrorCode(int number, String advice) {
    this.number = number;
    this.advice = advice;
  }

  /** Returns the number used on the wire, starting at 1. */
  public int number() {
    return number;
  }

  /** Returns one sentence that says what happened and what the caller can do. */
  public String advice() {
    return advice;
  }

  /** Returns the code with this number, or null if the number is not defined. */
  public static @Nullable ErrorCode ofNumber(int number) {
    return number > 0 && number < BY_NUMBER.length ? BY_NUMBER[number] : null;
  }
}

package io.meshpay.gateway.ledger;

import java.util.stream.Stream;

/**
 * How money enters or leaves, and the account of the journal that holds it. The ledger stores these
 * names.
 */
public enum Channel {
  /**
   * A cashier's drawer. This account stands for the drawers that an earlier version has not named.
   */
  DESK("assets:cash:desk"),
  SAFE("assets:cash:safe"),
  BANK("assets:bank"),
  TERMINAL("assets:card-terminal"),
  VOUCHER("assets:vouchers"),
  /** No money comes in for aid or crew cards; the organiser funds them. */
  AID("assets:aid"),
  /** The site advances a stall the deposits that it pays back, out of those that it keeps. */
  CUPS(Posting.CUP_DEPOSITS),
  /** A restore has found the credit on the mesh, and its request has not been repeated yet. */
  RECOVERED("assets:unidentified"),
  OTHER("assets:other");

  private final String account;

  Channel(String account) {
    this.account = account;
  }

  public String account() {
    return account;
  }

  /** Parses the channel that a user has given for a credit. */
  public static Channel ofCredit(String text) {
    return Stream.of(BANK, TERMINAL, VOUCHER, OTHER)
        .filter(each -> each.name().equalsIgnoreCase(text))
        .findAny()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "invalid channel: expected bank, terminal, voucher or other"));
  }
}

package io.meshpay.gateway.ledger;

import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A withdrawal whose money the organiser keeps. Its signed recipient says so, which no restore can
 * lose. That recipient has the form of a cash pickup's, so wallets put it on the mesh as it is, but
 * no known secret has this hash.
 */
public enum KeptWithdrawal {
  /** The digits spell "donation" in ASCII, as in {@code donation.ts}. */
  DONATION("646f6e6174696f6e".repeat(2), Posting.DONATIONS),
  /** What was left on a crew card. The digits spell "crew". */
  CREW_LEFTOVER("63726577".repeat(4), Posting.CREW);

  private final String recipient;
  private final String account;

  KeptWithdrawal(String digits, String account) {
    recipient = "cash:" + digits;
    this.account = account;
  }

  /** Returns null for a recipient who must be paid. */
  public static @Nullable KeptWithdrawal of(String recipient) {
    return Stream.of(values())
        .filter(each -> each.recipient.equals(recipient))
        .findAny()
        .orElse(null);
  }

  public String recipient() {
    return recipient;
  }

  Payout.Payer payer() {
    return new Payout.Payer(Channel.OTHER, account, "", "kept by the organiser");
  }
}

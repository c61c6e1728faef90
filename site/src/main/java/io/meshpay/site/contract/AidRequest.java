package io.meshpay.site.contract;

import io.meshpay.gateway.site.Decimal;
import io.meshpay.gateway.site.Request;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The operations behind {@code meshpay site cards --list}. */
@Request.Api("console")
public sealed interface AidRequest {
  /**
   * Previews some lines of a list, or credits them. Each recipient is credited once a period. It
   * takes at most 100 lines.
   *
   * <p>Refusals: {@code SALES_ENDED}.
   */
  @Request.Internal
  record Aid(String period, @Nullable Boolean pay, List<AidLine> lines)
      implements Request<AidResults>, AidRequest {
    public static final int LINES_MAX = 100;

    /** One spelling for each month, because a second spelling would pay it again. */
    public static final Pattern PERIOD =
        Pattern.compile("20[0-9]{2}-(0[1-9]|1[0-2])(-[a-z][a-z0-9]{0,19})?");

    public Aid {
      if (!PERIOD.matcher(period).matches() || lines.size() > LINES_MAX) {
        throw new IllegalArgumentException(
            "expected a period such as 2027-01, and at most " + LINES_MAX + " lines");
      }
    }
  }

  @Request.Internal
  @Request.Query
  record AidPeriods() implements Request<AidHistory>, AidRequest {}

  @Request.Internal
  @Request.Query
  record AidCredits(String period) implements Request<AidCreditList>, AidRequest {}

  /**
   * What a period has paid.
   *
   * @param recovered the unexplained credits from a restore that may belong to it
   */
  record AidCreditList(List<AidCredit> credits, List<RecoveredCredit> recovered) {}

  record RecoveredCredit(@Decimal long units) {}

  /**
   * One recipient's credit.
   *
   * @param serial the card that now stands for the recipient
   */
  record AidCredit(String period, String serial, String name, @Decimal long units) {}

  /**
   * One recipient of a list.
   *
   * @param id empty if only the name identifies the recipient
   */
  record AidLine(String id, String name, @Decimal long units) {}

  record AidResults(List<AidOutcome> lines) {}

  /**
   * The result for one line.
   *
   * @param serial the card that now stands for the recipient
   * @param nonce what reprints that card; empty if it has none
   * @param units the amount of the period's credit, or the line's if there is none
   * @param earlierName the name in the recipient's latest credit, if there is one
   * @param periods those in which the recipient has been credited
   * @param isNewCard whether this is the period of the card's first credit
   * @param isRecovered whether the line's credit is one that a restore has found on the mesh
   */
  record AidOutcome(
      AidStatus status,
      String serial,
      String nonce,
      @Decimal long units,
      @Nullable String earlierName,
      List<String> periods,
      boolean isNewCard,
      boolean isBlocked,
      boolean isRecovered) {}

  /** What the gateway has found or done for one recipient and period. */
  enum AidStatus {
    /** A preview would credit it. */
    DUE,
    CREDITED,
    ALREADY_CREDITED,
    /** The period is credited, but with another amount. */
    OTHER_AMOUNT,
    /** The card is blocked, and has no replacement yet. */
    BLOCKED,
    OVER_CAP,
    /** Another recipient's identity gives the same serial. */
    CARD_TAKEN;

    /** Returns whether the ledger has a credit for this recipient and period. */
    public boolean isBooked() {
      return this == CREDITED || this == ALREADY_CREDITED || this == OTHER_AMOUNT;
    }
  }

  /**
   * The periods that have been paid.
   *
   * @param recovered how many credits a restore has found that no request has explained
   */
  record AidHistory(AidCurrency token, List<AidPeriod> periods, int recovered) {}

  record AidCurrency(String symbol, int decimals) {}

  /**
   * The total of one period.
   *
   * @param unpaid how many of its credits are not on their cards yet
   */
  record AidPeriod(String period, long recipients, @Decimal long units, long unpaid) {}
}

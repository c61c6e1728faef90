package io.meshpay.site.contract;

import io.meshpay.gateway.site.Decimal;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteJson;
import org.jspecify.annotations.Nullable;

/** The console's operations for crew cards, and for the money that nobody has claimed. */
@Request.Api("console")
public sealed interface LeftoverRequest {
  /** Sums up the crew cards. */
  @Request.Query
  record Crew() implements Request<CrewTotals>, LeftoverRequest {}

  /**
   * Adds an amount to each crew card from the number {@code first} to {@code last}.
   *
   * <p>Refusals: {@code CAP_EXCEEDED}, {@code SALES_ENDED}, {@code NOT_FINALIZED}, {@code
   * RESTORE_UNCONFIRMED}.
   */
  @Request.Slow
  record FundCrew(@HexKey String key, int first, int last, @Decimal long units)
      implements Request<CrewChange>, LeftoverRequest {
    /** The sum for all cards stays an amount that the ledger accepts. */
    private static final long UNITS_MAX = CashierRequest.CASH_UNITS_MAX / 10_000;

    public FundCrew {
      SiteJson.requireRange("units", units, 1, UNITS_MAX);
    }
  }

  /**
   * Takes back what is left on these crew cards, and on their replacements. It skips a card whose
   * payments a restore has lost, and is refused if only such cards hold money.
   *
   * <p>Refusals: {@code PAYMENTS_MISSING}, {@code NOT_FINALIZED}, {@code RESTORE_UNCONFIRMED}.
   */
  @Request.Slow
  record EmptyCrew(@HexKey String key, int first, int last)
      implements Request<CrewChange>, LeftoverRequest {}

  /** Counts the money that is still in wallets and on cards. */
  @Request.Query
  @Request.Slow
  record Unclaimed() implements Request<UnclaimedTotals>, LeftoverRequest {}

  /**
   * Sets the total that is booked as income because nobody has claimed it.
   *
   * <p>Refusals: {@code SALES_OPEN}, {@code BEFORE_DEADLINE}, {@code NOT_BALANCED}, {@code
   * CREW_NOT_EMPTY}, {@code AMOUNT_CHANGED}, {@code NOT_FINALIZED}, {@code RESTORE_UNCONFIRMED}.
   *
   * @param units what is in wallets and on cards now, or 0 to undo the booking
   */
  @Request.Slow
  record BookUnclaimed(@HexKey String key, @Decimal long units)
      implements Request<Request.Done>, LeftoverRequest {}

  /**
   * What all crew cards have got and given back.
   *
   * @param last the highest number that has been funded; 0 for none
   */
  record CrewTotals(int last, @Decimal long fundedUnits, @Decimal long takenBackUnits) {}

  /** How many cards a request has changed, and by how much in all. */
  record CrewChange(int cards, @Decimal long units) {}

  /**
   * What is in wallets and on cards, except on crew cards that cannot be emptied, and how much is
   * booked as income.
   *
   * @param obstacle the code with which a booking would be refused, as far as that is known
   */
  record UnclaimedTotals(
      @Decimal long units, @Decimal long bookedUnits, @Nullable String obstacle) {}
}

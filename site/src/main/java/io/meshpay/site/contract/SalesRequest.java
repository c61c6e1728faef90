package io.meshpay.site.contract;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.meshpay.gateway.site.Decimal;
import io.meshpay.gateway.site.Request;
import io.meshpay.protocol.value.PublicKey;
import java.time.LocalDate;
import java.time.format.DateTimeParseException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.EnumNamingStrategies.KebabCaseStrategy;
import tools.jackson.databind.annotation.EnumNaming;

/**
 * The console's reports. A {@code day} is a business day such as {@code 2027-07-17}, or {@code
 * all}.
 */
@Request.Api("console")
public sealed interface SalesRequest {
  String ALL_DAYS = "all";

  /** Without a {@code day}, it reports today. It lists the newest 168 hours. */
  @Request.Query
  record Sales(@Nullable String day) implements Request<SalesReport>, SalesRequest {}

  /**
   * Reports the takings of one stall or of all, by what was sold. It lists the 300 products with
   * the highest takings, by default of all days.
   */
  @Request.Query
  record Products(@Nullable String day, @Nullable String stall)
      implements Request<ProductReport>, SalesRequest {}

  @Request.Query
  record Money() implements Request<MoneyReport>, SalesRequest {}

  @Request.Query
  record Balance(PublicKey address) implements Request<AccountBalance>, SalesRequest {}

  /**
   * Reads one part of a file. A part has about 5,000 rows. By default, the file covers all days.
   *
   * @param language {@code en} (the default) or {@code de}
   * @param cells whether to return typed cells, from which the console builds a workbook
   * @param after the {@code next} of the part before
   */
  @Request.Query
  @Request.Slow
  record Export(
      ExportKind kind,
      @Nullable String day,
      @Nullable String language,
      @Nullable Boolean cells,
      @Decimal @Nullable Long after)
      implements Request<ExportPart>, SalesRequest {
    public Export {
      if (language != null && !List.of("en", "de").contains(language)) {
        throw new IllegalArgumentException("language must be en or de");
      }
    }
  }

  /** Returns the business day that a request selects; null for all, which is the default. */
  static @Nullable LocalDate selectedDay(@Nullable String day) {
    try {
      return day == null || day.equals(ALL_DAYS) ? null : LocalDate.parse(day);
    } catch (DateTimeParseException e) {
      throw new IllegalArgumentException("day must be a date such as 2027-07-17, or \"all\"", e);
    }
  }

  /**
   * The sales of a day.
   *
   * @param days every day, whichever is selected
   * @param hours the newest hours with a sale or a refund
   * @param incompleteStalls the ids of the stalls whose figures may lag
   */
  record SalesReport(
      String day,
      String today,
      String timeZone,
      String dayStart,
      List<DaySales> days,
      SalesFigures total,
      List<StallSales> stalls,
      List<String> incompleteStalls,
      List<HourSales> hours) {}

  record SalesFigures(
      long sales,
      @Decimal long saleUnits,
      long refunds,
      @Decimal long refundUnits,
      @Decimal long netUnits) {}

  record DaySales(String day, @JsonUnwrapped SalesFigures figures) {}

  record StallSales(String id, String name, @JsonUnwrapped SalesFigures figures) {}

  record HourSales(long startMillis, @JsonUnwrapped SalesFigures figures) {}

  record ProductReport(ItemTotals total, List<SoldProduct> products, List<StallItems> stalls) {}

  /**
   * Returned deposits, payments by other means and refunds are negative, so the kinds add up to
   * {@code netUnits}.
   */
  record ItemTotals(
      @Decimal long productUnits,
      @Decimal long keypadUnits,
      @Decimal long unitemisedUnits,
      @Decimal long depositUnits,
      @Decimal long tipUnits,
      @Decimal long returnedUnits,
      @Decimal long otherUnits,
      @Decimal long refundUnits,
      @Decimal long netUnits) {}

  record SoldProduct(String name, @Decimal long priceUnits, long quantity, @Decimal long units) {}

  record StallItems(String id, String name, @JsonUnwrapped ItemTotals items) {}

  /** Whether the figures add up. */
  @EnumNaming(KebabCaseStrategy.class)
  enum MoneyStatus {
    BALANCED,
    CHECKING,
    UNBALANCED,
    UNKNOWN
  }

  /**
   * Who is owed what, against the money that the organiser should hold.
   *
   * @param signedUnits the money in circulation according to a quorum; null without one
   * @param safePayoutsUnits the cash that was paid to stalls from the safe
   * @param stallDepositsUnits the cup deposits that settling will move from the stalls to the fees
   */
  record MoneyReport(
      MoneyStatus status,
      long ageMillis,
      @JsonInclude @Nullable Long quorumAgeMillis,
      @JsonInclude @Decimal @Nullable Long signedUnits,
      @Decimal long differenceUnits,
      @Decimal long safePayoutsUnits,
      @Decimal long stallDepositsUnits,
      @Decimal long donatedUnits,
      Owed owed,
      Funds held,
      List<MoneyReason> reasons) {}

  /** The fees include the cup deposits that the site has kept, and the donations. */
  record Owed(
      @Decimal long visitorsUnits,
      @Decimal long stallsUnits,
      @Decimal long vouchersUnits,
      @Decimal long feesUnits,
      @Decimal long withdrawalsUnits,
      @Decimal long totalUnits) {}

  record Funds(
      @Decimal long totalUnits,
      Flow cash,
      Flow bank,
      Flow terminal,
      Flow vouchers,
      Flow aid,
      Flow other,
      Flow returned) {}

  record Flow(@Decimal long inUnits, @Decimal long outUnits, @Decimal long netUnits) {
    public static Flow of(long inUnits, long outUnits) {
      return new Flow(inUnits, outUnits, inUnits - outUnits);
    }

    /** Adds what has come from another of the organiser's accounts; negative if it went there. */
    public Flow plus(long units) {
      return of(inUnits + Math.max(0, units), outUnits - Math.min(0, units));
    }
  }

  record MoneyReason(
      String code, @Decimal long units, @Nullable String stall, @Nullable String stallName) {}

  /**
   * A balance according to a quorum. An authority counts in 128 bits, and a gateway is below zero.
   *
   * @param pendingUnits the top-ups that are booked but not paid yet
   */
  record AccountBalance(String units, String lockedUnits, @Decimal long pendingUnits) {}

  /** The files that the console exports. */
  @EnumNaming(KebabCaseStrategy.class)
  enum ExportKind {
    SALES,
    TOTALS,
    PRODUCTS,
    TOP_UPS,
    WITHDRAWALS,
    DRAWERS,
    JOURNAL,
    /** The journal as plain text for the accounting program hledger. */
    HLEDGER
  }

  /** A part of a file. {@code next} is null in the last one. */
  record ExportPart(
      String fileName,
      String mediaType,
      String text,
      @Nullable ExportCells cells,
      @JsonInclude @Decimal @Nullable Long next) {}

  /**
   * The rows of a part. An empty string is an empty cell.
   *
   * @param types each column's in this part: {@code text}, {@code number} or {@code date}
   */
  record ExportCells(List<String> titles, List<String> types, List<List<String>> rows) {}
}

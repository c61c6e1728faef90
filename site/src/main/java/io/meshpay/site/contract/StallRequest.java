package io.meshpay.site.contract;

import io.meshpay.gateway.site.Decimal;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteJson;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.EnumNamingStrategies.KebabCaseStrategy;
import tools.jackson.databind.annotation.EnumNaming;

/**
 * The console's operations on stalls, their price lists and tills, and its action log. None needs a
 * quorum. A change whose {@code key} is optional takes effect again if it is repeated without one.
 */
@Request.Api("console")
public sealed interface StallRequest {
  /** The highest price, deposit or limit. The sum of a few cannot overflow. */
  long UNITS_MAX = 999_999_999_999_999_999L;

  @Request.Query
  record Stalls() implements Request<StallList>, StallRequest {}

  /**
   * Adds a stall with its first till.
   *
   * <p>Refusals: {@code NAME_TAKEN}, {@code SALES_ENDED}, {@code TOO_MANY}, {@code KEY_REUSED}.
   */
  record AddStall(
      @HexKey String key,
      String name,
      @Nullable Integer feeBasisPoints,
      @Nullable String payeeName,
      @Nullable String iban,
      @Decimal @Nullable Long refundLimitUnits,
      @Decimal @Nullable Long returnLimitUnits,
      @Nullable String town)
      implements Request<NewTerminal>, StallRequest {
    public AddStall {
      SiteJson.requireRange("refundLimitUnits", refundLimitUnits, 0, UNITS_MAX);
      SiteJson.requireRange("returnLimitUnits", returnLimitUnits, 0, UNITS_MAX);
    }
  }

  /**
   * Changes the settings that are given. An empty {@code iban} means cash. Another payee is only
   * pending until {@link ConfirmPayee}, and naming the current one cancels that.
   *
   * <p>Refusals: {@code UNKNOWN_STALL}, {@code NAME_TAKEN}.
   */
  record EditStall(
      @HexKey @Nullable String key,
      String stallId,
      @Nullable String name,
      @Nullable Integer feeBasisPoints,
      @Nullable String payeeName,
      @Nullable String iban,
      @Decimal @Nullable Long refundLimitUnits,
      @Decimal @Nullable Long returnLimitUnits,
      @Nullable String town)
      implements Request<Stall>, StallRequest {
    public EditStall {
      SiteJson.requireRange("refundLimitUnits", refundLimitUnits, 0, UNITS_MAX);
      SiteJson.requireRange("returnLimitUnits", returnLimitUnits, 0, UNITS_MAX);
    }
  }

  /**
   * Confirms the payee that another login has entered, provided that it still is this one.
   *
   * <p>Refusals: {@code UNKNOWN_STALL}, {@code PAYEE_CHANGED}, {@code SAME_PERSON}.
   */
  record ConfirmPayee(@HexKey @Nullable String key, String stallId, String payeeName, String iban)
      implements Request<Stall>, StallRequest {}

  /**
   * Closes a stall.
   *
   * <p>Refusals: {@code UNKNOWN_STALL}, {@code STALL_CLOSED}.
   */
  record RevokeStall(@HexKey @Nullable String key, String stallId)
      implements Request<Stall>, StallRequest {}

  /**
   * Lists a stall's products.
   *
   * <p>Refusals: {@code UNKNOWN_STALL}.
   */
  @Request.Query
  record PriceList(String stallId) implements Request<Prices>, StallRequest {}

  /**
   * Replaces one product, provided that it still is what the caller has seen.
   *
   * <p>Refusals: {@code UNKNOWN_STALL}, {@code PRODUCT_CHANGED}, {@code PRODUCT_EXISTS}, {@code
   * TOO_MANY}.
   *
   * @param before null to add a product
   * @param after null to remove one
   * @param position where it goes, from 0; null to keep its place, or to add it at the end
   */
  record EditProduct(
      @HexKey @Nullable String key,
      String stallId,
      @Nullable Product before,
      @Nullable Product after,
      @Nullable Integer position)
      implements Request<Prices>, StallRequest {}

  /**
   * Adds a till.
   *
   * <p>Refusals: {@code UNKNOWN_STALL}, {@code STALL_CLOSED}, {@code TOO_MANY}, {@code KEY_REUSED}.
   */
  record AddTerminal(@HexKey String key, String stallId, @Nullable String name)
      implements Request<NewTerminal>, StallRequest {}

  /**
   * Revokes a till's login.
   *
   * <p>Refusals: {@code UNKNOWN_TERMINAL}.
   */
  record RevokeTerminal(@HexKey @Nullable String key, String terminalId)
      implements Request<Stall>, StallRequest {}

  /** Ends sales, or resumes them and returns if {@code ended} is false. */
  record EndSales(@HexKey @Nullable String key, @Nullable Boolean ended)
      implements Request<SalesState>, StallRequest {}

  /** Ends the return of cup deposits, or resumes it if {@code ended} is false. */
  record EndReturns(@HexKey @Nullable String key, @Nullable Boolean ended)
      implements Request<Request.Done>, StallRequest {}

  record ConfirmRestore(@HexKey @Nullable String key)
      implements Request<RestoreState>, StallRequest {}

  /**
   * Reads the action log, newest first. The {@code limit} is at most 500.
   *
   * @param before the {@code id} of an action, the {@code next} of a reply, or an empty string for
   *     the newest
   */
  @Request.Query
  record Actions(@Nullable Object before, @Nullable Integer limit)
      implements Request<ActionPage>, StallRequest {
    private static final int LIMIT_MAX = 500;

    /** The web nodes of 1.0.0 appended a position in a log of their own. */
    private static final Pattern CURSOR = Pattern.compile("([0-9]{0,18})(/[0-9]{1,9})?");

    public Actions {
      SiteJson.requireRange("limit", limit, 1, LIMIT_MAX);
    }

    /** Returns the id above the newest action of the page. */
    public long endId() {
      if (before instanceof Long id && id >= 0) {
        return id;
      }
      Matcher cursor = CURSOR.matcher(before == null ? "" : before.toString());
      if (!cursor.matches()) {
        throw new IllegalArgumentException(
            "before must be the id of an action, or the next of an earlier response");
      }
      return cursor.group(1).isEmpty() ? Long.MAX_VALUE : Long.parseLong(cursor.group(1));
    }
  }

  record StallList(
      String event,
      String token,
      String timeZone,
      boolean salesEnded,
      boolean returnsEnded,
      boolean restoreUnconfirmed,
      List<Stall> stalls) {}

  /** Only an open stall has a published name and working tills. */
  @EnumNaming(KebabCaseStrategy.class)
  enum StallStatus {
    OPEN,
    REMOVED,
    REVOKED,
    RECOVERED
  }

  record Stall(
      String id,
      String address,
      StallStatus status,
      String name,
      int feeBasisPoints,
      String payeeName,
      String iban,
      @Decimal long refundLimitUnits,
      @Decimal long refundRemainingUnits,
      @Decimal long returnLimitUnits,
      @Decimal long returnRemainingUnits,
      String town,
      List<Terminal> terminals,
      @Nullable PendingPayee pendingPayee) {}

  /** A payee that waits for a second person. An empty {@code iban} means cash. */
  record PendingPayee(String payeeName, String iban, String requestedBy) {}

  record Terminal(String id, String name, boolean revoked) {}

  /** The login and PIN are derived from the request's key, and are not stored. */
  record NewTerminal(
      String stallId, String terminalId, String terminalName, String login, String pin) {}

  /**
   * An entry of a price list. In an edit, an absent category or colour stays as it is, and an empty
   * one is removed.
   */
  record Product(
      String name,
      @Decimal long priceUnits,
      @Decimal long depositUnits,
      @Nullable String category,
      @Nullable String colour) {
    public Product(String name, long priceUnits, long depositUnits) {
      this(name, priceUnits, depositUnits, null, null);
    }
  }

  record Prices(int revision, List<Product> products) {}

  record SalesState(boolean salesEnded) {}

  record RestoreState(boolean restoreUnconfirmed) {}

  /**
   * A page of the action log.
   *
   * @param complete always true; the page of 1.0.0 warns without it
   * @param next absent on the last page
   */
  record ActionPage(List<Action> actions, boolean complete, @Nullable String next) {}

  /**
   * Who did what.
   *
   * @param subject the name of the stall, cashier or login that it concerns, or the serial of the
   *     card
   * @param details one value, such as the name of a till. Where the action has {@code settings} or
   *     {@code products}, it repeats them as a text
   * @param card the serial, if it concerns a card
   */
  record Action(
      long id,
      long atMillis,
      String caller,
      String action,
      String stallId,
      String subject,
      @Decimal long units,
      String details,
      @Nullable String card,
      @Nullable SettingsChange settings,
      @Nullable ProductChange products) {}

  record Settings(
      String name,
      int feeBasisPoints,
      String payeeName,
      String iban,
      @Decimal long refundLimitUnits,
      @Decimal long returnLimitUnits,
      String town) {}

  record SettingsChange(Settings before, Settings after) {}

  record ProductChange(List<Product> removed, List<Product> added) {}
}

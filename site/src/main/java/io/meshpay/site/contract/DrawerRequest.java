package io.meshpay.site.contract;

import io.meshpay.gateway.site.Decimal;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.site.contract.CashierRequest.ShiftTotals;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.EnumNamingStrategies.LowerCamelCaseStrategy;
import tools.jackson.databind.annotation.EnumNaming;

/** The console's operations on cashiers and their drawers. */
@Request.Api("console")
public sealed interface DrawerRequest {
  @Request.Query
  record Cashiers() implements Request<CashierList>, DrawerRequest {}

  /**
   * Adds a login under a new or revoked name.
   *
   * <p>Refusals: {@code EXISTS}, {@code TOO_MANY}.
   *
   * @param code the login code, which the web node derives from the key
   */
  record AddCashier(
      @HexKey String key, String name, @Decimal long limitUnits, @HexKey @Nullable String code)
      implements Request<NewCashier>, DrawerRequest {
    public AddCashier {
      DeskNodeRequest.requireName(name);
      SiteJson.requirePositive("limitUnits", limitUnits);
    }
  }

  /**
   * Changes a cashier's limit.
   *
   * <p>Refusals: {@code UNKNOWN_CASHIER}.
   */
  record LimitCashier(@HexKey String key, String name, @Decimal long limitUnits)
      implements Request<ChangedCashier>, DrawerRequest {
    public LimitCashier {
      SiteJson.requirePositive("limitUnits", limitUnits);
    }
  }

  /**
   * Revokes a cashier's login.
   *
   * <p>Refusals: {@code UNKNOWN_CASHIER}.
   */
  record RevokeCashier(@HexKey String key, String name)
      implements Request<ChangedCashier>, DrawerRequest {}

  @Request.Query
  record Drawers() implements Request<DrawerList>, DrawerRequest {}

  /**
   * Records cash that moves between the safe and a drawer.
   *
   * <p>Refusals: {@code UNKNOWN_CASHIER}, {@code UNKNOWN_SHIFT}, {@code EXCEEDS_DRAWER}.
   *
   * @param shift a closed shift in which it has moved; by default the open one
   */
  record MoveCash(
      @HexKey String key,
      String cashier,
      CashDirection direction,
      @Decimal long units,
      @Decimal @Nullable Long shift)
      implements Request<ShiftTotals>, DrawerRequest {
    public MoveCash {
      SiteJson.requireRange("units", units, 1, CashierRequest.CASH_UNITS_MAX);
      SiteJson.requireRange("shift", shift, 1, Integer.MAX_VALUE);
    }
  }

  /**
   * It names its shift, because the cashier may close that at the same moment.
   *
   * <p>Refusals: {@code UNKNOWN_CASHIER}, {@code UNKNOWN_SHIFT}.
   */
  record CountDrawer(
      @HexKey String key,
      String cashier,
      @Decimal long shift,
      @Decimal long countedUnits,
      @Decimal @Nullable Long terminalUnits,
      @Decimal @Nullable Long terminalRefundUnits)
      implements Request<ShiftTotals>, DrawerRequest {
    public CountDrawer {
      SiteJson.requireRange("shift", shift, 1, Integer.MAX_VALUE);
      SiteJson.requireRange("countedUnits", countedUnits, 0, CashierRequest.CASH_UNITS_MAX);
      SiteJson.requireRange("terminalUnits", terminalUnits, 0, CashierRequest.CASH_UNITS_MAX);
      SiteJson.requireRange(
          "terminalRefundUnits", terminalRefundUnits, 0, CashierRequest.CASH_UNITS_MAX);
    }
  }

  /** Books the top-ups, cash-outs and crew fundings that a restored ledger lacks. */
  @Request.Slow
  record ReplayDesk() implements Request<DeskReplay>, DrawerRequest {}

  @EnumNaming(LowerCamelCaseStrategy.class)
  enum CashDirection {
    FLOAT,
    FROM_SAFE,
    TO_SAFE
  }

  record CashierList(List<CashierLimit> cashiers) {}

  record CashierLimit(
      String name, @Decimal long limitUnits, @Decimal long remainingUnits, boolean revoked) {}

  record NewCashier(String name, String code) {}

  record ChangedCashier(String name) {}

  /**
   * Where the cash from visitors should be.
   *
   * @param inSafeUnits what the drawers have added to the safe
   * @param leftInSafeUnits the same, less the payouts from the safe and what has gone to the bank
   */
  record DrawerList(
      List<Drawer> drawers,
      @Decimal long takenUnits,
      @Decimal long inDrawersUnits,
      @Decimal long inSafeUnits,
      @Decimal long leftInSafeUnits,
      @Decimal long differenceUnits) {}

  /** A cashier's open shift and newest closed ones. The difference covers all of them. */
  record Drawer(
      String cashier,
      boolean revoked,
      @Decimal long differenceUnits,
      ShiftTotals open,
      List<ShiftTotals> closed) {}

  /**
   * The result of a replay.
   *
   * @param problems what the operator must settle by hand
   */
  record DeskReplay(int topUps, int cashOuts, List<String> problems) {}
}

package io.meshpay.site.contract;

import io.meshpay.gateway.site.Decimal;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.protocol.text.SavedText;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.EnumNamingStrategies.LowerCamelCaseStrategy;
import tools.jackson.databind.annotation.EnumNaming;

/** The console's operations that count the safe, and write off what will never clear. */
@Request.Api("console")
public sealed interface HoldingRequest {
  /**
   * Records the cash in the safe, which the final report then compares with the ledger.
   *
   * <p>Refusals: {@code NOT_FINALIZED}, {@code RESTORE_UNCONFIRMED}.
   *
   * @param ownUnits what the organiser has put in from elsewhere, such as the floats
   */
  record CountSafe(@HexKey String key, @Decimal long units, @Decimal long ownUnits)
      implements Request<Request.Done>, HoldingRequest {
    public CountSafe {
      SiteJson.requireRange("units", units, 0, CashierRequest.CASH_UNITS_MAX);
      SiteJson.requireRange("ownUnits", ownUnits, 0, CashierRequest.CASH_UNITS_MAX);
    }
  }

  /** Lists what can be written off, and what has been. */
  @Request.Query
  record WriteOffs() implements Request<WriteOffList>, HoldingRequest {}

  /**
   * Writes off a part or all of what is open on a holding.
   *
   * <p>Refusals: {@code AMOUNT_CHANGED}, {@code NOT_FINALIZED}, {@code RESTORE_UNCONFIRMED}.
   *
   * @param surplus true if the open amount is negative
   */
  record WriteOff(
      @HexKey String key,
      Holding holding,
      @Decimal long units,
      @Nullable Boolean surplus,
      String reason)
      implements Request<Request.Done>, HoldingRequest {
    private static final int REASON_CHARACTERS_MAX = 200;

    public WriteOff {
      SiteJson.requirePositive("units", units);
      reason = SavedText.visible(reason.strip());
      SiteJson.requireRange("the length of reason", reason.length(), 1, REASON_CHARACTERS_MAX);
    }
  }

  /**
   * Reverses a write-off, which its key names.
   *
   * <p>Refusals: {@code UNKNOWN_WRITE_OFF}, {@code RESTORE_UNCONFIRMED}.
   */
  record UndoWriteOff(@HexKey String key, @HexKey String writeOff)
      implements Request<Request.Done>, HoldingRequest {}

  @EnumNaming(LowerCamelCaseStrategy.class)
  enum Holding {
    SAFE,
    TERMINAL,
    OVERPAID
  }

  /** The {@code made} write-offs are those in force, oldest first. */
  record WriteOffList(List<OpenAmount> open, List<MadeWriteOff> made) {}

  /** What the ledger expects of a holding, and nobody has found. A surplus is negative. */
  record OpenAmount(Holding holding, @Decimal long units) {}

  record MadeWriteOff(
      String writeOff,
      Holding holding,
      @Decimal long units,
      String reason,
      String caller,
      long atMillis) {}
}

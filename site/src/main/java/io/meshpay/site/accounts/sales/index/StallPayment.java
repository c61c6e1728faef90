package io.meshpay.site.accounts.sales.index;

import io.meshpay.protocol.order.TransferOrder;
import java.time.LocalDate;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A payment to or from a custodial stall, as the sales index records it.
 *
 * @param stall the stall's id
 * @param id the order's digest in hex; {@code voided:NUMBER} for a voided payout, and {@code
 *     offset:SALE} for an offset
 * @param units the amount that it moved. This is below the order's amount only if a thaw has paid
 *     it together with a duplicate.
 * @param number the payer's sequence number
 * @param transfer the signed order; null for a payout
 */
public record StallPayment(
    String stall,
    String id,
    Kind kind,
    long units,
    long number,
    @Nullable TransferOrder transfer,
    Dated dated) {
  /** Returns the entry for a sale that returned deposits have paid exactly. */
  public static StallPayment offset(String stall, UUID saleId, Dated dated) {
    return new StallPayment(stall, offsetId(saleId), Kind.OFFSET, 0, 0, null, dated);
  }

  static String offsetId(UUID saleId) {
    return "offset:" + saleId;
  }

  /** What a payment means for the stall. The ledger stores these names. */
  public enum Kind {
    /** Any payment to the stall but an advance. */
    SALE(1),
    /** A transfer to any account but the fee account, unless it pays out deposits. */
    REFUND(-1),
    /** A transfer with a {@code CupDepositId}. The totals count it as a refund. */
    DEPOSIT_RETURN(-1),
    /** Deposits that go from the stall to the site. */
    DEPOSIT_HANDOVER(-1),
    /** A credit from the site, for the deposits that the stall pays back. */
    DEPOSIT_ADVANCE(1),
    /** A sale that returned deposits have paid exactly. No money moves. */
    OFFSET(0),
    FEE(-1),
    /** A withdrawal. */
    PAYOUT(-1),
    /** The return of a withdrawal that the gateway has voided. */
    VOIDED_PAYOUT(1),
    /** A transfer to the stall itself, which only uses up a sequence number. */
    PLACEHOLDER(0),
    /** An order that a thaw has paid as part of another. Its row keeps it from being counted. */
    DUPLICATE(0);

    private final int sign;

    Kind(int sign) {
      this.sign = sign;
    }

    /** Returns the direction in which it changes the stall's balance. */
    public int sign() {
      return sign;
    }
  }

  /**
   * The permanent date of a payment.
   *
   * @param day the business day
   * @param hourMillis the start of the local hour
   */
  public record Dated(long atMillis, LocalDate day, long hourMillis) {}
}

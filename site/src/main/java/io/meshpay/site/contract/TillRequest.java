package io.meshpay.site.contract;

import io.meshpay.client.request.RefundId;
import io.meshpay.gateway.site.Decimal;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.site.contract.WithdrawalRequest.Progress;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.EnumNamingStrategies.KebabCaseStrategy;
import tools.jackson.databind.annotation.EnumNaming;

/**
 * The operations of tills, whose caller is a till's login code. A request with an {@code attempt}
 * that has been refused is refused again, so a late copy of it cannot pay.
 */
@Request.Api("till")
public sealed interface TillRequest {
  /** Describes the till and its stall. */
  @Request.Query
  record Login() implements Request<Session>, TillRequest {}

  /**
   * Says that the till has no basket left to send.
   *
   * @param restore the session's {@code reportDue}, once the till has repeated its baskets and its
   *     refunds by item
   * @param salesEnd the session's {@code salesEnd}
   */
  record Reported(@Nullable String restore, @Nullable String salesEnd)
      implements Request<Request.Done>, TillRequest {}

  /** Needs no login. */
  @Request.Query
  @Request.Internal
  record StallNames() implements Request<StallDirectory>, TillRequest {}

  /**
   * Refunds a payment. The payment and the refund's number are the idempotency key. The number is
   * from 1 to 255.
   *
   * <p>Refusals: {@code WRONG_PIN}, {@code PIN_LOCKED}, {@code UNKNOWN_PAYMENT}, {@code
   * MORE_THAN_PAID}, {@code OTHER_REFUND}, {@code NOT_IN_SALE}, {@code NOT_FINALIZED}, {@code
   * REFUND_LIMIT}, {@code INSUFFICIENT_BALANCE}, {@code RESTORE_UNCONFIRMED}.
   *
   * @param orderId of the payment, because an unfreeze pays several orders with one sequence number
   * @param pin may be empty in a repeat, which then only reports the lines that a restore has lost
   * @param lines the products that come back with their deposits, which must add up to {@code
   *     units}
   */
  record Refund(
      PublicKey payer,
      @Decimal long sequenceNumber,
      @Nullable UUID orderId,
      @Decimal long units,
      int number,
      String pin,
      @HexKey @Nullable String attempt,
      @Nullable List<Line> lines)
      implements Request<Refunded>, TillRequest {
    public Refund {
      SiteJson.requirePositive("units", units);
      SiteJson.requireRange("number", number, 1, RefundId.NUMBER_MAX);
    }
  }

  /** Lists the products that a refund of the payment with this id and amount can still name. */
  @Request.Query
  record RefundableItems(UUID orderId, @Decimal long units)
      implements Request<RefundableLines>, TillRequest {}

  /**
   * Itemises a sale.
   *
   * <p>Refusals: {@code UNKNOWN_PRODUCT}, {@code UNKNOWN_DEPOSIT}.
   *
   * @param otherUnits the part of it that the customer has paid by other means
   */
  record Basket(
      UUID orderId,
      List<Line> lines,
      List<ReturnedDeposit> returns,
      @Decimal long keypadUnits,
      @Decimal long tipUnits,
      @Decimal @Nullable Long otherUnits)
      implements Request<Request.Done>, TillRequest {}

  /**
   * Pays out a basket whose returned deposits exceed its price, to an address or a card. Without a
   * basket, it asks for the outcome, and a sale that is not paid then never will be.
   *
   * <p>Refusals: {@code RETURNS_ENDED}, {@code UNKNOWN_PRODUCT}, {@code UNKNOWN_DEPOSIT}, {@code
   * NOT_A_VISITOR}, {@code CARD_MISREAD}, {@code UNKNOWN_CARD}, {@code CARD_BLOCKED}, {@code
   * OTHER_RETURN}, {@code NOT_PAID}, {@code REFUND_LIMIT}, {@code INSUFFICIENT_BALANCE}, {@code
   * RESTORE_UNCONFIRMED}.
   *
   * @param pin ignored; the tills of 1.0.0 send it
   */
  record Return(
      UUID orderId,
      @Nullable List<Line> lines,
      @Nullable List<ReturnedDeposit> returns,
      @Decimal @Nullable Long keypadUnits,
      @Decimal @Nullable Long tipUnits,
      @Nullable String pin,
      @Nullable PublicKey address,
      @Nullable String card,
      @HexKey @Nullable String attempt)
      implements Request<Returned>, TillRequest {
    /** Returns null if the request only asks for the outcome. */
    public @Nullable Basket basket() {
      if (lines != null && returns != null && keypadUnits != null && tipUnits != null) {
        return new Basket(orderId, lines, returns, keypadUnits, tipUnits, null);
      }
      if (Stream.of(lines, returns, keypadUnits, tipUnits, pin, address, card)
          .anyMatch(Objects::nonNull)) {
        throw new IllegalArgumentException("lines, returns, keypadUnits and tipUnits are required");
      }
      return null;
    }
  }

  /**
   * Marks a product as sold out at all tills of the stall, or puts it back on sale.
   *
   * <p>Refusals: {@code UNKNOWN_PRODUCT}, {@code TOO_MANY}.
   */
  record SoldOut(String name, boolean soldOut) implements Request<Request.Done>, TillRequest {}

  @Request.Query
  record Card(String card) implements Request<CardDetails>, TillRequest {}

  /**
   * Pays a sale. Its id is the idempotency key. A repeat of a paid sale succeeds even if the card
   * has been blocked since, and another card gets {@code SALE_PAID}.
   *
   * <p>Refusals: {@code SALE_LIMIT}, {@code DAY_LIMIT}, {@code INSUFFICIENT_BALANCE}, {@code
   * SALES_ENDED}, {@code SALE_PAID}, {@code SALE_REUSED}, {@code ATTEMPT_ENDED}, {@code CREW_TIP}.
   *
   * @param tipUnits the sale's tip, because its basket may arrive later. A crew card pays no sale
   *     with a tip.
   */
  record CardPay(
      String card,
      UUID orderId,
      @Decimal long units,
      @Decimal @Nullable Long tipUnits,
      @Nullable String pin,
      @HexKey @Nullable String attempt)
      implements Request<CardOutcome>, TillRequest {
    public CardPay {
      SiteJson.requirePositive("units", units);
    }
  }

  /**
   * Asks whether a card has paid a sale. If none has, the attempt can no longer pay it. It never
   * starts a payment.
   *
   * @param serial the card that was shown, which a restored ledger may not know
   */
  record CardSale(UUID orderId, @Nullable String serial, @HexKey @Nullable String attempt)
      implements Request<CardOutcome>, TillRequest {}

  /** Needs no login. Lists the newest 50 payments. */
  @Request.Query
  @Request.Internal
  record CardHistory(String card) implements Request<CardStatement>, TillRequest {}

  record Line(String name, @Decimal long priceUnits, @Decimal long depositUnits, int quantity) {}

  /** Empty if the payment can be refunded only by amount. */
  record RefundableLines(List<Line> lines) {}

  record ReturnedDeposit(@Decimal long depositUnits, int quantity) {}

  /**
   * What a till learns at its login.
   *
   * @param readKey can only read the stall's account; in hexadecimal
   * @param deposits those that the till may take back; none once returns have ended
   * @param restores how many restores of the ledger are confirmed. After another one, the till
   *     reports its baskets again
   * @param reportDue names a restore for which the gateway awaits {@code till/reported}
   * @param salesEnd names an end of sales for which it does
   * @param soldOut the names of the products that a seller has marked
   */
  record Session(
      Terminal terminal,
      OwnStall stall,
      SignedPriceList priceList,
      String readKey,
      String token,
      @Decimal long refundRemainingUnits,
      boolean salesEnded,
      List<String> soldOut,
      List<Deposit> deposits,
      @Decimal long returnRemainingUnits,
      int restores,
      @Nullable String reportDue,
      @Nullable String salesEnd,
      Accounting accounting) {}

  /**
   * What a till needs to total its takings as the console does.
   *
   * @param dayStart the local time at which a business day starts, such as 06:00
   * @param feeAccount receives the deposits that the stall hands over
   * @param terminals all tills of the stall, including revoked ones
   */
  record Accounting(
      String timeZone, String dayStart, PublicKey feeAccount, List<Terminal> terminals) {}

  record Deposit(@Decimal long units) {}

  record Terminal(String id, String name) {}

  record OwnStall(String id, PublicKey address, String name, int gateway, String signature) {}

  /** A stall's entry in {@code stalls.json}. */
  record SignedName(PublicKey address, String name, int gateway, String signature) {}

  record SignedPriceList(
      int revision, List<StallRequest.Product> products, int gateway, String signature) {}

  /**
   * The signed names of the stalls.
   *
   * @param withdrawn the addresses of the stalls that are not open
   * @param cashOnly true if the organiser has no bank account, and otherwise absent
   * @param needsTown true if its bank wants the town of each recipient, and otherwise absent
   * @param refunds absent if the site file has none
   * @param donations true if the gateway books donations, and otherwise absent
   */
  record StallDirectory(
      List<SignedName> stalls,
      List<String> withdrawn,
      boolean salesEnded,
      @Nullable Boolean cashOnly,
      @Nullable Boolean needsTown,
      @Nullable RefundTerms refunds,
      @Nullable Boolean donations) {}

  /**
   * What visitors are told about the money that they have left. What is not given is empty.
   *
   * @param deadline a date such as 2027-08-31
   * @param terms the address of a web page
   */
  record RefundTerms(String contact, String deadline, String terms) {
    public static final RefundTerms NONE = new RefundTerms("", "", "");
  }

  record Refunded(@Decimal long units, boolean repeated, @Decimal long refundRemainingUnits) {}

  record Returned(
      @Decimal long units,
      PublicKey address,
      UUID paymentOrderId,
      boolean repeated,
      @Decimal long refundRemainingUnits) {}

  @EnumNaming(KebabCaseStrategy.class)
  enum CardState {
    ACTIVE,
    BLOCKED,
    REPLACED
  }

  /**
   * What a till may know about a card.
   *
   * @param addresses of the card, and of those that it has replaced
   */
  record CardDetails(
      String serial,
      CardState state,
      boolean hasPin,
      @Decimal long balanceUnits,
      @Decimal long saleLimitUnits,
      @Decimal long dayLimitUnits,
      List<PublicKey> addresses) {}

  @EnumNaming(KebabCaseStrategy.class)
  enum SaleStatus {
    PAID,
    NONE
  }

  /**
   * A paid sale has all fields, and any other only its status.
   *
   * @param certificate in hexadecimal
   */
  record CardOutcome(
      SaleStatus status,
      @Nullable String certificate,
      @Nullable String serial,
      @Decimal @Nullable Long balanceUnits,
      @Nullable Boolean repeated) {}

  record CardStatement(
      String serial,
      CardState state,
      boolean hasPin,
      @Decimal long balanceUnits,
      String token,
      List<CardEntry> payments) {}

  @EnumNaming(KebabCaseStrategy.class)
  enum CardEntryKind {
    TOP_UP,
    CASH_OUT,
    PAYMENT,
    REFUND,
    SENT,
    RECEIVED
  }

  /**
   * A payment to or from a card. Only a withdrawal has the last three fields.
   *
   * @param kept true for a donation or a crew card's leftover, and otherwise absent
   */
  record CardEntry(
      @Decimal long units,
      long atMillis,
      CardEntryKind kind,
      @Nullable String stall,
      @Nullable Boolean byBank,
      @Nullable Progress withdrawal,
      @Nullable Boolean kept) {}
}

package io.meshpay.site.contract;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.meshpay.gateway.site.Decimal;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteJson;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.value.PublicKey;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The operations of the cash desk. The caller is a cashier's login code, and amounts are in that
 * cashier's currency.
 *
 * <p>Refusals: {@code LIMIT_EXCEEDED}, {@code CAP_EXCEEDED}, {@code SALES_ENDED}, {@code
 * NOT_CORRECTABLE}, {@code CREDIT_REJECTED}, {@code NOT_PAYABLE}, {@code PAYOUTS_PAUSED} and {@code
 * KEY_REUSED}. Cards add {@code HOLDER_UNPROVEN}, {@code OTHER_CURRENCY}, {@code CARD_REFUSED} and
 * those of {@code docs/reference/site-api.md#card-operations}.
 */
@Request.Api("cashier")
public sealed interface CashierRequest {
  /** No drawer holds more, and thousands of such amounts still have a sum. */
  long CASH_UNITS_MAX = 1_000_000_000_000_000L;

  @Request.Query
  record Login() implements Request<CashierSession>, CashierRequest {}

  /** Describes the open shift, and what remains of the cashier's limit. */
  @Request.Query
  record Shift() implements Request<Standing>, CashierRequest {}

  /**
   * Describes a visitor's account.
   *
   * @param secret a pickup secret; empty before a top-up
   */
  @Request.Query
  record Visitor(
      PublicKey address, String secret, @Nullable String serial, @Nullable TopUpPolicy policy)
      implements Request<VisitorFacts>, CashierRequest {
    public Visitor {
      requireAccount(address);
    }
  }

  /**
   * With a card's {@code serial}, it includes the top-ups of the cards that this one has replaced.
   * It lists the newest 20.
   */
  @Request.Query
  record TopUps(PublicKey address, @Nullable String serial)
      implements Request<PastTopUps>, CashierRequest {
    public TopUps {
      requireAccount(address);
    }
  }

  /**
   * Books money that a visitor has paid in. The gateway waits up to 2 s for the credit to arrive;
   * repeat the request to ask again.
   *
   * @param card the scanned code, which the first top-up of a card registers
   * @param onTerminal true if they have paid by bank card, on the organiser's own terminal
   */
  record TopUp(
      @HexKey String key,
      PublicKey address,
      @Decimal long units,
      @Nullable String serial,
      @Nullable String card,
      @Nullable TopUpPolicy policy,
      @Nullable Boolean onTerminal)
      implements Request<Completed>, CashierRequest {
    public TopUp {
      requireMoney(address, units, serial);
    }
  }

  /**
   * Grants the payment of a withdrawal from the drawer. With a {@code serial}, that card makes the
   * withdrawal first.
   *
   * @param secret may be empty in a repeat
   * @param onTerminal true to refund it on the card terminal instead, which is possible up to what
   *     the account has topped up there; more is refused with {@code NOT_REFUNDABLE}
   */
  record CashOut(
      @HexKey String key,
      PublicKey address,
      @Decimal long units,
      @Decimal long sequenceNumber,
      String secret,
      @Nullable String card,
      @Nullable String serial,
      @Nullable String recipient,
      @Nullable String pin,
      @Nullable String stubCode,
      @Nullable Boolean onTerminal)
      implements Request<Completed>, CashierRequest, Shown {
    public CashOut {
      requireMoney(address, units, serial);
    }
  }

  /**
   * Takes back a mistyped top-up, or a part of it, as the payout of a withdrawal that names it.
   *
   * @param topUp its key
   */
  record Correct(
      @HexKey String key,
      @HexKey String topUp,
      PublicKey address,
      @Decimal long units,
      @Decimal long sequenceNumber,
      @Nullable String card,
      @Nullable String serial,
      @Nullable String recipient,
      @Nullable String pin,
      @Nullable String stubCode)
      implements Request<Completed>, CashierRequest, Shown {
    public Correct {
      requireMoney(address, units, serial);
    }
  }

  /**
   * Puts a cash-out or correction back on its account, because the card terminal has declined the
   * refund. Its entry is a top-up by bank card, which neither the end of sales nor the balance cap
   * refuses. Only the refund's cashier can reverse it, once, in the same shift, and after an
   * upgrade is finalized; otherwise the refusal is {@code NOT_REVERSIBLE}.
   *
   * @param refund its key; the following fields must equal its own
   */
  record ReverseRefund(
      @HexKey String key,
      @HexKey String refund,
      PublicKey address,
      @Decimal long units,
      @Decimal long sequenceNumber,
      @Nullable String serial)
      implements Request<Completed>, CashierRequest {
    public ReverseRefund {
      requireMoney(address, units, serial);
    }
  }

  /**
   * Describes a card. A wrong PIN or stub code counts as a guess. One of {@code card}, {@code
   * serial} and {@code recipient} names the card.
   */
  record Card(
      @Nullable String card,
      @Nullable String serial,
      @Nullable String recipient,
      @Nullable String pin,
      @Nullable String stubCode)
      implements Request<CardFacts>, CashierRequest, Shown {}

  /**
   * Changes a card without moving cash. The kind is {@code CARD_BLOCK}, {@code CARD_UNBLOCK},
   * {@code CARD_PIN} with {@code newPin}, {@code CARD_REPLACE} with {@code newCard}, or {@code
   * CARD_MOVE} with {@code address}.
   *
   * @param newPin empty to remove the PIN
   * @param address the wallet that the card's money moves to
   */
  record ChangeCard(
      @HexKey String key,
      EntryKind kind,
      @Nullable String card,
      String serial,
      @Nullable String recipient,
      @Nullable String pin,
      @Nullable String stubCode,
      @Nullable String newPin,
      @Nullable String newCard,
      @Nullable PublicKey address)
      implements Request<Completed>, CashierRequest, Shown {
    public ChangeCard {
      requireSerial(serial);
      Object argument =
          switch (kind) {
            case CARD_PIN -> newPin;
            case CARD_REPLACE -> newCard;
            case CARD_MOVE -> address;
            case CARD_BLOCK, CARD_UNBLOCK -> serial;
            default ->
                throw new IllegalArgumentException(
                    "invalid kind: expected a change of a card, such as CARD_BLOCK");
          };
      if (argument == null) {
        throw new IllegalArgumentException("this kind needs its newPin, newCard or address");
      }
      if (kind == EntryKind.CARD_MOVE) {
        requireAccount(Objects.requireNonNull(address));
      }
    }
  }

  /**
   * Closes the open shift.
   *
   * @param terminalUnits the total that the card terminal reports for it
   * @param terminalRefundUnits its refunds, unless that total is already net of them
   */
  record CloseShift(
      @HexKey String key,
      @Decimal @Nullable Long countedUnits,
      @Decimal @Nullable Long terminalUnits,
      @Decimal @Nullable Long terminalRefundUnits)
      implements Request<Completed>, CashierRequest {
    public CloseShift {
      SiteJson.requireRange("countedUnits", countedUnits, 0, CASH_UNITS_MAX);
      SiteJson.requireRange("terminalUnits", terminalUnits, 0, CASH_UNITS_MAX);
      SiteJson.requireRange("terminalRefundUnits", terminalRefundUnits, 0, CASH_UNITS_MAX);
    }
  }

  /** What a visitor has shown to name a card, and to prove that it is theirs. */
  interface Shown {
    @Nullable String card();

    @Nullable String serial();

    @Nullable String recipient();

    @Nullable String pin();

    @Nullable String stubCode();
  }

  private static void requireMoney(PublicKey address, long units, @Nullable String serial) {
    requireAccount(address);
    SiteJson.requirePositive("units", units);
    if (serial != null && !serial.isEmpty()) {
      requireSerial(serial);
    }
  }

  private static void requireAccount(PublicKey address) {
    if (!AccountKeys.isAcceptable(address)) {
      throw new IllegalArgumentException("invalid address: its key is not valid for an account");
    }
  }

  private static void requireSerial(String serial) {
    if (!serial.matches("[0-9]{12}|8000[0-9]{4}")) {
      throw new IllegalArgumentException(
          "invalid serial: expected 12 digits, or 8 for a crew card");
    }
  }

  /**
   * The settings of a web node's desk, as decimal numbers. The node adds them to a request, and
   * drops any that a page has sent.
   */
  record TopUpPolicy(@Nullable String balanceCap, @Nullable String largeTopUp) {}

  record CashierSession(String cashier, String token) {}

  /** What was done at the desk. The ledger stores these names. */
  enum EntryKind {
    TOP_UP,
    CASH_OUT,
    CORRECTION,
    FLOAT,
    FROM_SAFE,
    TO_SAFE,
    CLOSE_SHIFT,
    /** An organiser's count, which closes an open shift or replaces the count of a closed one. */
    COUNT,
    ADD_CASHIER,
    LIMIT_CASHIER,
    REVOKE_CASHIER,
    /** A login from a web node's files. */
    IMPORT_CASHIER,
    CARD_PIN,
    CARD_BLOCK,
    CARD_UNBLOCK,
    CARD_REPLACE,
    CARD_MOVE
  }

  /** Only the journals of version 1.0 have entries that are not done. */
  enum EntryState {
    STARTED,
    DONE,
    REFUSED
  }

  /**
   * Something that a cashier did, or that an organiser did to a cashier or a drawer.
   *
   * @param address the visitor's account; otherwise empty
   * @param units the cash that moved, or a cashier's limit; otherwise 0
   * @param sequenceNumber that of a withdrawal, or the shift that an organiser has named; otherwise
   *     0
   * @param topUp the key of the top-up that a correction reduces, or of the declined refund that a
   *     top-up reverses
   * @param onTerminal true if the money has moved on the card terminal, and otherwise absent
   * @param terminalUnits the card terminal's total, if a closing or a count has one
   */
  record DeskEntry(
      EntryKind kind,
      String key,
      String cashier,
      String address,
      String token,
      @Decimal long units,
      @Decimal long sequenceNumber,
      EntryState state,
      @Decimal long atMillis,
      @Nullable String topUp,
      @Nullable String organiser,
      @Nullable String serial,
      @Decimal @Nullable Long countedUnits,
      @Nullable Boolean onTerminal,
      @Decimal @Nullable Long terminalUnits) {
    /** The key of a top-up's entry. */
    public record TopUpKey(String text) {}

    /** The key of a cash-out or a correction on the card terminal. */
    public record RefundKey(String text) {}

    public @Nullable TopUpKey correctedTopUp() {
      return kind == EntryKind.CORRECTION && topUp != null ? new TopUpKey(topUp) : null;
    }

    public @Nullable RefundKey reversedRefund() {
      return kind == EntryKind.TOP_UP && topUp != null ? new RefundKey(topUp) : null;
    }
  }

  /**
   * The reply to a change.
   *
   * @param repeat whether an earlier request had made it
   * @param arrived whether a top-up has reached its account
   * @param totals of a shift that was closed
   */
  record Completed(
      @JsonUnwrapped DeskEntry entry,
      boolean repeat,
      @Nullable Boolean arrived,
      @Nullable ShiftTotals totals) {}

  /**
   * A drawer in one shift.
   *
   * @param unresolved always 0
   * @param terminal the top-ups by bank card, which no other field includes; absent without any
   */
  record ShiftTotals(
      @Decimal long shift,
      @Decimal long floatUnits,
      @Decimal long fromSafeUnits,
      @Decimal long toSafeUnits,
      long topUps,
      @Decimal long topUpUnits,
      long corrections,
      @Decimal long correctionUnits,
      long cashOuts,
      @Decimal long cashOutUnits,
      @Decimal long expectedUnits,
      int unresolved,
      @Decimal @Nullable Long closedMillis,
      @Decimal @Nullable Long countedUnits,
      @Decimal @Nullable Long differenceUnits,
      @Nullable String countedBy,
      @Nullable TerminalTotals terminal) {
    /** Returns the cash from visitors, less what went back to them. */
    public long takenUnits() {
      return topUpUnits - correctionUnits - cashOutUnits;
    }
  }

  /**
   * The card terminal in one shift.
   *
   * @param expectedUnits the top-ups less their corrections and the refunds
   * @param countedUnits the total that the terminal has reported, if somebody has entered it
   * @param refundUnits the withdrawals that were refunded on it; absent without any
   */
  record TerminalTotals(
      long topUps,
      @Decimal long expectedUnits,
      @Decimal @Nullable Long countedUnits,
      @Decimal @Nullable Long differenceUnits,
      @Decimal @Nullable Long refundUnits) {}

  /**
   * A cashier's open shift. The pages of version 1.0 need {@code unjournaledUnits} and {@code
   * unresolved}, which are always zero and empty.
   *
   * @param notArrived top-ups that have not reached their accounts yet
   */
  record Standing(
      @Decimal long remainingUnits,
      @Decimal long unjournaledUnits,
      ShiftTotals totals,
      List<DeskEntry> unresolved,
      List<DeskEntry> notArrived,
      List<DeskEntry> recent) {}

  /**
   * A visitor's account. With a pickup secret, it has only the first two fields and {@code
   * payable}.
   *
   * @param largeUnits the smallest top-up about which the page asks again
   * @param roomUnits what the account can take below the balance cap, if there is one
   * @param hasTerminal true if the desk takes bank cards, and otherwise absent
   */
  record VisitorFacts(
      @Decimal long remainingUnits,
      List<CashWithdrawal> withdrawals,
      @Nullable Boolean salesEnded,
      @Decimal @Nullable Long largeUnits,
      @Decimal @Nullable Long roomUnits,
      @Nullable List<PastTopUp> topUps,
      @Nullable Boolean hasTerminal,
      @Nullable Payable payable) {}

  /**
   * How much the cashier can pay to an account.
   *
   * @param drawerUnits what the drawer should hold. More is not refused, because a float may be
   *     unrecorded
   * @param terminalUnits what can be refunded on the card terminal
   */
  record Payable(@Decimal long drawerUnits, @Decimal long terminalUnits) {}

  /** A paid withdrawal has {@code paidAtMillis}, and {@code paidBy} if a cashier paid it. */
  record CashWithdrawal(
      @Decimal long sequenceNumber,
      @Decimal long units,
      String status,
      @Nullable String paidBy,
      @Decimal @Nullable Long paidAtMillis) {}

  /** Newest first. */
  record PastTopUps(List<PastTopUp> topUps) {}

  /**
   * An earlier top-up of a visitor, by any cashier.
   *
   * @param correctedUnits what has gone back, by corrections or by refunds on the card terminal
   * @param confirmed the withdrawal with which the visitor has confirmed a correction that is not
   *     recorded yet
   */
  record PastTopUp(
      @JsonUnwrapped DeskEntry entry,
      @Decimal long ageMillis,
      @Decimal long correctedUnits,
      String correctionRecipient,
      @Nullable CashWithdrawal confirmed) {}

  /**
   * A card at the desk.
   *
   * @param withdrawals interrupted cash-outs, which no cashier has paid
   */
  record CardFacts(
      @JsonUnwrapped DeskCardRequest.DeskCard card,
      List<CashWithdrawal> withdrawals,
      Payable payable) {}
}

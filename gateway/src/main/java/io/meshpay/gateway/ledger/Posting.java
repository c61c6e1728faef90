package io.meshpay.gateway.ledger;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * An entry of the {@link Journal}, which debits one account and credits another by the same amount.
 *
 * @param channel null unless money enters or leaves, or goes to the bank
 * @param units negative if it reverses an earlier posting
 */
public record Posting(
    Kind kind,
    @Nullable Channel channel,
    String debit,
    String credit,
    String token,
    long units,
    long atMillis) {
  /** Money that has come in, and is not on the mesh yet. */
  public static final String TOP_UPS_DUE = "liabilities:top-ups-due";

  /** The money on the mesh, except in the fee account. */
  public static final String CIRCULATION = "liabilities:circulation";

  /** Money that has left the mesh, and has not reached its recipient yet. */
  public static final String PAYOUTS_DUE = "liabilities:payouts-due";

  public static final String FEES = "income:fees";
  public static final String DONATIONS = "income:donations";
  public static final String UNCLAIMED = "income:unclaimed";

  /** Offsets the part of {@link #CIRCULATION} that is booked as {@link #UNCLAIMED}. */
  public static final String WRITTEN_OFF = CIRCULATION + ":written-off";

  /** What crew cards have got, less what was taken back. The organiser funds it, like aid. */
  public static final String CREW = "assets:crew";

  /** The deposits that stalls have handed over, less those that the site has paid back. */
  public static final String CUP_DEPOSITS = "income:cup-deposits";

  /** What the organiser has given in return for payments to a gateway's account. */
  public static final String RETURNED = "assets:returned";

  /** Payments that were made twice or were not owed, which the organiser must reclaim. */
  public static final String OVERPAYMENTS = "assets:overpayments";

  public static final String CASH_DIFFERENCES = "expenses:cash-differences";
  public static final String TERMINAL_DIFFERENCES = "expenses:card-terminal-differences";
  public static final String BANK_CHARGES = "expenses:bank-charges";
  public static final String TERMINAL_CHARGES = "expenses:card-terminal-charges";

  /** What the treasurer has given up, less any surplus. It needs format level 3. */
  public static final String WRITE_OFFS = "expenses:write-offs";

  /** What has happened. The ledger stores these names. */
  public enum Kind {
    TOP_UP,
    /** A top-up has reached its account on the mesh. */
    ISSUE,
    /** A payment to a gateway's account. */
    RETURN,
    FEE,
    /** A stall hands the deposits that it has taken over to the site. */
    CUP_DEPOSITS,
    WITHDRAWAL,
    PAYOUT,
    /** The payout that takes back a mistyped top-up. */
    CORRECTION,
    OVERPAYMENT,
    FLOAT,
    FROM_SAFE,
    TO_SAFE,
    /** A closed drawer goes to the safe. */
    HAND_IN,
    /** A write-off: a closed drawer lacked this much, or nobody has claimed it. */
    DIFFERENCE,

    /** Money goes from the safe or the card terminal to the bank account. */
    TO_BANK,
    /** The bank or the terminal's provider has kept this much. It needs format level 2. */
    CHARGE
  }

  /** Says in a word or two what has happened. */
  public String description() {
    return switch (credit) {
      case DONATIONS -> "donation";
      case CREW -> "crew leftover";
      case UNCLAIMED -> "unclaimed";
      case WRITE_OFFS -> "write-off";
      default -> kind.name().toLowerCase(Locale.ROOT).replace('_', ' ');
    };
  }

  Posting reversed() {
    return new Posting(kind, channel, debit, credit, token, -units, atMillis);
  }

  /** Returns the account of a cashier's drawer in one shift. */
  public static String drawer(String cashier, long shift) {
    return "assets:cash:drawer:" + cashier + ":" + shift;
  }

  /** Returns the account of what a cashier has taken on the card terminal in one shift. */
  public static String terminal(String cashier, long shift) {
    return Channel.TERMINAL.account() + ":" + cashier + ":" + shift;
  }
}

package io.meshpay.gateway.ledger;

import java.math.BigDecimal;
import java.time.LocalDate;
import org.jspecify.annotations.Nullable;

/**
 * A booked transaction as one bank statement or report describes it. Other reports may describe the
 * same payment with different references. Text fields that the bank omitted are empty.
 *
 * @param report a hash of the report's contents
 * @param ordinal the line's position in the report. Lines of kind {@link Kind#DEBIT} count down
 *     from -1, because release 1.1.0 numbered the others without them
 * @param account the bank account that the report is about
 * @param day the booking day; null if the report gives none
 * @param amount without trailing zeros, so that equal amounts are {@code equals}
 * @param entryAmount the amount of the whole entry, which differs if the entry is a batch
 * @param subject the address in the remittance text, or the hash that identifies a withdrawal
 * @param partyName the name of the payer or recipient
 * @param legacyId the id from which earlier versions derived the credit's idempotency key
 * @param details null if the line was stored at format level 1
 */
public record BankLine(
    String report,
    int ordinal,
    Format format,
    Kind kind,
    boolean isCredit,
    String account,
    @Nullable LocalDate day,
    String currency,
    BigDecimal amount,
    BigDecimal entryAmount,
    String subject,
    String partyName,
    String partyAccount,
    References references,
    String legacyId,
    @Nullable Details details) {
  /** The remittance text, and whether the bank calls the line a return or reversal. */
  public record Details(String text, boolean isReversal) {}

  /** The message that contained the line. The ledger stores these names. */
  public enum Format {
    /** camt.054. */
    NOTIFICATION,
    /** camt.052. */
    INTRADAY,
    /** camt.053. */
    STATEMENT
  }

  /** What the line means to a gateway. The ledger stores these names. */
  public enum Kind {
    /** Incoming money for an address. */
    TOP_UP,
    /** Incoming money that only the treasurer can assign. */
    UNASSIGNED,
    /** A batch entry whose transactions are missing or do not add up. */
    BATCH,
    /** A debit that reverses, recalls or returns incoming money. */
    REVERSAL,
    /** The payout of a withdrawal or, if it is a credit, the return of one. */
    PAYOUT,
    /** Any other debit. Format level 1 cannot store it. */
    DEBIT
  }

  /**
   * The references of a transaction.
   *
   * @param entry the bank's reference for the entry (AcctSvcrRef)
   * @param transaction the bank's reference for the transaction within the entry
   */
  public record References(
      String entry, String transaction, String endToEndId, String transactionId, String uetr) {}

  /** Identifies the line among the lines of all reports. */
  public String key() {
    return report + "/" + ordinal;
  }

  /** Returns a copy with another key and amount. */
  public BankLine with(String newReport, int newOrdinal, BigDecimal newAmount) {
    return new BankLine(
        newReport,
        newOrdinal,
        format,
        kind,
        isCredit,
        account,
        day,
        currency,
        newAmount,
        entryAmount,
        subject,
        partyName,
        partyAccount,
        references,
        legacyId,
        details);
  }

  /** Whether the bank is known to call this line a return or reversal. */
  public boolean isReversal() {
    return details != null && details.isReversal();
  }

  /** Returns what the line adds to the account. */
  public BigDecimal signedAmount() {
    return isCredit ? amount : amount.negate();
  }

  /** Whether the entry contains other transactions too. */
  public boolean isInBatch() {
    return amount.compareTo(entryAmount) != 0;
  }

  /** The reference under which the treasurer finds the payment at the bank; may be empty. */
  public String reference() {
    String banks =
        references.entry().isEmpty() || (isInBatch() && !references.transaction().isEmpty())
            ? references.transaction()
            : references.entry();
    return banks.isEmpty() ? references.endToEndId() : banks;
  }
}

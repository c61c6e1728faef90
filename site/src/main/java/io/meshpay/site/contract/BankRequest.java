package io.meshpay.site.contract;

import io.meshpay.gateway.site.Decimal;
import io.meshpay.gateway.site.Request;
import io.meshpay.gateway.site.SiteJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The console's operations that reconcile the ledger with the bank's statements.
 *
 * <p>Refusals of these and of the payout operations: {@code UNKNOWN_STALL}, {@code UNKNOWN_PAYOUT},
 * {@code UNKNOWN_ORDER}, {@code NOT_PAYABLE}, {@code NOT_HELD}, {@code STILL_HELD}, {@code
 * ORDER_CLOSED}, {@code IMPORT_UNFINISHED}, {@code NO_BANK_ACCOUNT}, {@code NOT_A_STATEMENT},
 * {@code ENTRY_CHANGED}, {@code TRANSFER_CHANGED}, {@code BOOKING_MISMATCH}, {@code
 * NEEDS_CONFIRMATION}, {@code NOT_FINALIZED}, {@code WRONG_PROOF} and {@code RESTORE_UNCONFIRMED}.
 */
@Request.Api("console")
public sealed interface BankRequest {
  /** The length of each list. So many ids also fit into a request. */
  int LISTED_MAX = 200;

  /**
   * Lists the waiting and the booked entries that contain a text, or all. Each list has at most
   * 200.
   */
  @Request.Query
  @Request.Slow
  record BankEntries(@Nullable String search) implements Request<EntryList>, BankRequest {}

  /**
   * Returns how far the import of a long statement is, whether it is running or was interrupted.
   */
  @Request.Query
  record ImportProgress() implements Request<StoredEntries>, BankRequest {}

  /** The entries of an unfinished import, of which none counts yet. Both are 0 if there is none. */
  record StoredEntries(int stored, int total) {}

  /**
   * Books waiting entries, all or none.
   *
   * @param as what they are, such as {@code failed-payout}
   * @param parts the amounts of a {@code split}, such as {@code 12.50}, without a sign
   * @param confirmed true books although the money may count twice
   */
  @Request.Slow
  record BookEntries(
      @HexKey String key,
      List<String> entries,
      String as,
      @Nullable String address,
      @Nullable String transfer,
      @Decimal @Nullable Long chargeUnits,
      @Nullable Boolean confirmed,
      @Nullable List<String> parts)
      implements Request<Request.Done>, BankRequest {
    public BookEntries {
      SiteJson.requireRange("the length of entries", entries.size(), 1, LISTED_MAX);
      SiteJson.requireRange("chargeUnits", chargeUnits, 0, CashierRequest.CASH_UNITS_MAX);
    }
  }

  /** Undoes an entry's booking, which {@code number} names. */
  @Request.Slow
  record UndoBooking(@HexKey String key, String entry, long number)
      implements Request<Request.Done>, BankRequest {}

  /**
   * Lists the transfers that contain a text: the newest first, or those nearest to an amount. It
   * lists at most 200.
   */
  @Request.Query
  @Request.Slow
  record Transfers(@Nullable String search, @Decimal @Nullable Long nearUnits)
      implements Request<TransferList>, BankRequest {}

  /** Marks a transfer as failed, or a failed one as paid after all. */
  @Request.Slow
  record MarkTransfer(@HexKey String key, String transfer, boolean failed)
      implements Request<Request.Done>, BankRequest {}

  /**
   * The state of the reconciliation.
   *
   * @param deposits the recorded bank deposits that no statement shows yet
   * @param canSplit false until the upgrade is finalized
   */
  record EntryList(
      boolean canBook,
      int waitingCount,
      List<Entry> waiting,
      List<Entry> booked,
      List<RecordedDeposit> deposits,
      Balance balance,
      boolean canSplit) {}

  /**
   * A statement entry.
   *
   * @param units negative for a debit; absent in another currency
   * @param risky whether paying for it needs a confirmation
   * @param needsOwnBooking whether it names a payout, is a return, has a mistyped address, or is
   *     left over from an interrupted import. It is then booked by itself, and as anything but a
   *     payout only with a confirmation
   * @param order the bank order that a debit names instead of a transfer
   */
  record Entry(
      String entry,
      @Nullable String day,
      String account,
      boolean otherAccount,
      String amount,
      String currency,
      @Decimal @Nullable Long units,
      String party,
      String partyAccount,
      String text,
      String reference,
      String endToEndId,
      String address,
      @Nullable String reason,
      boolean risky,
      boolean needsOwnBooking,
      @Nullable Booking booking,
      @Nullable Part part,
      @Nullable NamedOrder order) {}

  /** A part of a split entry, counted from 1. */
  record Part(int number, @Decimal long wholeUnits) {}

  record NamedOrder(String order, long createdMillis, int payments, @Decimal long units) {}

  record Booking(
      long number,
      String as,
      String subject,
      @Decimal long chargeUnits,
      String caller,
      long atMillis) {}

  record RecordedDeposit(PayoutRequest.BankSource source, @Decimal long units, long atMillis) {}

  /** The ledger's bank account against the statements. The {@code text} explains it in English. */
  record Balance(
      String status,
      String text,
      int waiting,
      @Decimal long ledgerUnits,
      @Nullable StatementTotals statements) {}

  record StatementTotals(
      String lastDay,
      @Decimal long openingUnits,
      @Decimal long closingUnits,
      @Decimal long otherUnits) {}

  record TransferList(List<Transfer> transfers) {}

  record Transfer(
      String transfer,
      String withdrawal,
      String to,
      @Decimal long units,
      String state,
      String order) {}
}

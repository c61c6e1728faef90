package io.meshpay.gateway.bank;

import io.meshpay.gateway.ledger.BankLine;
import io.meshpay.gateway.ledger.BankLineRepository;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditBooking;
import io.meshpay.gateway.ledger.LedgerException;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.ledger.RecoveryRepository;
import io.meshpay.gateway.list.ShortHash;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * An index of the ledger's credits that may correspond to bank payments, used to avoid crediting a
 * payment twice.
 *
 * <p>Some credits have only the bank's reference as their idempotency key: earlier MeshPay versions
 * booked them that way, and a treasurer may have passed the reference as {@code --id}. Because
 * banks reuse references, each such credit is assigned only to the first payment that it matches.
 * These assignments are not stored, because processing the statement history in the same order
 * reproduces them.
 */
final class CreditIndex {
  private static final String BANK = Reconciliation.BATCH + ": ";
  private static final String MANUAL = "desk: ";
  private static final int HASH_DIGITS = 8;

  /** A bank may date a booking on the next business day. */
  private static final int POSTDATED_DAYS_MAX = 4;

  private final Committee committee;
  private final Set<String> keys = new HashSet<>();

  private final Set<CreditBooking> claimed = new HashSet<>();
  private final Map<String, List<CreditBooking>> byKey = new HashMap<>();
  private final Map<String, List<CreditBooking>> legacyByAddress = new HashMap<>();
  private final Map<String, List<CreditBooking>> recoveredByAddress = new HashMap<>();

  CreditIndex(PrimaryLedger ledger, Committee committee) throws LedgerException {
    BankLineRepository repository = new BankLineRepository(ledger);
    this.committee = committee;
    for (CreditBooking each : repository.credits(MANUAL)) {
      keys.add(each.credit().requestId());
      add(byKey, each.credit().requestId(), each);
    }
    for (CreditBooking each : repository.credits(BANK)) {
      keys.add(each.credit().requestId());
      // Only the keys of earlier versions have a space, after the bank account.
      if (each.credit().requestId().indexOf(' ', BANK.length()) >= 0) {
        add(byKey, baseKey(each), each);
        add(legacyByAddress, each.credit().account(), each);
      }
    }
    for (RecoveryRepository.Unmatched each : new RecoveryRepository(ledger).unmatched()) {
      CreditBooking booking = new CreditBooking(each.credit(), each.paidMillis(), false);
      add(recoveredByAddress, each.credit().account(), booking);
    }
  }

  /** The key without the " #2" that depended on the other entries of a statement. */
  private static String baseKey(CreditBooking legacy) {
    return legacy.credit().requestId().replaceFirst(" #[0-9]+$", "");
  }

  private static void add(
      Map<String, List<CreditBooking>> index, String key, CreditBooking booking) {
    index.computeIfAbsent(key, _ -> new ArrayList<>()).add(booking);
  }

  /** Builds the credit for a top-up, with the payment's id as its idempotency key. */
  Credit credit(String id, BankLine topUp) {
    Token token = Objects.requireNonNull(committee.tokenBySymbol(topUp.currency()));
    long amount = token.parseAmount(topUp.amount().toPlainString());
    return new Credit(BANK + id, topUp.subject(), token.symbol(), amount, topUp.partyName());
  }

  /** Whether a payment's id was credited from a file or with {@code --id}. */
  boolean has(String id) {
    return keys.contains(BANK + id) || keys.contains(MANUAL + id);
  }

  /** The {@code --id} for a line without an address, whose payments are not interchangeable. */
  static String manualId(BankLine line, long occurrence) {
    return "%s-%s/%d"
        .formatted(PaymentGroup.idOf(line), ShortHash.of(line.legacyId(), HASH_DIGITS), occurrence);
  }

  /** Claims a credit that is keyed by one of the line's references; false if there is none. */
  boolean claim(BankLine line) {
    List<String> candidates = new ArrayList<>(List.of(BANK + line.legacyId()));
    for (String reference : List.of(line.references().entry(), line.references().transaction())) {
      candidates.add(BANK + line.account() + " " + reference);
    }
    candidates.add(MANUAL + line.reference());
    for (String key : candidates) {
      for (CreditBooking each : byKey.getOrDefault(key, List.of())) {
        if (fits(each, line) && !isBefore(each, line, 1) && claimed.add(each)) {
          return true;
        }
      }
    }
    return false;
  }

  /**
   * Whether an unclaimed credit of an earlier version may be this top-up: it has the same reference
   * but an implausible date, or it came from a statement whose references this format may lack.
   */
  boolean mayBeLegacy(BankLine topUp) {
    return legacyByAddress.getOrDefault(topUp.subject(), List.of()).stream()
        .filter(each -> fits(each, topUp) && !claimed.contains(each))
        .anyMatch(
            each ->
                baseKey(each).equals(BANK + topUp.legacyId())
                    || (topUp.format() != BankLine.Format.STATEMENT && !isBefore(each, topUp, 1)));
  }

  /** How many credits that a restore recovered without their keys may be this top-up. */
  long recovered(BankLine topUp) {
    return recoveredByAddress.getOrDefault(topUp.subject(), List.of()).stream()
        .filter(each -> fits(each, topUp) && !isBefore(each, topUp, POSTDATED_DAYS_MAX))
        .count();
  }

  private boolean fits(CreditBooking booking, BankLine line) {
    Credit credit = booking.credit();
    Token token = committee.tokenBySymbol(credit.token());
    return token != null
        && credit.token().equals(line.currency())
        && BigDecimal.valueOf(credit.amount(), token.decimals()).compareTo(line.amount()) == 0
        && (line.subject().isEmpty() || line.subject().equals(credit.account()));
  }

  /** Whether the credit was booked more than some days before the bank booked the line. */
  private static boolean isBefore(CreditBooking booking, BankLine line, int days) {
    LocalDate booked =
        LocalDate.ofInstant(Instant.ofEpochMilli(booking.bookedMillis()), ZoneOffset.UTC);
    return line.day() != null && booked.plusDays(days).isBefore(line.day());
  }
}

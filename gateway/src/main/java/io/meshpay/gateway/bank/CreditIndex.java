package io.meshpay.gateway.bank;

import io.meshpay.gateway.ledger.BankLine;
import io.meshpay.gateway.ledger.BankLineRepository;
import io.meshpay.gateway.ledger.Credit;
import io.meshpay.gateway.ledger.CreditBooking;
import io.meshpay.gateway.ledger.CreditOrderId;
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
import java.util.UUID;
import java.util.stream.Stream;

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
  static final String BANK = Reconciliation.BATCH + ": ";
  static final String MANUAL = "desk: ";
  private static final int HASH_DIGITS = 8;

  /** A bank may date a booking on the next business day. */
  private static final int POSTDATED_DAYS_MAX = 4;

  private final Committee committee;
  private final Set<String> keys = new HashSet<>();

  /** The manual keys that have been looked up. */
  private final Set<String> consulted = new HashSet<>();

  private final Set<CreditBooking> claimed = new HashSet<>();
  private final Map<String, List<CreditBooking>> byKey = new HashMap<>();
  private final Map<String, List<CreditBooking>> legacyByAddress = new HashMap<>();
  private final Map<String, List<CreditBooking>> recoveredByAddress = new HashMap<>();
  private final Set<UUID> recoveredOrders;
  private final Set<Long> recoveredUnits = new HashSet<>();

  CreditIndex(PrimaryLedger ledger, BankLineRepository repository, Committee committee)
      throws LedgerException {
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
    RecoveryRepository recovery = new RecoveryRepository(ledger);
    recoveredOrders = recovery.unmatchedByOrderId().keySet();
    for (RecoveryRepository.Unmatched each : recovery.unmatched()) {
      CreditBooking booking = new CreditBooking(each.credit(), each.paidMillis(), false);
      add(recoveredByAddress, each.credit().account(), booking);
      recoveredUnits.add(each.credit().amount());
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
    return hasKey(BANK + id) || hasKey(MANUAL + id);
  }

  /** Whether an entry was credited under one of its own keys. */
  boolean has(StatementEntry entry) {
    return entry.creditKeys.stream().anyMatch(this::hasKey);
  }

  private boolean hasKey(String key) {
    claimed.addAll(lookUp(key));
    return keys.contains(key);
  }

  private List<CreditBooking> lookUp(String key) {
    if (key.startsWith(MANUAL)) {
      consulted.add(key);
    }
    return byKey.getOrDefault(key, List.of());
  }

  /** Whether a new credit could have changed an answer. The desk's steady top-ups cannot. */
  boolean dependsOn(String key) {
    return key.startsWith(BANK) || consulted.contains(key);
  }

  /** Returns the manual credits, and those of earlier versions, that belong to bank payments. */
  Stream<Credit> claimed() {
    return claimed.stream().map(CreditBooking::credit);
  }

  /** Begins the key for a line without an address, whose payments are not interchangeable. */
  static String manualKeyPrefix(BankLine line) {
    return MANUAL
        + PaymentGroup.idOf(line)
        + "-"
        + ShortHash.of(line.legacyId(), HASH_DIGITS)
        + "/";
  }

  /** Claims a credit that is keyed by one of the line's references; false if there is none. */
  boolean claim(BankLine line) {
    List<String> candidates = new ArrayList<>(List.of(BANK + line.legacyId()));
    for (String reference : List.of(line.references().entry(), line.references().transaction())) {
      candidates.add(BANK + line.account() + " " + reference);
    }
    candidates.add(MANUAL + line.reference());
    for (String key : candidates) {
      for (CreditBooking each : lookUp(key)) {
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
        .anyMatch(each ->
            baseKey(each).equals(BANK + topUp.legacyId())
                || (topUp.format() != BankLine.Format.STATEMENT && !isBefore(each, topUp, 1)));
  }

  /** How many credits that a restore recovered without their keys may be this top-up. */
  long recovered(BankLine topUp) {
    return recoveredByAddress.getOrDefault(topUp.subject(), List.of()).stream()
        .filter(each -> fits(each, topUp) && !isBefore(each, topUp, POSTDATED_DAYS_MAX))
        .count();
  }

  boolean hasRecovered() {
    return !recoveredOrders.isEmpty();
  }

  boolean hasRecovered(String address) {
    return recoveredByAddress.containsKey(address);
  }

  /** Whether the mesh has paid this key, and a restore has lost its request. */
  boolean isRecovered(String key) {
    return hasRecovered() && recoveredOrders.contains(CreditOrderId.of(key));
  }

  /** Whether a restore has lost the top-up of a part that the entry does not have now. */
  boolean hasLostPart(StatementEntry whole) {
    Token token = committee.tokenBySymbol(whole.line().currency());
    Long total = token == null ? null : whole.units(token);
    if (token == null
        || total == null
        || !(whole.has(BankLine.Kind.UNASSIGNED) || whole.has(BankLine.Kind.BATCH))) {
      return false;
    }
    for (long units : recoveredUnits) {
      for (int number = 1; number <= Math.min(EntryParts.PARTS_MAX, total / units); number++) {
        String suffix = EntryParts.suffix(BigDecimal.valueOf(units, token.decimals()), number);
        for (String key : whole.creditKeys) {
          if (isRecovered(key + suffix)
              && whole.parts.stream().noneMatch(each -> each.creditKeys.contains(key + suffix))) {
            return true;
          }
        }
      }
    }
    return false;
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

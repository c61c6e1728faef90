package io.meshpay.gateway.bank;

import io.meshpay.gateway.ledger.BankBooking;
import io.meshpay.gateway.ledger.BankBooking.Choice;
import io.meshpay.gateway.ledger.BankLine;
import io.meshpay.gateway.ledger.BankLine.Kind;
import io.meshpay.gateway.list.ShortHash;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.text.SavedText;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One payment on a bank account, with the lines of all files that describe it.
 *
 * <pre>
 * matched <-a later file removes the doubt- waiting -book-> booked -undo-> waiting
 * </pre>
 *
 * <p>Only lines and bookings are stored, and {@link WaitingList} derives the state from them. An
 * entry that a person has once booked never moves money by itself, and neither does a part of a
 * split entry.
 */
public final class StatementEntry {
  private static final int ID_DIGITS = 12;
  private static final Pattern ADDRESS_START = Pattern.compile("(?i)mp1[a-z0-9]{20}");

  final List<BankLine> lines = new ArrayList<>(1);
  final List<BankBooking> bookings = new ArrayList<>();

  /** The idempotency keys that a manual top-up of it can have. A new one gets the first. */
  final List<String> creditKeys = new ArrayList<>(1);

  /** Whether a credit, a reversal or a recorded deposit accounts for it. */
  boolean isMatched;

  /** Whether a restore has lost a manual top-up of it, or of a payment that equals it. */
  boolean hasLostTopUp;

  /** Whether it reverses a payment that nobody has been credited for, such as a ticket's price. */
  boolean reversesNoTopUp;

  @Nullable WaitReason reason;

  /** Explains the reason on the command line; may be empty. */
  String remark = "";

  private @Nullable String id;

  /** The parts of the split that is in force. */
  final List<StatementEntry> parts = new ArrayList<>();

  /** The parts of all its splits, undone or not. */
  final List<StatementEntry> allParts = new ArrayList<>();

  String order = "";

  private final StatementEntry whole;

  StatementEntry() {
    whole = this;
  }

  StatementEntry(StatementEntry whole) {
    this.whole = whole;
  }

  /** Returns the entry of which it is a part, or else itself. */
  public StatementEntry whole() {
    return whole;
  }

  /** Returns its position among the parts of a split, from 1; 0 if it is not a part. */
  public int part() {
    return whole.parts.indexOf(this) + 1;
  }

  /** Returns the id of our bank order that it names instead of a transfer; may be empty. */
  public String order() {
    return whole.order;
  }

  /** Returns its parts if it is split, and otherwise itself. */
  List<StatementEntry> leaves() {
    return parts.isEmpty() ? List.of(this) : parts;
  }

  /** Returns the whole entry, and every part that it has ever had. */
  Stream<StatementEntry> family() {
    return Stream.concat(Stream.of(whole), whole.allParts.stream());
  }

  public String id() {
    id = id == null ? ShortHash.of(line().key(), ID_DIGITS) : id;
    return id;
  }

  /** Returns the line that was read first. */
  public BankLine line() {
    return lines.getFirst();
  }

  /** Returns the first value that any file has given for a field, made safe to display. */
  public String any(Function<BankLine, String> field) {
    return SavedText.visible(
        lines.stream().map(field).filter(each -> !each.isEmpty()).findFirst().orElse(""));
  }

  public String text() {
    return any(each -> each.details() == null ? "" : each.details().text().replace('\n', ' '));
  }

  public String describe() {
    return ImportedBankLine.describe(line());
  }

  /** Returns null unless it waits. */
  public @Nullable WaitReason reason() {
    return isMatched || booking() != null ? null : reason;
  }

  /** Returns the booking that is in force, or null. */
  public @Nullable BankBooking booking() {
    return bookings.stream().filter(each -> !each.isUndone()).findFirst().orElse(null);
  }

  /** Returns what it adds to the account; null if that is no amount of the token. */
  public @Nullable Long units(Token token) {
    BigDecimal units = line().signedAmount().movePointRight(token.decimals());
    boolean isValid = units.scale() <= 0 && units.toBigInteger().bitLength() < Long.SIZE - 2;
    return isValid && token.symbol().equals(line().currency()) ? units.longValue() : null;
  }

  /**
   * Whether it may decide who is still owed: it names one of our transfers or bank orders, is a
   * return, is left over from an interrupted import, or has a mistyped address.
   */
  public boolean needsOwnBooking() {
    return decidesDebt() || hasMistypedAddress();
  }

  private boolean hasMistypedAddress() {
    return line().isCredit() && !has(Kind.TOP_UP) && ADDRESS_START.matcher(text()).find();
  }

  private boolean decidesDebt() {
    return has(Kind.PAYOUT)
        || (has(Kind.REVERSAL) && !reversesNoTopUp)
        || reason() == WaitReason.INTERRUPTED
        || (line().isCredit() && lines.stream().anyMatch(BankLine::isReversal))
        || namesPayout()
        || !order().isEmpty();
  }

  /** Whether such a booking would ignore what the entry says about who is owed. */
  boolean isIgnoredBy(Choice choice) {
    boolean isFitting =
        switch (choice) {
          case PAYOUT, FAILED_PAYOUT, SPLIT -> true;
          case RECORDED -> !order().isEmpty() && !line().isCredit();
          case OVERPAYMENT -> has(Kind.REVERSAL) && !namesPayout();
          case TOP_UP -> has(Kind.TOP_UP) && reason() == WaitReason.INTERRUPTED;
          case CHARGE, NOT_OURS, SAFE_DEPOSIT, TERMINAL_DEPOSIT -> false;
        };
    return decidesDebt() ? !isFitting : hasMistypedAddress() && choice == Choice.NOT_OURS;
  }

  /** Whether the treasurer has booked it away, although it says that somebody may be owed. */
  public boolean isOverruled() {
    return isBookedAs(Choice.NOT_OURS) && isIgnoredBy(Choice.NOT_OURS);
  }

  boolean namesPayout() {
    return !PayoutEndToEndId.find(any(each -> each.references().endToEndId()) + text()).isEmpty();
  }

  boolean isBookedAs(Choice choice) {
    return bookings.stream()
        .anyMatch(each -> !each.isUndone() && each.decision().choice() == choice);
  }

  /** Whether the treasurer can repeat its lost top-up, if need be after undoing another booking. */
  boolean awaitsLostTopUp() {
    return hasLostTopUp && reason != null && !isMatched && !isBookedAs(Choice.TOP_UP);
  }

  boolean wasBooked() {
    return !bookings.isEmpty();
  }

  boolean has(Kind kind) {
    return lines.stream().anyMatch(each -> each.kind() == kind);
  }

  void waitFor(WaitReason reason, String remark) {
    this.reason = reason;
    this.remark = remark;
  }

  /** Whether the lines leave open that an entry from {@link RepeatIndex} is the same payment. */
  boolean mayRepeat(StatementEntry other) {
    return BankLineComparison.mayShareAccount(line(), other.line())
        && lines.stream()
            .noneMatch(a ->
                other.lines.stream().anyMatch(b -> BankLineComparison.areCertainlyDistinct(a, b)));
  }
}

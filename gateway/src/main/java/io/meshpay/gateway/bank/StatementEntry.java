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
import org.jspecify.annotations.Nullable;

/**
 * One payment on a bank account, with the lines of all files that describe it.
 *
 * <pre>
 * matched <-a later file removes the doubt- waiting -book-> booked -undo-> waiting
 * </pre>
 *
 * <p>Only lines and bookings are stored, and {@link WaitingList} derives the state from them. An
 * entry that a person has once booked never moves money by itself.
 */
public final class StatementEntry {
  private static final int ID_DIGITS = 12;

  final List<BankLine> lines = new ArrayList<>();
  final List<BankBooking> bookings = new ArrayList<>();

  /** The idempotency keys that a manual top-up of it can have. A new one gets the first. */
  final List<String> creditKeys = new ArrayList<>();

  /** Whether a credit, a reversal or a recorded deposit accounts for it. */
  boolean isMatched;

  /** Whether a restore has lost a manual top-up of it, or of a payment that equals it. */
  boolean hasLostTopUp;

  @Nullable WaitReason reason;

  /** Explains the reason on the command line; may be empty. */
  String remark = "";

  private @Nullable String id;

  StatementEntry() {}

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

  /** Whether it names one of our transfers, or is a return, and so may decide who is still owed. */
  public boolean concernsPayout() {
    return has(Kind.PAYOUT)
        || (line().isCredit() && lines.stream().anyMatch(BankLine::isReversal))
        || namesPayout();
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
            .noneMatch(
                a ->
                    other.lines.stream()
                        .anyMatch(b -> BankLineComparison.areCertainlyDistinct(a, b)));
  }
}

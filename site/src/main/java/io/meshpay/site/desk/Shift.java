package io.meshpay.site.desk;

import io.meshpay.command.Output;
import io.meshpay.protocol.committee.Token;
import io.meshpay.site.desk.JournalEntry.State;
import io.meshpay.site.desk.Operation.Kind;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * A cashier's drawer between two closings, as one node's journal records it. A closing hands the
 * whole drawer in, so each shift starts empty, and a recount changes no other shift. Nothing here
 * depends on the gateway's ledger or on the order of timestamps.
 *
 * @param number 1 for the cashier's first shift
 * @param afterMillis when the previous shift was closed; 0 for the first shift
 * @param entries the operations that move cash, oldest first
 * @param closing null while the shift is open
 * @param lastCount the closing or a later recount; null if the drawer was never counted
 */
record Shift(
    Token token,
    int number,
    long afterMillis,
    List<JournalEntry> entries,
    @Nullable JournalEntry closing,
    @Nullable JournalEntry lastCount) {
  /** Returns a cashier's shifts, oldest first. The last one is open, and may be empty. */
  static List<Shift> all(Cashier cashier, Collection<JournalEntry> journal) {
    List<Shift> shifts = new ArrayList<>();
    List<JournalEntry> entries = new ArrayList<>();
    long afterMillis = 0;
    for (JournalEntry entry : journal) {
      Operation operation = entry.operation();
      if (!operation.cashier().equals(cashier.name())
          || !operation.token().equals(cashier.token())) {
        continue;
      }
      if (operation.kind() == Kind.COUNT && operation.sequenceNumber() <= shifts.size()) {
        int index = Math.toIntExact(operation.sequenceNumber() - 1);
        shifts.set(index, shifts.get(index).recounted(entry));
      } else if (operation.kind() == Kind.COUNT || operation.kind() == Kind.CLOSE_SHIFT) {
        JournalEntry count = operation.counted() == null ? null : entry;
        shifts.add(
            new Shift(
                cashier.token(),
                shifts.size() + 1,
                afterMillis,
                List.copyOf(entries),
                entry,
                count));
        afterMillis = entry.atMillis();
        entries.clear();
      } else if (operation.kind().drawerSign != 0 && entry.state() != State.REFUSED) {
        entries.add(entry);
      }
    }
    shifts.add(
        new Shift(
            cashier.token(), shifts.size() + 1, afterMillis, List.copyOf(entries), null, null));
    return shifts;
  }

  /** Returns the shift that is still open. */
  static Shift open(Cashier cashier, Collection<JournalEntry> journal) {
    return all(cashier, journal).getLast();
  }

  private Shift recounted(JournalEntry count) {
    return new Shift(token, number, afterMillis, entries, closing, count);
  }

  boolean isClosedBy(Operation operation) {
    return closing != null && closing.operation().equals(operation);
  }

  /** Returns the operations whose outcome is unknown. The totals exclude them. */
  List<JournalEntry> unresolved() {
    return entries.stream().filter(each -> each.state() == State.STARTED).toList();
  }

  /** A count would be compared with a total that can still change. */
  void requireResolved() throws DeskRefusal {
    if (!unresolved().isEmpty()) {
      throw new DeskRefusal(
          DeskRefusal.Code.SHIFT_UNRESOLVED,
          "the shift has operations with an unknown outcome; the cashier must repeat them first,"
              + " if necessary with a new login under the same name");
    }
  }

  long count(Kind kind) {
    return entries.stream().filter(each -> each.is(kind, State.DONE)).count();
  }

  /** Returns the sum in smallest units. */
  BigInteger total(Kind kind) {
    return entries.stream()
        .filter(each -> each.is(kind, State.DONE))
        .map(each -> BigInteger.valueOf(each.operation().amount()))
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  /** Returns the cash from visitors, minus what went back to them. */
  BigInteger taken() {
    return total(Kind.TOP_UP).subtract(total(Kind.CORRECTION)).subtract(total(Kind.CASH_OUT));
  }

  /** Returns the cash that the drawer should hold. */
  BigInteger expected() {
    return entries.stream()
        .filter(each -> each.state() == State.DONE)
        .map(JournalEntry::operation)
        .map(each -> BigInteger.valueOf(each.kind().drawerSign * each.amount()))
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  @Nullable Long counted() {
    return lastCount == null ? null : lastCount.operation().counted();
  }

  /** Returns the counted minus the expected cash; zero without a count. */
  BigInteger difference() {
    Long counted = counted();
    return counted == null ? BigInteger.ZERO : BigInteger.valueOf(counted).subtract(expected());
  }

  /** Returns the totals as the desk API and the console show them. */
  ObjectNode toJson() {
    ObjectNode json =
        Output.object()
            .put("shift", Integer.toString(number))
            .put("floatUnits", total(Kind.FLOAT).toString())
            .put("fromSafeUnits", total(Kind.FROM_SAFE).toString())
            .put("toSafeUnits", total(Kind.TO_SAFE).toString())
            .put("topUps", count(Kind.TOP_UP))
            .put("topUpUnits", total(Kind.TOP_UP).toString())
            .put("corrections", count(Kind.CORRECTION))
            .put("correctionUnits", total(Kind.CORRECTION).toString())
            .put("cashOuts", count(Kind.CASH_OUT))
            .put("cashOutUnits", total(Kind.CASH_OUT).toString())
            .put("expectedUnits", expected().toString())
            .put("unresolved", unresolved().size());
    if (closing != null) {
      json.put("closedMillis", Long.toString(closing.atMillis()));
    }
    if (lastCount != null) {
      Operation count = lastCount.operation();
      json.put("countedUnits", String.valueOf(count.counted()))
          .put("differenceUnits", difference().toString())
          .put("countedBy", count.organiser().isEmpty() ? count.cashier() : count.organiser());
    }
    return json;
  }
}

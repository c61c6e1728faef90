package io.meshpay.site.desk;

import io.meshpay.command.Output;
import io.meshpay.protocol.committee.Token;
import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The shifts of all cashiers of one currency, and where their cash should be. */
record Drawers(Map<Cashier, List<Shift>> shifts) {
  /** Bounds the list of each cashier; the totals cover all shifts. */
  private static final int CLOSED_LISTED_MAX = 50;

  static Drawers of(Token token, List<Cashier> cashiers, List<JournalEntry> journal) {
    Map<String, List<JournalEntry>> byName =
        journal.stream().collect(Collectors.groupingBy(each -> each.operation().cashier()));
    Map<Cashier, List<Shift>> shifts = new LinkedHashMap<>();
    for (Cashier each : owners(token, cashiers, journal)) {
      shifts.put(each, Shift.all(each, byName.getOrDefault(each.name(), List.of())));
    }
    return new Drawers(shifts);
  }

  /** Returns the cashiers, followed by those whom only the journal still names, as revoked. */
  static List<Cashier> owners(Token token, List<Cashier> cashiers, List<JournalEntry> journal) {
    Map<String, Cashier> owners = new LinkedHashMap<>();
    cashiers.stream()
        .filter(each -> each.token().equals(token))
        .forEach(each -> owners.put(each.name(), each));
    for (JournalEntry entry : journal) {
      if (entry.operation().token().equals(token)) {
        owners.computeIfAbsent(
            entry.operation().cashier(), name -> new Cashier(name, token, 0, ""));
      }
    }
    return List.copyOf(owners.values());
  }

  ObjectNode toJson() {
    ObjectNode json = Output.object();
    ArrayNode drawers = json.putArray("drawers");
    shifts.forEach(
        (cashier, own) -> {
          ObjectNode drawer =
              drawers
                  .addObject()
                  .put("cashier", cashier.name())
                  .put("revoked", cashier.isRevoked())
                  .put("differenceUnits", sum(own, Shift::difference).toString())
                  .set("open", own.getLast().toJson());
          drawer
              .putArray("closed")
              .addAll(
                  own.reversed().stream()
                      .skip(1)
                      .limit(CLOSED_LISTED_MAX)
                      .map(Shift::toJson)
                      .toList());
        });
    List<Shift> all = shifts.values().stream().flatMap(List::stream).toList();
    BigInteger taken = sum(all, Shift::taken);
    BigInteger difference = sum(all, Shift::difference);
    BigInteger inDrawers =
        sum(shifts.values().stream().map(List::getLast).toList(), Shift::expected);
    return json.put("takenUnits", taken.toString())
        .put("inDrawersUnits", inDrawers.toString())
        .put("inSafeUnits", taken.add(difference).subtract(inDrawers).toString())
        .put("differenceUnits", difference.toString());
  }

  private static BigInteger sum(List<Shift> shifts, Function<Shift, BigInteger> amount) {
    return shifts.stream().map(amount).reduce(BigInteger.ZERO, BigInteger::add);
  }
}

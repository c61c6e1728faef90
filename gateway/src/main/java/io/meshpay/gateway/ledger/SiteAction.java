package io.meshpay.gateway.ledger;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A row of the {@link ActionTable}. A site's copy of the action log stores it as JSON.
 *
 * @param id its place in the log
 * @param key its idempotency key
 * @param caller who did it
 * @param action the name of its {@link #kind}
 * @param stallId its subject: a stall's id, a {@link #cardSubject}, a {@link #cashierSubject}, or
 *     empty
 * @param units the amount that it moved, or 0
 * @param stallJson the whole stall or card afterwards; empty if the action changed none
 */
public record SiteAction(
    long id,
    String key,
    long atMillis,
    String caller,
    String action,
    String stallId,
    long units,
    String details,
    String stallJson) {
  /** The caller of what the gateway does by itself. */
  public static final String GATEWAY = "gateway";

  private static final String CARD_PREFIX = "card:";

  public static String cardSubject(String serial) {
    return CARD_PREFIX + serial;
  }

  public static String cashierSubject(String name) {
    return "cashier:" + name;
  }

  public ActionKind kind() {
    return ActionKind.of(action);
  }

  /** Returns whether it was recorded with these values as its details. */
  public boolean hasDetails(Object... values) {
    return details.equals(kind().details(values));
  }

  /** Returns the values in the details of a kind that has a separator. */
  public List<String> detailValues() {
    return details.isEmpty() ? List.of() : List.of(details.split(kind().separator, -1));
  }

  /** Returns the constant that its details name. */
  public <E extends Enum<E>> E detail(Class<E> type) {
    return Stream.of(type.getEnumConstants()).filter(this::hasDetails).findFirst().orElseThrow();
  }

  /** Returns its subject without the prefix that tells a cashier from a stall. */
  public String subjectName() {
    return stallId.substring(stallId.indexOf(':') + 1);
  }

  /** Returns the serial of the card that it concerns, or null. */
  public @Nullable String card() {
    return stallId.startsWith(CARD_PREFIX) ? subjectName() : null;
  }
}

package io.meshpay.gateway.list;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What remains of a name in any spreadsheet. It recognizes a list in which every line has changed.
 * A match only raises a question, and never counts a line as paid.
 *
 * @param remains the ASCII letters and digits, which every encoding keeps, or {@code #} for a code,
 *     which may become any number or date
 */
public record NameTrace(String remains, Form form) {
  private static final Pattern CODE = Pattern.compile("\\S*\\d\\S*|\\d.*");
  private static final Pattern DAMAGE = Pattern.compile("^\\P{L}|[?\\x{FFFD}\\x{80}-\\x{FF}]");

  /** Excel keeps 15 digits (Microsoft KB 269370). */
  private static final Pattern EXACT_NUMBER = Pattern.compile("\\+?\\d{1,15}");

  /** Two different integers are different people, and so are two different intact texts. */
  public enum Form {
    INTEGER,
    TEXT,
    POSSIBLY_DAMAGED
  }

  public static NameTrace of(String name) {
    Form form = DAMAGE.matcher(name).find() ? Form.POSSIBLY_DAMAGED : Form.TEXT;
    return new NameTrace(
        CODE.matcher(name).matches() ? "#" : name.replaceAll("\\W", "").toLowerCase(Locale.ROOT),
        EXACT_NUMBER.matcher(name).matches() ? Form.INTEGER : form);
  }

  /** Returns the traces of the other names that this one may have been. */
  public List<NameTrace> origins() {
    return Stream.of(Form.values())
        .filter(each -> each != form || each == Form.POSSIBLY_DAMAGED)
        .map(each -> new NameTrace(remains, each))
        .toList();
  }
}

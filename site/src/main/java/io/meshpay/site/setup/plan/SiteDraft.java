package io.meshpay.site.setup.plan;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.gateway.document.SheetChoice;
import io.meshpay.gateway.list.StallList;
import io.meshpay.node.config.TomlText;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.file.InputFile;
import io.meshpay.protocol.text.SavedText;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Fills in the template of {@code site.toml} for a menu. The draft refers to the menu rather than
 * copying its products, so a build picks up later edits of the spreadsheet.
 */
public final class SiteDraft {
  private static final String ONLY_STALL = "Your Stall";

  /** A wallet may hold this many of the dearest product, however small the currency's unit is. */
  private static final int PRODUCTS_PER_WALLET = 10;

  private SiteDraft() {}

  /**
   * Returns the text of a file in the current directory. Wrong rows are skipped, because reading
   * the draft reports them with their lines.
   *
   * @throws CommandFailure if the file is not a list of products
   */
  public static String forMenu(Path menu, @Nullable String sheet, String currency)
      throws CommandFailure, IOException {
    Token token;
    try {
      token = Values.currency(currency);
    } catch (IllegalArgumentException e) {
      throw CommandFailure.usage("invalid --currency: " + e.getMessage());
    }
    byte[] bytes = InputFile.readWhole(menu, StallReader.LIST_BYTES_MAX);
    List<StallList.Line> lines;
    try {
      lines = StallList.MENU.read(bytes, SheetChoice.option(sheet), token, _ -> {});
    } catch (IllegalArgumentException | IOException e) {
      throw CommandFailure.input(
          "BAD_FILE", SavedText.visible(menu + ": " + FailureText.describe(e)));
    }
    long dearestUnits =
        column(lines, "price", Values.amountOrZero(token)).max(Long::compare).orElse(0L);
    long balanceCap =
        BigDecimal.valueOf(PRODUCTS_PER_WALLET * dearestUnits, token.decimals()).longValue();
    return SiteTemplate.FESTIVAL.text(
        token.symbol(),
        TrialSite.localZone().getId(),
        Math.max(SiteTemplate.BALANCE_CAP, balanceCap),
        stalls(lines),
        "products = %s\n".formatted(TomlText.quoted(menu, Path.of("")))
            + (sheet == null ? "" : "productsSheet = %s\n".formatted(TomlText.quoted(sheet))));
  }

  private static String stalls(List<StallList.Line> lines) {
    Set<String> names = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    Set<String> ids = new HashSet<>(Set.of(""));
    List<String> stalls = new ArrayList<>();
    for (String name : column(lines, "stall", StallReader.NAME).toList()) {
      if (names.add(name)) {
        // A name in another script gives no id, and two names may give the same.
        boolean hasId = ids.add(StallReader.defaultId(name));
        stalls.add(
            SiteTemplate.stall(name) + (hasId ? "" : "id = \"menu-" + names.size() + "\"\n"));
      }
    }
    return stalls.isEmpty() ? SiteTemplate.stall(ONLY_STALL) : String.join("\n", stalls);
  }

  /** Returns the correct values of a column. */
  private static <T> Stream<T> column(
      List<StallList.Line> lines, String key, Function<String, T> parser) {
    return lines.stream()
        .flatMap(line -> {
          try {
            return Stream.of(parser.apply(Fields.cleaned(line.settings().getOrDefault(key, ""))));
          } catch (IllegalArgumentException _) {
            return Stream.empty();
          }
        });
  }
}

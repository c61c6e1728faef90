package io.meshpay.site.setup.plan;

import io.meshpay.client.request.StallName;
import io.meshpay.gateway.bank.BankRecipient;
import io.meshpay.gateway.bank.CreditTransfer;
import io.meshpay.gateway.document.SheetChoice;
import io.meshpay.gateway.list.StallList;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.file.InputFile;
import io.meshpay.protocol.text.Spelling;
import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.accounts.plan.ProductColours;
import io.meshpay.site.accounts.plan.SitePlan;
import io.meshpay.site.accounts.plan.SitePlan.Product;
import io.meshpay.site.accounts.plan.StallSettings;
import io.meshpay.site.setup.plan.Mistakes.Place;
import io.meshpay.site.setup.plan.SiteFile.StallEntry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the stalls and their products, by the same rules from TOML tables and from lists. */
final class StallReader {
  static final int LIST_BYTES_MAX = 32 << 20;
  private static final int ID_CHARS_MAX = 40;
  private static final int PAYEE_BYTES_MAX = 70;
  private static final String ID = "(?!added-\\d+$)[a-z0-9][a-z0-9-]{0,39}";
  private static final String REFUND_LIMIT_DEFAULT = "50";
  private static final Pattern TWO_PRICES = Pattern.compile("\\d[^\\d/|]*+[/|]\\D*+\\d");
  static final Function<String, String> NAME = Values.name(StallName.BYTES_MAX);

  private final Path directory;
  private final Token token;
  private final String country;
  private final Mistakes mistakes;
  private final List<String> warnings;
  private final List<StallEntry> stalls = new ArrayList<>();
  private final List<String> withoutPayee = new ArrayList<>();
  private final Map<String, StallEntry> byName = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  private final Map<String, StallEntry> byId = new TreeMap<>();
  private final Set<String> unknownStalls = new HashSet<>();

  /** False if a stall could not be read, so that its products are not reported as well. */
  private boolean areNamesComplete = true;

  StallReader(Path directory, SiteFile.Event event, Mistakes mistakes, List<String> warnings) {
    this.directory = directory;
    token = event.token();
    country = event.country();
    this.mistakes = mistakes;
    this.warnings = warnings;
  }

  List<StallEntry> read(Fields root, String organiserIban) {
    boolean hasBank = !organiserIban.isEmpty();
    for (Fields fields : root.tables("stall", "[[stall]]")) {
      StallEntry stall = addStall(fields, hasBank);
      fields
          .tables("products", "products = [{ name = \"Tea\", price = 2.50 }]")
          .forEach(product -> addProduct(stall, product));
    }
    Fields lists = root.table("lists");
    forEachRow(lists, "stalls", StallList.STALLS, row -> addStall(row, hasBank));
    StallList products = stalls.size() == 1 ? StallList.MENU : StallList.PRODUCTS;
    forEachRow(lists, "products", products, this::addListedProduct);
    if (!withoutPayee.isEmpty()) {
      // Files of 1.0.0 must still build, so this is not a mistake.
      warnings.add(
          "banks verify the name of an account's holder; ask these stalls for it and add it as payee, or the transfers use the stall's name: "
              + String.join(", ", withoutPayee));
    }
    List<String> withoutTown =
        stalls.stream()
            .filter(each -> !each.iban().isEmpty() && each.town().isEmpty())
            .map(StallEntry::name)
            .toList();
    if (!withoutTown.isEmpty()
        && CreditTransfer.Debtor.needsAddresses(organiserIban, token.symbol())) {
      warnings.add(
          "your bank may refuse a transfer without the payee's town; add town to these stalls: "
              + String.join(", ", withoutTown));
    }
    return stalls;
  }

  private StallEntry addStall(Fields fields, boolean hasBank) {
    String name = fields.required("name", NAME, "");
    long refundLimitUnits =
        fields.optional(
            "refundLimit", Values.amountOrZero(token), token.parseAmount(REFUND_LIMIT_DEFAULT));
    StallEntry stall =
        new StallEntry(
            fields.optional("id", StallReader::id, fields.has("id") ? "" : defaultId(name)),
            name,
            fields.required("feePercent", Values::basisPoints, 0),
            fields.optional("payee", Values.name(PAYEE_BYTES_MAX), name),
            fields.optional("iban", Values::iban, ""),
            fields.optional("tills", Values.whole(0, CustodialStall.TERMINALS_MAX), 1),
            refundLimitUnits,
            fields.optional("returnLimit", Values.amountOrZero(token), refundLimitUnits),
            fields.optional("town", text -> BankRecipient.town(text, country), ""),
            new ArrayList<>());
    if (name.isEmpty()) {
      // No list means the template's example, so its other names can still be checked.
      areNamesComplete &= SiteTemplate.PLACEHOLDERS.contains(fields.text("name"));
    } else if (byName.putIfAbsent(name, stall) != null) {
      fields.reject("name", "another stall is called " + name + "; choose another name");
    } else if (!stall.id().matches(ID) && !fields.has("id")) {
      fields.reject("name", "no id can be made from this name; add one, such as id = \"tea\"");
    } else if (!stall.id().isEmpty() && byId.putIfAbsent(stall.id(), stall) != null) {
      fields.reject("id", "another stall has the id " + stall.id() + "; give this one its own id");
    } else if (stalls.size() == StallName.STALLS_MAX) {
      fields.reject("name", "list at most " + StallName.STALLS_MAX + " stalls");
    } else {
      checkPayee(fields, stall, hasBank);
    }
    stalls.add(stall);
    return stall;
  }

  private void checkPayee(Fields fields, StallEntry stall, boolean hasBank) {
    if (!stall.iban().isEmpty() && !hasBank) {
      fields.reject("iban", "a transfer needs your own iban under [organiser]; add it there");
    }
    try {
      StallSettings _ = stall.settings();
    } catch (IllegalArgumentException e) {
      fields.reject("payee", e.getMessage() + "; write a shorter payee");
      return;
    }
    try {
      stall.settings().requirePayable(token.symbol());
    } catch (IllegalArgumentException e) {
      fields.reject("iban", FailureText.describe(e));
    }
    if (!stall.iban().isEmpty() && !fields.has("payee")) {
      withoutPayee.add(stall.name());
    }
  }

  private static String id(String text) {
    String id = text.toLowerCase(Locale.ROOT);
    Values.check(id.matches(ID), "use at most 40 letters a to z, digits and hyphens");
    return id;
  }

  static String defaultId(String name) {
    String slug = Values.slug(name);
    return slug.substring(0, Math.min(slug.length(), ID_CHARS_MAX));
  }

  private void addListedProduct(Fields row) {
    if (stalls.size() == 1 && !row.has("stall")) {
      addProduct(stalls.getFirst(), row);
      return;
    }
    String name = row.required("stall", NAME, "");
    StallEntry stall = byName.getOrDefault(name, byId.get(name));
    if (stall != null) {
      addProduct(stall, row);
      return;
    }
    var _ = product(row);
    if (!name.isEmpty() && areNamesComplete && unknownStalls.add(name)) {
      String meant = Spelling.nearest(name, byName.keySet());
      row.reject(
          "stall",
          "there is no stall %s; %s"
              .formatted(name, meant == null ? "add it" : "did you mean " + meant + "?"));
    }
  }

  private void addProduct(StallEntry stall, Fields fields) {
    Product product = product(fields);
    if (product == null) {
      return;
    }
    if (stall.products().size() == SitePlan.PRODUCTS_MAX) {
      fields.reject("name", "list at most " + SitePlan.PRODUCTS_MAX + " products for a stall");
    } else if (stall.products().stream().anyMatch(each -> each.name().equals(product.name()))) {
      fields.reject("name", "this stall already has " + product.name() + "; delete one of them");
    } else {
      stall.products().add(product);
      if (product.priceUnits() == 0 && product.depositUnits() == 0) {
        warnings.add("%s is free at %s; check its price".formatted(product.name(), stall.name()));
      }
    }
  }

  /** Returns null if the product has a mistake. */
  private @Nullable Product product(Fields fields) {
    String name = fields.required("name", NAME, "");
    long price = fields.required("price", this::price, -1L);
    long deposit = fields.optional("deposit", Values.amountOrZero(token), 0L);
    String category = appearance(fields, "category", NAME, name);
    String colour = appearance(fields, "colour", ProductColours::parse, name);
    return name.isEmpty() || price < 0 ? null : new Product(name, price, deposit, category, colour);
  }

  private long price(String text) {
    Values.check(
        !TWO_PRICES.matcher(text).find(),
        "write one price; list each size as a product of its own");
    return Values.amountOrZero(token).apply(text);
  }

  /** A wrong value is only a warning, because lists that 1.1.0 accepts may have such a column. */
  private String appearance(
      Fields fields, String key, Function<String, String> parser, String product) {
    String text = fields.optional(key, Function.identity(), "");
    try {
      return text.isEmpty() ? "" : parser.apply(text);
    } catch (IllegalArgumentException e) {
      warnings.add("the %s of %s is ignored: %s".formatted(key, product, e.getMessage()));
      return "";
    }
  }

  private void forEachRow(Fields lists, String key, StallList list, Consumer<Fields> action) {
    String sheet = lists.optional(key + "Sheet", text -> text);
    SheetChoice choice = new SheetChoice(sheet, key + "Sheet under [lists]");
    if (sheet != null && !lists.has(key)) {
      lists.reject(key + "Sheet", "%sSheet needs a workbook; add %<s".formatted(key));
    }
    String file = lists.optional(key, text -> SiteFileReader.existingFile(directory, text));
    if (file == null) {
      areNamesComplete &= !lists.has(key);
      return;
    }
    try {
      byte[] bytes = InputFile.readWhole(directory.resolve(file), LIST_BYTES_MAX);
      for (StallList.Line line :
          list.read(bytes, choice, token, text -> warnings.add(file + ": " + text))) {
        Place place = new Place(file, line.number());
        if (line.problem() != null) {
          mistakes.add(place, line.problem());
          areNamesComplete &= list != StallList.STALLS;
          continue;
        }
        Fields row = Fields.ofRow(line, place, mistakes);
        action.accept(row);
        row.finish();
      }
    } catch (IllegalArgumentException | IOException e) {
      mistakes.add(new Place(file, 0), FailureText.describe(e));
      areNamesComplete = false;
    }
  }
}

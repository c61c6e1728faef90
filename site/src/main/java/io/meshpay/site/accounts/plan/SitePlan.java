package io.meshpay.site.accounts.plan;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.meshpay.client.request.StallName;
import io.meshpay.gateway.bank.DebtorDetails;
import io.meshpay.site.accounts.sales.BusinessDays;
import io.meshpay.site.contract.TillRequest.RefundTerms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a gateway needs to know from {@code site.toml}, as {@code site build} writes it to {@code
 * site-plan.json}. Every constructor throws {@link IllegalArgumentException} for an invalid value.
 *
 * @param event the event's name
 * @param token the symbol of the site's currency
 * @param organiserIban empty if stalls can only be paid in cash
 * @param secretFingerprint the {@linkplain CustodialKeys#fingerprint fingerprint} of the site
 *     secret
 * @param balanceCapUnits the most that a visitor's account is topped up to; 0 for no cap
 * @param cardTerminal whether cashiers can take bank cards on the organiser's own terminal
 * @param feeOnTips false if tips bear no fee
 */
public record SitePlan(
    String event,
    String token,
    ZoneId timeZone,
    LocalTime businessDayStart,
    String organiserName,
    String organiserIban,
    String secretFingerprint,
    List<PlannedStall> stalls,
    CardLimits cardLimits,
    long balanceCapUnits,
    DebtorDetails organiserDetails,
    boolean cardTerminal,
    boolean feeOnTips,
    RefundTerms refunds) {
  public static final int PRODUCTS_MAX = 200;

  private static final int VERSION = 1;
  private static final long BYTES_MAX = 32 << 20;

  /**
   * A stall of the plan.
   *
   * @param id determines the stall's account, so it never changes
   */
  public record PlannedStall(
      String id, StallSettings settings, List<Product> products, List<PlannedTerminal> terminals) {
    private static final Pattern ID = Pattern.compile("[a-z0-9][a-z0-9-]{0,39}");

    public PlannedStall {
      require(
          ID.matcher(id).matches(),
          "invalid stall id: expected 1 to 40 lower-case letters, digits and hyphens");
      require(
          CustodialStall.addedNumber(id) == 0,
          "the stall id " + id + " is reserved for the console; choose another");
      require(products.size() <= PRODUCTS_MAX, "a stall has at most " + PRODUCTS_MAX + " products");
      require(
          terminals.size() <= CustodialStall.TERMINALS_MAX,
          "a stall has at most " + CustodialStall.TERMINALS_MAX + " tills");
      products = copy(products);
      terminals = copy(terminals);
      require(
          products.stream().map(Product::name).distinct().count() == products.size(),
          "the stall " + id + " has two products of one name");
    }
  }

  /**
   * An entry of a stall's price list.
   *
   * @param depositUnits is charged on top of the price, and returned for the cup or bottle
   * @param category groups the till's buttons; may be empty
   * @param colour of its button, one of {@link ProductColours}; may be empty
   */
  public record Product(
      String name,
      long priceUnits,
      long depositUnits,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) String category,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) String colour) {
    public Product {
      category = category.isEmpty() ? "" : StallName.normalize(category, "category");
      name = StallName.normalize(name, "product name");
      require(priceUnits >= 0, "invalid price: it must not be negative");
      require(depositUnits >= 0, "invalid deposit: it must not be negative");
    }

    public Product(String name, long priceUnits) {
      this(name, priceUnits, 0);
    }

    public Product(String name, long priceUnits, long depositUnits) {
      this(name, priceUnits, depositUnits, "", "");
    }

    /** Returns the product as a basket names it. */
    public Product withoutAppearance() {
      return new Product(name, priceUnits, depositUnits);
    }

    /** Adds the optional fields to each product of a stored document. Release 1.1.0 skips them. */
    public static void addDefaults(JsonNode document) {
      for (JsonNode each : document.findParents("priceUnits")) {
        for (String field : List.of("category", "colour")) {
          if (!each.has(field)) {
            ((ObjectNode) each).put(field, "");
          }
        }
      }
    }
  }

  /**
   * A till of the plan.
   *
   * @param loginHash the {@linkplain CustodialKeys#loginHash hash} of its login code, which
   *     identifies it
   */
  public record PlannedTerminal(String name, String loginHash, String pin) {
    private static final Pattern HASH = Pattern.compile("[0-9a-f]{64}");
    private static final Pattern PIN = Pattern.compile("[0-9]{4,8}");

    public PlannedTerminal {
      name = StallName.normalize(name, "till name");
      require(HASH.matcher(loginHash).matches(), "invalid login hash: expected 64 hex digits");
      require(PIN.matcher(pin).matches(), "invalid PIN: expected 4 to 8 digits");
    }
  }

  public SitePlan {
    organiserIban = StallSettings.normalizeIban(organiserIban);
    stalls = copy(stalls);
    require(balanceCapUnits >= 0, "invalid balance cap: it must not be negative");
    require(
        stalls.size() <= StallName.STALLS_MAX,
        "a site has at most " + StallName.STALLS_MAX + " stalls");
    requireDistinct("stall id", stalls.stream().map(PlannedStall::id));
    requireDistinct("stall name", stalls.stream().map(each -> each.settings().name()));
    requireDistinct(
        "login",
        stalls.stream().flatMap(each -> each.terminals().stream()).map(PlannedTerminal::loginHash));
  }

  /**
   * Reads a plan.
   *
   * @throws IllegalArgumentException if the file is invalid or of a newer version
   */
  public static SitePlan read(Path file) throws IOException {
    require(Files.size(file) <= BYTES_MAX, "it is larger than " + BYTES_MAX + " bytes");
    return parse(Files.readString(file));
  }

  /** Like {@link #read}, for the result of {@link #toJson}. */
  public static SitePlan parse(String json) {
    try {
      JsonNode tree = CustodyJson.MAPPER.readTree(json);
      JsonNode version = tree.path("version");
      require(version.isInt() && version.intValue() > 0, "it has no version");
      require(
          version.intValue() == VERSION, "it was written by a newer version; upgrade MeshPay here");
      Product.addDefaults(tree);
      // The plans of 1.0.0 lack these fields.
      ObjectNode fields = CustodyJson.object().put("cardTerminal", false).put("feeOnTips", true);
      fields.set("refunds", CustodyJson.MAPPER.valueToTree(RefundTerms.NONE));
      fields.set("organiserDetails", CustodyJson.MAPPER.valueToTree(DebtorDetails.NONE));
      return CustodyJson.MAPPER.treeToValue(
          fields.setAll((ObjectNode) StallSettings.upgrade(tree)), SitePlan.class);
    } catch (JacksonException e) {
      throw new IllegalArgumentException(CustodyJson.reason(e), e);
    }
  }

  /** Returns the contents of the file. Equal plans give equal text. */
  public String toJson() {
    ObjectNode fields = CustodyJson.MAPPER.valueToTree(this);
    return CustodyJson.object().put("version", VERSION).setAll(fields).toPrettyString() + "\n";
  }

  public BusinessDays businessDays() {
    return new BusinessDays(timeZone, businessDayStart);
  }

  private static <T> List<T> copy(List<T> list) {
    require(list.stream().allMatch(Objects::nonNull), "a list must not contain null");
    return List.copyOf(list);
  }

  private static void requireDistinct(String what, Stream<String> values) {
    Set<String> seen = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    values.forEach(
        each -> require(seen.add(each), "the %s \"%s\" occurs twice".formatted(what, each)));
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException(message);
    }
  }
}

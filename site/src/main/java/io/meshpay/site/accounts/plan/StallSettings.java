package io.meshpay.site.accounts.plan;

import io.meshpay.client.request.StallName;
import io.meshpay.gateway.bank.BankRecipient;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.text.SavedText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.iban4j.IbanUtil;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * What an organiser decides about a stall, in {@code site.toml} or in the console.
 *
 * @param feeBasisPoints the fee in hundredths of a percent
 * @param payeeName the holder of the bank account; may be empty for cash
 * @param iban without spaces; empty if the stall is paid in cash
 * @param refundLimitUnits the most that its tills together may refund in one business day
 * @param returnLimitUnits the most cup deposits that they may give back in one business day
 * @param town the payee's, as in "Basel, CH"; empty if the bank needs none
 */
public record StallSettings(
    String name,
    int feeBasisPoints,
    String payeeName,
    String iban,
    long refundLimitUnits,
    long returnLimitUnits,
    String town) {
  public static final int FEE_BASIS_POINTS_MAX = 10_000;

  /** The maximum length of a name in a SEPA credit transfer (EPC132-08). */
  private static final int PAYEE_CHARACTERS_MAX = 70;

  /** Normalizes the texts, and throws {@link IllegalArgumentException} for an invalid value. */
  public StallSettings {
    name = StallName.normalize(name, "stall name");
    payeeName = asTyped(payeeName);
    iban = normalizeIban(iban);
    town = BankRecipient.town(town, "");
    if (feeBasisPoints < 0 || feeBasisPoints > FEE_BASIS_POINTS_MAX) {
      throw new IllegalArgumentException("invalid fee: expected 0 to 100 percent");
    }
    if (refundLimitUnits < 0 || returnLimitUnits < 0) {
      throw new IllegalArgumentException(
          "invalid %s limit: it must not be negative"
              .formatted(refundLimitUnits < 0 ? "refund" : "return"));
    }
    if (payeeName.length() > PAYEE_CHARACTERS_MAX
        || recipient(payeeName, iban, town).getBytes(StandardCharsets.UTF_8).length
            > WithdrawalOrder.EXTERNAL_RECIPIENT_BYTES_MAX
        || !SavedText.visible(payeeName).equals(payeeName)) {
      throw new IllegalArgumentException(
          "invalid payee name: it is too long for a bank transfer, or has invisible characters");
    }
    if (payeeName.isEmpty() && !iban.isEmpty()) {
      throw new IllegalArgumentException("an IBAN needs the name of its holder as the payee");
    }
  }

  /** Creates settings with one limit for refunds and returns, as version 1.0.0 had. */
  public StallSettings(
      String name, int feeBasisPoints, String payeeName, String iban, long refundLimitUnits) {
    this(name, feeBasisPoints, payeeName, iban, refundLimitUnits, refundLimitUnits, "");
  }

  /** Removes the invisible characters that keyboards add, such as an emoji's variation selector. */
  public static String asTyped(String name) {
    return StallName.withoutNonJoiners(name.replaceAll("[\ufe0e\ufe0f]", "")).strip();
  }

  /** Adds the fields that version 1.0.0 lacked to all settings in a document. */
  public static JsonNode upgrade(JsonNode document) {
    for (JsonNode each : document.findParents("feeBasisPoints")) {
      ((ObjectNode) each).putIfAbsent("returnLimitUnits", each.get("refundLimitUnits"));
      ((ObjectNode) each).putIfAbsent("town", StringNode.valueOf(""));
    }
    return document;
  }

  /** Returns the payee as a withdrawal names them. */
  String recipient() {
    return recipient(payeeName, iban, town);
  }

  private static String recipient(String payeeName, String iban, String town) {
    return payeeName + " " + iban + (town.isEmpty() ? "" : BankRecipient.BEFORE_TOWN + town);
  }

  /** Returns the settings of a stall that has no fee, is paid in cash and cannot refund. */
  public static StallSettings named(String name) {
    return new StallSettings(name, 0, "", "", 0);
  }

  public static String normalizeIban(String text) {
    String iban = SavedText.withoutGaps(text).toUpperCase(Locale.ROOT);
    if (!iban.isEmpty() && !IbanUtil.isValid(iban)) {
      throw new IllegalArgumentException("invalid IBAN: its check digits or its length are wrong");
    }
    return iban;
  }

  /**
   * Throws {@link IllegalArgumentException} if no bank file could pay the stall. Stored settings
   * may predate this rule, so the constructor does not apply it.
   */
  public void requirePayable(String currency) {
    try {
      if (!paysCash() && BankRecipient.payable(recipient(), currency).name().isEmpty()) {
        throw new IllegalArgumentException("the name has no letters or digits");
      }
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "no bank file can pay this stall: %s. Give a payee in Latin letters and an IBAN that your bank can reach, or pay it in cash"
              .formatted(e.getMessage()),
          e);
    }
  }

  public boolean paysCash() {
    return iban.isEmpty();
  }

  public StallSettings withPayee(String otherName, String otherIban) {
    return new StallSettings(
        name, feeBasisPoints, otherName, otherIban, refundLimitUnits, returnLimitUnits, town);
  }

  boolean hasPayeeOf(StallSettings other) {
    return payeeName.equals(other.payeeName) && iban.equals(other.iban);
  }

  public StallSettings withName(String other) {
    return new StallSettings(
        other, feeBasisPoints, payeeName, iban, refundLimitUnits, returnLimitUnits, town);
  }

  /**
   * Applies what differs between two plans, and keeps the rest. The payee's name and IBAN change
   * together, so that no payout mixes those of two accounts.
   */
  StallSettings merge(StallSettings before, StallSettings after) {
    StallSettings payee = before.hasPayeeOf(after) ? this : after;
    return new StallSettings(
        before.name.equals(after.name) ? name : after.name,
        before.feeBasisPoints == after.feeBasisPoints ? feeBasisPoints : after.feeBasisPoints,
        payee.payeeName,
        payee.iban,
        (before.refundLimitUnits == after.refundLimitUnits ? this : after).refundLimitUnits,
        (before.returnLimitUnits == after.returnLimitUnits ? this : after).returnLimitUnits,
        before.town.equals(after.town) ? town : after.town);
  }

  /** Describes for the action log how other settings differ from these. */
  public String changesTo(StallSettings other) {
    List<String> changes = new ArrayList<>();
    describe(changes, "name", name, other.name);
    describe(changes, "feeBasisPoints", feeBasisPoints, other.feeBasisPoints);
    describe(changes, "payeeName", payeeName, other.payeeName);
    describe(changes, "iban", iban, other.iban);
    describe(changes, "refundLimitUnits", refundLimitUnits, other.refundLimitUnits);
    describe(changes, "returnLimitUnits", returnLimitUnits, other.returnLimitUnits);
    describe(changes, "town", town, other.town);
    return String.join("; ", changes);
  }

  private static void describe(List<String> changes, String field, Object before, Object after) {
    if (!before.equals(after)) {
      changes.add(field + ": " + before + " -> " + after);
    }
  }
}

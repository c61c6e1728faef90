package io.meshpay.site.accounts.action;

import io.meshpay.site.accounts.plan.CustodialStall;
import io.meshpay.site.accounts.plan.CustodyJson;
import io.meshpay.site.accounts.plan.StallSettings;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectReader;

/**
 * An entry of the action log.
 *
 * @param id its place in the log
 * @param key its idempotency key
 * @param caller who did it
 * @param action what they did, such as {@code add-stall}
 * @param stallId the stall, or {@code card:SERIAL} for a card; empty if it concerns neither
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

  /** Only a stall with a pending payee has that field. */
  private static final ObjectReader STALLS =
      CustodyJson.MAPPER
          .readerFor(CustodialStall.class)
          .withoutFeatures(
              DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES,
              DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);

  public static final String OPEN_SITE = "open-site";
  public static final String ADD_STALL = "add-stall";
  public static final String EDIT_STALL = "edit-stall";
  public static final String REQUEST_PAYEE = "request-payee";
  public static final String CANCEL_PAYEE = "cancel-payee";
  public static final String CONFIRM_PAYEE = "confirm-payee";
  static final String REMOVE_STALL = "remove-stall";
  public static final String REVOKE_STALL = "revoke-stall";
  public static final String RECOVER_STALL = "recover-stall";
  public static final String ADD_TERMINAL = "add-terminal";
  public static final String REVOKE_TERMINAL = "revoke-terminal";
  public static final String END_SALES = "end-sales";
  public static final String RESUME_SALES = "resume-sales";
  public static final String END_RETURNS = "end-returns";
  public static final String RESUME_RETURNS = "resume-returns";

  /** The details of {@link #END_SALES}. In version 1.0.0 it had none, and ended returns too. */
  public static final String RETURNS_CONTINUE = "returns-continue";

  public static final String SET_BANK_ACCOUNT = "set-bank-account";
  public static final String REFUND = "refund";
  public static final String WRONG_PIN = "wrong-pin";
  public static final String BLOCK_CARD = "block-card";
  public static final String UNBLOCK_CARD = "unblock-card";
  public static final String SET_CARD_PIN = "set-card-pin";
  public static final String CLEAR_CARD_PIN = "clear-card-pin";
  public static final String REGISTER_CARD = "register-card";
  public static final String ISSUE_CARD = "issue-card";
  public static final String REPLACE_CARD = "replace-card";
  public static final String WRONG_CARD_PIN = "wrong-card-pin";
  public static final String WRONG_STUB_CODE = "wrong-stub-code";
  public static final String RESTORE = "restore";
  public static final String CONFIRM_RESTORE = "confirm-restore";

  /** Returns its subject without the prefix that tells a cashier from a stall. */
  public String subjectName() {
    return stallId.substring(stallId.indexOf(':') + 1);
  }

  /** Returns the serial of the card that it concerns, or null. */
  public @Nullable String card() {
    return stallId.startsWith(CustodialCard.SUBJECT_PREFIX)
        ? stallId.substring(CustodialCard.SUBJECT_PREFIX.length())
        : null;
  }

  /** Returns the stall afterwards; null if it changed none. */
  public @Nullable CustodialStall stall() {
    return stallJson.isEmpty() || card() != null
        ? null
        : STALLS.readValue(StallSettings.upgrade(CustodyJson.MAPPER.readTree(stallJson)));
  }
}

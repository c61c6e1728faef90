package io.meshpay.gateway.held;

/**
 * An entry of the action log.
 *
 * @param id its place in the log
 * @param key its idempotency key
 * @param caller who did it
 * @param action what they did, such as {@code add-stall}
 * @param stallId empty if it concerns no stall
 * @param units the amount that it moved, or 0
 * @param stallJson the whole stall afterwards; empty if the action changed none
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
  static final String GATEWAY = "gateway";

  static final String OPEN_SITE = "open-site";
  static final String ADD_STALL = "add-stall";
  static final String EDIT_STALL = "edit-stall";
  static final String REMOVE_STALL = "remove-stall";
  static final String REVOKE_STALL = "revoke-stall";
  static final String RECOVER_STALL = "recover-stall";
  static final String ADD_TERMINAL = "add-terminal";
  static final String REVOKE_TERMINAL = "revoke-terminal";
  static final String END_SALES = "end-sales";
  static final String RESUME_SALES = "resume-sales";
  static final String REFUND = "refund";
  static final String WRONG_PIN = "wrong-pin";
  static final String RESTORE = "restore";
  static final String CONFIRM_RESTORE = "confirm-restore";
}

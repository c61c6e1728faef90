package io.meshpay.gateway.ledger;

import io.meshpay.protocol.text.SavedText;

/** Appends to the action log, which records who did what. The console shows it. */
public record ActionTable(TransactionRunner transactions) {
  private static final int CALLER_CHARACTERS_MAX = 200;

  /**
   * What somebody did.
   *
   * @param key an action with the same key is recorded once
   * @param subject the stall, card or cashier that it concerns; may be empty
   * @param units the amount that it moved, or 0
   * @param details a short text without sentences, which the console shows in any language
   */
  public record Action(
      String key, String caller, String name, String subject, long units, String details) {}

  /** Returns the caller of what this process does as a command. */
  public static String commandLineUser() {
    return System.getenv().getOrDefault("SUDO_USER", System.getProperty("user.name"))
        + " (command line)";
  }

  /** Records an action that no limit counts, and that changes no stall or card. */
  public void append(Action action, long atMillis) throws LedgerException {
    append(action, "", atMillis, 0);
  }

  /**
   * Records an action.
   *
   * @param state the whole stall or card afterwards, in JSON; empty if it changed none
   */
  public void append(Action action, String state, long atMillis, long steadyMillis)
      throws LedgerException {
    String caller = action.caller();
    transactions.update(
        """
        INSERT INTO site_action (id, request_key, at_millis, steady_millis, caller, action, stall_id, units, details, stall_json)
        VALUES ((SELECT COALESCE(MAX(id), 0) + 1 FROM site_action), ?, ?, ?, ?, ?, ?, ?, ?, ?)
        ON CONFLICT (request_key) DO NOTHING""",
        action.key(),
        atMillis,
        steadyMillis,
        SavedText.visible(caller.substring(0, Math.min(caller.length(), CALLER_CHARACTERS_MAX))),
        action.name(),
        action.subject(),
        action.units(),
        action.details(),
        state);
  }
}

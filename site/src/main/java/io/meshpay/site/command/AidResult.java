package io.meshpay.site.command;

import io.meshpay.gateway.list.RecipientList;
import io.meshpay.gateway.list.RecipientList.Recipient;
import io.meshpay.protocol.committee.Token;
import io.meshpay.site.accounts.aid.AidStatus;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The gateway's answer for one line of a list.
 *
 * @param serial the card that now stands for the recipient
 * @param bookedUnits the amount of the period's credit, or the line's if there is none
 * @param earlierName the name in the recipient's latest credit; empty if there is none
 * @param isNewCard whether this is the period of the card's first credit
 * @param isRecovered whether the line's credit is one that a restore has found on the mesh
 */
record AidResult(
    Recipient recipient,
    AidStatus status,
    String serial,
    String nonce,
    long bookedUnits,
    String earlierName,
    boolean isNewCard,
    boolean isBlocked,
    boolean isRecovered) {
  static AidResult of(Recipient recipient, JsonNode json) {
    return new AidResult(
        recipient,
        AidStatus.valueOf(json.path("status").asString()),
        json.path("serial").asString(),
        json.path("nonce").asString(""),
        Long.parseLong(json.path("units").asString()),
        json.path("earlierName").asString(""),
        json.path("isNewCard").asBoolean(),
        json.path("isBlocked").asBoolean(),
        json.path("isRecovered").asBoolean());
  }

  /** In a list without names the id stands in for the name, and so says nothing about it. */
  boolean isRenamed() {
    return isName(earlierName)
        && isName(recipient.name())
        && !RecipientList.fold(earlierName).equals(RecipientList.fold(recipient.name()));
  }

  private boolean isName(String text) {
    return !text.isEmpty()
        && !RecipientList.identity(text, "").equals(RecipientList.identity(recipient.id(), ""));
  }

  /** Returns the status as scripts and spreadsheets see it. */
  String word() {
    return status.name().toLowerCase(Locale.ROOT);
  }

  /** Returns why the line is left out, or null. */
  @Nullable String problem(Token token) {
    String reason =
        switch (status) {
          case DUE, CREDITED, ALREADY_CREDITED -> null;
          case OTHER_AMOUNT ->
              "this period has already credited %s; pay a difference under another --period"
                  .formatted(token.format(bookedUnits));
          case BLOCKED ->
              "card %s is blocked; replace or unblock it at the desk, and repeat this command"
                  .formatted(serial);
          case OVER_CAP ->
              "card %s would exceed balanceCap; lower the amount, or repeat this command later"
                  .formatted(serial);
          case CARD_TAKEN ->
              "by chance it gives the card number of another recipient; give it another id";
        };
    return reason == null ? null : recipient.location() + ", " + recipient.label() + ": " + reason;
  }
}

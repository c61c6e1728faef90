package io.meshpay.site.command;

import io.meshpay.gateway.list.ListDifference.Item;
import io.meshpay.gateway.list.ListDifference.Kind;
import io.meshpay.gateway.list.RecipientIdentity;
import io.meshpay.gateway.list.RecipientList.Recipient;
import io.meshpay.protocol.committee.Token;
import io.meshpay.site.contract.AidRequest.AidOutcome;
import io.meshpay.site.contract.AidRequest.AidStatus;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A line of a list, and the gateway's answer for it. */
record AidResult(Recipient recipient, AidOutcome outcome) {
  AidStatus status() {
    return outcome.status();
  }

  String earlierName() {
    return Objects.requireNonNullElse(outcome.earlierName(), "");
  }

  /** In a list without names the id stands in for the name, and so says nothing about it. */
  boolean isRenamed() {
    return isName(earlierName())
        && isName(recipient.name())
        && !RecipientIdentity.fold(earlierName()).equals(RecipientIdentity.fold(recipient.name()));
  }

  /** Whether no period has credited this recipient. */
  boolean isNewcomer() {
    return outcome.periods().isEmpty();
  }

  boolean hasIdAndName() {
    return !recipient.id().isEmpty() && isName(recipient.name());
  }

  Item as(Kind kind) {
    return new Item(kind, recipient.label(), recipient.units());
  }

  private boolean isName(String text) {
    return !text.isEmpty()
        && !RecipientIdentity.of(text, "").equals(RecipientIdentity.of(recipient.id(), ""));
  }

  /** Returns the status as scripts and spreadsheets see it. */
  String word() {
    return status().name().toLowerCase(Locale.ROOT);
  }

  /** Returns why the line is left out, or null. */
  @Nullable String problem(Token token) {
    String reason =
        switch (status()) {
          case DUE, CREDITED, ALREADY_CREDITED -> null;
          case OTHER_AMOUNT ->
              "this period has already credited %s; pay a difference under another --period"
                  .formatted(token.format(outcome.units()));
          case BLOCKED ->
              "card %s is blocked; replace or unblock it at the desk, and repeat this command"
                  .formatted(outcome.serial());
          case OVER_CAP ->
              "card %s would exceed balanceCap; lower the amount, or repeat this command later"
                  .formatted(outcome.serial());
          case CARD_TAKEN ->
              "by chance it gives the card number of another recipient; give it another id";
        };
    return reason == null ? null : recipient.location() + ", " + recipient.label() + ": " + reason;
  }
}

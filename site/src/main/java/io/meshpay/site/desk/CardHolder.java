package io.meshpay.site.desk;

import io.meshpay.command.Output;
import io.meshpay.site.api.JsonFields;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/**
 * What a visitor has shown at the desk to name a card, and to prove that it is theirs. Whatever
 * they have not shown is empty. None of it enters the journal.
 *
 * @param card the scanned code
 * @param recipient an id from an aid list, which the cashier has compared with the visitor's papers
 */
record CardHolder(String card, String serial, String recipient, String pin, String stubCode) {
  private static final List<String> FIELDS =
      List.of("card", "serial", "recipient", "pin", "stubCode");
  static final CardHolder NONE = new CardHolder("", "", "", "", "");

  static CardHolder parse(String body) {
    JsonFields fields = JsonFields.parse(body, List.of(), FIELDS);
    return new CardHolder(
        fields.textOrEmpty("card"),
        fields.textOrEmpty("serial"),
        fields.textOrEmpty("recipient"),
        fields.textOrEmpty("pin"),
        fields.textOrEmpty("stubCode"));
  }

  /** Returns the request for {@code /desk/card}, which refuses a wrong PIN or stub code. */
  ObjectNode toLookup() {
    ObjectNode json = Output.object();
    if (!card.isEmpty()) {
      json.put("card", card);
    } else if (!recipient.isEmpty()) {
      json.put("recipient", recipient);
    } else {
      json.put("serial", serial);
    }
    if (!pin.isEmpty()) {
      json.put("pin", pin);
    }
    return stubCode.isEmpty() ? json : json.put("stubCode", stubCode);
  }

  /**
   * Returns whether this proves the ownership of the card that {@link #toLookup} found. A serial
   * does not, because every till sees it. Nor does a blocked card, which may have been stolen.
   */
  boolean owns(boolean isActive, boolean hasPin) {
    if (card.isEmpty()) {
      return !stubCode.isEmpty() || !recipient.isEmpty();
    }
    return !stubCode.isEmpty() || (isActive && (!hasPin || !pin.isEmpty()));
  }

  @Override
  public String toString() {
    return "the holder of card " + serial;
  }
}

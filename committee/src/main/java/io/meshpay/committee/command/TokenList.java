package io.meshpay.committee.command;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import java.util.ArrayList;
import java.util.List;

/** Parses tokens given on the command line as {@code SYMBOL:DECIMALS}. */
final class TokenList {
  private TokenList() {}

  /**
   * Returns the existing tokens followed by the new ones, which get the next ids.
   *
   * @param option the option's name, for messages
   * @throws IllegalArgumentException with a message for the user
   */
  static List<Token> append(List<Token> existing, String option, List<String> texts) {
    List<Token> tokens = new ArrayList<>(existing);
    for (String text : texts) {
      int colon = text.indexOf(':');
      if (colon < 0) {
        throw new IllegalArgumentException(
            "invalid " + option + " " + text + ": expected SYMBOL:DECIMALS, such as USD:2");
      }
      String symbol = text.substring(0, colon);
      int index = tokens.stream().map(Token::symbol).toList().indexOf(symbol);
      if (index >= 0) {
        throw new IllegalArgumentException(
            option
                + " "
                + symbol
                + (index < existing.size() ? " exists already" : " is given twice"));
      }
      int id = tokens.isEmpty() ? 1 : tokens.getLast().id() + 1;
      tokens.add(new Token(id, symbol, decimals(option, text.substring(colon + 1))));
    }
    if (tokens.size() > Committee.TOKENS_MAX) {
      throw new IllegalArgumentException(
          "a committee has at most " + Committee.TOKENS_MAX + " tokens");
    }
    return tokens;
  }

  private static int decimals(String option, String text) {
    try {
      return Integer.parseInt(text);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "invalid " + option + ": the decimals must be a number, not \"" + text + "\"", e);
    }
  }
}

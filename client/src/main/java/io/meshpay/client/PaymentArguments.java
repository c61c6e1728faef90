package io.meshpay.client;

import io.meshpay.client.committee.DefaultToken;
import io.meshpay.client.committee.UnknownTokenException;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.address.InvalidAddressException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The payee, token and amount of a payment, parsed from the arguments of an API call.
 *
 * @param units the amount in the token's smallest unit
 */
record PaymentArguments(PublicKey payee, Token token, long units) {
  /**
   * Parses an address and an amount.
   *
   * @param amount the amount and the token's symbol, which is optional if the committee has only
   *     one token
   * @throws IllegalArgumentException if an argument is invalid
   */
  static PaymentArguments parse(Committee committee, String address, String amount) {
    String[] words = amount.strip().split("\\s+", 2);
    Token token = token(committee, words.length == 2 ? words[1] : null);
    return new PaymentArguments(payee(address), token, token.parseAmount(words[0]));
  }

  /** Returns the token with this symbol, or the committee's only token if the symbol is null. */
  static Token token(Committee committee, @Nullable String symbol) {
    List<Token> tokens = committee.tokens();
    Token byDefault = DefaultToken.of(committee);
    if (symbol == null && byDefault != null) {
      return byDefault;
    }
    return tokens.stream()
        .filter(token -> token.symbol().equals(symbol))
        .findFirst()
        .orElseThrow(() -> {
          String known =
              ": this committee has "
                  + tokens.stream().map(Token::symbol).collect(Collectors.joining(", "));
          return symbol == null
              ? new IllegalArgumentException("the amount needs a token symbol" + known)
              : new UnknownTokenException("unknown token " + symbol + known);
        });
  }

  private static PublicKey payee(String address) {
    try {
      PublicKey payee = Address.parse(address);
      if (AccountKeys.isAcceptable(payee)) {
        return payee;
      }
    } catch (InvalidAddressException e) {
      throw new IllegalArgumentException(address + " is not a valid address: " + e.getMessage(), e);
    }
    throw new IllegalArgumentException(
        address + " is not a valid address: its public key cannot be used for an account");
  }

  /** Throws if the order that used this sequence number is a different payment. */
  void requireSame(Order order, long number) throws NotPaidException {
    if (!isSame(order)) {
      throw numberSpent(number);
    }
  }

  boolean isSame(Order order) {
    return order instanceof TransferOrder transfer
        && transfer.recipient().equals(payee)
        && transfer.token() == token.id()
        && transfer.amount() == units;
  }

  static NotPaidException numberSpent(long number) {
    return new NotPaidException(
        NotPaidException.NUMBER_SPENT,
        "sequence number %d was used by another payment; this payment was not made"
            .formatted(number));
  }
}

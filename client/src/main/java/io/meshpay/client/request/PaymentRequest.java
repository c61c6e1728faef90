package io.meshpay.client.request;

import io.meshpay.client.committee.UnknownTokenException;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.address.InvalidAddressException;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.text.SavedText;
import io.meshpay.protocol.value.PublicKey;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;

/**
 * A payee's request for a payment. Its text form is a URI in the style of BIP 21, such as {@code
 * meshpay:ADDRESS?amount=12.50&token=USD&order=UUID&for=table%207}. The payer uses the request's id
 * as the order id, so the payee can match payments to requests.
 *
 * @param amount the amount in the token's smallest unit
 * @param orderId a unique id
 * @param reference a human-readable description of the purchase; may be empty
 */
public record PaymentRequest(
    PublicKey payee, Token token, long amount, UUID orderId, String reference) {
  /** The maximum length of {@link #reference}. */
  public static final int REFERENCE_CHARACTERS_MAX = 150;

  private static final String SCHEME = "meshpay:";

  /**
   * The maximum length of a request to parse. Allows nine characters of percent-encoding per
   * character of the reference.
   */
  private static final int CHARACTERS_MAX = 2_000;

  /** Validates the amount and the reference. */
  public PaymentRequest {
    if (amount < 1) {
      throw new IllegalArgumentException("the amount must be greater than 0");
    }
    if (reference.length() > REFERENCE_CHARACTERS_MAX) {
      throw new IllegalArgumentException(
          "the description is longer than " + REFERENCE_CHARACTERS_MAX + " characters");
    }
  }

  /**
   * Returns whether the order pays the payee under this request's id, with any amount and token.
   */
  public boolean isNamedBy(Order order) {
    return order instanceof TransferOrder transfer
        && transfer.orderId().equals(orderId)
        && transfer.recipient().equals(payee);
  }

  /**
   * Returns whether the order pays exactly the requested amount and token under this request's id.
   */
  public boolean isPaidBy(Order order) {
    return isNamedBy(order) && order.token() == token.id() && order.amount() == amount;
  }

  /** Returns the request as a URI. */
  public String text() {
    String wanted =
        SCHEME
            + Address.format(payee)
            + "?amount="
            + token.format(amount)
            + "&token="
            + token.symbol()
            + "&order="
            + orderId;
    return reference.isEmpty() ? wanted : wanted + "&for=" + encoded(reference);
  }

  private static String encoded(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }

  /**
   * Parses a request. Whitespace is ignored, because pasted text often contains some.
   *
   * @throws IllegalArgumentException if the text is not a valid request for this committee
   */
  public static PaymentRequest parse(String text, Committee committee) {
    if (text.length() > CHARACTERS_MAX) {
      throw new IllegalArgumentException("the text is too long for a payment request");
    }
    String whole = SavedText.withoutGaps(text);
    int request = whole.indexOf('?');
    if (!whole.regionMatches(true, 0, SCHEME, 0, SCHEME.length()) || request < 0) {
      throw new IllegalArgumentException("expected a URI such as " + SCHEME + "ADDRESS?amount=...");
    }
    Map<String, String> fields = fields(whole.substring(request + 1));
    Token token = committee.tokenBySymbol(field(fields, "token"));
    if (token == null) {
      throw new UnknownTokenException("this committee has no token " + fields.get("token"));
    }
    return new PaymentRequest(
        payee(whole.substring(SCHEME.length(), request)),
        token,
        token.parseAmount(field(fields, "amount")),
        UUID.fromString(field(fields, "order")),
        fields.getOrDefault("for", ""));
  }

  /** Parses the query parameters. Unknown ones are ignored, because later versions may add more. */
  private static Map<String, String> fields(String query) {
    Map<String, String> fields = new HashMap<>();
    for (String field : query.split("&", -1)) {
      int equals = field.indexOf('=');
      if (equals > 0) {
        String value = URLDecoder.decode(field.substring(equals + 1), StandardCharsets.UTF_8);
        if (fields.put(field.substring(0, equals), value) != null) {
          throw new IllegalArgumentException(
              "the parameter " + field.substring(0, equals) + " appears twice");
        }
      }
    }
    return fields;
  }

  private static String field(Map<String, String> fields, String name) {
    String value = fields.get(name);
    if (value == null || value.isEmpty()) {
      throw new IllegalArgumentException("the request is missing the parameter " + name);
    }
    return value;
  }

  private static PublicKey payee(String address) {
    PublicKey payee;
    try {
      payee = Address.parse(address);
    } catch (InvalidAddressException e) {
      throw new IllegalArgumentException(
          "the request's address is not valid: " + e.getMessage(), e);
    }
    if (!AccountKeys.isAcceptable(payee)) {
      throw new IllegalArgumentException(
          "the request's address is not valid: its public key cannot be used for an account");
    }
    return payee;
  }
}

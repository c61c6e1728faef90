package io.meshpay.authority.audit;

import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.order.DepositOrder;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import java.math.BigInteger;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/**
 * Formats the fields of an order for display.
 *
 * @param committee provides token symbols and decimals; if it is null or lacks the token, raw
 *     numbers are shown
 */
public record OrderFormatter(@Nullable Committee committee, Order order) {
  public String payer() {
    return Address.format(order.payer());
  }

  /** Returns the payee's address, or an empty string for a withdrawal. */
  public String recipient() {
    return switch (order) {
      case TransferOrder transfer -> Address.format(transfer.recipient());
      case DepositOrder deposit -> Address.format(deposit.recipient());
      case WithdrawalOrder _, ThawOrder _ -> "";
    };
  }

  public String token() {
    Token token = knownToken();
    return token == null ? Integer.toUnsignedString(order.token()) : token.symbol();
  }

  /** Returns the amount with the token's decimal places. */
  public String amount() {
    Token token = knownToken();
    return token == null
        ? Long.toString(order.amount())
        : token.format(BigInteger.valueOf(order.amount()));
  }

  /** Returns the amount and symbol, such as {@code 1.00 USD}. */
  public String amountWithToken() {
    return knownToken() == null
        ? amount() + " units of token " + token()
        : amount() + " " + token();
  }

  /** Returns the signing time according to the payer's clock. */
  public String time() {
    return Instant.EPOCH.plus(order.timestampMicros(), ChronoUnit.MICROS).toString();
  }

  private @Nullable Token knownToken() {
    return committee == null ? null : committee.token(order.token());
  }
}

package io.meshpay.site.desk;

import io.meshpay.command.Output;
import io.meshpay.protocol.committee.Token;
import io.meshpay.site.forwarding.GatewayConnection;
import io.meshpay.site.forwarding.GatewayConnection.Reply;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The site's rules for top-ups, and the gateway's answers that they depend on. */
final class TopUpPolicy {
  private static final BigDecimal LARGE_DEFAULT = BigDecimal.valueOf(100);
  private static final BigInteger UNITS_MAX = BigInteger.valueOf(Long.MAX_VALUE);

  /** A voided withdrawal returns its locked amount, so that counts too. */
  private static final List<String> HOLDINGS = List.of("units", "lockedUnits", "pendingUnits");

  private final GatewayConnection gateway;
  private final @Nullable BigDecimal cap;
  private final BigDecimal large;

  /**
   * The amounts are decimal numbers in the cashier's currency.
   *
   * @param balanceCap null for no cap
   * @param largeTopUp null for half the cap, or for 100 without a cap
   */
  TopUpPolicy(GatewayConnection gateway, @Nullable String balanceCap, @Nullable String largeTopUp) {
    this.gateway = gateway;
    cap = balanceCap == null ? null : new BigDecimal(balanceCap);
    BigDecimal byDefault = cap == null ? LARGE_DEFAULT : cap.divide(BigDecimal.TWO);
    large = largeTopUp == null ? byDefault : new BigDecimal(largeTopUp);
  }

  /** Returns the most that a wallet may hold after a top-up, or null if there is no cap. */
  @Nullable Long capUnits(Token token) {
    return cap == null ? null : units(cap, token);
  }

  /** Returns the smallest top-up about which the page asks again. */
  long largeUnits(Token token) {
    return units(large, token);
  }

  private static long units(BigDecimal amount, Token token) {
    return amount.movePointRight(token.decimals()).toBigInteger().min(UNITS_MAX).longValueExact();
  }

  /** A gateway without a site does not have the operation, and its sales never end. */
  boolean hasSalesEnded() throws GatewayException {
    JsonNode names = ask("/till/stall-names", "{}");
    return names != null && names.path("salesEnded").asBoolean(false);
  }

  /** Returns a quorum's balance of an account, plus the credits that are booked but unpaid. */
  BigInteger holdings(String address) throws GatewayException {
    JsonNode balance = ask("/console/balance", Output.object().put("address", address).toString());
    if (balance == null) {
      throw new GatewayException(
          "desk.balanceCap needs a gateway with a [site] table; add one, or remove the cap", null);
    }
    return HOLDINGS.stream()
        .map(field -> new BigInteger(balance.required(field).asString()))
        .reduce(BigInteger.ZERO, BigInteger::add);
  }

  /** Returns null if the gateway does not have the operation. */
  private @Nullable JsonNode ask(String path, String body) throws GatewayException {
    try {
      Reply reply = gateway.post(path, body);
      return switch (reply.status()) {
        case 200 -> reply.json();
        case 404 -> null;
        default -> throw gateway.unexpected(reply);
      };
    } catch (IOException e) {
      throw new GatewayException(String.valueOf(e.getMessage()), e);
    }
  }
}

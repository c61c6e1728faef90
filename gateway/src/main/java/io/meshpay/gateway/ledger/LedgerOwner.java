package io.meshpay.gateway.ledger;

import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Receipt;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.GatewayMember;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.order.Order;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The evidence of whose a ledger is, which the ledgers of all releases contain. A gateway's key
 * shows the committee, unless the key has served two. The orders decide then, because their
 * signatures cover the genesis committee.
 *
 * @param orders for the address of each gateway that has used the ledger, the order of its newest
 *     credit or else of its newest withdrawal, if any
 * @param hasCredits whether any credit is booked, paid or not
 */
public record LedgerOwner(Map<String, List<Order>> orders, boolean hasCredits) {
  /** Reads the evidence of an open ledger, without waiting for its log. */
  public static LedgerOwner of(PrimaryLedger ledger) throws LedgerException {
    return ledger.transactions().behind(CommitBarrier.NONE).read(LedgerOwner::read);
  }

  /** Reads a ledger of any schema version, so that a backup needs no migration. */
  static LedgerOwner read(Connection connection) throws SQLException {
    int version = LedgerSchema.version(connection);
    boolean hasWithdrawals = version >= 3;
    List<String> gateways =
        version >= 5 ? texts(connection, "SELECT gateway FROM ledger_gateway") : List.of();
    if (gateways.isEmpty()) {
      gateways =
          texts(
              connection,
              "SELECT DISTINCT gateway FROM deposit"
                  + (hasWithdrawals ? " UNION SELECT gateway FROM withdrawal" : ""));
    }
    Map<String, List<Order>> orders = new HashMap<>();
    for (String gateway : gateways) {
      List<String> receipts =
          texts(
              connection,
              "SELECT receipt FROM deposit WHERE gateway = ? AND receipt IS NOT NULL ORDER BY number DESC LIMIT 1",
              gateway);
      if (receipts.isEmpty() && hasWithdrawals) {
        String sql =
            "SELECT certificate FROM withdrawal WHERE gateway = ? ORDER BY id DESC LIMIT 1";
        receipts = texts(connection, sql, gateway);
      }
      orders.put(gateway, ordersOf(receipts));
    }
    return new LedgerOwner(
        orders, !texts(connection, "SELECT token FROM credit LIMIT 1").isEmpty());
  }

  private static List<String> texts(Connection connection, String sql, Object... parameters)
      throws SQLException {
    return Sql.query(connection, sql, row -> row.getString(1), parameters);
  }

  private static List<Order> ordersOf(List<String> receipts) {
    List<Order> orders = new ArrayList<>();
    for (String each : receipts) {
      try {
        orders.add(Receipt.parse(each.getBytes(StandardCharsets.UTF_8)).certificate().order());
      } catch (MalformedMessageException _) {
        // A credit that was closed by hand has no receipt, and proves nothing.
      }
    }
    return orders;
  }

  /** Returns the gateways of a committee, revoked or not, that have used the ledger. */
  public List<GatewayMember> gatewaysIn(Committee committee) {
    return committee.gateways().stream()
        .filter(each -> orders.containsKey(Address.format(each.key())))
        .toList();
  }

  /** Returns whether the evidence shows that the ledger belongs to another committee. */
  public boolean isForeignTo(Committee committee) {
    List<GatewayMember> gateways = gatewaysIn(committee);
    if (gateways.isEmpty()) {
      return !orders.isEmpty();
    }
    List<Order> signed =
        gateways.stream()
            .flatMap(each -> orders.getOrDefault(Address.format(each.key()), List.of()).stream())
            .toList();
    return !signed.isEmpty() && signed.stream().noneMatch(each -> isSignedFor(committee, each));
  }

  private static boolean isSignedFor(Committee committee, Order order) {
    return SignatureVerifiers.ready()
        .isValid(order.payer(), order.signature(), order.signedMessage(committee.signingContext()));
  }
}

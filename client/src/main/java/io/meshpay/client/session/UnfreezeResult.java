package io.meshpay.client.session;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import java.math.BigInteger;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The result of planning or performing the unfreezing of an account. */
public sealed interface UnfreezeResult {
  /** No conflicting payments block the account. */
  record NotFrozen() implements UnfreezeResult {}

  /**
   * What unfreezing would pay. Show it to the owner, and pass it to {@link WalletSession#unfreeze}
   * if they agree.
   *
   * @param orders the conflicting payments, all of which will be paid
   * @param signed the thaw for these payments, if a copy of the wallet or this one has signed it
   * @param isStarted whether this wallet has stored exactly this thaw, so its owner has agreed
   *     before
   * @param isFrozen false if one of the payments may still complete alone, through {@link
   *     WalletSession#resume}
   */
  record Planned(
      List<TransferOrder> orders, @Nullable ThawOrder signed, boolean isStarted, boolean isFrozen)
      implements UnfreezeResult {
    public Planned {
      orders = List.copyOf(orders);
    }

    /** Returns the sum of the payments, by token id. */
    public SortedMap<Integer, BigInteger> totals() {
      SortedMap<Integer, BigInteger> totals = new TreeMap<>();
      orders.forEach(
          each -> totals.merge(each.token(), BigInteger.valueOf(each.amount()), BigInteger::add));
      return totals;
    }
  }

  /**
   * A quorum has executed the thaw: all its payments are final, and the account can pay again.
   *
   * @param receipts the payments' certificates. A payment has none if the committee changed before
   *     it was issued
   */
  record Unfrozen(ThawCertificate thaw, List<Certificate> receipts) implements UnfreezeResult {
    public Unfrozen {
      receipts = List.copyOf(receipts);
    }

    /** Returns the payments. */
    public List<TransferOrder> orders() {
      return thaw.order().orders();
    }

    /** Returns the certificate of a payment, or null if it has none. */
    public @Nullable Certificate receipt(Order order) {
      return receipts.stream().filter(each -> each.order().equals(order)).findFirst().orElse(null);
    }
  }

  /**
   * The account was not unfrozen, or not completely.
   *
   * @param reason a {@link PaymentResult.Refused} or a {@link PaymentResult.NoQuorum}
   */
  record Failed(PaymentResult reason) implements UnfreezeResult {}
}

package io.meshpay.client.session;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.ThawCertificate;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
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
   * @param orders the conflicting transfers; see {@link #payments}
   * @param signed the thaw for these payments, if a copy of the wallet or this one has signed it
   * @param isStarted whether this wallet has stored exactly this thaw, so its owner has agreed
   *     before
   * @param isFrozen false if one of the payments may still complete alone, through {@link
   *     WalletSession#resume}
   * @param cancelled the conflicting withdrawals, none of which will be made
   */
  record Planned(
      List<TransferOrder> orders,
      @Nullable ThawOrder signed,
      boolean isStarted,
      boolean isFrozen,
      List<WithdrawalOrder> cancelled)
      implements UnfreezeResult {
    public Planned {
      orders = List.copyOf(orders);
      cancelled = List.copyOf(cancelled);
    }

    /** Creates a plan that cancels no withdrawal. */
    public Planned(
        List<TransferOrder> orders,
        @Nullable ThawOrder signed,
        boolean isStarted,
        boolean isFrozen) {
      this(orders, signed, isStarted, isFrozen, List.of());
    }

    /**
     * Returns what will be paid: every order, but only the largest of those with one id and payee.
     */
    public List<TransferOrder> payments() {
      return signed == null ? ThawOrder.merge(orders) : signed.payments();
    }

    /** Returns the sum of the payments, by token id. */
    public SortedMap<Integer, BigInteger> totals() {
      SortedMap<Integer, BigInteger> totals = new TreeMap<>();
      payments()
          .forEach(each ->
              totals.merge(each.token(), BigInteger.valueOf(each.amount()), BigInteger::add));
      return totals;
    }
  }

  /**
   * A quorum has executed the thaw: all its payments are final, and the account can pay again.
   *
   * @param receipts the payments' certificates. A payment has none if it was signed twice, or if
   *     the committee changed before it was issued
   */
  record Unfrozen(ThawCertificate thaw, List<Certificate> receipts) implements UnfreezeResult {
    public Unfrozen {
      receipts = List.copyOf(receipts);
    }

    /** Returns the payments. */
    public List<TransferOrder> orders() {
      return thaw.order().payments();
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

package io.meshpay.gateway.credit;

import io.meshpay.client.MeshPay;
import io.meshpay.client.NotPaidException;
import io.meshpay.client.Payment;
import io.meshpay.client.wallet.WalletException;
import io.meshpay.gateway.ledger.Redemption;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.Receipt;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.order.Order;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link IssuerAccount} that pays credits from a gateway's {@link MeshPay} wallet. */
record WalletIssuerAccount(MeshPay meshpay) implements IssuerAccount {
  private static final Logger LOG = LoggerFactory.getLogger(WalletIssuerAccount.class);

  @Override
  public String address() {
    return meshpay.address();
  }

  @Override
  public void resume() throws NotPaidException, IOException, WalletException {
    var _ = meshpay.resume();
  }

  @Override
  public boolean abandon() throws NotPaidException, IOException, WalletException {
    return meshpay.abandon();
  }

  @Override
  public long nextNumber() {
    return meshpay.nextNumber();
  }

  @Override
  public Payment pay(long number, String address, String amount, UUID orderId, long timestampMicros)
      throws NotPaidException, IOException, WalletException {
    return meshpay.pay(number, address, amount, orderId, timestampMicros);
  }

  @Override
  public List<Redemption> redemptions(boolean isFullScan)
      throws NotPaidException, IOException, WalletException {
    List<Payment> fresh = collect();
    return isFullScan ? storedRedemptions() : redemptionsAmong(fresh);
  }

  /** A gap must not stop credits. Reports and restores find it by the account's balance. */
  private List<Payment> collect() throws NotPaidException, IOException, WalletException {
    try {
      return meshpay.collect();
    } catch (NotPaidException e) {
      if (!e.code().equals(ErrorCode.HISTORY_UNAVAILABLE.name())) {
        throw e;
      }
      LOG.warn(
          "the ledger may lack older refunds, which no authority serves; run \"meshpay gateway status\"");
      return meshpay.collect();
    }
  }

  @Override
  public List<Redemption> storedRedemptions() throws IOException, WalletException {
    return redemptionsAmong(meshpay.history(Integer.MAX_VALUE));
  }

  private List<Redemption> redemptionsAmong(List<Payment> payments) {
    return payments.stream()
        .filter(each -> each.payee().equals(address()) && !each.payer().equals(address()))
        .map(WalletIssuerAccount::redemption)
        .toList();
  }

  private static Redemption redemption(Payment payment) {
    Order order = certificate(payment).order();
    return new Redemption(order.digest().toHex(), payment.payer(), payment.token(), order.amount());
  }

  static Certificate certificate(Payment payment) {
    try {
      return Receipt.parse(payment.receipt().getBytes(StandardCharsets.US_ASCII)).certificate();
    } catch (MalformedMessageException e) {
      throw new IllegalStateException("cannot parse a receipt that the wallet itself created", e);
    }
  }
}

package io.meshpay.system.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.request.PaymentRequest;
import io.meshpay.client.request.RequestId;
import io.meshpay.client.session.Wording;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.SignedLeaf;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Token;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.ThawRequest;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.message.TransferResponse;
import io.meshpay.protocol.message.WithdrawalRequest;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.system.harness.TestSite;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Splits the votes of a real committee in several ways, and follows the wallets' advice. */
final class FrozenAccountsIT {
  private static final int ACCOUNTS = 5;
  private static final int TILL = 5;
  private static final int USD = 1;

  @TempDir private Path folder;
  @AutoClose private TestSite site;
  private Committee committee;

  @BeforeEach
  void startCommittee() throws Exception {
    site =
        TestSite.committee(folder.resolve("c"))
            .wallets(ACCOUNTS)
            .gateways(1)
            .start(TestSite::authorities);
    committee = site.committee();
  }

  @Test
  void everyAccountIsThawedAndEveryPaymentIsSeenOnce() throws Exception {

    split(transfer(1, request("1"), 0), withdrawal(1, 200));
    split(withdrawal(2, 100), withdrawal(2, 200));
    assertTrue(
        site.runWallet(1, 1, "unfreeze", "--yes")
            .path("message")
            .asString()
            .contains("committee change"));
    committee = site.changeCommittee(folder.resolve("change"));
    assertEquals(1, site.runWallet(1, 1, "unfreeze").path("cancelled").size());
    for (int payer : List.of(1, 2)) {
      assertEquals(
          "unfrozen", site.runWallet(0, payer, "unfreeze", "--yes").path("status").asString());
    }
    site.runWallet(0, 2, "pay", "--to=" + Address.format(key(1).publicKey()), "--amount=10000");
    assertEquals("19999.00", balance(1));

    PaymentRequest signedTwice = request("10");
    split(transfer(3, signedTwice, 0), transfer(3, signedTwice, 1));
    assertEquals(1, site.runWallet(0, 3, "unfreeze", "--yes").path("payments").size());
    assertEquals("10.00", check(0, signedTwice).path("amount").asString());
    assertEquals(
        "PAID_WITHOUT_RECEIPT",
        site.runWallet(1, 3, "pay", "--request=" + signedTwice.text()).path("code").asString());

    PaymentRequest unreceipted = request("30");
    thawWithoutReceipts(transfer(4, unreceipted, 0), transfer(4, request("100"), 0));
    assertTrue(check(0, unreceipted).has("receipt"));
    assertEquals("NOT_PAID", check(1, request("30")).path("code").asString());
    JsonNode takings =
        site.runWallet(
            0,
            TILL,
            "takings",
            "--zone=UTC",
            "--day="
                + Wording.time(transfer(3, signedTwice, 0).timestampMicros())
                    .toString()
                    .substring(0, 10));
    assertTrue(takings.path("complete").asBoolean());
    assertEquals("141.00", takings.path("takings").path(0).path("amount").asString());
    assertEquals("10141.00", balance(TILL));
  }

  private PaymentRequest request(String amount) throws Exception {
    Token token = committee.tokens().getFirst();
    UUID id = RequestId.of(UUID.randomUUID(), 1_700_000_000_000_000L);
    return new PaymentRequest(key(TILL).publicKey(), token, token.parseAmount(amount), id, "");
  }

  private JsonNode check(int exitCode, PaymentRequest request) {
    return site.runWallet(exitCode, TILL, "request", "--check=" + request.text());
  }

  private String balance(int account) {
    return site.runWallet(0, account, "balance").path("balances").path(0).path("amount").asString();
  }

  private SigningKey key(int account) throws Exception {
    return TestSite.key(site.wallet(account));
  }

  private TransferOrder transfer(int payer, PaymentRequest request, long laterMicros)
      throws Exception {
    long timestampMicros = RequestId.timestampMicros(request.orderId(), 0) + laterMicros;
    return TransferOrder.sign(
        key(payer),
        committee.signingContext(),
        request.orderId(),
        request.payee(),
        USD,
        request.amount(),
        0,
        timestampMicros);
  }

  private WithdrawalOrder withdrawal(int payer, long amount) throws Exception {
    return WithdrawalOrder.sign(
        key(payer),
        committee.signingContext(),
        UUID.randomUUID(),
        USD,
        amount,
        0,
        0,
        Long.MAX_VALUE,
        "desk");
  }

  /** Gets two votes for each order. An authority refuses withdrawals until it hears a quorum. */
  private void split(Order first, Order second) throws Exception {
    for (int member = 1; member <= 4; member++) {
      Order order = member <= 2 ? first : second;
      Message request =
          order instanceof TransferOrder transfer
              ? new TransferRequest(1, committee.epoch(), transfer)
              : new WithdrawalRequest(1, committee.epoch(), (WithdrawalOrder) order);
      site.authority(member).askDespite(request, ErrorCode.values());
    }
  }

  private void thawWithoutReceipts(TransferOrder first, TransferOrder second) throws Exception {
    split(first, second);
    ThawOrder thaw = ThawOrder.sign(key(4), committee.signingContext(), List.of(first, second));
    List<SignedLeaf> votes = new ArrayList<>();
    for (int member = 1; member <= 3; member++) {
      votes.add(
          assertInstanceOf(
                  TransferResponse.class,
                  site.authority(member).ask(new ThawRequest(1, committee.epoch(), thaw)))
              .vote());
    }
    for (int member = 1; member <= 4; member++) {
      assertInstanceOf(
          ConfirmationResponse.class,
          site.authority(member)
              .ask(new ConfirmationRequest(1, Certificate.of(committee, thaw, votes, 0))));
    }
  }
}

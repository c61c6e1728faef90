package io.meshpay.system.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.meshpay.client.MeshPay;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.HistoryOutcome;
import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.client.flow.SettlementOutcome;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.gateway.bank.DebtorDetails;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.WithdrawalCertificate;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.sbe.HistoryRoles;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.accounts.plan.CardLimits;
import io.meshpay.site.accounts.plan.SitePlan;
import io.meshpay.site.contract.TillRequest.RefundTerms;
import io.meshpay.system.harness.Poll;
import io.meshpay.system.harness.Response;
import io.meshpay.system.harness.SiteApi;
import io.meshpay.system.harness.TestSite;
import io.meshpay.testing.PostgresProcess;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The organiser of a market, who settles stalls at the console, and one visitor who buys. */
final class PayoutOrganiser {

  final GatewayOperator operator;
  final MeshPay visitor;
  private final Path directory;
  private final String secret = CustodialKeys.generateSecret();
  private final CustodialKeys keys;
  private final TestSite site;
  private final SiteApi api;

  /**
   * @param postgres null for a ledger file
   */
  PayoutOrganiser(Path directory, @Nullable PostgresProcess postgres) throws Exception {
    site =
        TestSite.committee(directory.resolve("committee"))
            .wallets(1)
            .gateways(1)
            .start(TestSite::authorities);
    this.directory = directory;
    keys = CustodialKeys.parse(secret);
    SitePlan plan =
        new SitePlan(
            "Market",
            "USD",
            ZoneOffset.UTC,
            LocalTime.MIDNIGHT,
            "Association",
            ModelBank.ACCOUNT,
            keys.fingerprint(),
            List.of(),
            CardLimits.defaults(2),
            /* balanceCapUnits= */ 0,
            DebtorDetails.NONE,
            /* cardTerminal= */ false,
            /* feeOnTips= */ true,
            RefundTerms.NONE);
    site.installPlan(plan, secret);
    operator = new GatewayOperator(site.gateway(), postgres);
    api = operator.start().api();
    visitor = site.open(1);
  }

  /** Adds a stall with a fee of 2.5 %, and returns its id. Without an IBAN it is paid in cash. */
  String addStall(String name, String iban) {
    return call(
            "add-stall",
            Map.of(
                "key",
                SiteApi.newKey(),
                "name",
                name,
                "feeBasisPoints",
                250,
                "payeeName",
                name,
                "iban",
                iban))
        .path("stallId")
        .asString();
  }

  void sell(String stall, long cents) throws Exception {
    visitor.pay(Address.format(keys.stallAccount(stall)), ModelBank.decimal(cents));
  }

  String feeAddress() {
    return Address.format(keys.feeAccount());
  }

  long feeAccountCents() {
    return Long.parseLong(
        call("balance", Map.of("address", feeAddress())).path("units").asString());
  }

  /** Opens a wallet with a stall's key, whose orders the gateway has to find on the mesh. */
  MeshPay walletOf(String stall) throws Exception {
    Path file = directory.resolve(stall + ".wallet");
    try (DiskWalletStorage storage = new DiskWalletStorage(file)) {
      Wallet.create(storage, CustodySession.key(secret, "stall-" + stall), null);
    }
    return site.open(file);
  }

  /** Voids a stall's oldest withdrawal at the authorities, as a faulty gateway would. */
  void voidFirstPayout(String stall) throws Exception {
    ClientCalls calls = CustodySession.calls(site.client(), FlowSettings.DEFAULT.deadlineMicros());
    site.awaitEqualDigests(); // Any one authority may supply the history.
    HistoryQuestion sent =
        new HistoryQuestion(
            keys.stallAccount(stall), HistoryRoles.SENT, HistoryQuestion.ANY, 0, 10);
    WithdrawalCertificate payout =
        (WithdrawalCertificate)
            ((HistoryOutcome.Answered) calls.history(sent))
                .payments().stream()
                    .map(ExecutedPayment::certificate)
                    .filter(WithdrawalCertificate.class::isInstance)
                    .toList()
                    .getLast();
    SigningKey gateway = TestSite.key(site.files().gatewayWallet(1));
    assertInstanceOf(
        SettlementOutcome.Ended.class,
        calls.deliver(
            Settlement.sign(
                gateway, calls.committee().signingContext(), 0, Outcome.VOIDED, payout, 1)));
  }

  /** Sends a console operation once, and returns its result or error. */
  CompletableFuture<JsonNode> send(String operation, Map<String, ?> body) {
    return api.send("/console/" + operation, "organiser-1", body).thenApply(Response::json);
  }

  /** Repeats an operation until its outcome is known. */
  JsonNode attempt(String operation, Map<String, ?> body) {
    return Poll.until(
        () -> api.attempt("/console/" + operation, "organiser-1", body).json(),
        result -> result.path("complete").asBoolean(true));
  }

  JsonNode call(String operation, Map<String, ?> body) {
    JsonNode response = attempt(operation, body);
    assertEquals("", response.path("code").asString(""), response.toString());
    return response;
  }

  /** Asserts a refusal that changes no payout and records no action. */
  void assertRefused(String code, String operation, Map<String, ?> body) {
    List<JsonNode> before = state();
    assertEquals(code, attempt(operation, body).path("code").asString(""));
    assertEquals(before, state());
  }

  private List<JsonNode> state() {
    JsonNode payouts = call("payouts", Map.of());
    return List.of(
        payouts.path("stalls"),
        payouts.path("held"),
        payouts.path("bankOrders"),
        call("actions", Map.of()));
  }

  /** Rebuilds the ledger, which puts every unpaid withdrawal on hold. */
  void restore() throws Exception {
    site.gateway().stop();
    operator.run("restore");
    operator.start();
  }

  /** Deletes the ledger, and rebuilds it from the mesh. */
  void loseLedger() throws Exception {
    site.gateway().stop();
    operator.rollBack(null);
    operator.run("restore", "--payer", visitor.address());
    operator.start();
  }

  void stop() throws Exception {
    visitor.close();
    site.close();
    operator.close();
  }

  /** Changes a stall's IBAN, and confirms it with a second login. */
  void changeIban(String stall, String iban) {
    JsonNode pending =
        call("edit-stall", Map.of("stallId", stall, "iban", iban)).path("pendingPayee");
    api.call(
        "/console/confirm-payee",
        "organiser-2",
        Map.of("stallId", stall, "payeeName", pending.path("payeeName"), "iban", iban));
  }
}

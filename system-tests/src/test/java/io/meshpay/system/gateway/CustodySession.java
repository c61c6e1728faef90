package io.meshpay.system.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.net.CommitteeClient;
import io.meshpay.client.session.ClientCalls;
import io.meshpay.client.session.Waiting;
import io.meshpay.gateway.bank.DebtorDetails;
import io.meshpay.gateway.ledger.LedgerDatabase;
import io.meshpay.gateway.ledger.PrimaryLedger;
import io.meshpay.gateway.site.SiteLedger;
import io.meshpay.gateway.site.SiteOperations;
import io.meshpay.gateway.site.SiteRefusal;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.site.accounts.action.LogCopyFile;
import io.meshpay.site.accounts.admin.StallOperations;
import io.meshpay.site.accounts.card.CardOperations;
import io.meshpay.site.accounts.custody.Custody;
import io.meshpay.site.accounts.custody.SiteFiles;
import io.meshpay.site.accounts.key.CustodialKeys;
import io.meshpay.site.accounts.plan.CardLimits;
import io.meshpay.site.accounts.plan.SitePlan;
import io.meshpay.site.accounts.plan.SitePlan.PlannedStall;
import io.meshpay.site.accounts.plan.SitePlan.PlannedTerminal;
import io.meshpay.site.accounts.plan.StallSettings;
import io.meshpay.site.accounts.sales.SalesSubsystem;
import io.meshpay.site.accounts.till.CupDeposits;
import io.meshpay.site.accounts.till.TillOperations;
import io.meshpay.site.accounts.withdrawal.VisitorWithdrawals;
import io.meshpay.site.contract.DeskNodeRequest;
import io.meshpay.site.contract.TillRequest.RefundTerms;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongSupplier;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * One run of the custodial accounts of a site with one stall. It has no gateway around it, so that
 * a test can set its clock, its directory and its view of the committee.
 */
final class CustodySession implements AutoCloseable {
  static final String STALL = "coffee";
  static final String LOGIN = "c".repeat(32);
  static final String PIN = "123456";
  static final long REFUND_LIMIT_UNITS = 1_000;

  final Custody custody;
  private final PrimaryLedger ledger;
  private final SiteOperations operations = new SiteOperations();

  CustodySession(
      Path directory,
      CustodialKeys keys,
      ClientCalls calls,
      SigningKey gateway,
      LongSupplier clockMillis)
      throws Exception {
    ledger =
        LedgerDatabase.openFile(Files.createDirectories(directory).resolve("books"), clockMillis);
    SiteFiles files =
        new SiteFiles(
            plan(keys),
            keys,
            directory.resolve("secret"),
            directory.resolve("wallets"),
            new LogCopyFile(directory.resolve("log")));
    custody =
        Custody.open(
            files,
            SiteLedger.of(ledger, clockMillis, System::nanoTime, Waiting.ASLEEP),
            calls,
            gateway.publicKey(),
            () -> {});
    SalesSubsystem sales =
        new SalesSubsystem(
            custody.forSales(), custody.ledger(), calls, Runnable::run, Waiting.ASLEEP);
    TillOperations.register(
        operations, custody, gateway, new CupDeposits(custody, sales, () -> {}));
    new StallOperations(custody).register(operations);
    operations.serve(DeskNodeRequest.Vouchers.class, (_, request) -> custody.vouchers(request));
    custody.start();
    CardOperations.register(
        operations, custody, calls, calls, new VisitorWithdrawals(custody, gateway, () -> {}));
  }

  static SitePlan plan(CustodialKeys keys) {
    PlannedStall stall =
        new PlannedStall(
            STALL,
            new StallSettings("Coffee", 500, "", "", REFUND_LIMIT_UNITS),
            List.of(new SitePlan.Product("Espresso", 250, 200)),
            List.of(new PlannedTerminal("Till 1", CustodialKeys.loginHash(LOGIN), PIN)));
    return new SitePlan(
        "Festival",
        "USD",
        ZoneOffset.UTC,
        LocalTime.of(6, 0),
        "Association",
        "",
        keys.fingerprint(),
        List.of(stall),
        CardLimits.defaults(2),
        /* balanceCapUnits= */ 0,
        DebtorDetails.NONE,
        /* cardTerminal= */ false,
        /* feeOnTips= */ true,
        RefundTerms.NONE);
  }

  /** Derives the key of an account, such as {@code stall-coffee}, as its gateway does. */
  static SigningKey key(String secret, String account) throws Exception {
    Mac mac = Mac.getInstance("HmacSHA256");
    byte[] siteSecret = HexFormat.of().parseHex(secret.strip().replaceFirst(".*:", ""));
    mac.init(new SecretKeySpec(siteSecret, mac.getAlgorithm()));
    String name = "MeshPay site account\0" + account;
    return SigningKey.fromSeed(mac.doFinal(name.getBytes(StandardCharsets.UTF_8)));
  }

  JsonNode call(String path, String caller, Map<String, ?> body) throws Exception {
    return Objects.requireNonNull(operations.at(path))
        .call(caller, JsonMapper.shared().valueToTree(body).toString());
  }

  JsonNode console(String name, Map<String, ?> body) throws Exception {
    return call("/console/" + name, "organiser-1", body);
  }

  JsonNode refund(Map<String, ?> request) throws Exception {
    return call("/till/refund", LOGIN, request);
  }

  /** Asserts a refusal that leaves the action log as it was. */
  void assertRefused(String code, String path, String caller, Map<String, ?> body)
      throws Exception {
    JsonNode before = console("actions", Map.of());
    assertEquals(code, assertThrows(SiteRefusal.class, () -> call(path, caller, body)).code());
    assertEquals(before, console("actions", Map.of()));
  }

  void assertRefundRefused(String code, Map<String, ?> request) throws Exception {
    assertRefused(code, "/till/refund", LOGIN, request);
  }

  /** Returns the callers of the actions of one kind, newest first. */
  List<String> callersOf(String action) throws Exception {
    return console("actions", Map.of())
        .path("actions")
        .valueStream()
        .filter(each -> each.path("action").asString().equals(action))
        .map(each -> each.path("caller").asString())
        .toList();
  }

  static ClientCalls calls(CommitteeClient client, long deadlineMicros) {
    return new ClientCalls(
        client,
        FlowSettings.DEFAULT.withDeadlineMicros(deadlineMicros),
        ClientOptions.ofThisMachine().microClock(),
        ClientCalls.ProgressDisplay.NONE);
  }

  static Map<String, ?> with(Map<String, ?> request, String field, Object value) {
    Map<String, Object> changed = new HashMap<>(request);
    changed.put(field, value);
    return changed;
  }

  @Override
  public void close() {
    custody.close();
    ledger.close();
  }
}

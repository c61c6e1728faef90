package io.meshpay.system.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cli.CommandRun;
import io.meshpay.client.MeshPay;
import io.meshpay.client.flow.Evidence;
import io.meshpay.client.flow.FlowSettings;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.net.CommitteeClient;
import io.meshpay.client.net.PaymentListener;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.mesh.FreePorts;
import io.meshpay.protocol.address.Address;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.certificate.Receipt;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.system.harness.Commands;
import io.meshpay.system.harness.Server;
import io.meshpay.system.harness.TestSite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * Takes wallets with unfinished work, a frozen account and a running gateway through two changes of
 * a real committee. The wallets sleep through both, and keep the first committee file.
 */
final class EpochWalletsIT {
  private static final int ACCOUNTS = 7;
  private static final int FROZEN = 1;
  private static final int SIGNED = 2;
  private static final int CERTIFIED = 3;
  private static final int WITHDRAWING = 4;
  private static final int EARLY = 5;
  private static final int PAYEE = 6;
  private static final int LATE = 7;
  private static final int USD = 1;
  private static final long WAIT_SECONDS = 90;

  @TempDir private Path folder;
  @AutoClose private TestSite site;
  private String genesisFile;
  private String payee;
  private int copies;

  @BeforeEach
  void startCommittee() throws Exception {
    site =
        TestSite.committee(folder.resolve("c"))
            .wallets(ACCOUNTS)
            .gateways(1)
            .start(TestSite::authorities);
    genesisFile = Files.readString(site.copyCommitteeTo(folder));
    payee = site.address(PAYEE);
  }

  @Test
  void everythingCarriesOver() throws Exception {
    Path device = Files.copy(site.wallet(FROZEN), folder.resolve("device.wallet"));
    leaveUnfinishedWork(device);

    String ledger = "--database=" + site.files().gatewayLedger(1);
    Server first = site.gateway().launch(ledger);
    site.applyChange(plan("one", "--add-token=EUR:2"));
    first.json(0, "gateway credit", "--to=" + payee, "--amount=9", "--token=EUR");
    assertEquals(
        "paid_out",
        wallet(0, site.wallet(LATE), "withdraw", "--to=desk", "--amount=1")
            .path("status")
            .asString());

    Path change =
        plan(
            "two",
            "--revoke-gateway=gateway-1",
            "--add-gateway=gateway-2=127.0.0.1:" + TestSite.freePort());
    Server second = site.add(change.resolve("gateway-2/gateway.toml")).launch(ledger, "--port=0");
    site.applyChange(change);
    CommandRun stopped = first.awaitExit();
    assertEquals(2, stopped.exitCode(), stopped.err());
    assertTrue(stopped.err().contains("has revoked gateway-1"), stopped.err());

    finishWork();
    unfreeze(device);
    assertTrue(second.isAlive());
    assertEquals("GATEWAY_REVOKED", first.json(2, "gateway resume").path("code").asString());
    second.json(0, "gateway credit", ledger, "--to=" + payee, "--amount=1", "--token=EUR");
    for (Server each : List.of(first, second)) {
      assertEquals("right", each.json(0, "gateway status", ledger).path("status").asString());
      assertEquals(2, each.json(0, "gateway withdrawals", ledger).path("payable").size());
    }
    checkPayee();
  }

  private void leaveUnfinishedWork(Path device) throws Exception {
    wallet(
        0,
        site.wallet(EARLY),
        "pay",
        "--to=" + payee,
        "--amount=5",
        "--receipt=" + folder.resolve("early"));
    UnansweredWithdrawal.lock(() ->
        wallet(3, site.wallet(WITHDRAWING), "withdraw", "--to=desk", "--amount=4", "--timeout=1"));
    var _ = sign(site.wallet(SIGNED), 200);

    Certificate hidden =
        Objects.requireNonNull(requestVotes(sign(site.wallet(CERTIFIED), 300), 0, 1, 2, 3).get());
    try (Wallet payer = Wallet.open(new DiskWalletStorage(site.wallet(CERTIFIED)));
        Wallet offline = Wallet.open(new DiskWalletStorage(site.wallet(PAYEE)))) {
      payer.certified(hidden);
      assertTrue(offline.receive(site.committee(), hidden, "offline", 1).isAccepted());
    }
    Files.writeString(folder.resolve("offline"), new Receipt(hidden).text());

    Future<@Nullable Certificate> one = requestVotes(sign(site.wallet(FROZEN), 100), 0, 1);
    Future<@Nullable Certificate> other = requestVotes(sign(device, 1_000), 2, 3);
    assertNull(one.get());
    assertNull(other.get());
    assertEquals(
        "UNFREEZE_DISABLED",
        wallet(1, site.wallet(FROZEN), "unfreeze", "--yes").path("code").asString());
  }

  private void finishWork() throws Exception {
    assertEquals(
        "confirmed",
        wallet(0, site.wallet(SIGNED), "resume", "--receipt=" + folder.resolve("later"))
            .path("status")
            .asString());
    assertEquals(
        "confirmed", wallet(0, site.wallet(CERTIFIED), "resume").path("status").asString());
    JsonNode withdrawal =
        wallet(0, site.wallet(WITHDRAWING), "resume", "--timeout=" + WAIT_SECONDS);
    assertEquals("gateway-2", withdrawal.path("gateway").asString());

    JsonNode later =
        Commands.json(
            0, "wallet verify", "--committee=" + oldFile(), "--receipt=" + folder.resolve("later"));
    assertFalse(later.has("needsOnlineCheck"));
    JsonNode early =
        Commands.json(
            0,
            "wallet verify",
            "--committee=" + folder.resolve("two/committee.json"),
            "--receipt=" + folder.resolve("early"));
    assertTrue(early.path("needsOnlineCheck").asBoolean());
    for (String sale : List.of("later", "early", "offline")) {
      String receipt = "--receipt=" + folder.resolve(sale);
      wallet(0, site.wallet(PAYEE), "receive", receipt, "--sale=" + sale);
      assertEquals(
          "ALREADY_RECEIVED",
          wallet(1, site.wallet(PAYEE), "receive", receipt, "--sale=again")
              .path("code")
              .asString());
    }
    for (int i = 0; i < 2; i++) {
      wallet(0, site.wallet(PAYEE), "refund", "--receipt=" + folder.resolve("early"), "--amount=2");
    }
  }

  private void unfreeze(Path device) throws Exception {
    Path wallet = site.wallet(FROZEN);
    JsonNode frozen = wallet(1, wallet, "resume");
    assertEquals("ACCOUNT_FROZEN", frozen.path("code").asString());
    assertTrue(
        frozen.path("message").asString().contains("wallet unfreeze --wallet"), frozen.toString());
    JsonNode plan = wallet(1, wallet, "unfreeze");
    assertEquals("CONSENT_REQUIRED", plan.path("code").asString());
    assertEquals("11.00", plan.path("totals").path(0).path("amount").asString());
    assertEquals(
        2, wallet(0, wallet, "unfreeze", "--yes").path("payments").findValues("receipt").size());
    assertEquals("not_frozen", wallet(0, wallet, "unfreeze").path("status").asString());

    assertEquals("10.00", wallet(0, device, "resume").path("amount").asString());
    assertEquals(
        "2",
        wallet(0, device, "pay", "--to=" + payee, "--amount=0.50")
            .path("sequenceNumber")
            .asString());
    assertEquals(2, wallet(0, wallet, "history").path("payments").size());
    assertEquals(3, wallet(0, device, "history").path("payments").size());
    assertEquals(
        "9988.50", wallet(0, wallet, "balance").path("balances").path(0).path("amount").asString());
  }

  /** The payee has 5 + 2 + 3 + 1 + 10 + 0.50 USD less a refund of 2, and 10 EUR. */
  private void checkPayee() throws Exception {
    JsonNode balances = wallet(0, site.wallet(PAYEE), "balance").path("balances");
    assertEquals(List.of("10019.50", "10.00"), balances.findValuesAsString("amount"));
    site.awaitEqualDigests(); // Any one authority may supply the history.
    assertEquals(
        0,
        wallet(0, site.wallet(PAYEE), "history", "--from-committee", "--all", "--save")
            .path("restored")
            .asInt());
    assertEquals(8, wallet(0, site.wallet(PAYEE), "history", "--received").path("payments").size());
    assertTrue(wallet(0, site.wallet(PAYEE), "takings").path("complete").asBoolean());
    try (MeshPay library = MeshPay.open(site.wallet(EARLY), oldFile())) {
      assertEquals(0, library.balance("EUR").signum());
      assertEquals("USD", library.pay(payee, "1").token());
      assertEquals(List.of(), library.unfreeze(_ -> false));
    }
  }

  /** Returns a fresh copy of the first committee file, because commands update the one they get. */
  private Path oldFile() throws IOException {
    return Files.writeString(folder.resolve("old-" + ++copies + ".json"), genesisFile);
  }

  private JsonNode wallet(int exitCode, Path wallet, String command, String... options)
      throws IOException {
    return Commands.json(
        exitCode, "wallet " + command, options, "--wallet", wallet, "--committee", oldFile());
  }

  private Path plan(String name, String... options) throws IOException {
    Path change = folder.resolve(name);
    Commands.json(0, "committee change plan", "--committee", oldFile(), "--dir", change, options);
    return change;
  }

  /** Leaves a signed payment in a wallet, as an interrupted command would. */
  private TransferOrder sign(Path file, long amount) throws Exception {
    try (Wallet wallet = Wallet.open(new DiskWalletStorage(file))) {
      return wallet.sign(
          wallet.unlock(null),
          site.committee(),
          0,
          UUID.randomUUID(),
          Address.parse(payee),
          USD,
          amount,
          TimeUnit.MILLISECONDS.toMicros(System.currentTimeMillis()));
    }
  }

  /** Asks only some authorities for votes, and keeps a resulting certificate from all of them. */
  private Future<@Nullable Certificate> requestVotes(TransferOrder order, Integer... voters)
      throws IOException {
    Committee committee = site.committee();
    List<Integer> unused = FreePorts.onLoopback(committee.members().size());
    List<AuthorityMember> members = new ArrayList<>();
    for (AuthorityMember member : committee.members()) {
      int index = members.size();
      members.add(
          List.of(voters).contains(index)
              ? member
              : new AuthorityMember(
                  member.name(),
                  member.key(),
                  new Endpoint("127.0.0.1", unused.get(index)),
                  member.votingPower()));
    }
    CommitteeClient client =
        CommitteeClient.open(
            committee.withEndpointsOf(members, committee.gateways()), site.clientOptions());
    CompletableFuture<@Nullable Certificate> result = new CompletableFuture<>();
    // Only an order without a quorum of voters waits for the deadline.
    long seconds = voters.length < committee.quorum() ? 3 : WAIT_SECONDS;
    client.pay(
        order,
        Evidence.NONE,
        FlowSettings.DEFAULT.withDeadlineMicros(TimeUnit.SECONDS.toMicros(seconds)),
        new PaymentListener() {
          @Override
          public void onCertified(Certificate certificate) throws IOException {
            result.complete(certificate);
            throw new IOException("the payer crashes");
          }

          @Override
          public void onOutcome(PaymentOutcome outcome) {
            result.complete(null);
          }

          @Override
          public void onFailed(Exception cause) {
            result.completeExceptionally(cause);
          }
        });
    return result.whenCompleteAsync((_, _) -> client.close());
  }
}

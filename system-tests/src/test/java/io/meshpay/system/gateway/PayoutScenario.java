package io.meshpay.system.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.random.RandomGenerator;
import tools.jackson.databind.JsonNode;

/** The steps of a {@link GatewayScenario} that move money out: withdrawals, orders and holds. */
final class PayoutScenario {
  private static final String IBAN = "DE02120300000000202051";
  private static final int CRASH_POINTS = 8;

  private final RandomGenerator random;
  private final Path orderFile;
  private final GatewayOperator gateway;
  private final ModelBank bank;

  /** Each withdrawal names another recipient, so the bank can count payouts without the gateway. */
  private final Map<String, Long> centsByRecipient = new LinkedHashMap<>();

  PayoutScenario(RandomGenerator random, Path folder, GatewayOperator gateway, ModelBank bank) {
    this.random = random;
    this.gateway = gateway;
    this.bank = bank;
    orderFile = folder.resolve("order.xml");
  }

  /** Withdraws from a running gateway, which is restarted if it crashes meanwhile. */
  void withdraw(ModelVisitor visitor) throws Exception {
    String recipient = "Guest " + centsByRecipient.size();
    long cents = 100L * random.nextInt(1, 3);
    centsByRecipient.put(recipient, cents);
    CompletableFuture<Void> withdrawal;
    try (var _ = gateway.start()) {
      CompletableFuture<Boolean> crash = gateway.driver().crashAt(random.nextInt(CRASH_POINTS));
      withdrawal =
          CompletableFuture.runAsync(
              () -> withdraw(visitor, recipient, cents), Thread.ofPlatform().daemon()::start);
      CompletableFuture.anyOf(withdrawal, crash).join();
    }
    if (gateway.driver().recover()) {
      gateway.note("crashed during the withdrawal");
      try (var _ = gateway.start()) {
        withdrawal.join();
      }
    }
    gateway.note("withdrawn for " + recipient);
  }

  private static void withdraw(ModelVisitor visitor, String recipient, long cents) {
    try {
      visitor.withdraw(recipient + " " + IBAN, cents);
    } catch (Exception e) {
      throw new CompletionException(e);
    }
  }

  List<String> orderCommand() {
    return List.of(
        "withdrawals",
        "--pain001=" + orderFile,
        "--debtor-name=Market",
        "--debtor-iban=" + ModelBank.ACCOUNT);
  }

  /** Writes an order, and repeats those that the bank has rejected or has never been sent. */
  void order(boolean mayFail) throws Exception {
    int crashPoint = mayFail ? random.nextInt(CRASH_POINTS * 2) : -1;
    JsonNode result = gateway.attempt(orderCommand(), crashPoint);
    send(mayFail && random.nextInt(5) == 0);
    if (result == null) {
      return;
    }
    assertEquals("", result.path("code").asString(), result.toString());
    if (mayFail && random.nextBoolean()) {
      return;
    }
    for (String lost :
        result
            .path("payable")
            .valueStream()
            .map(e -> e.path("order").asString())
            .distinct()
            .toList()) {
      if (!bank.hasAccepted(lost)) {
        List<String> again = new ArrayList<>(orderCommand());
        again.add("--again=" + lost);
        gateway.run(again.toArray(String[]::new));
        send(false);
      }
    }
  }

  private void send(boolean isRejected) throws Exception {
    if (Files.exists(orderFile)) {
      gateway.note(isRejected ? "the bank rejects the order" : "the bank accepts the order");
      if (!isRejected) {
        bank.accept(orderFile);
      }
      Files.delete(orderFile);
    }
  }

  /** Releases what the bank has neither paid nor queued. All statements must have been read. */
  void releaseHolds() {
    for (JsonNode each : gateway.run("withdrawals").path("notPayable")) {
      assertEquals("held", each.path("status").asString(), each.toString());
      if (!bank.hasPaidOrWillPay(each.path("to").asString().replace(" " + IBAN, ""))) {
        gateway.run("withdrawals", "--release=" + each.path("number").asString());
      }
    }
  }

  void assertEachPaidOnce() {
    centsByRecipient.forEach(bank::assertPaidOnce);
    JsonNode left = gateway.run("withdrawals");
    assertEquals(0, left.path("payable").size() + left.path("notPayable").size(), left.toString());
  }
}

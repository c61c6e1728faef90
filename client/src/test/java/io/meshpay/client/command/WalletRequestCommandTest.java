package io.meshpay.client.command;

import static io.meshpay.client.command.CommandLineHarness.run;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.command.CommandLineHarness.Result;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.testing.TestCommittee;
import java.io.BufferedReader;
import java.io.PipedReader;
import java.io.PipedWriter;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Tests payment requests between a till and its customer. */
@Tag("system")
final class WalletRequestCommandTest extends WalletCommandFixture {
  private Result request(Object... more) {
    return with(
        more,
        "request",
        "--wallet",
        bob,
        "--committee",
        committee,
        "--amount",
        "12.50",
        "--token",
        "USD",
        "--for",
        "table 7");
  }

  private Result payRequest(String text) {
    return run("pay", "--wallet", alice, "--committee", committee, "--request", text, "--json");
  }

  @Test
  void requestIsPaidOnce() {
    String text = request("--json").text("request");
    Result paid = payRequest(text);
    assertEquals("12.50", paid.text("amount"), paid.err());
    assertTrue(text.contains(paid.text("orderId")), text);
    Result again = payRequest(text);
    assertEquals(1, again.exitCode());
    assertEquals("ALREADY_PAID", again.text("code"));
  }

  private Result check(String request, Object... more) {
    return with(
        more, "request", "--wallet", bob, "--committee", committee, "--check", request, "--json");
  }

  @Test
  void outcomeIsUnknownWithoutQuorum() {
    String text = request("--json").text("request");
    server.setMute(0, true);
    assertEquals("NOT_PAID", check(text, "--timeout=2").text("code"));
    server.setMute(1, true);
    Result unknown = check(text, "--timeout=0.4");
    assertEquals(3, unknown.exitCode(), unknown.err());
    assertTrue(unknown.err().contains("no quorum is reachable"), "it warns while waiting");
    assertTrue(unknown.text("message").contains("receipt"), unknown.out());
  }

  @Test
  void outcomeIsUnknownIfThePaymentMayBeInPrunedHistory() {
    String text = request("--json").text("request");
    assertEquals(0, payRequest(text).exitCode());
    for (int i = 0; i < 4; i++) {
      server.authority(i).pruneHistory(1);
    }
    Result unknown = check(text);
    assertEquals(3, unknown.exitCode(), unknown.out());
    assertTrue(unknown.text("message").contains("Do not ask for a second payment"), unknown.out());
  }

  @Test
  void findsEarlierRequestBehindKnownPayments() {
    String text = request("--json").text("request");
    assertEquals(0, payRequest(text).exitCode());
    for (int later = 0; later < 50; later++) {
      assertEquals(0, pay("0.01").exitCode());
    }
    assertEquals(0, pay("0.01", "--receipt", receipt).exitCode());
    assertEquals(
        0,
        run("receive", "--wallet", bob, "--committee", committee, "--receipt", receipt).exitCode());
    Result paid = check(text);
    assertEquals(0, paid.exitCode(), paid.out());
  }

  @Test
  void reportsWrongAmountAndEachPaymentCanBeRefunded() throws Exception {
    String text = request("--json").text("request");
    String id = payRequest(text.replace("12.50", "3.00")).text("orderId");
    Result wrong = check(text);
    assertEquals("NOT_PAID", wrong.text("code"));
    assertTrue(wrong.text("message").contains("3.00 USD arrived instead"), wrong.out());
    assertTrue(payRequest(text).text("message").contains("has already paid 3.00 USD"));

    SigningKey carol = TestCommittee.key(7);
    server.fund(carol.publicKey(), 5_000);
    Path other = wallet("carol.wallet", carol);
    assertEquals(
        0, run("pay", "--wallet", other, "--committee", committee, "--request", text).exitCode());
    Result paid = check(text);
    assertEquals("12.50", paid.text("amount"), paid.err());
    String digest =
        paid.json().path("otherPayments").path(0).path("orderDigest").asString().substring(0, 16);
    Result ambiguous = run("refund", "--wallet", bob, "--committee", committee, "--order", id);
    assertEquals(2, ambiguous.exitCode());
    assertTrue(ambiguous.err().contains(digest + "  3.00 USD"), ambiguous.err());
    Result refund = run("refund", "--wallet", bob, "--committee", committee, "--order", digest);
    assertTrue(refund.out().startsWith("Refunded 3.00 USD"), refund.out() + refund.err());
    assertBalance("100.00", alice);
  }

  @Test
  void bothHistoriesShowRequestDescription() {
    String text = request("--json").text("request");
    assertEquals(0, payRequest(text).exitCode());
    assertEquals(0, check(text).exitCode());
    for (Path wallet : List.of(alice, bob)) {
      assertEquals(
          "table 7", history(wallet).json().path("payments").path(0).path("reference").asString());
      assertFalse(history(wallet).json().has("damagedBytes"));
      String listed =
          run("history", "--wallet", wallet, "--committee", committee, "--from-committee").out();
      assertTrue(listed.contains("for \"table 7\""), listed);
    }
  }

  @Test
  void rejectsReceiptForWrongAmount() throws Exception {
    assertEquals(0, pay("0.01", "--receipt", receipt).exitCode());
    Object[] receive = {
      "receive",
      "--wallet",
      bob,
      "--committee",
      committee,
      "--receipt",
      receipt,
      "--token=USD",
      "--json"
    };
    byte[] before = Files.readAllBytes(bob);
    assertEquals("WRONG_AMOUNT", with(new Object[] {"--amount=5"}, receive).text("code"));
    assertArrayEquals(before, Files.readAllBytes(bob));
    assertEquals(0, with(new Object[] {"--amount=0.01"}, receive).exitCode());
  }

  @Test
  void takingsIncludePaymentsWithoutAReceipt() {
    assertEquals(0, pay("1").exitCode());
    long micros = Long.parseLong(pay("2", "--receipt", receipt).text("timestampMicros"));
    assertEquals(
        0,
        run("receive", "--wallet", bob, "--committee", committee, "--receipt", receipt).exitCode());
    LocalDate day = LocalDate.ofEpochDay(TimeUnit.MICROSECONDS.toDays(micros));
    Object[] takings = {
      "takings", "--wallet", bob, "--committee", committee, "--zone=UTC", "--day", day, "--json"
    };
    Result fetched = run(takings);
    assertEquals("3.00", fetched.json().path("takings").path(0).path("amount").asString());
    assertEquals("true", fetched.text("complete"));
    server.setMute(0, true);
    server.setMute(1, true);
    Result partial = with(new Object[] {"--timeout=0.4"}, takings);
    assertEquals("false", partial.text("complete"));
    assertEquals(3, partial.exitCode());
    assertTrue(partial.err().contains("may be incomplete"), partial.err());
    Result nextDay =
        run(
            "takings",
            "--wallet",
            bob,
            "--committee",
            committee,
            "--offline",
            "--zone=UTC",
            "--day",
            day.plusDays(1));
    assertEquals(0, nextDay.exitCode());
    assertTrue(nextDay.err().contains("Received on other days: 3.00 USD."), nextDay.err());
  }

  @Test
  void waitReportsPayment() throws Exception {
    PipedWriter printed = new PipedWriter();
    BufferedReader reader = new BufferedReader(new PipedReader(printed, 1 << 16));
    CommandLine till =
        new CommandLine(new WalletCommand())
            .setOut(new PrintWriter(printed, true))
            .setErr(new PrintWriter(System.err, true, StandardCharsets.UTF_8));
    CompletableFuture<Integer> exitCode =
        CompletableFuture.supplyAsync(() ->
            till.execute(
                "request",
                "--wallet=" + bob,
                "--committee=" + committee,
                "--amount=12.50",
                "--token=USD",
                "--for=table 7",
                "--wait=60"));
    assertEquals(0, pay("1").exitCode(), "another payment is not it");
    String waiting = reader.readLine();
    String second = request("--json").text("request");
    assertEquals(0, payRequest(second).exitCode());
    assertEquals(0, check(second).exitCode(), "the till serves another customer meanwhile");
    assertEquals(0, payRequest(waiting).exitCode());
    assertTrue(reader.readLine().startsWith("Paid: 12.50 USD by mp1"));
    assertEquals(0, exitCode.get());
  }

  @Test
  void waitFailsIfNotPaidInTime() {
    Result unpaid = request("--wait", "0.001");
    assertEquals(1, unpaid.exitCode(), unpaid.err());
    assertTrue(unpaid.err().contains("do not hand over the goods"));
  }
}

package io.meshpay.client.command;

import static io.meshpay.client.command.CommandLineHarness.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.client.command.CommandLineHarness.Result;
import io.meshpay.client.wallet.DiskWalletStorage;
import io.meshpay.client.wallet.Wallet;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.CommitteeJson;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.testing.TestCommittee;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests {@code wallet takings} with payments on both sides of midnight. */
final class WalletTakingsCommandTest {
  private static final SigningKey STALL = TestCommittee.key(1);
  private static final SigningKey GUEST = TestCommittee.key(2);

  @TempDir private Path directory;

  private final TestCommittee committee = TestCommittee.of(1, 1, 1, 1);
  private Path committeeFile;
  private Path wallet;
  private int payments;

  @BeforeEach
  void open() throws Exception {
    committeeFile = directory.resolve("committee.json");
    Files.writeString(committeeFile, CommitteeJson.write(committee.committee()));
    wallet = directory.resolve("stall.wallet");
    try (DiskWalletStorage storage = new DiskWalletStorage(wallet)) {
      Wallet.create(storage, STALL, null);
    }
  }

  private void take(SigningKey payer, long units, Instant when) throws Exception {
    Certificate receipt =
        committee.certificate(
            committee.order(payer, STALL.publicKey(), units, payments++), 0, 1, 2);
    try (Wallet opened = Wallet.open(new DiskWalletStorage(wallet))) {
      long micros = ChronoUnit.MICROS.between(Instant.EPOCH, when);
      assertTrue(
          opened.receive(committee.committee(), receipt, "slip " + payments, micros).isAccepted());
    }
  }

  private Result takings(Object... options) {
    Object[] command = {"takings", "--wallet", wallet, "--committee", committeeFile, "--offline"};
    return WalletCommandFixture.with(options, command);
  }

  @Test
  void dayEndsAtLocalMidnight() throws Exception {
    take(GUEST, 250, Instant.parse("2026-08-14T19:00:00Z"));
    take(GUEST, 1050, Instant.parse("2026-08-14T21:59:59.999Z"));
    take(GUEST, 400, Instant.parse("2026-08-14T22:00:00Z"));
    take(STALL, 9900, Instant.parse("2026-08-14T19:00:00Z"));

    Result berlin = takings("--day", "2026-08-14", "--zone", "Europe/Berlin");
    assertEquals(0, berlin.exitCode(), berlin.err());
    assertEquals("13.00 USD in 2 payments on 2026-08-14 (Europe/Berlin)", berlin.out().strip());
    assertTrue(berlin.err().contains("by this wallet's clock"), berlin.err());
    JsonNode utc = takings("--day", "2026-08-14", "--zone", "UTC", "--json").json();
    assertEquals("2026-08-14", utc.path("day").asString());
    assertEquals("UTC", utc.path("zone").asString());
    assertEquals(1, utc.path("takings").size());
    JsonNode dollars = utc.path("takings").path(0);
    assertEquals("USD", dollars.path("token").asString());
    assertEquals("17.00", dollars.path("amount").asString());
    assertEquals("1700", dollars.path("units").asString());
    assertEquals(3, dollars.path("payments").asInt());
    assertEquals(
        "nothing on 2026-08-13 (UTC)",
        takings("--day", "2026-08-13", "--zone", "UTC").out().strip());
  }

  @Test
  void defaultsToTodayInSystemTimeZone() throws Exception {
    ZoneId here = ZoneId.systemDefault();
    LocalDate today = LocalDate.now(here);
    take(GUEST, 250, today.atTime(12, 0).atZone(here).toInstant());
    take(GUEST, 250, today.minusDays(2).atTime(12, 0).atZone(here).toInstant());
    JsonNode json = takings("--json").json();
    if (LocalDate.now(here).equals(today)) { // otherwise midnight has passed during the test
      assertEquals(today.toString(), json.path("day").asString());
      assertEquals(1, json.path("takings").path(0).path("payments").asInt());
    }
    assertEquals(here.getId(), json.path("zone").asString());
  }

  @Test
  void warnsThatCorruptHistoryMayUnderstateTotals() throws Exception {
    take(GUEST, 250, Instant.parse("2026-08-14T19:00:00Z"));
    take(GUEST, 250, Instant.parse("2026-08-14T19:00:00Z"));
    Path history = directory.resolve("stall.wallet.history");
    byte[] bytes = Files.readAllBytes(history);
    bytes[100] ^= 1;
    Files.write(history, bytes);
    Result lacking = takings("--day", "2026-08-14", "--zone", "UTC");
    assertEquals("2.50 USD in 1 payment on 2026-08-14 (UTC)", lacking.out().strip());
    assertTrue(lacking.err().contains("--from-committee --all --save"), lacking.err());
    assertEquals(
        List.of("address", "day", "zone", "takings", "damagedBytes"),
        List.copyOf(takings("--json").json().propertyNames()));
    assertEquals(2, run("takings", "--wallet", wallet).exitCode());
  }
}

package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.value.PublicKey;
import io.meshpay.testing.TestCommittee;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/**
 * Tests an authority with a wrong clock, as on a board without a clock battery or internet access.
 */
final class WrongClockTest {
  private static final PublicKey PAYEE = TestCommittee.key(3).publicKey();

  @TempDir Path temporary;

  /**
   * Makes a payment at an authority whose clock is this far ahead of the payer's, and returns its
   * status.
   */
  private JsonNode statusAfterAPayment(long hoursAhead) throws Exception {
    AuthorityFixture folder = new AuthorityFixture(temporary);
    long now = AuthorityFixture.NOW_MICROS + TimeUnit.HOURS.toMicros(hoursAhead);
    Authority authority = Authority.start(folder.config, null, false, () -> now);
    try (TestClient client = TestClient.tcp(authority);
        HttpProbe http = new HttpProbe(authority.httpPort())) {
      TestPayments payments = new TestPayments(folder, client);
      payments.confirm(payments.certify(payments.request(PAYEE, 300, 0)));
      assertEquals(BigInteger.valueOf(300), payments.balance(PAYEE));
      assertEquals(200, http.get("/ready").statusCode());
      String clock = "meshpay_clock_seconds " + now / 1e6;
      assertTrue(http.get("/metrics").body().lines().anyMatch(clock::equals), clock);
      return http.json("/status");
    } finally {
      assertTrue(authority.stop());
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {-27, 27, -500_000, 500_000})
  void servesPaymentsAndWarnsWithWrongClock(long hoursAhead) throws Exception {
    String doubt = statusAfterAPayment(hoursAhead).path("clockDoubt").asString();
    assertTrue(doubt.startsWith("the system time is "), doubt);
  }

  @Test
  void reportsNoWarningWithCorrectClock() throws Exception {
    assertFalse(statusAfterAPayment(0).has("clockDoubt"));
  }
}

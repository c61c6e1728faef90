package io.meshpay.client.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.testing.TestCommittee;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class WordingTest {
  private static final Instant NOON = Instant.parse("2026-11-21T12:00:00Z");

  private final TestCommittee committee = TestCommittee.of(4);
  private final SigningKey payer = SigningKey.fromSeed(new byte[SigningKey.SEED_BYTES]);

  /**
   * Returns the message shown at noon when an older authority rejects an order's timestamp as being
   * in the future.
   */
  private String refusal(Instant signed, Instant latest) {
    TransferOrder order =
        TransferOrder.sign(
            payer,
            committee.committee().signingContext(),
            new UUID(0, 1),
            payer.publicKey(),
            TestCommittee.USD,
            1,
            0,
            micros(signed));
    return Wording.refusal(
        committee.committee(),
        order,
        ErrorCode.TIMESTAMP_IN_FUTURE,
        micros(latest),
        micros(NOON),
        "resume");
  }

  private static long micros(Instant time) {
    return ChronoUnit.MICROS.between(Instant.EPOCH, time);
  }

  @Test
  void adviceWithinAMessageHasNoFinalPeriod() {
    for (ErrorCode code : ErrorCode.values()) {
      assertEquals(code.advice(), Wording.advice(code) + ".");
    }
  }

  @Test
  void reportsAuthorityClocksThatAreBehind() {
    assertEquals(
        "the authorities' clocks are behind this machine's: they accept payments signed"
            + " up to 2026-11-20T09:05:00Z, and the local time is 2026-11-21T12:00:00Z."
            + " Correct the wrong clock, and run: resume",
        refusal(NOON, NOON.minus(27, ChronoUnit.HOURS).plus(5, ChronoUnit.MINUTES)));
  }

  @Test
  void reportsLocalClockThatWasAheadAtSigning() {
    assertEquals(
        "this machine's clock was ahead when the payment was signed: it read"
            + " 2026-11-22T15:00:00Z. Authorities that reject future timestamps will accept"
            + " the payment once their clocks reach that time; then run: resume",
        refusal(NOON.plus(27, ChronoUnit.HOURS), NOON.plus(5, ChronoUnit.MINUTES)));
  }
}

package io.meshpay.load.machine;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.crypto.SignatureBatch;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

class VerificationSpeedTest {
  private static final long WAIT_MILLIS = 200;

  /** Leaves the processor before each verification, as a thread does on a busy machine. */
  private record WaitingVerifier(SignatureVerifier verifier) implements SignatureVerifier {
    @Override
    public void verify(SignatureBatch batch) {
      LockSupport.parkNanos(MILLISECONDS.toNanos(WAIT_MILLIS));
      verifier.verify(batch);
    }

    @Override
    public String name() {
      return verifier.name();
    }
  }

  @Test
  void timeWithoutTheProcessorIsNotCounted() {
    VerificationSpeed speed =
        VerificationSpeed.measure(new WaitingVerifier(SignatureVerifiers.best()));

    long perElapsedSecondMax = 1_000 / WAIT_MILLIS;
    assertTrue(speed.perSecond() > 2 * perElapsedSecondMax, speed.toString());
  }
}

package io.meshpay.load.machine;

import io.meshpay.protocol.crypto.SignatureBatch;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.SigningKey;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.TimeUnit;

/**
 * The Ed25519 verification rate of one core, without batching. Payment rates are reported against
 * this reference speed, because each authority verifies signatures for every payment.
 *
 * @param verifier the name of the measured implementation, which authorities also choose by default
 * @param perSecond verifications per second of CPU time, which is also what {@code openssl speed}
 *     counts (openssl-speed(1), {@code -elapsed}). Starting authorities can keep all cores busy.
 */
public record VerificationSpeed(String verifier, long perSecond) {
  private static final long WARM_UP_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
  private static final long MEASURED_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int MESSAGES = 64;

  /** The signed length of a transfer order: prefix and body. */
  private static final int MESSAGE_BYTES = 164;

  /** Measures on the calling thread for a bit more than a second. */
  public static VerificationSpeed measure() {
    return measure(SignatureVerifiers.best());
  }

  static VerificationSpeed measure(SignatureVerifier verifier) {
    SignatureBatch[] batches = batchesOfOne();
    run(verifier, batches, WARM_UP_NANOS);
    return new VerificationSpeed(verifier.name(), run(verifier, batches, MEASURED_NANOS));
  }

  private static long run(SignatureVerifier verifier, SignatureBatch[] batches, long nanos) {
    long started = System.nanoTime();
    long startedCpuNanos = cpuNanos();
    long count = 0;
    while (System.nanoTime() - started < nanos) {
      SignatureBatch batch = batches[(int) (count++ % MESSAGES)];
      verifier.verify(batch);
      if (!batch.isValid(0)) {
        throw new IllegalStateException(verifier.name() + " rejected a valid signature");
      }
    }
    return count * TimeUnit.SECONDS.toNanos(1) / Math.max(1, cpuNanos() - startedCpuNanos);
  }

  /** Returns the elapsed time if this thread has no CPU clock, as a virtual thread has none. */
  private static long cpuNanos() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    long nanos = threads.isCurrentThreadCpuTimeSupported() ? threads.getCurrentThreadCpuTime() : -1;
    return nanos < 0 ? System.nanoTime() : nanos;
  }

  private static SignatureBatch[] batchesOfOne() {
    SigningKey key = SigningKey.generate();
    SignatureBatch[] batches = new SignatureBatch[MESSAGES];
    for (int i = 0; i < MESSAGES; i++) {
      byte[] message = new byte[MESSAGE_BYTES];
      message[0] = (byte) i;
      batches[i] = new SignatureBatch(1);
      batches[i].add(key.publicKey(), key.sign(message), new byte[0], message);
    }
    return batches;
  }
}

package io.meshpay.protocol.value;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.testing.Seed;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class Sha256Test {
  private static final int BYTES_MAX = 200;

  /** A JDK that changes its internals still works, but slower, which should not go unnoticed. */
  @Test
  void callsTheCompressionFunctionDirectlyWithOurJvmOptions() {
    assertTrue(Sha256.IS_DIRECT);
  }

  /** Enough rounds for the JIT compiler to replace the compression function by its intrinsic. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void agreesWithTheJdkForRepeatedAndChangingLengths(boolean isDirect) {
    Random random = Seed.random();
    Sha256 sha256 = new Sha256(BYTES_MAX, isDirect);
    byte[] digest = new byte[1 + Digest.BYTES];
    int length = 0;
    for (int round = 0; round < 50_000; round++) {
      length = random.nextBoolean() ? length : random.nextInt(BYTES_MAX + 1);
      byte[] message = new byte[length];
      random.nextBytes(message);
      System.arraycopy(message, 0, sha256.message(), 0, length);
      sha256.hash(length, digest, 1);
      assertArrayEquals(
          Digest.newSha256().digest(message), Arrays.copyOfRange(digest, 1, digest.length));
      assertArrayEquals(message, Arrays.copyOf(sha256.message(), length));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, BYTES_MAX + 1})
  void refusesALengthOutOfRange(int length) {
    Sha256 sha256 = new Sha256(BYTES_MAX);
    assertThrows(
        IndexOutOfBoundsException.class, () -> sha256.hash(length, new byte[Digest.BYTES], 0));
  }
}

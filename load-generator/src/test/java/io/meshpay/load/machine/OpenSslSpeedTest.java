package io.meshpay.load.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.testing.Seed;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OpenSslSpeedTest {
  private static final String OUTPUT =
      """
      version: 3.0.19
                                    sign    verify    sign/s verify/s
       253 bits EdDSA (Ed25519)   0.0001s   0.0002s  18219.8   6646.8
      """;

  private static OpenSslSpeed run(String... command) throws InterruptedException {
    return OpenSslSpeed.measure(List.of(command), Duration.ofMinutes(1));
  }

  private static void assertFailed(String why, OpenSslSpeed speed) {
    assertFalse(speed.isKnown());
    assertTrue(speed.failure().contains(why), speed.failure());
  }

  @Test
  void readsTheVerificationColumn() throws Exception {
    assertEquals(new OpenSslSpeed(6_647, ""), run("echo", OUTPUT));
  }

  @Test
  void explainsEveryFailure(@TempDir Path folder) throws Exception {
    assertFailed("install it", run(folder.resolve("openssl").toString()));
    assertFailed("exited with code 1", run("false"));
    assertFailed("no verification rate", run("echo", OUTPUT.replace("6646.8", "inf")));
    assertFailed("no verification rate", run("echo", OUTPUT.replace("6646.8", "0.0")));
    assertFailed(
        "did not finish", OpenSslSpeed.measure(List.of("sleep", "60"), Duration.ofMillis(10)));
  }

  @Test
  void damagedOutputYieldsEitherRateOrExplanation() {
    long seed = Seed.printed();
    Random random = new Random(seed);
    for (int i = 0; i < 5_000; i++) {
      StringBuilder text = new StringBuilder(OUTPUT);
      for (int edits = random.nextInt(4); edits >= 0; edits--) {
        int at = random.nextInt(text.length());
        String noise = String.valueOf((char) random.nextInt(128)).repeat(random.nextInt(30));
        text.replace(at, at + random.nextInt(3), noise);
      }
      OpenSslSpeed speed = OpenSslSpeed.parse(text.toString());
      assertEquals(speed.isKnown(), speed.failure().isEmpty(), "seed " + seed);
    }
  }
}

package io.meshpay.pipeline.lanes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("system")
final class VerifierChoiceTest {
  private static final long TABLE_BYTES = 1 << 16;

  private final Random random = new Random(1);

  /** Returns a clock by which every batch takes twice as long as the previous one. */
  private static LongSupplier slowingClock() {
    return new LongSupplier() {
      private long now;
      private long step;

      @Override
      public long getAsLong() {
        step = 2 * step + 1_000_000;
        now += step;
        return now;
      }
    };
  }

  @Test
  void selectsFastestVerifierOfTrial() {
    VerifierChoice choice =
        VerifierChoice.of(
            VerifierChoice.FASTEST, TABLE_BYTES, slowingClock(), random, WorkSharingPool.NONE);
    assertEquals(SignatureVerifiers.best().name(), choice.verifier().name());
    List<String> names = choice.trials().stream().map(VerifierChoice.Trial::name).toList();
    assertEquals(List.of(SignatureVerifiers.best().name(), "lanes-512", "lanes-256"), names);
    assertTrue(choice.trials().getFirst().isUsable());
  }

  @Test
  void selectsVerifierByName() {
    for (String name : List.of("tink", "jdk", SignatureVerifiers.best().name())) {
      VerifierChoice choice =
          VerifierChoice.of(name, TABLE_BYTES, slowingClock(), random, WorkSharingPool.NONE);
      assertEquals(name, choice.verifier().name());
      List<SignatureVerifier> threads = choice.forThreads(3, TABLE_BYTES, random);
      assertEquals(3, Set.copyOf(threads).size());
      threads.forEach(verifier -> assertEquals(name, verifier.name()));
      assertTrue(choice.trials().isEmpty());
    }
    for (LaneWidth width : LaneWidth.values()) {
      String name = width.verifierName();
      if (width.isSupported()) {
        VerifierChoice choice =
            VerifierChoice.of(name, TABLE_BYTES, slowingClock(), random, WorkSharingPool.NONE);
        assertEquals(name, choice.verifier().name());
        assertEquals(1, choice.trials().size());
      } else {
        assertThrows(
            IllegalArgumentException.class,
            () ->
                VerifierChoice.of(name, TABLE_BYTES, slowingClock(), random, WorkSharingPool.NONE));
      }
    }
    assertThrows(
        IllegalArgumentException.class,
        () ->
            VerifierChoice.of(
                "lanes-128", TABLE_BYTES, slowingClock(), random, WorkSharingPool.NONE));
  }

  @Test
  void fallsBackToProviderWithoutVectorModule() {
    assertEquals(withoutSimd(), ChildJvm.output(List.of(), Selection.class));
  }

  /** A maximum vector size of 16 bytes is that of NEON. */
  @ParameterizedTest
  @ValueSource(strings = {"-XX:MaxVectorSize=16", "-XX:-UseFMA", "-XX:TieredStopAtLevel=1"})
  void neverSelectsEmulatedVectors(String limitation) {
    List<String> flags = List.of("--add-modules=jdk.incubator.vector", limitation);
    assertEquals(withoutSimd(), ChildJvm.output(flags, Selection.class));
  }

  /** Runs on processors with narrow vectors, such as the emulated ARM board of {@code .ci/long}. */
  @Test
  void selectsOnlyLibraryWithNarrowVectors() {
    assumeFalse(LaneWidth.BITS_256.isSupported());
    assertEquals(withoutSimd(), Selection.describe());
  }

  /** Guards against a check so strict that no machine gets a SIMD verifier. */
  @Test
  void acceptsNativeVectorsWithDefaultFlags() {
    assumeTrue(LaneWidth.BITS_256.isSupported());
    List<String> flags = List.of("--add-modules=jdk.incubator.vector");
    assertEquals("true", ChildJvm.output(flags, Acceleration.class));
  }

  /** Released versions accept this setting, however slow it is. */
  @Test
  void acceptsNamedVerifierWithoutOptimisingCompiler() {
    assumeTrue(LaneWidth.BITS_256.isSupported());
    List<String> flags = List.of("--add-modules=jdk.incubator.vector", "-XX:TieredStopAtLevel=1");
    assertEquals("lanes-256", ChildJvm.output(flags, NamedSelection.class));
  }

  static final class NamedSelection {
    private NamedSelection() {}

    public static void main(String[] arguments) {
      System.out.println(Selection.choose("lanes-256").verifier().name());
    }
  }

  /** Prints whether the narrowest SIMD verifier would run on vector instructions. */
  static final class Acceleration {
    private Acceleration() {}

    public static void main(String[] arguments) {
      System.out.println(LaneWidth.BITS_256.isAccelerated());
    }
  }

  private static String withoutSimd() {
    String library = SignatureVerifiers.best().name();
    return "selected %s, tried [%s]".formatted(library, library);
  }

  /** Prints the fastest verifier, and those that ran a trial. */
  static final class Selection {
    private Selection() {}

    public static void main(String[] arguments) {
      System.out.println(describe());
    }

    static String describe() {
      VerifierChoice fastest = choose(VerifierChoice.FASTEST);
      return String.format(
          "selected %s, tried %s",
          fastest.verifier().name(),
          fastest.trials().stream()
              .filter(VerifierChoice.Trial::isUsable)
              .map(VerifierChoice.Trial::name)
              .toList());
    }

    private static VerifierChoice choose(String name) {
      return VerifierChoice.of(
          name, TABLE_BYTES, System::nanoTime, new Random(1), WorkSharingPool.NONE);
    }
  }
}

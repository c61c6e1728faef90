package io.meshpay.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Modifier;
import java.util.Map;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Provides the seeds of randomised tests, and prints them.
 *
 * <p>By default, a seed is a hash of the commit's tree, the calling test, and the number of seeds
 * that this test has drawn before. The same content therefore always gets the same seeds, whatever
 * its commit id. {@code -Dmeshpay.seed} or the environment variable {@code MESHPAY_SEED} overrides
 * this with a number, which reproduces a run, or with {@code random}.
 */
public final class Seed {
  /**
   * Multiplier for the length of randomised tests: {@code -Dmeshpay.rounds=NUMBER}, 1 by default.
   */
  public static final int ROUNDS = Integer.getInteger("meshpay.rounds", 1);

  private static final String SETTING =
      System.getProperty("meshpay.seed", System.getenv().getOrDefault("MESHPAY_SEED", ""));

  private static final String TREE = SETTING.isEmpty() ? readTreeHash() : "";

  /** How many seeds each test method or constructor has drawn. */
  private static final Map<String, Integer> DRAWS = new ConcurrentHashMap<>();

  private Seed() {}

  /** Returns the length of a costly test, whose full size only a {@link LongRun} has. */
  public static int rounds(int few, int full) {
    return LongRun.pick(few, full) * ROUNDS;
  }

  /** Returns a seed and prints it with the name of the calling test. */
  public static long printed() {
    StackFrame test = outermostCaller();
    String name = test.getClassName() + "." + test.getMethodName();
    // The subclasses of an abstract test run concurrently, so a shared count would be a race.
    boolean isInherited = Modifier.isAbstract(test.getDeclaringClass().getModifiers());
    int draw = isInherited ? 1 : DRAWS.merge(name, 1, Integer::sum);
    long seed = choose(SETTING, TREE, name + " " + draw);
    System.out.println(name + ": -Dmeshpay.seed=" + seed);
    return seed;
  }

  /** Returns a generator with a {@linkplain #printed printed} seed. */
  public static Random random() {
    return new Random(printed());
  }

  /** Returns a fast, splittable generator with a {@linkplain #printed printed} seed. */
  public static SplittableRandom splittable() {
    return new SplittableRandom(printed());
  }

  static long choose(String setting, String tree, String draw) {
    return switch (setting) {
      case "" ->
          UUID.nameUUIDFromBytes((tree + " " + draw).getBytes(UTF_8)).getMostSignificantBits();
      case "random" -> new SplittableRandom().nextLong();
      default -> parse(setting);
    };
  }

  private static long parse(String setting) {
    try {
      return Long.parseLong(setting);
    } catch (NumberFormatException e) {
      throw new IllegalArgumentException(
          "invalid meshpay.seed or MESHPAY_SEED " + setting + ": expected a number or random", e);
    }
  }

  /** Returns the frame of the test itself, even if a fixture draws the seed for it. */
  private static StackFrame outermostCaller() {
    return StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE)
        .walk(frames ->
            frames
                .filter(frame -> frame.getClassName().startsWith("io.meshpay."))
                .reduce((_, outer) -> outer)
                .orElseThrow());
  }

  /** Returns an empty string outside a git checkout, where the seeds are therefore constant. */
  private static String readTreeHash() {
    try {
      Process git =
          new ProcessBuilder(
                  "git", "-C", System.getProperty("meshpay.root", "."), "rev-parse", "HEAD^{tree}")
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      String hash = new String(git.getInputStream().readAllBytes(), UTF_8).strip();
      return git.onExit().join().exitValue() == 0 ? hash : "";
    } catch (IOException noGit) {
      return "";
    }
  }
}

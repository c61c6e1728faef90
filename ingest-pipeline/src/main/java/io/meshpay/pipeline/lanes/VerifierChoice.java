package io.meshpay.pipeline.lanes;

import io.meshpay.protocol.crypto.SignatureBatch;
import io.meshpay.protocol.crypto.SignatureVerifier;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.value.Signature;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/**
 * Selects the signature verifier for this machine, either by name or by a short benchmark (a trial)
 * of the candidates. A benchmark is needed because speed cannot be predicted reliably from the
 * CPU's vector support and the JVM flags. A trial also checks the results, so a verifier that
 * returns wrong results on this machine is never selected. A SIMD verifier that the JVM would
 * emulate is used only if it is named.
 *
 * <p>The trial of a SIMD verifier runs until that verifier is clearly faster than the library
 * verifier, which takes under a second of JIT warm-up. If no SIMD verifier becomes clearly faster,
 * the trials end after about five seconds in total, measured by the supplied clock.
 *
 * @param verifier the selected verifier, for use by one thread
 * @param smallBatchMax the largest batch that is delegated to the library verifier, which is faster
 *     for small batches
 * @param trials the measurements, in the order taken; empty if a library verifier was selected by
 *     name
 */
public record VerifierChoice(SignatureVerifier verifier, int smallBatchMax, List<Trial> trials) {
  /** The name that selects the fastest verifier. */
  public static final String FASTEST = "fastest";

  /** The trial duration for a native provider, which needs little warm-up. */
  private static final long PROVIDER_NANOS_MAX = 100_000_000;

  /**
   * The maximum trial duration for a SIMD verifier. It is fast after 0.1 s of thread time with the
   * launcher's flags, which block on JIT compilation, and after 1 to 3 s without them.
   */
  private static final long LANES_NANOS_MAX = 2_000_000_000L;

  /**
   * Extra trial time for a SIMD verifier that is clearly faster but may only just have been
   * compiled.
   */
  private static final long SETTLING_NANOS = 200_000_000;

  /** The warm-up time of a SIMD verifier that was selected by name. */
  private static final long WARM_UP_NANOS = 700_000_000;

  /** A SIMD verifier wins once it takes at most this fraction of the provider's time. */
  private static final double CLEARLY_FASTER = 0.6;

  /** The default memory for cached key tables. */
  public static final long TABLE_BYTES_DEFAULT = 64L << 20;

  private static final int TRIAL_KEYS = 8;

  /** Small enough not to involve helper threads once the keys have their tables. */
  private static final int TRIAL_ENTRIES = 32;

  private static final int TRIAL_FORGED = 21;
  private static final int TRIAL_MESSAGE_BYTES = 164;

  /**
   * The benchmark result of one verifier.
   *
   * @param name the verifier's name
   * @param nanosPerSignature the time in the fastest batch, with repeatedly used keys; 0 if the
   *     verifier cannot be loaded on this machine or returned a wrong result
   */
  public record Trial(String name, double nanosPerSignature) {
    public boolean isUsable() {
      return nanosPerSignature > 0;
    }
  }

  /** Creates a choice whose verifier handles batches of every size. */
  public VerifierChoice(SignatureVerifier verifier, List<Trial> trials) {
    this(verifier, 0, trials);
  }

  /** Creates a verifier, or throws if the machine does not support it. */
  private interface VerifierFactory {
    SignatureVerifier create();
  }

  /** A verifier and its benchmark result. */
  private record Candidate(SignatureVerifier verifier, Trial trial) {}

  /**
   * Selects a verifier by name: {@code lanes-512}, {@code lanes-256}, {@code accp}, {@code tink},
   * {@code jdk}, or {@link #FASTEST}.
   *
   * @param tableBytesMax the SIMD verifiers' memory for cached key tables
   * @param nanoTime the clock for the trials
   * @param random generates the SIMD verifiers' cache secret
   * @param pool helps with large batches
   * @throws IllegalArgumentException if the name is unknown or the verifier is not supported on
   *     this machine
   */
  public static VerifierChoice of(
      String name,
      long tableBytesMax,
      LongSupplier nanoTime,
      RandomGenerator random,
      WorkSharingPool pool) {
    if (name.equals(FASTEST)) {
      return fastest(tableBytesMax, nanoTime, random, pool);
    }
    SignatureVerifier verifier = byName(name, tableBytesMax, random, pool);
    if (!(verifier instanceof LaneVerifier)) {
      return new VerifierChoice(verifier, List.of());
    }
    // Warm up before serving: until JIT-compiled, the SIMD verifier takes milliseconds per
    // signature.
    double nanos = trial(verifier, trialBatch(), nanoTime, WARM_UP_NANOS, 0);
    if (nanos == 0) {
      throw new IllegalArgumentException(
          "the signature verifier '"
              + name
              + "' returns wrong results on this machine; select another verifier");
    }
    return new VerifierChoice(verifier, List.of(new Trial(name, nanos)));
  }

  /**
   * Returns the number of key tables that the named verifier can cache; 0 for a library verifier.
   */
  public static int keysMax(String name, long tableBytesMax) {
    boolean isSimd =
        Arrays.stream(LaneWidth.values()).anyMatch(width -> width.verifierName().equals(name));
    return isSimd || name.equals(FASTEST) ? LaneVerifier.keysMax(tableBytesMax) : 0;
  }

  /** Returns the fastest library verifier, which needs no trial. */
  public static SignatureVerifier library(WorkSharingPool pool) {
    return new ParallelLibraryVerifier(pool, SignatureVerifiers::best);
  }

  /**
   * Returns a summary of the trials, such as {@code accp 27.1 µs, lanes-512 5.2 µs}; empty if there
   * were none.
   */
  public String trialsText() {
    return trials.stream()
        .map(trial ->
            trial.isUsable()
                ? String.format(
                    Locale.ROOT, "%s %.1f µs", trial.name, trial.nanosPerSignature / 1000)
                : trial.name + " not usable")
        .collect(Collectors.joining(", "));
  }

  /**
   * Returns the selected verifier and further instances of the same kind, one per thread.
   *
   * @param threads the total number of threads, at least 1
   * @param tableBytesMax the table memory of each further instance
   */
  public List<SignatureVerifier> forThreads(
      int threads, long tableBytesMax, RandomGenerator random) {
    List<SignatureVerifier> all = new ArrayList<>(List.of(verifier));
    while (all.size() < threads) {
      all.add(another(tableBytesMax, random, WorkSharingPool.NONE));
    }
    return all;
  }

  /** Returns a further instance of the selected verifier, with its own tables. */
  public SignatureVerifier another(
      long tableBytesMax, RandomGenerator random, WorkSharingPool pool) {
    return withSmallBatchFallback(
        byName(verifier.name(), tableBytesMax, random, pool), smallBatchMax);
  }

  private static SignatureVerifier withSmallBatchFallback(
      SignatureVerifier verifier, int smallBatchMax) {
    return smallBatchMax == 0
        ? verifier
        : new BatchSizeVerifier(verifier, SignatureVerifiers.best(), smallBatchMax);
  }

  private static SignatureVerifier byName(
      String name, long tableBytesMax, RandomGenerator random, WorkSharingPool pool) {
    for (LaneWidth width : LaneWidth.values()) {
      if (width.verifierName().equals(name)) {
        try {
          return lanes(width, tableBytesMax, random, pool);
        } catch (LinkageError | UnsupportedOperationException unsupported) {
          throw new IllegalArgumentException(
              "the signature verifier '" + name + "' needs " + requirements(width), unsupported);
        }
      }
    }
    return new ParallelLibraryVerifier(pool, () -> SignatureVerifiers.byName(name));
  }

  private static String requirements(LaneWidth width) {
    return width.bits() + "-bit vectors and the JVM flag --add-modules=jdk.incubator.vector";
  }

  private static SignatureVerifier lanes(
      LaneWidth width, long tableBytesMax, RandomGenerator random, WorkSharingPool pool) {
    if (!width.isSupported()) {
      throw new UnsupportedOperationException(requirements(width));
    }
    return new LaneVerifier(width, tableBytesMax, random, pool);
  }

  private static VerifierChoice fastest(
      long tableBytesMax, LongSupplier nanoTime, RandomGenerator random, WorkSharingPool pool) {
    SignatureBatch batch = trialBatch();
    List<Trial> trials = new ArrayList<>();
    SignatureVerifier provider = SignatureVerifiers.best();
    Candidate best =
        runTrial(provider.name(), () -> provider, batch, nanoTime, PROVIDER_NANOS_MAX, 0);
    trials.add(best.trial);
    double enoughNanos = CLEARLY_FASTER * best.trial.nanosPerSignature;
    for (LaneWidth width : LaneWidth.values()) {
      VerifierFactory factory =
          () -> {
            if (!width.isAccelerated()) {
              throw new UnsupportedOperationException("the JVM would emulate the vectors");
            }
            return lanes(width, tableBytesMax, random, pool);
          };
      Candidate next =
          runTrial(width.verifierName(), factory, batch, nanoTime, LANES_NANOS_MAX, enoughNanos);
      trials.add(next.trial);
      boolean isFaster = next.trial.nanosPerSignature < best.trial.nanosPerSignature;
      if (next.trial.isUsable() && (isFaster || !best.trial.isUsable())) {
        // Narrower vectors would be slower, so skip their trial.
        int smallBatchMax = smallBatchMax(next.trial, trials.getFirst());
        return new VerifierChoice(
            withSmallBatchFallback(next.verifier, smallBatchMax),
            smallBatchMax,
            List.copyOf(trials));
      }
    }
    return new VerifierChoice(library(pool), List.copyOf(trials));
  }

  /** Returns how many signatures the library verifies in the time of one SIMD group. */
  private static int smallBatchMax(Trial lanes, Trial library) {
    return library.isUsable()
        ? (int) (LaneField.LANES * lanes.nanosPerSignature / library.nanosPerSignature)
        : 0;
  }

  private static Candidate runTrial(
      String name,
      VerifierFactory factory,
      SignatureBatch batch,
      LongSupplier nanoTime,
      long budgetNanos,
      double enoughNanos) {
    SignatureVerifier verifier;
    try {
      verifier = factory.create();
    } catch (LinkageError | UnsupportedOperationException unsupported) {
      return new Candidate(SignatureVerifiers.best(), new Trial(name, 0));
    }
    double nanos = trial(verifier, batch, nanoTime, budgetNanos, enoughNanos);
    return new Candidate(verifier, new Trial(name, nanos));
  }

  /**
   * Verifies the batch repeatedly until the budget ends, or until the time per signature has
   * reached the target and had time to settle. Returns the best time per signature, or 0 if a
   * result was wrong.
   */
  private static double trial(
      SignatureVerifier verifier,
      SignatureBatch batch,
      LongSupplier nanoTime,
      long budgetNanos,
      double enoughNanos) {
    long before = nanoTime.getAsLong();
    long end = before + budgetNanos;
    boolean isSettling = false;
    long best = Long.MAX_VALUE;
    do {
      verifier.verify(batch);
      long now = nanoTime.getAsLong();
      best = Math.min(best, Math.max(1, now - before));
      before = now;
      if (!hasExpectedResults(batch)) {
        return 0;
      }
      if (!isSettling && best <= enoughNanos * TRIAL_ENTRIES) {
        isSettling = true;
        end = now + SETTLING_NANOS;
      }
    } while (before < end);
    return (double) best / TRIAL_ENTRIES;
  }

  private static SignatureBatch trialBatch() {
    SignatureBatch batch = new SignatureBatch(TRIAL_ENTRIES);
    List<SigningKey> keys = new ArrayList<>();
    for (int key = 0; key < TRIAL_KEYS; key++) {
      byte[] seed = new byte[SigningKey.SEED_BYTES];
      seed[0] = (byte) key;
      keys.add(SigningKey.fromSeed(seed));
    }
    byte[] message = new byte[TRIAL_MESSAGE_BYTES];
    for (int entry = 0; entry < TRIAL_ENTRIES; entry++) {
      SigningKey key = keys.get(entry % TRIAL_KEYS);
      message[0] = (byte) entry;
      byte[] signature = key.sign(message).toBytes();
      signature[0] ^= (byte) (entry == TRIAL_FORGED ? 1 : 0);
      batch.add(key.publicKey(), Signature.of(signature), new byte[0], message);
    }
    return batch;
  }

  private static boolean hasExpectedResults(SignatureBatch batch) {
    for (int entry = 0; entry < batch.size(); entry++) {
      if (batch.isValid(entry) == (entry == TRIAL_FORGED)) {
        return false;
      }
    }
    return true;
  }
}

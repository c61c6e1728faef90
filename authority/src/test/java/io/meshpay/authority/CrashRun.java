package io.meshpay.authority;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Drives a crash test: repeatedly starts an authority process on the same directory, puts it under
 * load and kills it at a random moment. After each restart it verifies the state against all
 * earlier observations.
 */
final class CrashRun implements AutoCloseable {
  private static final int KILLED = 128 + 9;
  private static final int CONNECTIONS = 4;
  private static final int PAYERS_EACH = CrashFixture.PAYERS / CONNECTIONS;
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(60);
  private static final Pattern OPENING = Pattern.compile("rebuilding the account map|loaded");
  private static final Pattern SNAPSHOT = Pattern.compile("created a snapshot");
  private static final Pattern TORN = Pattern.compile("a torn write");
  private static final Pattern FROM_SNAPSHOT = Pattern.compile("from the snapshot at position");

  private final CrashFixture folder;
  private final long seed;
  private final Random random;
  private final List<CrashPayer> payers;
  private final CrashRecoveryChecker check;
  private final ExecutorService executor = Executors.newCachedThreadPool();
  private final int[] kills = new int[CrashPhase.values().length];
  private int startMillis = 1000;
  private long acknowledged;
  private int snapshotsMade;
  private int tornTails;
  private int startsFromSnapshots;

  CrashRun(CrashFixture folder, ReferenceState reference, long seed) {
    this.folder = folder;
    this.seed = seed;
    random = new Random(seed);
    payers =
        IntStream.range(0, CrashFixture.PAYERS).mapToObj(i -> new CrashPayer(folder, i)).toList();
    check = new CrashRecoveryChecker(folder, payers, reference, random);
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }

  /** Kills the authority this many times, then stops it gracefully. */
  void kill(int rounds) throws Exception {
    for (int round = 0; round < rounds; round++) {
      CrashPhase phase = CrashPhase.draw(round, folder.removesSegments(), random);
      AuthorityProcess authority = start();
      try {
        kill(authority, phase);
        kills[phase.ordinal()]++;
      } catch (Exception | AssertionError failure) {
        throw failed(round, phase, authority, failure);
      } finally {
        authority.close();
      }
      count(authority);
    }
    stopGracefully();
    stopGracefully();
    report();
  }

  private AuthorityProcess start() throws IOException {
    return AuthorityProcess.start(folder.config);
  }

  private void kill(AuthorityProcess authority, CrashPhase phase) throws Exception {
    switch (phase) {
      case STARTING -> killAfter(authority, random.nextInt(startMillis));
      case OPENING -> {
        authority.awaitLine(OPENING);
        killAfter(authority, random.nextInt(50));
      }
      default -> {
        long startedNanos = System.nanoTime();
        authority.awaitServing();
        startMillis = (int) TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos) + 1;
        check.check(authority);
        killUnderLoad(authority, phase);
      }
    }
  }

  private void killUnderLoad(AuthorityProcess authority, CrashPhase phase) throws Exception {
    List<Future<Integer>> load = new ArrayList<>();
    for (int i = 0; i < CONNECTIONS; i++) {
      List<CrashPayer> some = payers.subList(i * PAYERS_EACH, (i + 1) * PAYERS_EACH);
      Random its = new Random(random.nextLong());
      load.add(
          executor.submit(new CrashLoad(authority.meshPort, some, folder.committee.epoch(), its)));
    }
    Callable<Boolean> isLoaded = () -> isLoaded(load);
    switch (phase) {
      case ROTATION -> awaitNewFile(authority, journal(), ".journal", isLoaded);
      case SNAPSHOT -> {
        if (folder.removesSegments()) {
          awaitNewFile(authority, folder.data, "snapshot.map", isLoaded);
        } else {
          awaitNewFile(authority, snapshots(), ".part", isLoaded);
        }
      }
      case SNAPSHOT_FILE ->
          awaitNewFile(
              authority, snapshots(), random.nextBoolean() ? ".part" : ".snapshot", isLoaded);
      case SEGMENT_REMOVAL -> awaitSegmentRemoval(authority, isLoaded);
      default -> assertFalse(exitsWithin(authority, 50 + random.nextInt(350)));
    }
    boolean wasLoaded = isLoaded.call();
    if (phase == CrashPhase.STOPPING) {
      authority.process.toHandle().destroy();
      exitsWithin(authority, random.nextInt(100));
      authority.process.toHandle().destroyForcibly();
      authority.awaitExit(); // It may have exited before the kill.
    } else {
      killAfter(authority, random.nextInt(phase == CrashPhase.SNAPSHOT ? 200 : 20));
    }
    for (Future<Integer> each : load) {
      acknowledged += each.get(60, TimeUnit.SECONDS);
    }
    assertTrue(wasLoaded, "a connection ended before the kill");
  }

  /**
   * Returns whether all connections are still running, and rethrows any failure not caused by the
   * kill.
   */
  private static boolean isLoaded(List<Future<Integer>> load) throws Exception {
    for (Future<Integer> each : load) {
      if (each.isDone()) {
        each.get();
        return false;
      }
    }
    return true;
  }

  private Path snapshots() {
    return folder.data.resolve("snapshots");
  }

  private Path journal() {
    return folder.data.resolve("journal");
  }

  /** Waits until a file with this suffix is created or replaced. */
  private static void awaitNewFile(
      AuthorityProcess authority, Path directory, String suffix, Callable<Boolean> isLoaded)
      throws Exception {
    Set<String> before = files(directory, suffix);
    await(authority, isLoaded, () -> !before.containsAll(files(directory, suffix)));
  }

  /**
   * Waits until a segment leaves the journal or, except on the first call, merely arrives in the
   * archive. At least one segment is therefore removed by the end of the run.
   */
  private void awaitSegmentRemoval(AuthorityProcess authority, Callable<Boolean> isLoaded)
      throws Exception {
    Set<String> before = files(journal(), ".journal");
    Set<String> archived = files(folder.archive, "");
    boolean fromArrival = kills[CrashPhase.SEGMENT_REMOVAL.ordinal()] > 0 && random.nextBoolean();
    await(
        authority,
        isLoaded,
        () ->
            !files(journal(), ".journal").containsAll(before)
                || (fromArrival && !archived.containsAll(files(folder.archive, ""))));
  }

  private static void await(
      AuthorityProcess authority, Callable<Boolean> isLoaded, Callable<Boolean> isReached)
      throws Exception {
    long startedNanos = System.nanoTime();
    while (!isReached.call()) {
      assertTrue(isLoaded.call(), "a connection ended before the kill");
      assertTrue(System.nanoTime() - startedNanos < TIMEOUT_NANOS, "its moment doesn't come");
      assertFalse(exitsWithin(authority, 1));
    }
  }

  /** Returns the names and creation times of the matching files. */
  private static Set<String> files(Path directory, String suffix) throws IOException {
    Set<String> found = new HashSet<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + suffix)) {
      for (Path file : files) {
        var attributes = Files.readAttributes(file, BasicFileAttributes.class);
        found.add(file.getFileName() + " of " + attributes.creationTime());
      }
    } catch (NoSuchFileException deletedMeanwhile) {
      // The next poll will see its replacement.
    }
    return found;
  }

  private static boolean exitsWithin(AuthorityProcess authority, int millis)
      throws InterruptedException {
    return authority.process.waitFor(millis, TimeUnit.MILLISECONDS);
  }

  private static void killAfter(AuthorityProcess authority, int millis) throws Exception {
    exitsWithin(authority, millis);
    // Kill through the handle, because Process.destroyForcibly would discard the last output.
    authority.process.toHandle().destroyForcibly();
    assertEquals(KILLED, authority.awaitExit());
  }

  private void stopGracefully() throws Exception {
    try (AuthorityProcess authority = start().awaitServing()) {
      check.check(authority);
      authority.process.toHandle().destroy();
      assertEquals(0, authority.awaitExit(), () -> String.join("\n", authority.log));
      count(authority);
    }
  }

  private void count(AuthorityProcess authority) {
    snapshotsMade += lines(authority, SNAPSHOT);
    tornTails += lines(authority, TORN);
    startsFromSnapshots += lines(authority, FROM_SNAPSHOT);
  }

  private static int lines(AuthorityProcess authority, Pattern pattern) {
    return (int) authority.log.stream().filter(line -> pattern.matcher(line).find()).count();
  }

  private AssertionError failed(
      int round, CrashPhase phase, AuthorityProcess authority, Throwable failure)
      throws IOException {
    authority.process.toHandle().destroyForcibly();
    return new AssertionError(
        "round %d, killed when %s, -Dmeshpay.seed=%d; the authority's log:%n%s"
            .formatted(round, phase, seed, String.join("\n", authority.log)),
        failure);
  }

  private void report() throws IOException {
    List<String> counts = new ArrayList<>();
    for (CrashPhase phase : CrashPhase.values()) {
      counts.add(kills[phase.ordinal()] + " " + phase);
    }
    System.out.printf(
        "CrashTest: killed %s; %d payments acknowledged, %d segments and %d in the archive,"
            + " %d snapshots, %d starts from one, %d torn tails%n",
        String.join(", ", counts),
        acknowledged,
        files(journal(), ".journal").size(),
        files(folder.archive, ".journal").size(),
        snapshotsMade,
        startsFromSnapshots,
        tornTails);
  }
}

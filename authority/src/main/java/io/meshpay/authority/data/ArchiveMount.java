package io.meshpay.authority.data;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.FileDisk;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Accesses an archive directory with a timeout, so that a hung mount is as harmless as a missing
 * one. Thread-safe.
 *
 * <p>A system call on a hung network mount neither returns nor heeds an interrupt. So each call
 * runs on another thread, and its caller abandons it after the timeout or an interrupt. Until an
 * abandoned call has returned, no further call on that directory starts. That bounds the threads,
 * and keeps a late write from overtaking its retry.
 */
public final class ArchiveMount {
  /** For callers that serve requests or start the authority. It is below the shutdown timeout. */
  private static final long FOREGROUND_SECONDS = 5;

  /** Allows a slow disk to fsync a whole segment. */
  private static final long BACKGROUND_SECONDS = 120;

  private static final Logger LOG = LoggerFactory.getLogger(ArchiveMount.class);
  private static final ExecutorService THREADS =
      Executors.newCachedThreadPool(Thread.ofPlatform().daemon().name("archive-io-", 0).factory());

  /** It is shared, because a hung call outlives the replica or the epoch that made it. */
  private static final Set<Abandoned> ABANDONED = ConcurrentHashMap.newKeySet();

  private record Abandoned(Path folder, long startedNanos, Future<?> end) {}

  /** An operation on the archive. It may outlast its caller, so it must change nothing else. */
  @FunctionalInterface
  interface Call<T, E extends Exception> {
    T run() throws E, IOException;
  }

  /** A {@link Call} without a result. */
  @FunctionalInterface
  interface Action<E extends Exception> {
    void run() throws E, IOException;
  }

  private final Path folder;
  private final Duration timeout;

  ArchiveMount(Path folder, Duration timeout) {
    this.folder = folder;
    this.timeout = timeout;
  }

  /** Returns access for a thread that others wait for. */
  public static ArchiveMount foreground(Path folder) {
    return new ArchiveMount(folder, Duration.ofSeconds(FOREGROUND_SECONDS));
  }

  /** Returns access for a thread that copies segments, and is interrupted to stop it. */
  public static ArchiveMount background(Path folder) {
    return new ArchiveMount(folder, Duration.ofSeconds(BACKGROUND_SECONDS));
  }

  Path folder() {
    return folder;
  }

  /** See {@link FileDisk#existing}. */
  public Disk disk() throws IOException {
    return new ArchiveDisk(this, call(() -> FileDisk.existing(folder)));
  }

  /**
   * Returns the call's result. One that arrives too late is closed if it is a resource.
   *
   * @throws ArchiveUnavailableException if the mount hangs
   */
  <T, E extends Exception> T call(Call<T, E> call) throws E, IOException {
    awaitAbandoned();
    return start(call, timeout);
  }

  <E extends Exception> void run(Action<E> action) throws E, IOException {
    var _ =
        call(() -> {
          action.run();
          return true;
        });
  }

  /** Closes a file or a lock, in the background if the mount hangs. */
  void release(Closeable resource) throws IOException {
    boolean isHung = ABANDONED.stream().anyMatch(this::isAffectedBy);
    try {
      var _ =
          start(
              () -> {
                resource.close();
                return true;
              },
              isHung ? Duration.ZERO : timeout);
    } catch (ArchiveUnavailableException | InterruptedIOException e) {
      LOG.debug("a file of archive {} is closed in the background", folder, e);
    }
  }

  private boolean isAffectedBy(Abandoned call) {
    return folder.startsWith(call.folder());
  }

  /** A call that was abandoned because of an interrupt may be about to return. */
  private void awaitAbandoned() throws IOException {
    for (Abandoned each : ABANDONED) {
      if (isAffectedBy(each)) {
        long ageNanos = System.nanoTime() - each.startedNanos();
        await(each.end(), Duration.ofSeconds(FOREGROUND_SECONDS).minusNanos(ageNanos));
      }
    }
  }

  @SuppressWarnings(
      "unchecked") // The call throws no other checked exception than E or IOException.
  private <T, E extends Exception> T start(Call<T, E> call, Duration limit) throws E, IOException {
    long startedNanos = System.nanoTime();
    CompletableFuture<T> result = new CompletableFuture<>();
    THREADS.execute(() -> {
      try {
        result.complete(call.run());
      } catch (Throwable failure) {
        result.completeExceptionally(failure);
      }
    });
    try {
      await(result, limit);
    } catch (IOException late) {
      CompletableFuture<Void> ended = result.thenAcceptAsync(this::discard, THREADS);
      Abandoned abandoned = new Abandoned(folder, startedNanos, ended);
      ABANDONED.add(abandoned);
      var _ = ended.whenComplete((_, _) -> ABANDONED.remove(abandoned));
      throw late;
    }
    if (!result.isCompletedExceptionally()) {
      return result.resultNow();
    }
    if (result.exceptionNow() instanceof Error error) {
      throw error;
    }
    throw (E) result.exceptionNow();
  }

  private void await(Future<?> call, Duration limit) throws IOException {
    try {
      call.get(limit.toNanos(), NANOSECONDS);
    } catch (ExecutionException _) {
      // It has returned, and its failure concerns only its own caller.
    } catch (TimeoutException e) {
      throw new ArchiveUnavailableException(
          "archive " + folder + " does not respond: check its mount");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for archive " + folder);
    }
  }

  private void discard(Object result) {
    if (result instanceof Closeable resource) {
      try {
        resource.close();
      } catch (IOException e) {
        LOG.debug("cannot close a file of archive {}", folder, e);
      }
    }
  }
}

package io.meshpay.authority.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.testing.Await;
import java.io.Closeable;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ArchiveMountTest {
  @TempDir Path folder;
  private final Semaphore server = new Semaphore(0);
  private final AtomicBoolean isClosed = new AtomicBoolean();

  @AfterEach
  void respond() {
    server.release();
  }

  private Closeable openSlowly() {
    server.acquireUninterruptibly();
    return () -> isClosed.set(true);
  }

  @Test
  void aFileThatOpensTooLateIsClosedBeforeTheNextCall() throws Exception {
    ArchiveMount mount = new ArchiveMount(folder, Duration.ofMillis(1));
    assertThrows(ArchiveUnavailableException.class, () -> mount.call(this::openSlowly));
    assertFalse(isClosed.get());

    server.release();
    assertTrue(ArchiveMount.background(folder).call(isClosed::get));
  }

  @Test
  void aStoppingThreadLeavesAHungCallButStillReleasesItsFiles() throws IOException {
    ArchiveMount mount = ArchiveMount.background(folder);
    Thread.currentThread().interrupt();
    assertThrows(InterruptedIOException.class, () -> mount.call(this::openSlowly));
    mount.release(() -> isClosed.set(true));
    assertTrue(Thread.interrupted());
    Await.until(isClosed::get);
  }

  @Test
  void anotherArchiveIsUnaffected(@TempDir Path other) throws IOException {
    ArchiveMount mount = new ArchiveMount(folder, Duration.ofMillis(1));
    assertThrows(ArchiveUnavailableException.class, () -> mount.call(this::openSlowly));
    assertEquals(List.of(), ArchiveMount.background(other).disk().list());
  }
}

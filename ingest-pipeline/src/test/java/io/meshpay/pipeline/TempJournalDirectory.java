package io.meshpay.pipeline;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.state.disk.Disk;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalEnvironment;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A test fixture that opens a journal in a temporary directory of the real file system. */
public final class TempJournalDirectory {
  private final Path path;
  private final Disk disk;

  public TempJournalDirectory(UnaryOperator<Disk> wrapping) {
    try {
      path = Files.createTempDirectory("meshpay-journal-");
      disk = wrapping.apply(FileDisk.open(path));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the journal identity of a committee's first authority. */
  public static JournalIdentity identity(TestCommittee committee) {
    return new JournalIdentity(
        committee.committee().epoch(),
        committee.committee().id(),
        committee.memberKey(0).publicKey());
  }

  Journal open(JournalIdentity identity) {
    return open(identity, JournalSync.COMMIT, System::nanoTime);
  }

  Journal open(JournalIdentity identity, JournalSync sync, LongSupplier nanoClock) {
    return open(
        identity,
        new JournalSettings(1 << 20, 1 << 18, sync, PipelineFixture.MESSAGE_BYTES_MAX),
        nanoClock);
  }

  /**
   * Opens a journal with capacity for 40,000 changes, for a ledger whose changes are never
   * appended.
   */
  public Journal openLarge(JournalIdentity identity) {
    return open(
        identity, new JournalSettings(1 << 24, 1 << 18, JournalSync.COMMIT, 200), System::nanoTime);
  }

  private Journal open(JournalIdentity identity, JournalSettings settings, LongSupplier nanoClock) {
    SplittableRandom salts = new SplittableRandom(1);
    try {
      return Journal.open(
          new JournalEnvironment(disk, nanoClock, salts::nextLong, Runnable::run),
          identity,
          settings,
          0);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the certificates in the journal, up to a durable position. */
  List<Certificate> certificates(JournalIdentity identity, long position) throws IOException {
    List<byte[]> documents = new ArrayList<>();
    try (JournalReader reader = JournalReader.open(disk, identity)) {
      reader.forEach(
          1,
          position,
          record -> {
            if (record.hasCertificate()) {
              DirectBuffer certificate = record.certificate();
              documents.add(new byte[certificate.capacity()]);
              certificate.getBytes(0, documents.getLast());
            }
          });
    }
    return documents.stream()
        .map(bytes ->
            assertDoesNotThrow(() -> Certificate.decode(new UnsafeBuffer(bytes), 0, bytes.length)))
        .toList();
  }

  /** Deletes the directory, or defers that until exit if it is still being written to. */
  public void delete() {
    try (Stream<Path> files = Files.list(path)) {
      for (Path file : files.toList()) {
        Files.deleteIfExists(file);
      }
      Files.deleteIfExists(path);
    } catch (DirectoryNotEmptyException stillWritten) {
      path.toFile().deleteOnExit();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

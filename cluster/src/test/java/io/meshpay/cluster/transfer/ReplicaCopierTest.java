package io.meshpay.cluster.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.data.DataIdentity;
import io.meshpay.cluster.log.Checkpoint;
import io.meshpay.cluster.transfer.ReplicaFileRequest.Area;
import io.meshpay.cluster.transfer.ReplicaFileRequest.Kind;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.node.run.OperatorException;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.sbe.OrderKind;
import io.meshpay.protocol.value.Digest;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.format.SegmentName;
import io.meshpay.state.journal.write.Journal;
import io.meshpay.state.journal.write.JournalEnvironment;
import io.meshpay.state.journal.write.JournalSettings;
import io.meshpay.state.journal.write.JournalSync;
import io.meshpay.state.snapshot.SnapshotStore;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.testing.Seed;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies a journal that is open and growing. */
final class ReplicaCopierTest implements TransferService.Source {
  private final Random random = Seed.random();
  private final TestCommittee members = TestCommittee.of(1);
  private final DataIdentity owner =
      new DataIdentity(members.committee().id(), "authority-1", members.memberKey(0).publicKey());
  private final TransferService service =
      new TransferService("transfer", shard -> shard == 0 ? this : null);
  private final byte[] order =
      members.order(TestCommittee.key(1), TestCommittee.key(2).publicKey(), 1, 0).toBytes();

  @TempDir Path folder;
  private ReplicaDirectory target;
  private Journal journal;

  @BeforeEach
  void createSource() throws IOException {
    target = new ReplicaDirectory(folder.resolve("target"), 0);
    Files.createDirectories(directory().files());
    Files.createDirectories(Area.SNAPSHOTS.in(directory().folder()));
    journal = open(directory());
    append(3);
  }

  @AfterEach
  void close() throws IOException {
    service.close();
    journal.close();
  }

  @Test
  void copiesFilesSnapshotAndAJournalThatRotatesMeanwhile() throws Exception {
    byte[] large = new byte[2 * ReplicaFileRequest.CHUNK_BYTES];
    random.nextBytes(large);
    Files.write(directory().files().resolve("cuts"), large);
    Path deleted = Files.writeString(directory().files().resolve("deleted"), "soon");
    Path snapshots = Area.SNAPSHOTS.in(directory().folder());
    Files.writeString(snapshots.resolve("01.snapshot"), "old");
    Files.writeString(snapshots.resolve("02.snapshot"), "new");
    rotate();
    Checkpoint before = durableCheckpoint();

    Checkpoint copied =
        copier(
                request -> {
                  byte[] response = call(request);
                  if (Files.deleteIfExists(deleted)) {
                    rotate();
                  }
                  return response;
                })
            .copy(-1);
    target.installCopy();

    assertEquals(before, copied);
    assertEquals(before, target.readCheckpoint());
    assertEquals(journal.tree().root(), rootOfTarget());
    assertEquals(List.of("cuts"), FileDisk.existing(target.files()).list());
    assertEquals(
        -1, Files.mismatch(directory().files().resolve("cuts"), target.files().resolve("cuts")));
    assertEquals(
        List.of("02.snapshot"), FileDisk.existing(Area.SNAPSHOTS.in(target.folder())).list());
  }

  @Test
  void aRepeatedCopyDownloadsOnlyTheNewestSegments() throws Exception {
    for (int i = 0; i < 3; i++) {
      rotate();
    }
    copyAndInstall();
    rotate();
    List<Long> downloaded = new ArrayList<>();
    copier(
            request -> {
              ReplicaFileRequest parsed = parse(request);
              if (parsed.kind() == Kind.SEGMENT_END) {
                downloaded.add(SegmentName.firstPosition(parsed.name()));
              }
              return call(request);
            })
        .copy(-1);
    target.installCopy();

    assertEquals(TransferService.segments(directory().folder()).subList(2, 5), downloaded);
    assertEquals(journal.tree().root(), rootOfTarget());
  }

  @Test
  void aPrunedSourceIsCopiedOnlyWithAnIntactSnapshot() throws Exception {
    Checkpoint own = copyAndInstall();
    Digest root = rootOfTarget();
    rotate();
    Files.delete(directory().journal().resolve(SegmentName.of(1)));
    assertRefused(-1, "snapshot is missing or damaged");
    Path snapshots = Area.SNAPSHOTS.in(directory().folder());
    var _ =
        new SnapshotStore(FileDisk.existing(snapshots), identity())
            .write(new HeapAccountStore(1), 3, root);
    Path file = snapshots.resolve(FileDisk.existing(snapshots).list().getFirst());
    byte[] intact = Files.readAllBytes(file);
    Files.write(file, Arrays.copyOf(intact, intact.length - 1));
    assertRefused(-1, "snapshot is missing or damaged");
    target.installCopy();
    assertEquals(own, target.readCheckpoint());
    assertEquals(root, rootOfTarget());

    Files.write(file, intact);
    copyAndInstall();
    assertEquals(List.of(4L), TransferService.segments(target.folder()));
    assertEquals(
        -1, Files.mismatch(file, Area.SNAPSHOTS.in(target.folder()).resolve(file.getFileName())));
  }

  @Test
  void archivedSegmentsAreCopiedBackwardsAndADamagedOneIsRefused() throws Exception {
    for (int i = 0; i < 4; i++) {
      rotate();
    }
    copyAndInstall();
    List<Long> firsts = TransferService.segments(target.folder());
    Files.createDirectories(archiveFolder());
    for (long first : firsts.subList(0, 3)) {
      String name = SegmentName.of(first);
      Files.move(target.journal().resolve(name), archiveFolder().resolve(name));
    }
    Path oldest = archiveFolder().resolve(SegmentName.of(1));
    byte[] intact = Files.readAllBytes(oldest);
    byte[] damaged = intact.clone();
    damaged[4096 + 100] ^= 1;
    Files.write(oldest, damaged);
    Path archive = Files.createDirectory(folder.resolve("archive"));

    ArchiveCopier interrupted = new ArchiveCopier(target, archive, identity(), this::call);
    assertEquals(firsts.get(3), interrupted.firstPosition());
    interrupted.copyPrevious();
    ArchiveCopier resumed = new ArchiveCopier(target, archive, identity(), this::call);
    resumed.copyPrevious();
    assertFalse(
        assertThrows(IOException.class, resumed::copyPrevious)
            instanceof ArchiveCopier.NotArchivedException);
    Files.delete(oldest);
    assertThrows(ArchiveCopier.NotArchivedException.class, resumed::copyPrevious);
    assertEquals(
        firsts.subList(1, 3).stream().map(SegmentName::of).toList(),
        FileDisk.existing(archive).list());

    Files.write(oldest, intact);
    resumed.copyPrevious();
    assertEquals(1, resumed.firstPosition());
    for (String name : FileDisk.existing(archiveFolder()).list()) {
      assertEquals(-1, Files.mismatch(archiveFolder().resolve(name), archive.resolve(name)), name);
    }
  }

  @Test
  void sharesNoSegmentThatFollowsAnotherOneHere() throws Exception {
    copyAndInstall();
    try (Journal own = open(target)) {
      for (int i = 0; i < 5; i++) {
        if (i > 0) {
          journal.rotate();
        }
        append(1);
        own.rotate();
        own.appendVote(OrderKind.TRANSFER, Buffers.of(order), 0);
        own.commit();
      }
    }
    copyAndInstall();
    assertEquals(journal.tree().root(), rootOfTarget());
  }

  @Test
  void aFailedCopyLeavesTheDataUnchanged() throws Exception {
    Checkpoint own = copyAndInstall();
    Digest root = rootOfTarget();
    rotate();
    for (int calls = 0; calls < 5; calls++) {
      int[] left = {calls};
      ReplicaCopier cut =
          copier(request -> {
            if (left[0]-- == 0) {
              throw new IOException("the connection is lost");
            }
            return call(request);
          });
      assertThrows(IOException.class, () -> cut.copy(-1));
    }
    assertRefused(durableCheckpoint().index() + 1, "behind this replica");
    try (FileChannel first =
        FileChannel.open(
            directory().journal().resolve(SegmentName.of(1)), StandardOpenOption.WRITE)) {
      first.write(ByteBuffer.wrap(new byte[] {1, 2, 3, 4}), 4096 + 100);
    }
    assertRefused(-1, "is damaged");

    target.installCopy();
    assertEquals(own, target.readCheckpoint());
    assertEquals(root, rootOfTarget());
  }

  @Test
  void completesAnInstallationThatCrashedBetweenItsRenames() throws Exception {
    copyAndInstall();
    append(2);
    Checkpoint copied = copier(this::call).copy(-1);
    Path old = Files.move(target.folder(), target.epochFolder().resolve("copies/0.old"));
    assertTrue(target.hasData());

    target.installCopy();

    assertEquals(copied, target.readCheckpoint());
    assertEquals(journal.tree().root(), rootOfTarget());
    assertFalse(Files.exists(old));
  }

  @Test
  void refusesACheckpointThatIsCorruptOrMissing() throws Exception {
    copyAndInstall();
    byte[] valid = Files.readAllBytes(target.checkpointFile());
    for (int i = 0; i < valid.length; i++) {
      byte[] changed = valid.clone();
      changed[i] ^= (byte) (1 << random.nextInt(8));
      Files.write(target.checkpointFile(), changed);
      assertThrows(OperatorException.class, target::readCheckpoint);
    }
    target.markStarted();
    Files.delete(target.checkpointFile());
    assertThrows(OperatorException.class, target::readCheckpoint);
  }

  @Test
  void servesNothingOutsideItsReplicas() {
    for (ReplicaFileRequest request :
        List.of(
            ReplicaFileRequest.manifest(1),
            new ReplicaFileRequest(Kind.CHUNK, 0, Area.FILES, "../checkpoint", 0))) {
      assertThrows(IOException.class, () -> call(request.toBytes()));
    }
  }

  @Test
  void parsersAcceptOrRejectMutatedMessages() throws Exception {
    Manifest manifest =
        new Manifest(durableCheckpoint(), List.of("a"), List.of("b"), List.of(1L, 9L));
    ReplicaFileRequest request = new ReplicaFileRequest(Kind.CHUNK, 1, Area.JOURNAL, "c", 2);
    assertEquals(manifest, Manifest.parse(manifest.toBytes()));
    assertEquals(request, ReplicaFileRequest.parse(request.toBytes()));
    int rejected = 0;
    for (int i = 0; i < 2_000 * Seed.ROUNDS; i++) {
      byte[] bytes = i % 2 == 0 ? manifest.toBytes() : request.toBytes();
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      bytes =
          Arrays.copyOf(
              bytes, random.nextBoolean() ? bytes.length : random.nextInt(bytes.length + 8));
      try {
        var _ = i % 2 == 0 ? Manifest.parse(bytes) : ReplicaFileRequest.parse(bytes);
      } catch (InvalidChangeException e) {
        rejected++;
      }
    }
    assertTrue(rejected > 0);
  }

  private void assertRefused(long indexMin, String reason) {
    String message =
        String.valueOf(
            assertThrows(IOException.class, () -> copier(this::call).copy(indexMin)).getMessage());
    assertTrue(message.contains(reason), message);
  }

  private Checkpoint copyAndInstall() throws Exception {
    Checkpoint copied = copier(this::call).copy(-1);
    target.installCopy();
    return copied;
  }

  private ReplicaCopier copier(ReplicaCopier.Connection connection) {
    return new ReplicaCopier(target, owner, identity(), connection);
  }

  private byte[] call(byte[] request) throws IOException, InterruptedException {
    try {
      return service.handle(request).get();
    } catch (ExecutionException e) {
      throw new IOException(e);
    }
  }

  private static ReplicaFileRequest parse(byte[] request) throws IOException {
    try {
      return ReplicaFileRequest.parse(request);
    } catch (InvalidChangeException e) {
      throw new IOException(e);
    }
  }

  private Journal open(ReplicaDirectory replica) throws IOException {
    return Journal.open(
        new JournalEnvironment(
            FileDisk.open(replica.journal()), System::nanoTime, random::nextLong, Runnable::run),
        identity(),
        new JournalSettings(1 << 17, 1 << 17, JournalSync.COMMIT),
        0);
  }

  private Digest rootOfTarget() throws IOException {
    try (Journal copy = open(target)) {
      return copy.tree().root();
    }
  }

  private void append(int votes) {
    for (int i = 0; i < votes; i++) {
      journal.appendVote(OrderKind.TRANSFER, Buffers.of(order), 0);
    }
    journal.commit();
  }

  private void rotate() {
    journal.rotate();
    journal.commit();
    append(2);
  }

  @Override
  public ReplicaDirectory directory() {
    return new ReplicaDirectory(folder.resolve("source"), 0);
  }

  @Override
  public Path archiveFolder() {
    return folder.resolve("source-archive");
  }

  @Override
  public JournalIdentity identity() {
    return new JournalIdentity(1, owner.committeeId(), owner.key());
  }

  @Override
  public Checkpoint durableCheckpoint() {
    return new Checkpoint(10 + journal.durablePosition(), 1, journal.durablePosition());
  }

  @Override
  public void retainLog() {}
}

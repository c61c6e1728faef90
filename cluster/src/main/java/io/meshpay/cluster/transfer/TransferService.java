package io.meshpay.cluster.transfer;

import io.meshpay.cluster.log.Checkpoint;
import io.meshpay.cluster.net.MachineCalls;
import io.meshpay.cluster.transfer.ReplicaFileRequest.Area;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.state.disk.FileDisk;
import io.meshpay.state.disk.ReadableFile;
import io.meshpay.state.journal.format.JournalIdentity;
import io.meshpay.state.journal.format.SegmentName;
import io.meshpay.state.journal.format.SegmentPageCache;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Serves the files of running replicas to {@link ReplicaCopier}s. It keeps no state per copy. */
public final class TransferService implements MachineCalls.Handler, AutoCloseable {
  /** A copier has one request in flight, and a machine copies at most 64 shards. */
  private static final int QUEUED_REQUESTS_MAX = 256;

  /** A replica that can be copied. Thread-safe. */
  public interface Source {
    ReplicaDirectory directory();

    JournalIdentity identity();

    /** Returns the replica's own archive directory, or null if none is configured. */
    @Nullable Path archiveFolder() throws IOException;

    /** Returns a checkpoint whose effects are durable, or null if the replica is not in service. */
    @Nullable Checkpoint durableCheckpoint();

    /**
     * Keeps the log's entries and the journal's segments for a while, because a copy needs them.
     */
    void retainLog();
  }

  private final IntFunction<? extends @Nullable Source> sources;
  private final ExecutorService reader;

  /** An archive is often a network mount, which must not stall the copies of shards if it hangs. */
  private final ExecutorService archiveReader;

  private final SegmentPageCache pages = new SegmentPageCache();
  private final SegmentPageCache archivePages = new SegmentPageCache();

  /**
   * @param sources returns this machine's replica of a shard, or null
   */
  public TransferService(String threadName, IntFunction<? extends @Nullable Source> sources) {
    this.sources = sources;
    reader = executor(threadName);
    archiveReader = executor(threadName + "-archive");
  }

  private static ExecutorService executor(String threadName) {
    return new ThreadPoolExecutor(
        0,
        1,
        1,
        TimeUnit.MINUTES,
        new ArrayBlockingQueue<>(QUEUED_REQUESTS_MAX),
        Thread.ofPlatform().daemon().name(threadName).factory());
  }

  @Override
  public CompletableFuture<byte[]> handle(byte[] bytes) {
    CompletableFuture<byte[]> response = new CompletableFuture<>();
    try {
      ReplicaFileRequest request = ReplicaFileRequest.parse(bytes);
      (request.area() == Area.ARCHIVE ? archiveReader : reader)
          .execute(() -> {
            try {
              response.complete(respond(request));
            } catch (IOException | RuntimeException failure) {
              response.completeExceptionally(failure);
            }
          });
    } catch (InvalidChangeException e) {
      response.completeExceptionally(e);
    } catch (RejectedExecutionException e) {
      response.completeExceptionally(new IOException("the machine is busy or stopping"));
    }
    return response;
  }

  /** The response is empty if the archive is known to lack the file. */
  private byte[] respond(ReplicaFileRequest request) throws IOException {
    Source source = sources.apply(request.shard());
    Checkpoint checkpoint = source == null ? null : source.durableCheckpoint();
    if (source == null || checkpoint == null) {
      throw new IOException("it has no replica of shard %d in service".formatted(request.shard()));
    }
    Path folder = source.directory().folder();
    boolean isArchive = request.area() == Area.ARCHIVE;
    Path area = isArchive ? source.archiveFolder() : request.area().in(folder);
    if (area == null || (isArchive && Files.notExists(area.resolve(request.name())))) {
      return new byte[0];
    }
    if (!isArchive) {
      source.retainLog();
    }
    FileDisk disk = FileDisk.forInspection(area);
    return switch (request.kind()) {
      case MANIFEST -> manifest(checkpoint, folder).toBytes();
      case SEGMENT_END ->
          segmentEnd(disk, request.name(), source.identity(), isArchive ? archivePages : pages);
      case CHUNK -> chunk(disk, request.name(), request.offset());
    };
  }

  /** Lists the journal last, so that it reaches the snapshot. */
  private static Manifest manifest(Checkpoint checkpoint, Path folder) throws IOException {
    List<String> files = list(Area.FILES, folder);
    List<String> snapshots =
        list(Area.SNAPSHOTS, folder).reversed().stream()
            .filter(name -> name.endsWith(".snapshot"))
            .limit(1)
            .toList();
    return new Manifest(checkpoint, files, snapshots, segments(folder));
  }

  /** Returns the first position of each segment of a replica's journal. */
  static List<Long> segments(Path folder) throws IOException {
    return list(Area.JOURNAL, folder).stream()
        .map(SegmentName::firstPosition)
        .filter(first -> first > 0)
        .toList();
  }

  private static List<String> list(Area area, Path folder) throws IOException {
    return FileDisk.forInspection(area.in(folder)).list();
  }

  private static byte[] segmentEnd(
      FileDisk disk, String name, JournalIdentity identity, SegmentPageCache pages)
      throws IOException {
    try (ReadableFile file = disk.openToRead(name)) {
      SegmentScan scan = SegmentScan.of(file, name, identity, pages);
      return new FieldWriter().i64(scan.endOffset()).i32(scan.header().segmentBytes()).toBytes();
    }
  }

  private static byte[] chunk(FileDisk disk, String name, long offset) throws IOException {
    try (ReadableFile file = disk.openToRead(name)) {
      ByteBuffer chunk = ByteBuffer.allocate(1 + ReplicaFileRequest.CHUNK_BYTES).put((byte) 1);
      file.readFully(chunk, offset);
      return Arrays.copyOf(chunk.array(), chunk.position());
    } catch (NoSuchFileException deleted) {
      return new byte[] {0};
    }
  }

  @Override
  public void close() {
    reader.shutdown();
    archiveReader.shutdown();
  }
}

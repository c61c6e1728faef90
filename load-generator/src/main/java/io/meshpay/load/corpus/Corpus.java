package io.meshpay.load.corpus;

import io.meshpay.client.command.CommandFailure;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.console.Progress;
import java.io.IOException;
import java.io.InputStream;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;

/**
 * A memory-mapped file of pre-signed orders and votes for load tests. Its {@link CorpusCursor}s
 * read without allocating, and must not be used after it is closed.
 */
public final class Corpus implements AutoCloseable {
  /** A sequential reader releases the orders behind it in steps of this many, which are 16 MB. */
  public static final int SCAN_STEP_ORDERS = 1 << 16;

  private final CorpusHeader header;
  private final Arena arena;
  private final MemorySegment bytes;

  private Corpus(CorpusHeader header, Arena arena, MemorySegment bytes) {
    this.header = header;
    this.arena = arena;
    this.bytes = bytes;
  }

  /**
   * Maps a corpus file.
   *
   * @throws CommandFailure if the file is not a corpus, is corrupt or truncated, or belongs to
   *     another committee
   */
  public static Corpus open(Path file, Committee committee) throws IOException, CommandFailure {
    String name = file.toString();
    CorpusHeader header = readHeader(file);
    header.requireOf(committee, name);
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      long length = CorpusFormat.fileBytes(header.blocks(), header.votes());
      if (channel.size() < length) {
        throw CommandFailure.failed(
            "%s is truncated: it has %,d of %,d bytes".formatted(name, channel.size(), length));
      }
      @SuppressWarnings("MustBeClosedChecker") // The corpus owns it, and close() closes it.
      Arena arena = Arena.ofShared();
      return new Corpus(
          header, arena, channel.map(FileChannel.MapMode.READ_ONLY, 0, length, arena));
    }
  }

  /**
   * Reads only the header of a corpus file.
   *
   * @throws CommandFailure if the file is not a corpus, or its header is corrupt
   */
  public static CorpusHeader readHeader(Path file) throws IOException, CommandFailure {
    try (InputStream in = Files.newInputStream(file)) {
      return CorpusHeader.decode(
          ByteBuffer.wrap(in.readNBytes(CorpusFormat.HEADER_BYTES)), file.toString());
    }
  }

  /** Returns the mean length of an order in a file with this many votes of other authorities. */
  public static double orderBytes(int votes) {
    return CorpusFormat.blockBytes(votes) / (double) CorpusFormat.GROUP_ORDERS;
  }

  public CorpusHeader header() {
    return header;
  }

  /** Returns the number of orders. */
  public long orders() {
    return header.orders();
  }

  /**
   * Verifies the checksum of every block in parallel, without keeping the file resident.
   *
   * @throws CommandFailure naming the first corrupt orders
   */
  public void verify(Path file, Progress progress) throws CommandFailure {
    progress.start();
    long corrupt =
        LongStream.range(0, Math.ceilDiv(orders(), SCAN_STEP_ORDERS))
            .parallel()
            .map(step -> firstCorruptBlock(step * SCAN_STEP_ORDERS))
            .filter(block -> block >= 0)
            .min()
            .orElse(-1);
    progress.clear();
    if (corrupt >= 0) {
      throw CommandFailure.failed(
          "%s is corrupt: checksum mismatch in orders %,d to %,d"
              .formatted(
                  file,
                  corrupt * CorpusFormat.GROUP_ORDERS,
                  (corrupt + 1) * CorpusFormat.GROUP_ORDERS - 1));
    }
  }

  /** Checks one step of orders, and returns -1 if all its blocks are valid. */
  private long firstCorruptBlock(long from) {
    long to = Math.min(orders(), from + SCAN_STEP_ORDERS);
    long corrupt =
        LongStream.range(from / CorpusFormat.GROUP_ORDERS, to / CorpusFormat.GROUP_ORDERS)
            .filter(block -> !isValid(block))
            .findFirst()
            .orElse(-1);
    release(from, to);
    return corrupt;
  }

  /** Reads a range of orders from the disk if necessary, and makes them resident. */
  void load(long from, long to) {
    slice(from, to).load();
  }

  /**
   * Removes a range of orders from this process's resident memory; they stay readable. On Linux,
   * this is MADV_DONTNEED (madvise(2)), which leaves the pages in the page cache. The kernel
   * reclaims them when it needs memory, and until then they serve other readers of the file, such
   * as the other side of a duet.
   */
  public void release(long from, long to) {
    slice(from, to).unload();
  }

  private MemorySegment slice(long from, long to) {
    long start = blockOffset(Math.min(from, orders()) / CorpusFormat.GROUP_ORDERS);
    long end = blockOffset(Math.min(to, orders()) / CorpusFormat.GROUP_ORDERS);
    return bytes.asSlice(start, end - start);
  }

  private boolean isValid(long block) {
    int checksum = CorpusFormat.checksumOffset(header.votes());
    ByteBuffer all =
        bytes
            .asSlice(blockOffset(block), CorpusFormat.blockBytes(header.votes()))
            .asByteBuffer()
            .order(ByteOrder.LITTLE_ENDIAN);
    CRC32C crc = new CRC32C();
    crc.update(all.duplicate().limit(checksum));
    return all.getInt(checksum) == (int) crc.getValue();
  }

  private long blockOffset(long block) {
    return CorpusFormat.fileBytes(block, header.votes());
  }

  /** The memory address of a block. */
  long blockAddress(long block) {
    if (block < 0 || block >= header.blocks()) {
      throw new IndexOutOfBoundsException("block " + block + " of " + header.blocks());
    }
    return bytes.address() + blockOffset(block);
  }

  @Override
  public void close() {
    arena.close();
  }
}

package io.meshpay.raft;

import io.meshpay.protocol.file.DurableFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/**
 * A second record of what a replica has promised its group: its last acknowledged entry, its term
 * and its vote. Ratis takes a log without its end for a torn write
 * (SegmentedRaftLogReader.readEntry), and its file with the term and vote has no checksum
 * (RaftStorageMetadataFileImpl), so neither shows its own loss.
 *
 * <p>Every write is synchronous. It follows the fsync of what it records, and precedes the
 * acknowledgement or delivery of an entry. So the mark never claims more than is durable, and after
 * a power cut it still covers all that a vote may depend on. A lagging mark would let a corrupt
 * last entry pass for a torn write. Thread-safe.
 */
final class HighWaterMark implements Closeable {
  private static final int BYTES = 2 * Long.BYTES + 2 * Integer.BYTES;

  /**
   * @param vote the CRC-32C of the peer id that got the vote in this term, which is 0 for none
   */
  record Value(long index, long term, int vote) {
    static final Value NONE = new Value(-1, 0, 0);
  }

  /** Unlike a channel, it stays open when Ratis interrupts one of its threads. */
  private final RandomAccessFile file;

  private final ByteBuffer record = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
  private final CRC32C checksum = new CRC32C();
  private long index;
  private long term;
  private int vote;

  /** Opens the file, and writes it anew if it is missing or damaged. */
  HighWaterMark(Path path) throws IOException {
    Value stored = read(path);
    index = stored.index();
    term = stored.term();
    vote = stored.vote();
    DurableFiles.createFolders(path.resolveSibling(""));
    DurableFiles.replace(path, encode(index, term, vote));
    file = new RandomAccessFile(path.toFile(), "rwd");
  }

  /** Returns {@link Value#NONE} for a file that is missing or damaged, which proves nothing. */
  static Value read(Path path) throws IOException {
    if (!Files.exists(path) || Files.size(path) != BYTES) {
      return Value.NONE;
    }
    ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(path)).order(ByteOrder.LITTLE_ENDIAN);
    Value value = new Value(bytes.getLong(), bytes.getLong(), bytes.getInt());
    CRC32C expected = new CRC32C();
    expected.update(bytes.array(), 0, bytes.position());
    return bytes.getInt() == (int) expected.getValue() ? value : Value.NONE;
  }

  static int voteFor(String peerId) {
    CRC32C hash = new CRC32C();
    hash.update(peerId.getBytes(StandardCharsets.UTF_8));
    return (int) hash.getValue();
  }

  /** Durably records that the entries up to an index are durable. */
  synchronized void raise(long durableIndex) throws IOException {
    if (durableIndex > index) {
      write(durableIndex, term, vote);
    }
  }

  /** Durably gives up the entries after an index. Call it before they are removed. */
  synchronized void lower(long keptIndex) throws IOException {
    if (keptIndex < index) {
      write(keptIndex, term, vote);
    }
  }

  /** Durably records a term and a vote, which must be durable themselves. */
  synchronized void recordVote(long durableTerm, String votedFor) throws IOException {
    if (durableTerm > term || (durableTerm == term && vote == 0 && !votedFor.isEmpty())) {
      write(index, durableTerm, voteFor(votedFor));
    }
  }

  /** Changes the fields last, so that no caller relies on a write that has failed. */
  private void write(long newIndex, long newTerm, int newVote) throws IOException {
    file.seek(0);
    file.write(encode(newIndex, newTerm, newVote));
    index = newIndex;
    term = newTerm;
    vote = newVote;
  }

  private byte[] encode(long newIndex, long newTerm, int newVote) {
    record.clear().putLong(newIndex).putLong(newTerm).putInt(newVote);
    checksum.reset();
    checksum.update(record.array(), 0, record.position());
    return record.putInt((int) checksum.getValue()).array();
  }

  @Override
  public synchronized void close() throws IOException {
    file.close();
  }
}

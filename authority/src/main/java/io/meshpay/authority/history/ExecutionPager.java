package io.meshpay.authority.history;

import io.meshpay.protocol.message.ExecutionsRequest;
import io.meshpay.protocol.message.ExecutionsResponse;
import io.meshpay.protocol.message.ExecutionsResponse.Execution;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.read.JournalRecord;
import io.meshpay.state.journal.read.SegmentsMissingException;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Lists executed orders page by page, in the sequence in which they were journaled, for peers that
 * are catching up. A few journal readers are cached by position, so each peer can continue at its
 * own pace and the journal is read only once per peer.
 */
public final class ExecutionPager implements Closeable {
  private static final int READERS_MAX = 4;

  /** The maximum number of changes scanned for one response. Most of them may be votes. */
  private static final int POSITIONS_MAX = 4096;

  /** The key of a reader that another has displaced. It is not a valid position. */
  private static final long SPARE = 0;

  /** Opens a new journal reader. */
  @FunctionalInterface
  public interface ReaderFactory {
    JournalReader open() throws IOException;
  }

  private final ReaderFactory readerFactory;

  /** Keyed by the position that each reader will be asked for next, least recently used first. */
  private final Map<Long, JournalReader> readers = new LinkedHashMap<>();

  public ExecutionPager(ReaderFactory readerFactory) {
    this.readerFactory = readerFactory;
  }

  /**
   * Lists the executed orders from a position onwards.
   *
   * @param durablePosition the last fsynced journal position
   * @param messageBytesMax the maximum response size
   * @throws HistoryUnavailableException with the first available position, if the requested one has
   *     been removed
   */
  public ExecutionsResponse find(
      ExecutionsRequest request, long durablePosition, int messageBytesMax) throws IOException {
    long first = Math.max(1, request.firstPosition());
    if (first > durablePosition) {
      return new ExecutionsResponse(request.requestId(), first, List.of());
    }
    JournalReader reader = take(first);
    List<Execution> executions = new ArrayList<>();
    int executionsMax = ExecutionsResponse.executionsMax(messageBytesMax);
    long end = Math.min(durablePosition, first + POSITIONS_MAX - 1) + 1;
    long next = first;
    try {
      // Without this, a new reader would first read its segment up to the position.
      reader.seek(first);
      while (next < end && executions.size() < executionsMax) {
        long to = Math.min(end, next + executionsMax - executions.size()) - 1;
        reader.forEach(
            next,
            to,
            record -> {
              Execution execution = execution(record);
              if (execution != null) {
                executions.add(execution);
              }
            });
        next = to + 1;
      }
    } catch (SegmentsMissingException gone) {
      reader.close();
      throw new HistoryUnavailableException(gone.firstPosition(), gone);
    } catch (IOException | RuntimeException failure) {
      try (reader) {
        throw failure;
      }
    }
    keep(next, reader);
    return new ExecutionsResponse(request.requestId(), next, executions);
  }

  /** Lists the executed orders in a range of durable positions, each with its position. */
  public void forEach(long first, long last, ObjLongConsumer<Execution> visitor)
      throws IOException {
    JournalReader reader = take(first);
    try {
      reader.seek(first);
      reader.forEach(
          first,
          last,
          record -> {
            Execution execution = execution(record);
            if (execution != null) {
              visitor.accept(execution, record.position());
            }
          });
    } catch (IOException | RuntimeException failure) {
      try (reader) {
        throw failure;
      }
    }
    keep(last + 1, reader);
  }

  /**
   * Returns the entry for a record, or null for a vote and for a credit, which the payer's shard
   * lists. A withdrawal is listed twice: when executed and when settled.
   */
  private static @Nullable Execution execution(JournalRecord record) {
    return switch (record.kind()) {
      case VOTE, CREDIT -> null;
      case EXECUTION -> {
        Order order = Order.read(record.orderKind(), record.order(), 0);
        yield new Execution(order.payer(), order.sequenceNumber());
      }
      case SETTLEMENT -> {
        Settlement receipt = Settlement.readBlock(record.settlement(), 0);
        yield new Execution(receipt.account(), receipt.sequenceNumber());
      }
    };
  }

  private JournalReader take(long first) throws IOException {
    JournalReader reader = readers.remove(first);
    if (reader != null) {
      return reader;
    }
    // Each reader has 2 MiB of native memory, which only a garbage collection frees.
    reader = readers.remove(SPARE);
    if (reader == null && readers.size() >= READERS_MAX) {
      Iterator<JournalReader> eldest = readers.values().iterator();
      reader = eldest.next();
      eldest.remove();
    }
    if (reader != null) {
      if (reader.firstPosition() <= first) {
        return reader;
      }
      reader.close(); // A new reader may find an archive that has been mounted since.
    }
    return readerFactory.open();
  }

  private void keep(long next, JournalReader reader) throws IOException {
    @Nullable JournalReader other = readers.put(next, reader);
    if (other != null) {
      other = readers.put(SPARE, other);
    }
    if (other != null) {
      other.close();
    }
  }

  @Override
  public void close() throws IOException {
    for (JournalReader reader : readers.values()) {
      reader.close();
    }
    readers.clear();
  }
}

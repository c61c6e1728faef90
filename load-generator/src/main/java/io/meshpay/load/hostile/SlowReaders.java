package io.meshpay.load.hostile;

import io.meshpay.mesh.link.FrameChannel;
import io.meshpay.mesh.security.MeshSecurity;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tests an authority's backpressure with connections that keep sending requests and never read. The
 * authority may close such a connection or stop reading from it, but must not keep accepting
 * requests, because every unread response stays in its memory.
 *
 * <p>Together the connections send only {@value #REQUESTS_PER_SECOND} requests per second, so that
 * the test measures the effect of not reading rather than of the request rate.
 */
final class SlowReaders implements ConnectionScenario {
  static final int REQUESTS_PER_SECOND = 10_000;

  /** Small socket buffers, so that little unread data accumulates on this side. */
  private static final int BUFFER_BYTES = 16_384;

  /** If no bytes are accepted for this long, the target has stopped reading. */
  private static final long HELD_BACK_NANOS = 500_000_000;

  private static final long NANOS_PER_MICRO = 1_000;
  private static final long MICROS_PER_SECOND = 1_000_000;
  private static final int REQUESTS_AT_ONCE = 64;
  private static final int OPENED_AT_ONCE = 16;

  /** The interval between sessions, which stays within an authority's limit on handshakes. */
  private static final long HANDSHAKE_NANOS = 10_000_000;

  /** An authority's limit on unsent responses, including all of its buffers: three times 4 MB. */
  private static final long OUTBOUND_BYTES_MAX = 12L << 20;

  /** The shortest response, a refusal. */
  private static final long RESPONSE_BYTES_MIN = 40;

  private static final long SOCKET_BYTES_DEFAULT = 6L << 20;

  private final int count;
  private final long acceptedBytesMax;
  private final List<InetSocketAddress> targets;
  private final @Nullable MeshSecurity security;
  private final byte[] request;
  private final HostileConnectionCounters counts;
  private final long beginNanos;
  private final List<SlowReader> readers = new ArrayList<>();
  private long allocated;
  private int opened;
  private int next;

  /** One connection that never reads. */
  private static final class SlowReader {
    private final PendingConnection connection;
    private boolean isConnected;
    private boolean isHeldBack;
    private long acceptedBytes;
    private int owed;
    private long acceptedNanos;

    SlowReader(PendingConnection connection) {
      this.connection = connection;
    }
  }

  /**
   * @param acceptedBytesMax the request bytes after which a target should have stopped reading
   */
  SlowReaders(
      int count,
      long acceptedBytesMax,
      List<InetSocketAddress> targets,
      @Nullable MeshSecurity security,
      byte[] request,
      HostileConnectionCounters counts,
      long nowNanos) {
    this.count = count;
    this.acceptedBytesMax = acceptedBytesMax;
    this.targets = List.copyOf(targets);
    this.counts = counts;
    this.security = security;
    this.request = request.clone();
    beginNanos = nowNanos;
  }

  /**
   * Returns an upper bound on the request bytes that an authority within its limits can accept:
   * requests whose responses are in its memory or socket buffer, plus requests that only its kernel
   * has read.
   */
  static long acceptedBytesMax(int requestBytes) {
    long responseBytes = OUTBOUND_BYTES_MAX + socketBytesMax("tcp_wmem");
    return responseBytes / RESPONSE_BYTES_MIN * requestBytes
        + socketBytesMax("tcp_rmem")
        + socketBytesMax("tcp_wmem");
  }

  private static long socketBytesMax(String name) {
    try {
      // Files.readString does not work here: it reads one byte first, and the kernel returns
      // nothing on a second read.
      String[] sizes =
          Files.readAllLines(Path.of("/proc/sys/net/ipv4", name)).getFirst().strip().split("\\s+");
      return Long.parseLong(sizes[sizes.length - 1]);
    } catch (IOException | NumberFormatException otherSystem) {
      return SOCKET_BYTES_DEFAULT;
    }
  }

  @Override
  public void turn(long nowNanos) throws IOException {
    long due =
        security == null ? count : Math.min(count, 1 + (nowNanos - beginNanos) / HANDSHAKE_NANOS);
    for (int i = 0; i < OPENED_AT_ONCE && opened < due; i++) {
      InetSocketAddress target = targets.get(opened % targets.size());
      readers.add(new SlowReader(new PendingConnection(target, security, BUFFER_BYTES, nowNanos)));
      opened++;
    }
    allocateRequests(nowNanos);
    readers.removeIf(reader -> !advance(reader, nowNanos));
  }

  /** Distributes the due requests among the connections that can still send. */
  private void allocateRequests(long nowNanos) {
    long due = (nowNanos - beginNanos) / NANOS_PER_MICRO * REQUESTS_PER_SECOND / MICROS_PER_SECOND;
    List<SlowReader> writable =
        readers.stream()
            .filter(reader -> reader.isConnected && reader.owed <= REQUESTS_AT_ONCE)
            .toList();
    for (; allocated < due && !writable.isEmpty(); allocated++) {
      next = (next + 1) % writable.size();
      if (++writable.get(next).owed > REQUESTS_AT_ONCE) {
        break;
      }
    }
    allocated = Math.max(allocated, due - REQUESTS_AT_ONCE);
  }

  /** Advances a connection, and returns false if it is finished. */
  private boolean advance(SlowReader reader, long nowNanos) {
    if (!reader.isConnected) {
      switch (reader.connection.poll(nowNanos)) {
        case IN_PROGRESS -> {
          return true;
        }
        case REFUSED -> {
          counts.countWrong(HostileConnectionKind.SLOW_READER);
          reader.connection.close();
          return false;
        }
        case CONNECTED -> {
          counts.countOpened(HostileConnectionKind.SLOW_READER);
          reader.isConnected = true;
          reader.acceptedNanos = nowNanos;
        }
      }
    }
    return send(reader, nowNanos);
  }

  private boolean send(SlowReader reader, long nowNanos) {
    FrameChannel frames = reader.connection.frames();
    if (frames.isFlushed()) {
      if (reader.owed == 0) {
        reader.acceptedNanos = nowNanos;
        return true;
      }
      for (; reader.owed > 0; reader.owed--) {
        frames.send(request);
      }
    }
    int written;
    try {
      written = frames.flush();
    } catch (IOException closed) {
      counts.countClosedByTarget(HostileConnectionKind.SLOW_READER);
      reader.connection.close();
      return false;
    }
    reader.acceptedBytes += written;
    if (written > 0) {
      reader.acceptedNanos = nowNanos;
    } else if (!reader.isHeldBack && nowNanos - reader.acceptedNanos > HELD_BACK_NANOS) {
      reader.isHeldBack = true;
      counts.countHeldBack(HostileConnectionKind.SLOW_READER);
    }
    if (reader.acceptedBytes > acceptedBytesMax) {
      counts.countWrong(HostileConnectionKind.SLOW_READER);
      reader.connection.close();
      return false;
    }
    return true;
  }

  @Override
  public void end(long nowNanos) {
    for (SlowReader reader : readers) {
      if (reader.isConnected) {
        reader.owed++; // Detects whether the target has closed the connection in the meantime.
        var _ = send(reader, nowNanos);
      }
      reader.connection.close();
    }
    readers.clear();
  }
}

package io.meshpay.gateway.replication;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The lines of an append or a snapshot, in pieces that are small enough for a radio. */
final class Upload {
  private static final int PIECE_CHARACTERS = 128 << 10;

  /** Creates the command that ends an upload. */
  @FunctionalInterface
  interface Ending {
    LogCommand of(int parts, byte[] payload);
  }

  private final List<Spool.Piece> parts = new ArrayList<>();
  private final StringBuilder lines = new StringBuilder();
  private final LogAccess access;
  private final @Nullable Spool spool;

  /**
   * @param spool null if the caller has all lines on the heap anyway
   */
  Upload(LogAccess access, @Nullable Spool spool) {
    this.access = access;
    this.spool = spool;
  }

  /** Adds a line, or throws an {@link UncheckedIOException} if the spool fails. */
  void add(String line) {
    if (lines.length() >= PIECE_CHARACTERS) {
      byte[] packed = PayloadCipher.pack(lines);
      try {
        parts.add(spool == null ? () -> packed : spool.add(packed));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      lines.setLength(0);
    }
    lines.append(line).append('\n');
  }

  /**
   * Submits the parts and then the ending, and returns the log's last state.
   *
   * @param attemptsMax how often each of them is tried while the log is unavailable
   */
  LogState send(long generation, long id, int attemptsMax, Ending ending) throws IOException {
    PayloadCipher cipher = access.cipher();
    for (int i = 0; i < parts.size(); i++) {
      int number = i;
      LogCommand part =
          cipher.seal(
              parts.get(i).read(), payload -> new LogCommand.Part(generation, id, number, payload));
      LogState state = access.retry(attemptsMax, log -> log.submit(part));
      if (!state.isCurrent(generation)) {
        return state;
      }
    }
    LogCommand last =
        cipher.seal(PayloadCipher.pack(lines), payload -> ending.of(parts.size(), payload));
    return access.retry(attemptsMax, log -> log.submit(last));
  }
}

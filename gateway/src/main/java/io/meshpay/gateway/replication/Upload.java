package io.meshpay.gateway.replication;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The lines of an append or a snapshot, in pieces that are small enough for a radio. */
final class Upload {
  private static final int PIECE_CHARACTERS = 128 << 10;

  /** Creates the command that ends an upload. */
  @FunctionalInterface
  interface Ending {
    LogCommand of(int parts, byte[] payload);
  }

  private final List<byte[]> parts = new ArrayList<>();
  private final StringBuilder lines = new StringBuilder();

  void add(String line) {
    if (lines.length() >= PIECE_CHARACTERS) {
      parts.add(PayloadCipher.pack(lines));
      lines.setLength(0);
    }
    lines.append(line).append('\n');
  }

  /** Submits the parts and then the ending, and returns the log's last state. */
  LogState send(LedgerLog log, PayloadCipher cipher, long generation, long id, Ending ending)
      throws IOException {
    for (int i = 0; i < parts.size(); i++) {
      int number = i;
      LogState state =
          log.submit(
              cipher.seal(
                  parts.get(i), payload -> new LogCommand.Part(generation, id, number, payload)));
      if (!state.isCurrent(generation)) {
        return state;
      }
    }
    return log.submit(
        cipher.seal(PayloadCipher.pack(lines), payload -> ending.of(parts.size(), payload)));
  }
}

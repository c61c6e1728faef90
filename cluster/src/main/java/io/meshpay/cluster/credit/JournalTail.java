package io.meshpay.cluster.credit;

import io.meshpay.state.journal.read.JournalReader;
import io.meshpay.state.journal.read.JournalVisitor;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads a journal at several places. A reader that jumps must search its segment, so the end of the
 * journal and each backlog keep a reader of their own. Not thread-safe.
 */
final class JournalTail implements Closeable {
  /** Each reader caches two megabytes. */
  private static final int READERS_MAX = 4;

  private static final class Cursor {
    final JournalReader reader;
    long position;

    Cursor(JournalReader reader) {
      this.reader = reader;
    }
  }

  private final ShardCredits.JournalOpener opener;

  /** From the least to the most recently used. */
  private final List<Cursor> cursors = new ArrayList<>();

  JournalTail(ShardCredits.JournalOpener opener) {
    this.opener = opener;
  }

  /** Visits a range of durable positions. */
  void forEach(long from, long to, JournalVisitor visitor) throws IOException {
    Cursor cursor = take(from);
    cursors.add(cursor);
    cursor.reader.seek(from);
    cursor.reader.forEach(from, to, visitor);
    cursor.position = to;
  }

  private Cursor take(long from) throws IOException {
    for (int i = 0; i < cursors.size(); i++) {
      if (cursors.get(i).position == from - 1) {
        return cursors.remove(i);
      }
    }
    return cursors.size() < READERS_MAX ? new Cursor(opener.open()) : cursors.removeFirst();
  }

  @Override
  public void close() throws IOException {
    while (!cursors.isEmpty()) {
      cursors.removeLast().reader.close();
    }
  }
}

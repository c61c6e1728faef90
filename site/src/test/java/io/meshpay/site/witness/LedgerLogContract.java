package io.meshpay.site.witness;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.gateway.replication.LedgerLog;
import io.meshpay.gateway.replication.LedgerLog.Entry;
import io.meshpay.gateway.replication.LogCommand;
import io.meshpay.gateway.replication.LogCommand.Append;
import io.meshpay.gateway.replication.LogCommand.Close;
import io.meshpay.gateway.replication.LogCommand.Open;
import io.meshpay.gateway.replication.LogCommand.Part;
import io.meshpay.gateway.replication.LogCommand.Read;
import io.meshpay.gateway.replication.LogCommand.Snapshot;
import io.meshpay.gateway.replication.LogPosition;
import io.meshpay.gateway.replication.LogState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the gateway expects of a log. It runs against the simulator's model and against Ratis. */
abstract class LedgerLogContract {
  private static final long WRITER = 7;
  private static final LogPosition ORIGIN = new LogPosition(1, 11);
  private static final LogPosition SECOND = new LogPosition(2, 22);
  private static final LogPosition THIRD = new LogPosition(3, 33);

  /** Returns an empty log. */
  abstract LedgerLog log();

  /** Commits a command, however long the group needs to elect its leader. */
  abstract LogState submit(LogCommand command) throws Exception;

  private static Append append(long generation, LogPosition previous, LogPosition next) {
    return new Append(generation, 0, 0, previous, next, new byte[] {(byte) next.tag()});
  }

  private void assertRefused(LogCommand command) throws Exception {
    LogState before = submit(new Read());
    LogState after = submit(command);
    assertEquals(
        List.of(
            before.generation(), before.writer(), before.tail(), before.base(), before.isClosed()),
        List.of(after.generation(), after.writer(), after.tail(), after.base(), after.isClosed()));
  }

  private List<Byte> payloadsAfter(long index) throws IOException {
    List<Byte> payloads = new ArrayList<>();
    for (List<Entry> page = log().entriesAfter(index);
        !page.isEmpty();
        page = log().entriesAfter(page.getLast().index())) {
      page.forEach(each -> payloads.add(each.command().payload()[0]));
    }
    return payloads;
  }

  /** One story, because a real group takes seconds to start. */
  @Test
  final void acceptsOnlyWhatContinuesTheCurrentGeneration() throws Exception {
    assertFalse(submit(new Read()).isBegun());
    assertRefused(append(0, LogPosition.NONE, ORIGIN));

    assertEquals(ORIGIN, submit(new Open(0, 100, WRITER, ORIGIN)).tail());
    assertRefused(new Open(0, 101, WRITER + 1, LogPosition.NONE));
    assertEquals(SECOND, submit(append(100, ORIGIN, SECOND)).tail());
    assertRefused(append(100, ORIGIN, SECOND));
    assertRefused(append(100, new LogPosition(2, 99), THIRD));
    assertEquals(List.of((byte) 22), payloadsAfter(-1));

    LogState start = submit(new Read());
    assertEquals(THIRD, submit(append(100, SECOND, THIRD)).tail());
    Snapshot snapshot = new Snapshot(100, 5, 0, 18, 2, start, new byte[] {55});
    assertTrue(submit(snapshot).isComplete());
    assertRefused(snapshot);
    assertTrue(submit(new Read()).entriesSinceBase() >= 5);
    assertRefused(new Open(100, 102, WRITER, ORIGIN));
    assertEquals(List.of((byte) 33, (byte) 55), payloadsAfter(start.index()));
    assertThrows(IOException.class, () -> log().entriesAfter(-1));

    assertEquals(WRITER + 1, submit(new Open(100, 200, WRITER + 1, LogPosition.NONE)).writer());
    assertRefused(append(100, THIRD, new LogPosition(4, 44)));
    assertRefused(new Part(100, 6, 0, new byte[] {66}));
    assertRefused(new Close(100));

    assertTrue(submit(new Close(200)).isClosed());
    assertRefused(append(200, THIRD, new LogPosition(4, 44)));
    assertRefused(new Open(200, 300, WRITER, LogPosition.NONE));
    assertEquals(List.of((byte) 33, (byte) 55), payloadsAfter(start.index()));
  }
}

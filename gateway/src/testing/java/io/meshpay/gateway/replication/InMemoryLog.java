package io.meshpay.gateway.replication;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The model of a ledger's log: one copy in memory, which never fails. Thread-safe. */
public final class InMemoryLog implements LedgerLog {
  /** Pages are short, so that readers need several. */
  private static final int PAGE_ENTRIES = 16;

  private final List<Entry> entries = new ArrayList<>();
  private LogState state = LogState.EMPTY;

  public synchronized LogState state() {
    return state;
  }

  @Override
  public synchronized LogState submit(LogCommand command) {
    long index = state.index() + 1;
    if (state.accepts(command) && command.payload().length > 0) {
      entries.add(new Entry(index, command));
    }
    state = state.after(index, command);
    if (command instanceof LogCommand.Snapshot) {
      entries.removeIf(each -> each.index() <= state.base().index());
    }
    return state;
  }

  @Override
  public synchronized List<Entry> entriesAfter(long index) throws IOException {
    if (index < state.base().index()) {
      throw new IOException("a snapshot has replaced these entries");
    }
    return entries.stream().filter(each -> each.index() > index).limit(PAGE_ENTRIES).toList();
  }

  @Override
  public List<Copy> copies() {
    return List.of(new Copy("model", state(), ""));
  }
}

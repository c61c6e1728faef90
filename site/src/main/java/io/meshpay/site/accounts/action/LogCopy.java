package io.meshpay.site.accounts.action;

import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** A second copy of what the mesh cannot give back to a restored ledger. Thread-safe. */
public interface LogCopy {
  /** What a line contains. The file stores these numbers, counted from 1. */
  public enum Kind {
    ACTION,
    DESK_ENTRY
  }

  /** Reads the JSON of the lines of one kind, oldest first. */
  void read(Kind kind, Consumer<String> reader) throws IOException;

  /** Durably appends lines. */
  void append(Kind kind, List<String> lines) throws IOException;
}

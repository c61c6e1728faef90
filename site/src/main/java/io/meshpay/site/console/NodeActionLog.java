package io.meshpay.site.console;

import io.meshpay.command.Output;
import io.meshpay.protocol.file.DurableFiles;
import io.meshpay.protocol.json.StrictJson;
import io.meshpay.site.api.JsonFields;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Records who did what in the operations that the web node answers itself; the gateway logs its
 * own. Actions are rare, so each one replaces the whole file, which a crash cannot tear.
 * Thread-safe.
 */
public final class NodeActionLog {
  static final String FILE = "console-actions.json";

  /** A full log is archived, so that it never stands in the way of a revocation. */
  static final int ENTRIES_MAX = 10_000;

  private static final int VERSION = 1;

  /**
   * One action.
   *
   * @param units empty if the action concerns no amount
   */
  record Entry(
      String key,
      long atMillis,
      String caller,
      String action,
      String subject,
      String units,
      String details) {
    ObjectNode toJson() {
      return Output.object()
          .put("key", key)
          .put("atMillis", Long.toString(atMillis))
          .put("caller", caller)
          .put("action", action)
          .put("subject", subject)
          .put("units", units)
          .put("details", details);
    }
  }

  private final Path file;
  private final InstantSource clock;

  public NodeActionLog(Path directory, InstantSource clock) {
    file = directory.resolve(FILE);
    this.clock = clock;
  }

  synchronized void record(
      String key,
      String caller,
      String action,
      String subject,
      @Nullable Long units,
      String details)
      throws IOException {
    List<Entry> entries = read();
    if (entries.stream().anyMatch(each -> each.key().equals(key) && each.action().equals(action))) {
      return;
    }
    if (entries.size() >= ENTRIES_MAX) {
      write(file.resolveSibling("console-actions-" + clock.millis() + ".json"), entries);
      entries.clear();
    }
    entries.add(
        new Entry(
            key,
            clock.millis(),
            caller,
            action,
            subject,
            units == null ? "" : units.toString(),
            details));
    write(file, entries);
  }

  /** Returns the entries, oldest first. */
  List<Entry> read() throws IOException {
    try {
      return JsonFields.readList(file, VERSION, "actions", NodeActionLog::entry);
    } catch (NoSuchFileException _) {
      return new ArrayList<>();
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "%s is invalid: %s; restore it from a backup, or move it aside to start a new log"
              .formatted(file, e.getMessage()),
          e);
    }
  }

  private static Entry entry(StrictJson json) {
    JsonFields fields =
        JsonFields.read(json, "key", "atMillis", "caller", "action", "subject", "units", "details");
    return new Entry(
        fields.text("key"),
        Long.parseLong(fields.text("atMillis")),
        fields.text("caller"),
        fields.text("action"),
        fields.text("subject"),
        fields.text("units"),
        fields.text("details"));
  }

  private static void write(Path target, List<Entry> entries) throws IOException {
    ObjectNode json = Output.object().put("version", VERSION);
    json.putArray("actions").addAll(entries.stream().map(Entry::toJson).toList());
    DurableFiles.replace(target, json.toPrettyString() + "\n");
  }
}

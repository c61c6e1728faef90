package io.meshpay.gateway.replication;

import io.meshpay.gateway.replication.LogCommand.Append;
import io.meshpay.gateway.replication.LogCommand.Close;
import io.meshpay.gateway.replication.LogCommand.Open;
import io.meshpay.gateway.replication.LogCommand.Part;
import io.meshpay.gateway.replication.LogCommand.Read;
import io.meshpay.gateway.replication.LogCommand.Snapshot;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a ledger's log.
 *
 * <pre>
 * empty -Open-> begun -Snapshot-> complete -Close-> closed
 * </pre>
 *
 * <ul>
 *   <li>Each {@link Open} starts a generation, and no command of an earlier one is accepted again.
 *   <li>An {@link Append} is accepted only if it continues the tail, so the log never forks.
 *   <li>A complete log has the whole ledger: its latest snapshot, and the changes after that.
 *   <li>A refused or repeated command changes nothing but the index and the size.
 * </ul>
 *
 * @param index that of the last command; it increases, and its lower 32 bits count the entries
 * @param generation a random number; 0 in an empty log
 * @param writer the id of the installation that has opened the generation
 * @param origin the tag of the first change, which identifies the log
 * @param tail the newest change
 * @param bytes about the size of all entries that the log has ever had
 */
public record LogState(
    long index,
    long generation,
    long writer,
    long origin,
    LogPosition tail,
    long bytes,
    Base base,
    boolean isClosed) {
  public static final LogState EMPTY =
      new LogState(-1, 0, 0, 0, LogPosition.NONE, 0, new Base(0, -1, 0, 0, 0), false);

  private static final int ENTRY_OVERHEAD_BYTES = 128;

  /**
   * The latest snapshot.
   *
   * @param upload 0 if there is none
   * @param index the entries up to this one are no longer needed
   * @param startBytes the log's {@code bytes} at that entry
   * @param endBytes the log's {@code bytes} when the snapshot was complete
   */
  public record Base(long upload, long index, int schemaVersion, long startBytes, long endBytes) {}

  public boolean isBegun() {
    return generation != 0;
  }

  public boolean isComplete() {
    return base.upload() != 0;
  }

  /** Returns how many entries the witnesses must keep. */
  public int entriesSinceBase() {
    return (int) (index - base.index());
  }

  /** Returns whether a generation may still write. */
  public boolean isCurrent(long writing) {
    return writing == generation && isBegun() && !isClosed;
  }

  /** Returns why an installation may not open the next generation by itself; null if it may. */
  public @Nullable WriterRefusal refusalOf(long installation) {
    if (isClosed) {
      return WriterRefusal.CLOSED;
    }
    return isBegun() && writer != installation ? WriterRefusal.REPLACED : null;
  }

  public boolean accepts(LogCommand command) {
    return switch (command) {
      case Read _ -> false;
      case Open open ->
          !isClosed
              && open.previous() == generation
              && (open.origin().equals(LogPosition.NONE) || !isComplete());
      case Part part -> isCurrent(part.generation());
      case Append append -> isCurrent(append.generation()) && append.previous().equals(tail);
      case Snapshot snapshot ->
          isCurrent(snapshot.generation()) && snapshot.start().index() > base.index();
      case Close close -> isCurrent(close.generation());
    };
  }

  /** Returns the state after the command with this index. */
  public LogState after(long at, LogCommand command) {
    long total = bytes + ENTRY_OVERHEAD_BYTES + command.payload().length;
    return switch (accepts(command) ? command : new Read()) {
      case Read _, Part _ ->
          new LogState(at, generation, writer, origin, tail, total, base, isClosed);
      case Open open when open.origin().equals(LogPosition.NONE) ->
          new LogState(at, open.generation(), open.writer(), origin, tail, total, base, false);
      case Open(_, long opened, long opener, LogPosition first) ->
          new LogState(at, opened, opener, first.tag(), first, total, base, false);
      case Append append ->
          new LogState(at, generation, writer, origin, append.next(), total, base, false);
      case Snapshot snapshot -> {
        LogState start = snapshot.start();
        Base next =
            new Base(snapshot.upload(), start.index, snapshot.schemaVersion(), start.bytes, total);
        yield new LogState(at, generation, writer, origin, tail, total, next, false);
      }
      case Close _ -> new LogState(at, generation, writer, origin, tail, total, base, true);
    };
  }

  public void write(DataOutput out) throws IOException {
    out.writeLong(index);
    out.writeLong(generation);
    out.writeLong(writer);
    out.writeLong(origin);
    tail.write(out);
    out.writeLong(bytes);
    out.writeLong(base.upload());
    out.writeLong(base.index());
    out.writeInt(base.schemaVersion());
    out.writeLong(base.startBytes());
    out.writeLong(base.endBytes());
    out.writeBoolean(isClosed);
  }

  public static LogState read(DataInput in) throws IOException {
    return new LogState(
        in.readLong(),
        in.readLong(),
        in.readLong(),
        in.readLong(),
        LogPosition.read(in),
        in.readLong(),
        new Base(in.readLong(), in.readLong(), in.readInt(), in.readLong(), in.readLong()),
        in.readBoolean());
  }
}

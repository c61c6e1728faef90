package io.meshpay.gateway.replication;

import io.meshpay.protocol.file.DurableFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads a file with a copy of a closed log, once and in order. The file has a header, the log's
 * state, and its entries, which stay encrypted.
 */
public final class ClosedLog implements LedgerLog, Closeable {
  private static final String HEADER = "meshpay-closed-log 1";
  private static final int PAGE_ENTRIES = 64;

  private final DataInputStream in;
  private final LogState state;

  public ClosedLog(Path file) throws IOException {
    in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file)));
    try {
      if (!in.readUTF().equals(HEADER)) {
        throw new IOException(file + " is damaged, or is from a newer MeshPay");
      }
      state = LogState.read(in);
    } catch (IOException e) {
      in.close();
      throw e;
    }
  }

  /** Copies a log atomically and durably, unless it can still change or lacks rows. */
  public static void save(LedgerLog log, Path file) throws IOException {
    LogState state = log.submit(new LogCommand.Read());
    if (!state.isClosed() || !state.isComplete()) {
      return;
    }
    Path draft = DurableFiles.draftOf(file);
    try (FileOutputStream stream = new FileOutputStream(draft.toFile());
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(stream))) {
      out.writeUTF(HEADER);
      state.write(out);
      for (List<Entry> page = log.entriesAfter(state.base().index());
          !page.isEmpty();
          page = log.entriesAfter(page.getLast().index())) {
        for (Entry each : page) {
          byte[] command = each.command().toBytes();
          out.writeLong(each.index());
          out.writeInt(command.length);
          out.write(command);
        }
      }
      out.flush();
      stream.getFD().sync();
    }
    DurableFiles.move(draft, file);
    DurableFiles.forceFolderOf(file);
  }

  @Override
  public LogState submit(LogCommand command) {
    return state;
  }

  @Override
  public List<Entry> entriesAfter(long index) throws IOException {
    List<Entry> page = new ArrayList<>();
    while (page.size() < PAGE_ENTRIES && in.available() > 0) {
      long at = in.readLong();
      byte[] command = in.readNBytes(Math.max(0, in.readInt()));
      page.add(new Entry(at, LogCommand.fromBytes(command)));
    }
    return page;
  }

  @Override
  public List<Copy> copies() {
    return List.of();
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}

package io.meshpay.raft;

import static java.nio.file.StandardOpenOption.WRITE;

import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.exceptions.ChecksumException;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.jspecify.annotations.Nullable;

/**
 * Checks a group's files after a crash or a copy, and prepares them before Ratis opens them.
 *
 * <p>A replica that has forgotten an entry or a vote can help elect a leader that lacks a committed
 * entry. Ratis accepts a log of any length, so the log is compared with three independent records:
 * the checkpoint, the replica's data, which has only committed changes, and the {@link
 * HighWaterMark}.
 */
final class LogRecovery {
  private static final int SECTOR_BYTES = 512;

  /** LogSegmentStartEnd names segments log_FIRST-LAST, and the open one log_inprogress_FIRST. */
  private static final String OPEN_PREFIX = "log_inprogress_";

  private final GroupFiles files;
  private final LogExpectation expected;
  private final TermIndex checkpoint;
  private final List<LogSegmentPath> segments;
  private long lastIndex = -1;
  private long lastTerm;
  private boolean continuesCheckpoint;

  /** The last entry whose effects the replica's data is known to have. */
  private DryRun applied;

  /** The length to which the open segment must be cut, or -1. */
  private long tornLength = -1;

  /** The entry that must replace a missing or unreadable copy of the configuration. */
  private @Nullable LogEntryProto restoredConfiguration;

  /**
   * Checks the files, and changes nothing.
   *
   * @throws DamagedLogException if they are damaged, or have lost an entry, a term or a vote
   */
  LogRecovery(GroupFiles files, LogExpectation expected) throws IOException {
    this.files = files;
    this.expected = expected;
    applied = expected.checkpoint();
    checkpoint = EntryId.termIndex(applied.index());
    segments = list(files.current());
    HighWaterMark.Value mark = HighWaterMark.read(files.mark());
    scan();
    requireVote(mark);
    requireEntries(mark);
    RaftConfiguration copy = files.configuration();
    if (copy != null) {
      requireSameConfiguration(copy);
    } else if (Files.exists(files.configurationFile()) || Files.exists(files.configurationMark())) {
      restoredConfiguration = findCommittedConfiguration();
    } else {
      // A new or copied replica may have no configuration yet, so this is no reason to refuse.
      restoredConfiguration = lastConfigurationUpTo(committedIndex());
    }
  }

  /** Returns the index of the last entry that this replica knows to be committed. */
  long committedIndex() {
    return EntryId.termIndex(applied.index()).getIndex();
  }

  /** LogSegmentPath.matchLogSegment would delete an empty file. */
  private static List<LogSegmentPath> list(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(directory)) {
      return all.filter(file -> file.toFile().length() > 0)
          .flatMap(file -> Stream.ofNullable(LogSegmentPath.matchLogSegment(file)))
          .sorted(Comparator.comparing(LogSegmentPath::getStartEnd))
          .toList();
    }
  }

  private void scan() throws IOException {
    continuesCheckpoint = checkpoint.getIndex() < 0;
    if (segments.isEmpty()) {
      return;
    }
    long firstIndex = firstIndexOf(segments.getFirst());
    if (firstIndex > checkpoint.getIndex() + 1) {
      throw damaged(
          "starts at entry %d, but the shard's data ends at entry %d, so a segment is missing or the data is an older copy"
              .formatted(firstIndex, checkpoint.getIndex()));
    }
    continuesCheckpoint = firstIndex == checkpoint.getIndex() + 1;
    // Ratis itself checks the segments before the checkpoint's, whose end cannot be the log's.
    int from = segments.size() - 1;
    while (from > 0 && firstIndexOf(segments.get(from)) > checkpoint.getIndex()) {
      from--;
    }
    readFrom(from);
  }

  /** Also checks the segments that a start leaves to Ratis. */
  void readEarlierSegments() throws IOException {
    if (!segments.isEmpty()) {
      readFrom(0);
    }
  }

  private void readFrom(int first) throws IOException {
    lastIndex = firstIndexOf(segments.get(first)) - 1;
    for (LogSegmentPath segment : segments.subList(first, segments.size())) {
      if (firstIndexOf(segment) != lastIndex + 1) {
        throw damaged("has a gap after entry " + lastIndex);
      }
      read(segment, this::onEntry);
    }
  }

  private void read(LogSegmentPath segment, Consumer<LogEntryProto> onEntry) throws IOException {
    try {
      LogSegment.readSegmentFile(
          segment.getPath().toFile(),
          segment.getStartEnd(),
          RatisProperties.ENTRY_SIZE_MAX,
          CorruptionPolicy.EXCEPTION,
          null,
          onEntry);
    } catch (IOException | IllegalStateException | IllegalArgumentException e) {
      if (!(e instanceof ChecksumException && isOpen(segment) && endsInZeros(segment))) {
        throw damaged(
            "cannot be read in %s: %s"
                .formatted(
                    nameOf(segment), String.valueOf(e.getMessage()).replaceFirst("\\.$", "")));
      }
    }
  }

  /**
   * Recognises a write that a crash interrupted. Ratis ignores a last entry that the end of the
   * file cuts off (SegmentedRaftLogReader.readEntry). But it extends the file with zeros before
   * each write (SegmentedRaftLogOutputStream.write), so a partial entry fails its checksum instead.
   * Without the sectors of zeros it is cut off; any other damage is still an error.
   */
  private boolean endsInZeros(LogSegmentPath segment) throws IOException {
    byte[] bytes = Files.readAllBytes(segment.getPath());
    int end = bytes.length;
    while (end > 0 && bytes[end - 1] == 0) {
      end--;
    }
    tornLength = (long) Math.ceilDiv(end, SECTOR_BYTES) * SECTOR_BYTES;
    return tornLength < bytes.length;
  }

  private void onEntry(LogEntryProto entry) {
    lastIndex = entry.getIndex();
    lastTerm = entry.getTerm();
    if (lastIndex == checkpoint.getIndex()) {
      continuesCheckpoint = lastTerm == checkpoint.getTerm();
    } else if (continuesCheckpoint
        && applied instanceof DryRun.Incomplete incomplete
        && entry.hasStateMachineLogEntry()) {
      applied =
          incomplete.after(
              EntryId.of(lastTerm, lastIndex),
              entry.getStateMachineLogEntry().getLogData().toByteArray());
    }
  }

  private void requireVote(HighWaterMark.Value mark) throws IOException {
    if (!Files.exists(files.metadata())) {
      if (expected.hasStarted() || !segments.isEmpty() || !mark.equals(HighWaterMark.Value.NONE)) {
        throw damaged("is missing, or its file raft-meta is");
      }
      return;
    }
    Properties stored = new Properties();
    long term;
    try (InputStream in = Files.newInputStream(files.metadata())) {
      stored.load(in);
      term = Long.parseLong(stored.getProperty("term", ""));
    } catch (IllegalArgumentException e) {
      throw damaged("has no valid term in its file raft-meta");
    }
    String votedFor = stored.getProperty("votedFor");
    if (votedFor == null
        || term < Math.max(lastTerm, mark.term())
        || (term == mark.term()
            && mark.vote() != 0
            && mark.vote() != HighWaterMark.voteFor(votedFor))) {
      throw damaged("has lost its latest term or vote from its file raft-meta");
    }
  }

  private void requireEntries(HighWaterMark.Value mark) throws DamagedLogException {
    if (!continuesCheckpoint && !expected.isCopied()) {
      throw damaged("lacks entry %d, its checkpoint".formatted(checkpoint.getIndex()));
    }
    if (applied instanceof DryRun.Incomplete incomplete) {
      throw damaged(incomplete.shortfall());
    }
    if (Math.max(lastIndex, checkpoint.getIndex()) < mark.index()) {
      throw damaged(
          "ends at entry %d, but this replica has acknowledged entry %d"
              .formatted(lastIndex, mark.index()));
    }
  }

  /**
   * Ratis fails an assertion, without a message, if its copy of a configuration differs from the
   * log's entry (ConfigurationManager.addConfiguration).
   */
  private void requireSameConfiguration(RaftConfiguration copy) throws IOException {
    LogEntryProto logged = lastConfigurationUpTo(copy.getLogEntryIndex());
    if (logged != null
        && logged.getIndex() == copy.getLogEntryIndex()
        && !LogProtoUtils.toRaftConfiguration(logged).equals(copy)) {
      throw damaged("has other members than its file raft-meta.conf");
    }
  }

  /**
   * Without a copy, Ratis assumes the founders once the log is purged (ServerState.initialize), and
   * refuses its vote to a member that has replaced one (VoteContext.checkConf). Only committed
   * entries are copied, so even a lost one proves that entry 0 is committed.
   */
  private LogEntryProto findCommittedConfiguration() throws IOException {
    LogEntryProto logged = lastConfigurationUpTo(Math.max(committedIndex(), 0));
    if (logged == null) {
      throw damaged(
          "no longer lists the group's members, and its file raft-meta.conf is damaged or missing");
    }
    return logged;
  }

  private @Nullable LogEntryProto lastConfigurationUpTo(long index) throws IOException {
    List<LogEntryProto> found = new ArrayList<>();
    for (LogSegmentPath segment : segments.reversed()) {
      if (continuesCheckpoint && found.isEmpty() && firstIndexOf(segment) <= index) {
        read(
            segment,
            entry -> {
              if (entry.getIndex() <= index && entry.hasConfigurationEntry()) {
                found.add(entry);
              }
            });
      }
    }
    return found.isEmpty() ? null : found.getLast();
  }

  private DamagedLogException damaged(String what) {
    return new DamagedLogException("the Raft log in " + files.current() + " " + what);
  }

  /** Makes the log continue the checkpoint. */
  void repair(HighWaterMark mark) throws IOException {
    // Damage to this copy would stop Ratis (ServerState.initialize), and every start supplies it.
    Files.deleteIfExists(files.foundersFile());
    if (restoredConfiguration != null) {
      DurableFiles.replace(files.configurationFile(), restoredConfiguration.toByteArray());
    }
    if (!continuesCheckpoint) {
      mark.lower(checkpoint.getIndex());
      discard();
    } else if (!segments.isEmpty() && isOpen(segments.getLast())) {
      try (FileChannel file = FileChannel.open(segments.getLast().getPath(), WRITE)) {
        if (tornLength >= 0) {
          file.truncate(tornLength);
        }
        // SegmentedRaftLogWorker.start treats all that it finds as flushed, although after a kill
        // the last entries may be only in the page cache.
        file.force(true);
      }
    }
  }

  /**
   * Discards a log that a copied checkpoint supersedes, and keeps the term and vote (Raft paper,
   * figure 13, step 7). SegmentedRaftLog.loadLogSegments would keep the open segment and any
   * conflicting entries. The last segment goes first, so that a crash leaves no gap.
   */
  private void discard() throws IOException {
    for (LogSegmentPath segment : segments.reversed()) {
      Path file = segment.getPath();
      Files.delete(file);
      DurableFiles.forceFolderOf(file);
    }
  }

  private static boolean isOpen(LogSegmentPath segment) {
    return nameOf(segment).startsWith(OPEN_PREFIX);
  }

  private static String nameOf(LogSegmentPath segment) {
    return segment.getPath().toFile().getName();
  }

  private static long firstIndexOf(LogSegmentPath segment) {
    String name = nameOf(segment);
    return Long.parseLong(name.substring(name.lastIndexOf('_') + 1).split("-")[0]);
  }
}

package io.meshpay.raft;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.meshpay.protocol.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

/**
 * The files of one Raft group on this machine. The public methods change nothing.
 *
 * @param directory the epoch's Raft storage
 */
public record GroupFiles(Path directory, UUID group) {
  public static GroupFiles of(Path directory, UUID clusterId, long epoch, int shard) {
    return of(directory, prefix(clusterId, epoch), shard);
  }

  static GroupFiles of(Path directory, String prefix, int shard) {
    return new GroupFiles(
        directory, UUID.nameUUIDFromBytes((prefix + "/" + shard).getBytes(UTF_8)));
  }

  static String prefix(UUID clusterId, long epoch) {
    return clusterId + "/" + epoch;
  }

  /** Returns the directory with the log segments, term and vote (RaftStorageDirectory). */
  Path current() {
    return directory.resolve(group.toString()).resolve("current");
  }

  Path metadata() {
    return current().resolve("raft-meta");
  }

  /** Returns the {@link HighWaterMark}, which must survive a loss of Ratis's directory. */
  Path mark() {
    return directory.resolveSibling(directory.getFileName() + "-marks").resolve(group.toString());
  }

  /** Returns the empty file that proves that {@link #configurationFile} has existed. */
  Path configurationMark() {
    return mark().resolveSibling(group + ".configured");
  }

  /** Creates the {@link #configurationMark} once it is true. Call it before a purge. */
  void markConfiguration() throws IOException {
    if (!Files.exists(configurationMark()) && Files.exists(configurationFile())) {
      DurableFiles.forceFolder(current()); // Ratis does not fsync the file's name.
      DurableFiles.replace(configurationMark(), new byte[0]);
    }
  }

  /** Refuses files that have lost an entry, a term or a vote. */
  public void check(LogExpectation expected) throws IOException {
    new LogRecovery(this, expected).readEarlierSegments();
  }

  /**
   * Returns the sorted addresses of the group's members, or an empty list if Ratis has stored none
   * that it can read. They take precedence over the cluster file.
   */
  public List<String> addresses() throws IOException {
    RaftConfiguration stored = configuration();
    return stored == null
        ? List.of()
        : stored.getCurrentPeers().stream().map(RaftPeer::getAddress).sorted().toList();
  }

  /** Returns Ratis's copy of the founders, which has no checksum. */
  Path foundersFile() {
    return current().resolve("raft-meta.bootstrap");
  }

  Path configurationFile() {
    return current().resolve("raft-meta.conf");
  }

  /**
   * Returns Ratis's copy of the last applied configuration entry, which has no checksum, or null if
   * it is missing or unreadable.
   */
  @Nullable RaftConfiguration configuration() throws IOException {
    Path file = configurationFile();
    try {
      return Files.exists(file)
          ? LogProtoUtils.toRaftConfiguration(LogEntryProto.parseFrom(Files.readAllBytes(file)))
          : null;
    } catch (InvalidProtocolBufferException | RuntimeException damaged) {
      return null;
    }
  }
}

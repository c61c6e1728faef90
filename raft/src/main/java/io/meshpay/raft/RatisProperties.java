package io.meshpay.raft;

import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.LeaderElection;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/** The settings of Ratis, each with the part of its source that explains the value. */
final class RatisProperties {
  /** The longest entry, with room for Ratis's header. */
  static final SizeInBytes ENTRY_SIZE_MAX =
      SizeInBytes.valueOf(ReplicatedLog.ENTRY_BYTES_MAX + 1024L);

  /** The limits of a group's entries that are proposed and not yet committed. */
  static final int PENDING_ENTRIES_MAX = 4096;

  static final long PENDING_BYTES_MAX = 64L << 20;

  /** A cached segment of short entries takes several times its size (LogSegment.entryCache). */
  static final SizeInBytes COMPACT_SEGMENT_SIZE = SizeInBytes.valueOf(1L << 20);

  private static final long SEGMENT_BYTES = 8L << 20;
  private static final int CACHED_SEGMENTS_MAX = 1;
  private static final long FLOW_CONTROL_BYTES = 4L << 20;
  private static final long FIRST_ELECTION_MILLIS = 200;
  private static final long RETRY_CACHE_MILLIS = 1_000;
  private static final long JOIN_SILENCE_MILLIS_MAX = 10_000;

  private RatisProperties() {}

  static RaftProperties of(InetSocketAddress bind, long electionTimeoutMillis) {
    RaftProperties properties = new RaftProperties();
    GrpcConfigKeys.Server.setHost(properties, bind.getHostString());
    GrpcConfigKeys.Server.setPort(properties, bind.getPort());
    durability(properties);
    elections(properties, electionTimeoutMillis);
    memory(properties);
    replication(properties);
    return properties;
  }

  private static void durability(RaftProperties properties) {
    // With both off, SegmentedRaftLogWorker.flushIfNecessary advances the flush index and completes
    // an append only after FileChannel.force. A follower acknowledges after that
    // (RaftServerImpl.appendEntriesAsync), and no replica commits beyond its own flush index
    // (RaftLogBase.updateCommitIndex).
    Log.setUnsafeFlushEnabled(properties, false);
    Log.setAsyncFlushEnabled(properties, false);
    // By default, a follower appends through ServerImplUtils.NavigableIndices. That runs on the
    // JVM's common pool, so blocking tasks there stop all commits while heartbeats continue. It
    // also recognises a repeated request by its first index alone, and then acknowledges further
    // entries without appending them. PeerRequestGuard provides the ordering instead.
    Log.setAppendEntriesComposeEnabled(properties, false);
    // The alternative drops acknowledged entries after a damaged one (LogSegment.readSegmentFile).
    Log.setCorruptionPolicy(properties, Log.CorruptionPolicy.EXCEPTION);
    // In preallocated space, a power cut can persist a later sector of a write without an earlier
    // one, which looks like damage. An append is visible only after its data is written (ext4,
    // XFS).
    // With this setting, SegmentedRaftLogOutputStream.preallocate extends only for pending writes.
    Log.setPreallocatedSize(properties, SizeInBytes.ZERO);
    // Logging each commit index (RaftLogBase.appendMetadata) would double the number of fsyncs. A
    // restarted replica learns the commit index from the leader.
    Log.setLogMetadataEnabled(properties, false);
    // Ratis takes no snapshots and sends none. It only notifies a follower that is too far behind
    // (GrpcLogAppender.installSnapshot), and LogRetention decides what to purge.
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, false);
    Log.Appender.setInstallSnapshotEnabled(properties, false);
    Log.setPurgeGap(properties, 1);
  }

  private static void elections(RaftProperties properties, long timeoutMillis) {
    // FollowerState.runImpl sleeps for a random timeout and then checks whether the leader has been
    // silent that long, so it notices a failure after one to two timeouts. A leader sends
    // heartbeats after half the minimum (LogAppender.getHeartbeatWaitTimeMs), and steps down when
    // it has not heard a majority for the maximum (LeaderStateImpl.checkLeadership).
    Rpc.setTimeoutMin(properties, millis(timeoutMillis));
    Rpc.setTimeoutMax(properties, millis(2 * timeoutMillis));
    // With pre-votes, a replica that starts or returns cannot depose a working leader
    // (VoteContext.checkLeader), so it need not wait long before its first attempt. The same
    // timeout limits the wait for votes (LeaderElection.waitForResults), so its maximum must allow
    // for the network that the election timeout was configured for.
    LeaderElection.setPreVote(properties, true);
    Rpc.setFirstElectionTimeoutMin(properties, millis(FIRST_ELECTION_MILLIS));
    Rpc.setFirstElectionTimeoutMax(
        properties, millis(2 * Math.max(FIRST_ELECTION_MILLIS, timeoutMillis)));
    // A leader that lost its majority does not stand again for this long
    // (FollowerState.lostMajorityHeartbeatsRecently), although its log may be the only one that can
    // win. The default is 10 s.
    LeaderElection.setLeaderStepDownWaitTime(properties, millis(2 * timeoutMillis));
    // By default, RaftServerProxy.handleJvmPause closes the server after a pause of a minute.
    // Safety does not depend on time, so a machine may resume after any pause.
    RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(36_500, TimeUnit.DAYS));
  }

  private static void memory(RaftProperties properties) {
    RaftServerConfigKeys.Write.setElementLimit(properties, PENDING_ENTRIES_MAX);
    RaftServerConfigKeys.Write.setByteLimit(properties, SizeInBytes.valueOf(PENDING_BYTES_MAX));
    // RaftLogBase.appendImpl refuses an entry that exceeds the appender's buffer, and
    // SegmentedRaftLogWorker needs a write buffer that is 8 bytes larger.
    Log.Appender.setBufferByteLimit(properties, ENTRY_SIZE_MAX);
    Log.setWriteBufferSize(properties, SizeInBytes.valueOf(ENTRY_SIZE_MAX.getSize() + 8));
    // The open segment and the cached ones are on the heap (SegmentedRaftLogCache.shouldEvict).
    Log.setSegmentSizeMax(properties, SizeInBytes.valueOf(SEGMENT_BYTES));
    Log.setSegmentCacheNumMax(properties, CACHED_SEGMENTS_MAX);
    // Every replica caches a reply for each entry (RaftServerImpl.replyPendingRequest). The cache
    // only recognises retries, and a proposal is never retried.
    RaftServerConfigKeys.RetryCache.setExpiryTime(properties, millis(RETRY_CACHE_MILLIS));
  }

  private static void replication(RaftProperties properties) {
    // The proposer has already batched, so GrpcLogAppender.appendLog need not wait for more.
    Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
    // Pairs of delay and attempts for GrpcLogAppender.sleepForErrors. The default backs off to 5 s,
    // during which a follower that has returned stays out of the majority.
    Log.Appender.setRetryPolicy(properties, "10ms,5, 200ms,2000000000");
    // Heartbeats on their own connection are answered while a follower waits for an fsync.
    GrpcConfigKeys.Server.setHeartbeatChannel(properties, true);
    GrpcConfigKeys.setFlowControlWindow(properties, SizeInBytes.valueOf(FLOW_CONTROL_BYTES));
    // LeaderStateImpl.checkProgress abandons a membership change if the new peer is silent this
    // long.
    RaftServerConfigKeys.setStagingTimeout(properties, millis(JOIN_SILENCE_MILLIS_MAX));
  }

  private static TimeDuration millis(long millis) {
    return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
  }
}

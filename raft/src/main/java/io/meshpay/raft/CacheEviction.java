package io.meshpay.raft;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.util.AwaitToRun;

/**
 * Avoids a deadlock in Ratis 3.3.1. SegmentedRaftLog.close holds the log's write lock while it
 * joins the thread that evicts cached segments, and that thread may be waiting for the same lock
 * (checkAndEvictCache). Each new term wakes it, so a stop just after a handover is most at risk.
 *
 * <p>Joining it earlier is not enough, because SegmentedRaftLogWorker.addIOTask closes the whole
 * replica under that lock if it fails. So nobody joins the thread. That close still hangs if
 * committed entries are not yet applied, because it joins the StateMachineUpdater, which needs the
 * lock to read them. It takes an interrupt, or a dead log worker with a full queue.
 */
final class CacheEviction {
  private static final VarHandle TASK =
      find(SegmentedRaftLog.class, "cacheEviction", AwaitToRun.class);
  private static final VarHandle THREAD = find(AwaitToRun.class, "daemon", AtomicReference.class);

  private CacheEviction() {}

  /** Takes the eviction thread from the log, and makes it end after any eviction that is due. */
  static void stop(RaftLog log) {
    AwaitToRun task = (AwaitToRun) TASK.get((SegmentedRaftLog) log);
    if (((AtomicReference<?>) THREAD.get(task)).getAndSet(null) instanceof Thread thread) {
      thread.interrupt();
    }
  }

  private static VarHandle find(Class<?> owner, String field, Class<?> type) {
    try {
      return MethodHandles.privateLookupIn(owner, MethodHandles.lookup())
          .findVarHandle(owner, field, type);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of Ratis lacks " + owner.getName() + "." + field, e);
    }
  }
}

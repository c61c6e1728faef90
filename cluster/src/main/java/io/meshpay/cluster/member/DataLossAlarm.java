package io.meshpay.cluster.member;

import io.meshpay.cluster.log.ReplicatedFiles;
import io.meshpay.state.disk.ReadableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Stops the whole member from voting once data loss is confirmed. Every machine that learns of it
 * marks its own data and tells the others until they confirm. Each leader also commits a marker to
 * its shard, so that a machine that was down finds it before it leads. Thread-safe.
 */
final class DataLossAlarm {
  static final String FILE = "data-loss";
  private static final int REASON_BYTES_MAX = 400;

  private final LedgerClient client;
  private final Consumer<String> revokeVoting;
  private final Set<ReplicatedFiles> leaderships = new HashSet<>();

  /** By machine, the latest call that tells it. */
  private final @Nullable CompletableFuture<?>[] calls;

  private @Nullable String reason;

  /**
   * @param revokeVoting stops this machine from voting, durably
   */
  DataLossAlarm(LedgerClient client, int machines, Consumer<String> revokeVoting) {
    this.client = client;
    this.revokeVoting = revokeVoting;
    calls = new CompletableFuture<?>[machines];
  }

  /** Returns after this machine has stopped voting. */
  synchronized void raise(String evidence) {
    if (reason == null) {
      reason = evidence;
      revokeVoting.accept(evidence);
      leaderships.forEach(files -> mark(files, evidence));
      spread();
    }
  }

  /** Tells the machines that have not confirmed the alarm. Call this regularly. */
  synchronized void spread() {
    for (int machine = 0; reason != null && machine < calls.length; machine++) {
      CompletableFuture<?> last = calls[machine];
      if (last == null || last.isCompletedExceptionally()) {
        calls[machine] = client.callMachine(machine, LedgerCall.REVOKE, reason);
      }
    }
  }

  /** Raises the alarm if a new leader's shard has the marker. Call before the leader votes. */
  synchronized void add(ReplicatedFiles files) throws IOException {
    if (files.disk().exists(FILE)) {
      try (ReadableFile marker = files.disk().openToRead(FILE)) {
        ByteBuffer text = ByteBuffer.allocate(REASON_BYTES_MAX);
        int length = marker.readFully(text, 0);
        raise(new String(text.array(), 0, length, StandardCharsets.UTF_8));
      }
    } else if (reason != null) {
      mark(files, reason);
    }
    leaderships.add(files);
  }

  synchronized void remove(ReplicatedFiles files) {
    leaderships.remove(files);
  }

  /** If this fails, the leadership has ended, and the next leader marks the shard. */
  private static void mark(ReplicatedFiles files, String reason) {
    var _ = files.put(FILE, reason.getBytes(StandardCharsets.UTF_8));
  }
}

package io.meshpay.authority;

import io.meshpay.authority.data.CatchUpCheckpointFile;
import io.meshpay.authority.peer.sync.AntiEntropy;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.Heartbeat;
import io.meshpay.protocol.value.PublicKey;
import io.vertx.core.Context;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Persists the progress of {@link AntiEntropy}, and restores it after a restart. */
final class CatchUpRecorder {
  /** Each peer's complete position, and its signed evidence of its longest journal. */
  record Checkpoint(Map<PublicKey, Long> positions, List<Heartbeat> furthest) {}

  private final Committee committee;
  private final CatchUpCheckpointFile file;
  private final Context context;

  CatchUpRecorder(Committee committee, CatchUpCheckpointFile file, Context context) {
    this.committee = committee;
    this.file = file;
    this.context = context;
  }

  /** Reads the last checkpoint. Blocks, so do not call it on the event loop. */
  Checkpoint read() {
    return new Checkpoint(file.read(), file.readHeartbeats());
  }

  /** Restores a checkpoint, except for keys that are not members. Event loop only. */
  void restore(Checkpoint checkpoint, AntiEntropy antiEntropy) {
    checkpoint
        .positions()
        .forEach((key, position) -> {
          int authority = committee.indexOf(key);
          if (authority >= 0) {
            antiEntropy.resume(authority, position);
          }
        });
    checkpoint.furthest().forEach(antiEntropy::resume);
  }

  /** Writes a checkpoint on a worker thread, because the disk may be slow. Event loop only. */
  Future<Void> save(AntiEntropy antiEntropy) {
    Map<PublicKey, Long> positions = new HashMap<>();
    for (int i = 0; i < committee.members().size(); i++) {
      if (antiEntropy.completePosition(i) > 0) {
        positions.put(committee.members().get(i).key(), antiEntropy.completePosition(i));
      }
    }
    List<Heartbeat> furthest = antiEntropy.furthestHeartbeats();
    return context
        .owner()
        .executeBlocking(() -> {
          file.write(positions, furthest);
          return null;
        });
  }
}

package io.meshpay.site.witness;

import io.meshpay.gateway.replication.LogState;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

/**
 * What one witness knows by itself.
 *
 * @param isUnused whether it has taken part in no election
 * @param members the peer ids of the group if this witness leads it; otherwise empty
 * @param checkpoint the state from which its part of the Raft log continues
 * @param problem why it is not a working member; empty if it is one
 */
record WitnessStatus(
    boolean isUnused, List<String> members, LogState state, LogState checkpoint, String problem) {
  boolean isLeader() {
    return !members.isEmpty();
  }

  void write(DataOutput out) throws IOException {
    out.writeBoolean(isUnused);
    out.writeUTF(String.join(" ", members));
    state.write(out);
    checkpoint.write(out);
    out.writeUTF(problem);
  }

  static WitnessStatus read(DataInput in) throws IOException {
    return new WitnessStatus(
        in.readBoolean(),
        Stream.of(in.readUTF().split(" ", -1)).filter(each -> !each.isEmpty()).toList(),
        LogState.read(in),
        LogState.read(in),
        in.readUTF());
  }
}

package io.meshpay.committee.command;

import io.meshpay.client.net.ClientOptions;
import io.meshpay.client.net.CommitteeClient;
import io.meshpay.client.net.NoTransportException;
import io.meshpay.mesh.link.MachineList;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.file.CommitteeReader;
import io.meshpay.protocol.file.CommitteeUpdater;
import java.io.IOException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Updates the clusters' machines in a committee file, which a committee change leaves as they were.
 */
final class MachineLists {
  /** Allows for four retries, because the machine that is asked may still be in the old epoch. */
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(20);

  private MachineLists() {}

  /** Asks each member that has machines in the file, and returns the names of the silent ones. */
  static List<String> refresh(Path file, ClientOptions options)
      throws IOException, NoTransportException, InterruptedException {
    Committee committee = CommitteeReader.readCommittee(file);
    BitSet awaited = new BitSet();
    IntStream.range(0, committee.members().size())
        .filter(member -> !committee.machines(member).isEmpty())
        .forEach(awaited::set);
    if (awaited.isEmpty()) {
      return List.of();
    }
    BlockingQueue<MachineList> lists = new LinkedBlockingQueue<>(); // At most one per member.
    try (CommitteeClient client = CommitteeClient.open(committee, options)) {
      client.onMachineList(lists::add);
      long deadlineNanos = System.nanoTime() + WAIT_NANOS;
      while (!awaited.isEmpty()) {
        MachineList list = lists.poll(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        if (list == null) {
          break;
        }
        CommitteeUpdater.edit(file, list::applyTo);
        awaited.clear(list.authority());
      }
    }
    return awaited.stream().mapToObj(member -> committee.members().get(member).name()).toList();
  }
}

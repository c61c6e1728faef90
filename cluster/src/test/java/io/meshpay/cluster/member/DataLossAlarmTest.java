package io.meshpay.cluster.member;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DataLossAlarmTest {
  @TempDir Path folder;
  private final FakeCluster cluster = new FakeCluster(3);
  private final List<String> revocations = new ArrayList<>();
  private final List<String> told = new ArrayList<>();
  private final DataLossAlarm alarm = new DataLossAlarm(cluster.client, 3, revocations::add);

  @BeforeEach
  void serve() {
    cluster.service.serve(
        LedgerCall.REVOKE,
        (_, reason) -> {
          told.add(reason);
          return CompletableFuture.completedFuture(LedgerCall.Empty.VALUE);
        });
  }

  @Test
  void tellsEachMachineUntilItConfirms() {
    alarm.spread();
    assertEquals(List.of(), told);
    cluster.down.add(2);
    alarm.raise("lost");
    alarm.raise("lost again");
    alarm.spread();
    assertEquals(List.of("lost", "lost"), told);
    cluster.down.clear();
    alarm.spread();
    alarm.spread();
    assertEquals(List.of("lost", "lost", "lost"), told);
    assertEquals(List.of("lost"), revocations);
  }

  @Test
  void machineThatWasDownFindsTheMarkerBeforeItLeads() throws IOException {
    FakeFiles ledBefore = new FakeFiles(folder.resolve("0"));
    FakeFiles ledAfter = new FakeFiles(folder.resolve("1"));
    alarm.add(ledBefore);
    assertEquals(List.of(), revocations);
    alarm.raise("lost");
    alarm.add(ledAfter);
    for (FakeFiles shard : List.of(ledBefore, ledAfter)) {
      List<String> returning = new ArrayList<>();
      new DataLossAlarm(cluster.client, 3, returning::add).add(shard);
      assertEquals(List.of("lost"), returning);
    }
  }
}

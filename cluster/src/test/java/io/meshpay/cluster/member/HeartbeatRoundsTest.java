package io.meshpay.cluster.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.peer.sync.CommitteeView;
import io.meshpay.authority.peer.sync.ContactState;
import io.meshpay.authority.peer.sync.LocalState.StateSummary;
import io.meshpay.protocol.value.Digest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HeartbeatRoundsTest implements HeartbeatRounds.Peers {
  private static final int SHARDS = 3;

  @TempDir Path folder;
  private final FakeCluster cluster = new FakeCluster(SHARDS);
  private final long[] positions = {1, 2, 3};
  private final List<StateSummary> reported = new ArrayList<>();
  private final List<Directive> directives = new ArrayList<>();
  private final List<String> dataLosses = new ArrayList<>();
  private CompletableFuture<Void> readsReturn = CompletableFuture.completedFuture(null);
  private CompletableFuture<Long> echoed = CompletableFuture.completedFuture(0L);
  private boolean hasEvidence;
  private FakeFiles files;
  private HeartbeatRounds rounds;

  @BeforeEach
  void start() throws IOException {
    files = new FakeFiles(folder);
    cluster.service.serve(
        LedgerCall.SUMMARY,
        (shard, _) -> {
          StateSummary summary = new StateSummary(positions[shard], digest(positions[shard]));
          return readsReturn.thenApply(_ -> summary);
        });
    cluster.service.serve(
        LedgerCall.DIRECT,
        (_, directive) -> {
          directives.add(directive);
          return echoed;
        });
    takeOver();
  }

  private void takeOver() throws IOException {
    rounds =
        new HeartbeatRounds(
            cluster.client,
            SHARDS,
            new CutLog(files, SHARDS),
            this,
            Runnable::run,
            dataLosses::add);
    rounds.setWithdrawing(true);
  }

  private static Digest digest(long value) {
    byte[] bytes = new byte[Digest.BYTES];
    bytes[0] = (byte) value;
    return Digest.of(bytes);
  }

  private void beat() {
    rounds.run(reported::add);
  }

  @Override
  public CommitteeView view() {
    return new CommitteeView(ContactState.DEGRADED, List.of("authority-2"), 5);
  }

  @Override
  public boolean hasHeardOfLaterEpoch() {
    return false;
  }

  @Override
  public boolean hasEvidence() {
    return hasEvidence;
  }

  @Test
  void reportsTheSumOnlyAfterItsCutIsCommitted() {
    files.isCommitting = false;
    beat();
    beat();
    assertEquals(List.of(), reported);
    assertEquals(List.of(), directives);
    files.commit();
    assertEquals(List.of(new StateSummary(6, digest(6))), reported);
    assertEquals(
        Collections.nCopies(
            SHARDS, new Directive(view(), true, false, false, List.of(), List.of())),
        directives);
  }

  @Test
  void unavailableShardSilencesTheMemberAndStopsWithdrawalsButIsNoDataLoss() {
    echoed = CompletableFuture.completedFuture(6L);
    beat();
    cluster.down.add(2);
    beat();
    beat();
    assertEquals(1, reported.size());
    assertFalse(rounds.isComplete());
    assertFalse(directives.getLast().isWithdrawing());
    assertEquals(ContactState.RECOVERING, directives.getLast().view().contact());
    assertEquals(List.of(2), directives.getLast().unavailableShards());
    cluster.down.clear();
    beat();
    assertEquals(2, reported.size());
    assertTrue(directives.getLast().isWithdrawing());
    assertEquals(List.of(), dataLosses);
  }

  @Test
  void deposedPrimaryNeitherReportsNorDirectsNorJudges() {
    echoed = CompletableFuture.completedFuture(100L);
    beat();
    directives.clear();
    cluster.down.add(0);
    beat();
    assertEquals(1, reported.size());
    assertEquals(List.of(), directives);
    assertEquals(List.of(), dataLosses);
  }

  @Test
  void evidenceIsJudgedOnlyByReadThatStartsAfterIt() {
    echoed = new CompletableFuture<>();
    beat();
    readsReturn = new CompletableFuture<>();
    beat();
    positions[1] = 6;
    echoed.complete(10L);
    readsReturn.complete(null);
    beat();
    assertEquals(List.of(6L, 6L, 10L), reported.stream().map(StateSummary::position).toList());
    assertEquals(List.of(), dataLosses);
  }

  @Test
  void positionBelowTheEvidenceIsDataLossAndNeverAllowsVoting() {
    hasEvidence = true;
    echoed = CompletableFuture.completedFuture(7L);
    beat();
    beat();
    assertEquals(1, dataLosses.size());
    assertTrue(dataLosses.getFirst().contains("has 6 changes, but it previously reported 7"));
    assertTrue(directives.stream().noneMatch(Directive::isInformed));
  }

  @Test
  void shardBehindItsCutIsDataLossEvenIfTheSumHasGrown() throws IOException {
    beat();
    positions[1] = 1;
    positions[2] = 50;
    takeOver();
    beat();
    assertEquals(
        List.of("its data is an older copy: shard 1 has 1 changes, but it previously had 2"),
        dataLosses);
    assertEquals(1, reported.size());
  }

  @Test
  void isInformedOnlyAfterTheCollectedEvidenceIsRefuted() {
    echoed = CompletableFuture.completedFuture(6L);
    beat();
    beat();
    hasEvidence = true;
    beat();
    assertFalse(directives.getLast().isInformed());
    beat();
    assertTrue(directives.getLast().isInformed());
  }
}

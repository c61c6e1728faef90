package io.meshpay.authority.maintenance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.authority.AuditFixture;
import io.meshpay.authority.AuthorityFixture;
import io.meshpay.authority.PipelineComponent;
import io.meshpay.authority.config.AuthorityFiles;
import io.meshpay.authority.config.SegmentPolicy;
import io.meshpay.authority.data.DataDirectory;
import io.meshpay.authority.state.ServiceState;
import io.meshpay.core.data.OpenedStorage;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.pipeline.PipelineState;
import io.meshpay.pipeline.commit.CommitPort;
import io.meshpay.pipeline.commit.LocalCommit;
import io.meshpay.pipeline.commit.Role;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.protocol.crypto.SignatureVerifiers;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.state.rules.AccountStoreChecksum;
import io.meshpay.state.rules.AccountView;
import io.meshpay.state.snapshot.LedgerCorruptException;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.state.store.WriteBackAccountStore;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when a snapshot is copied from the ledger of a running pipeline, and when it is not. */
@Tag("slow")
final class PacedCopyTest {
  @TempDir Path temporary;
  private AuthorityFixture folder;
  private DataDirectory directory;
  private OpenedStorage state;
  private PipelineComponent stages;
  private Pipeline pipeline;
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private volatile Role role = Role.LEADER;

  /** Starts a pipeline whose ledger and journal hold one vote. */
  @BeforeEach
  void open() throws Exception {
    folder = new AuthorityFixture(temporary);
    directory = folder.openData();
    state = folder.openState(directory, folder.config);
    state.ledger().restoreVote(decoder(order()));
    new AuditFixture(folder).append(state.journal(), order());
    state.journal().commit();
    stages =
        new PipelineComponent(folder.config, () -> 0, new ServiceState(), failure::complete, 2);
    pipeline =
        stages.open(
            AuthorityFiles.read(folder.config, null),
            SignatureVerifiers.best(),
            new PipelineState(
                state.ledger(), state.journal(), new AccountView(state.tokens()), new Port()),
            _ -> {},
            /* turns= */ null);
    pipeline.start();
  }

  @AfterEach
  void close() throws Exception {
    stages.drain(pipeline, 60_000);
    state.journal().close();
    state.store().close();
    directory.close();
  }

  private TransferOrder order() {
    return new AuditFixture(folder).order(folder.payer, 1, 0);
  }

  private static TransferOrderDecoder decoder(TransferOrder order) {
    return new TransferOrderDecoder().wrap(new UnsafeBuffer(order.toBytes()), 0);
  }

  private void executeWithoutJournal() throws Exception {
    TransferOrderDecoder order = decoder(order());
    pipeline
        .read(ledger -> {
          ledger.restoreExecution(order);
          return true;
        })
        .get(60, TimeUnit.SECONDS);
  }

  private SnapshotPoint point(SegmentPolicy policy) throws Exception {
    return SnapshotBuilder.points(pipeline, state.store(), policy).get().get(60, TimeUnit.SECONDS);
  }

  @Test
  void copyHoldsTheStateAtItsPositionAndAllowsNoRemoval() throws Exception {
    long expected = pipeline.read(_ -> AccountStoreChecksum.of(state.store())).get();
    SnapshotPoint point = point(SegmentPolicy.KEEP);
    assertNotNull(point.copy());
    executeWithoutJournal();
    SnapshotBuilder.Result result =
        new SnapshotBuilder(state.rebuild(), directory, folder.config.limits()).create(point);
    assertEquals(0, result.covered());
    AccountStore loaded = new HeapAccountStore(1000);
    assertEquals(result.snapshot(), state.rebuild().snapshots().load(1, loaded, _ -> {}));
    assertEquals(expected, AccountStoreChecksum.of(loaded));
  }

  @Test
  void policyThatRemovesSegmentsReplays() throws Exception {
    assertEquals(new SnapshotPoint(1, null), point(new SegmentPolicy("delete", null, 0)));
  }

  @Test
  void ledgerAheadOfItsJournalIsNotCopied() throws Exception {
    executeWithoutJournal();
    assertEquals(new SnapshotPoint(1, null), point(SegmentPolicy.KEEP));
  }

  /** A failed future would make the scheduler rotate the journal again every second. */
  @Test
  void lackOfMemoryForTheCopyFallsBackToReplay() throws Exception {
    AccountStore empty = new HeapAccountStore(1);
    InvocationHandler failing =
        (_, method, arguments) -> {
          if (method.getName().equals("entries")) {
            throw new OutOfMemoryError("simulated");
          }
          return method.invoke(empty, arguments);
        };
    AccountStore backing =
        (AccountStore)
            Proxy.newProxyInstance(
                AccountStore.class.getClassLoader(), new Class<?>[] {AccountStore.class}, failing);
    assertEquals(
        new SnapshotPoint(1, null),
        PacedCopy.start(pipeline, new WriteBackAccountStore(backing, 1)).get(60, TimeUnit.SECONDS));
  }

  @Test
  void copyThatDiffersFromTheLedgerStopsThePipeline() throws Exception {
    WriteBackAccountStore lostEverything = new WriteBackAccountStore(new HeapAccountStore(1), 1);
    SnapshotPoint point = PacedCopy.start(pipeline, lostEverything).get(60, TimeUnit.SECONDS);
    SnapshotBuilder builder =
        new SnapshotBuilder(state.rebuild(), directory, folder.config.limits());
    List<Long> before = state.rebuild().snapshots().positions();

    Exception corrupt = assertThrows(LedgerCorruptException.class, () -> builder.create(point));
    assertSame(corrupt, failure.get(60, TimeUnit.SECONDS).getCause());
    assertEquals(before, state.rebuild().snapshots().positions());
    pipeline.close(); // An authority's failure listener does this.
  }

  @Test
  void divergedReplicaIsNotCopied() throws Exception {
    role = Role.DIVERGED;
    assertEquals(new SnapshotPoint(1, null), point(SegmentPolicy.KEEP));
  }

  @Test
  void ledgerWithFailedJournalIsNotCopied() throws Exception {
    state.journal().close();
    assertTrue(state.journal().isBroken());
    assertEquals(new SnapshotPoint(1, null), point(SegmentPolicy.KEEP));
  }

  private final class Port implements CommitPort {
    private final CommitPort local = new LocalCommit(state.journal());

    @Override
    public Role role() {
      return role;
    }

    @Override
    public void submit(Slot[] batch, int size) {
      local.submit(batch, size);
    }

    @Override
    public void awaitCommitted(Slot[] batch, int size) {
      local.awaitCommitted(batch, size);
    }
  }
}

package io.meshpay.cluster.change;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.cluster.change.ShardRequest.Kind;
import io.meshpay.cluster.net.MachineCalls;
import io.meshpay.cluster.shard.ShardLeader;
import io.meshpay.cluster.shard.Shards;
import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.codec.BlobId;
import io.meshpay.core.change.codec.FieldWriter;
import io.meshpay.core.change.member.ChangeLedger;
import io.meshpay.core.change.member.ChangeStorage;
import io.meshpay.core.change.member.ShardHeads;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.certificate.TransferCertificate;
import io.meshpay.protocol.committee.ShardMap;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.crypto.SigningKey;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.treehead.TreeHead;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.testing.TestCommittee;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests the primary's side against two scripted shards. */
final class ClusterLedgerTest implements Shards, MachineCalls {
  private final TestCommittee members = TestCommittee.of(1);
  private final ShardMap map = ShardMap.of(members.committee(), 2);
  private final ChangeStorage files = TestFiles.emptyDisk();
  private final List<ShardRequest> requests = new ArrayList<>();
  private final long[] positions = {3, 5};
  private Predicate<ShardRequest> fails = _ -> false;
  private @Nullable CompletableFuture<byte[]> responseOfShardOne;

  private ClusterLedger ledger(Duration patience) {
    return new ClusterLedger(
        this, this, files, 1, new Waiter(), Runnable::run, Runnable::run, patience);
  }

  private ChangeLedger.@Nullable Export export(Duration patience) {
    List<ChangeLedger.@Nullable Export> results = new ArrayList<>();
    ledger(patience).export(results::add);
    assertEquals(1, results.size());
    return results.getFirst();
  }

  private EpochState stateOf(Shard shard) {
    Ledger ledger =
        Ledger.open(
            new HeapAccountStore(100),
            members.committee(),
            List.of(),
            AccountKeys::isAcceptable,
            () -> 7,
            shard);
    for (int account = 1; account <= 8; account++) {
      ledger.credit(
          Buffers.of(TestCommittee.key(account).publicKey().toBytes()),
          0,
          TestCommittee.USD,
          account);
    }
    return EpochState.export(ledger);
  }

  private TreeHead headOf(int shard) {
    return new TreeHead(positions[shard], shard, BlobId.sha256(new byte[shard]));
  }

  private TransferOrder orderIn(int shard) {
    SigningKey payer =
        IntStream.range(1, 50)
            .mapToObj(TestCommittee::key)
            .filter(key -> map.shardOf(key.publicKey()) == shard)
            .findFirst()
            .orElseThrow();
    return members.order(payer, TestCommittee.key(60).publicKey(), 1, 0);
  }

  @Test
  void exportIsRepeatedUntilNoShardMovesBetweenTheRounds() throws IOException {
    AtomicInteger exports = new AtomicInteger();
    fails =
        request -> {
          if (request.kind() == Kind.EXPORT && request.shard() == 1) {
            int attempt = exports.incrementAndGet();
            positions[1] += attempt == 1 ? 1 : 0; // A credit arrives.
            return attempt == 2; // The leader fails.
          }
          return false;
        };

    ChangeLedger.Export export = Objects.requireNonNull(export(Duration.ofMinutes(1)));

    assertEquals(3, exports.get());
    assertArrayEquals(stateOf(Shard.WHOLE).bytes(), export.state().bytes());
    assertEquals(List.of(orderIn(0), orderIn(1)), export.pending());
    assertEquals(9, export.head().treeSize());
    assertEquals(
        new ShardHeads(List.of(headOf(0), headOf(1))), ShardHeads.find(files, 1, export.head()));
  }

  @Test
  void nothingIsExportedWhileAShardCannotDeliverItsCredits() throws IOException {
    fails = request -> request.kind() == Kind.DRAIN && request.shard() == 1;

    assertNull(export(Duration.ZERO));

    assertTrue(requests.stream().allMatch(request -> request.kind() == Kind.DRAIN));
    assertEquals(List.of(), files.list());
  }

  @Test
  void aRoundIsNotRepeatedWhileAShardIsStillWorkingOnIt() {
    CompletableFuture<byte[]> slow =
        new CompletableFuture<byte[]>().orTimeout(100, TimeUnit.MILLISECONDS);
    fails = request -> request.shard() == 0;
    responseOfShardOne = slow;

    assertNull(export(Duration.ZERO));

    assertTrue(slow.isDone());
  }

  @Test
  void certificatesGoToTheirPayersShardsInOrder() {
    List<Message.Request> all = new ArrayList<>();
    List<List<Message.Request>> expected = List.of(new ArrayList<>(), new ArrayList<>());
    List<TransferCertificate> certificates =
        List.of(members.certificate(orderIn(0), 0), members.certificate(orderIn(1), 0));
    for (int id = 0; id < 2 * ShardRequest.MESSAGES_MAX + 2; id++) {
      all.add(new ConfirmationRequest(id, certificates.get(id % 2)));
      expected.get(id % 2).add(all.getLast());
    }
    AtomicInteger done = new AtomicInteger();

    ledger(Duration.ZERO).execute(all, done::incrementAndGet);

    assertEquals(1, done.get());
    for (int shard : List.of(0, 1)) {
      assertEquals(
          expected.get(shard),
          requests.stream()
              .filter(request -> request.shard() == shard)
              .flatMap(request -> request.messages().stream())
              .toList());
    }
  }

  @Test
  void combinedHeadCommitsToEachShardAndIsPlainForOne() {
    TreeHead combined = new ShardHeads(List.of(headOf(0), headOf(1))).combined();
    assertNotEquals(
        combined.root(), new ShardHeads(List.of(headOf(1), headOf(0))).combined().root());
    positions[0]++;
    positions[1]--;
    assertNotEquals(
        combined.root(), new ShardHeads(List.of(headOf(0), headOf(1))).combined().root());
    assertEquals(headOf(0), new ShardHeads(List.of(headOf(0))).combined());
  }

  @Override
  public CompletableFuture<byte[]> call(
      int machine, Service service, byte[] bytes, long timeoutMillis) {
    ShardRequest request;
    try {
      request = ShardRequest.parse(bytes);
    } catch (InvalidChangeException e) {
      throw new AssertionError(e);
    }
    requests.add(request);
    int shard = request.shard();
    assertEquals(leaderOf(shard), machine);
    if (fails.test(request)) {
      return CompletableFuture.failedFuture(new IOException("deposed"));
    }
    if (shard == 1 && responseOfShardOne != null) {
      return responseOfShardOne;
    }
    byte[] export =
        ShardExport.encode(
            new ChangeLedger.Export(
                stateOf(Shard.of(map, shard)), List.of(orderIn(shard)), headOf(shard)));
    return CompletableFuture.completedFuture(
        switch (request.kind()) {
          case STOP, EXECUTE -> new byte[0];
          case DRAIN -> new FieldWriter().i64(positions[shard]).toBytes();
          case EXPORT ->
              request.position() == positions[shard]
                  ? new FieldWriter().flag(true).i32(export.length).toBytes()
                  : new FieldWriter().flag(false).toBytes();
          case READ ->
              Arrays.copyOfRange(
                  export, request.offset(), Math.min(export.length, request.offset() + 300));
        });
  }

  @Override
  public void serve(Service service, Handler handler) {
    throw new UnsupportedOperationException();
  }

  @Override
  public ShardMap map() {
    return map;
  }

  @Override
  public int self() {
    return 0;
  }

  @Override
  public int leaderOf(int shard) {
    return shard + 1;
  }

  @Override
  public @Nullable ShardLeader local(int shard) {
    return null;
  }
}

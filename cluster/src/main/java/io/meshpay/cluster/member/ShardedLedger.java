package io.meshpay.cluster.member;

import io.meshpay.authority.peer.LocalLedger;
import io.meshpay.authority.peer.equivocation.Equivocation;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.ExecutionsResponse.Execution;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Presents all shards to the primary's peer protocols as one ledger. A query that needs an
 * unavailable shard is dropped, and a request is refused with OVERLOADED, just as by a full
 * pipeline. The protocols retry both. Confined to their thread.
 */
final class ShardedLedger implements LocalLedger {
  private final LedgerClient client;
  private final HeartbeatRounds rounds;
  private final BooleanSupplier isStopped;
  private final Consumer<Runnable> thread;
  private boolean isScanning;
  private long requestIds;

  /**
   * @param thread runs callbacks serially on the peer protocols' thread
   */
  ShardedLedger(
      LedgerClient client,
      HeartbeatRounds rounds,
      BooleanSupplier isStopped,
      Consumer<Runnable> thread) {
    this.client = client;
    this.rounds = rounds;
    this.isStopped = isStopped;
    this.thread = thread;
  }

  @Override
  public void read(Consumer<StateSummary> use) {
    rounds.run(use);
  }

  @Override
  public boolean isStopped() {
    return isStopped.getAsBoolean();
  }

  @Override
  public boolean isAvailable() {
    return rounds.isComplete();
  }

  @Override
  public void setWithdrawing(boolean isWithdrawing) {
    rounds.setWithdrawing(isWithdrawing);
  }

  @Override
  public void prefer(Collection<TransferOrder> orders) {
    rounds.prefer(List.copyOf(orders));
  }

  @Override
  public void progress(List<PublicKey> accounts, Consumer<List<AccountProgress>> use) {
    deliver(client.scatter(LedgerCall.PROGRESS, accounts, key -> key), use);
  }

  @Override
  public void nextSequenceNumbers(List<PublicKey> accounts, Consumer<List<Long>> use) {
    deliver(client.scatter(LedgerCall.REACHED_NUMBERS, accounts, key -> key), use);
  }

  @Override
  public void endedWithdrawals(List<Execution> listed, Consumer<List<Execution>> use) {
    deliver(
        client.scatter(LedgerCall.ENDED, listed, Execution::account),
        flags -> use.accept(select(listed, flags)));
  }

  @Override
  public void thawed(List<Equivocation.Pair> conflicts, Consumer<List<Equivocation.Pair>> use) {
    List<Execution> orders =
        conflicts.stream()
            .map(each -> new Execution(each.first().payer(), each.first().sequenceNumber()))
            .toList();
    deliver(
        client.scatter(LedgerCall.THAWED, orders, Execution::account),
        flags -> use.accept(select(conflicts, flags)));
  }

  private static <T> List<T> select(List<T> items, List<Boolean> flags) {
    return IntStream.range(0, items.size()).filter(flags::get).mapToObj(items::get).toList();
  }

  @Override
  public void scan(Consumer<Scan> use) {
    if (isScanning || isStopped()) {
      return;
    }
    isScanning = true;
    deliver(
        client.callAll(LedgerCall.SCAN),
        scans -> {
          isScanning = false;
          use.accept(
              new Scan(
                  scans.values().stream().flatMap(scan -> scan.pending().stream()).toList(),
                  scans.values().stream().flatMap(scan -> scan.conflicts().stream()).toList()));
        });
  }

  @Override
  public void execute(Certificate certificate, Consumer<Message.Response> callback) {
    execute(false, certificate, callback);
  }

  @Override
  public void executeFetched(Certificate certificate, Consumer<Message.Response> callback) {
    execute(true, certificate, callback);
  }

  private void execute(
      boolean isCatchUp, Certificate certificate, Consumer<Message.Response> callback) {
    Message.Request request = new ConfirmationRequest(++requestIds, certificate);
    submit(certificate.order().payer(), isCatchUp, request, callback);
  }

  @Override
  public void settle(Settlement receipt, Consumer<Message.Response> callback) {
    submit(receipt.account(), true, receipt.withRequestId(++requestIds), callback);
  }

  @Override
  public void vote(long epoch, TransferOrder order, Consumer<Message.Response> callback) {
    submit(order.payer(), false, new TransferRequest(++requestIds, epoch, order), callback);
  }

  private void submit(
      PublicKey payer,
      boolean isCatchUp,
      Message.Request request,
      Consumer<Message.Response> callback) {
    deliver(
        client
            .callShard(
                client.map().shardOf(payer),
                LedgerCall.SUBMIT,
                new LedgerCall.Submission(isCatchUp, request))
            .exceptionally(_ ->
                new ErrorMessage(
                    request.requestId(), ErrorCode.OVERLOADED, request.templateId(), 0)),
        callback);
  }

  /** The links of a cluster's router may be used on any thread. */
  @Override
  public void onResponseThread(Runnable task) {
    task.run();
  }

  private <T> void deliver(CompletableFuture<T> result, Consumer<T> use) {
    var _ = result.thenAccept(value -> thread.accept(() -> use.accept(value)));
  }
}

package io.meshpay.authority.peer;

import io.meshpay.authority.peer.equivocation.Equivocation;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ExecutionsResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.TransferRequest;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.rules.TokenSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Gives the peer protocols access to the local ledger through the request pipeline. It also detects
 * data loss: a certificate from a peer may contain a vote by this authority that the local ledger
 * has no record of. In that case the local data is an older copy, and the authority could vote
 * twice.
 */
public final class LocalPipeline implements LocalLedger {
  private final Pipeline pipeline;
  private final LedgerQueries queries;
  private final int messageBytesMax;
  private final int self;
  private final Consumer<Runnable> thread;
  private final Consumer<Order> onLostVote;
  private final FrameReceiver receiver;
  private final FrameReceiver catchUp;
  private final Link responses = new ResponseLink();
  private final Map<Long, PendingRequest> inFlight = new HashMap<>();
  private @Nullable StateSummary lastCommitted;
  private long requestIds;

  /**
   * A request in flight in the pipeline.
   *
   * @param isVoteLost whether it contains a vote of this authority that is missing from the ledger
   */
  private record PendingRequest(
      @Nullable Order order,
      CompletableFuture<Boolean> isVoteLost,
      Consumer<Message.Response> callback) {
    /** Creates a request that contains no votes. */
    PendingRequest(Consumer<Message.Response> callback) {
      this(null, CompletableFuture.completedFuture(false), callback);
    }
  }

  /**
   * @param self this authority's index
   * @param thread runs callbacks serially on the peer protocols' thread
   * @param onLostVote called on that thread with an order that this authority voted for but has no
   *     record of
   */
  public LocalPipeline(
      Pipeline pipeline,
      TokenSet tokens,
      int messageBytesMax,
      int self,
      Consumer<Runnable> thread,
      Consumer<Order> onLostVote) {
    this.pipeline = pipeline;
    this.messageBytesMax = messageBytesMax;
    this.self = self;
    this.thread = thread;
    this.onLostVote = onLostVote;
    queries = new LedgerQueries(tokens);
    receiver = pipeline.receiver(Map.of());
    catchUp = pipeline.catchUpReceiver();
  }

  @Override
  public void read(Consumer<StateSummary> use) {
    // If the pipeline is full, the next heartbeat retries.
    var _ =
        pipeline.read(
            LedgerQueries::summary,
            standing -> {
              StateSummary durable = durable(standing);
              if (durable != null) {
                thread.accept(() -> use.accept(durable));
              }
            });
  }

  @Override
  public boolean isStopped() {
    return pipeline.isStopped();
  }

  /** Returns the last state that is known to be durable. Runs on the commit thread. */
  private @Nullable StateSummary durable(StateSummary standing) {
    if (!pipeline.isJournalBroken()) {
      lastCommitted = standing;
    }
    return lastCommitted;
  }

  @Override
  public void progress(List<PublicKey> accounts, Consumer<List<AccountProgress>> use) {
    var _ =
        pipeline.read(
            ledger -> accounts.stream().map(account -> queries.progress(ledger, account)).toList(),
            found -> thread.accept(() -> use.accept(found)));
  }

  @Override
  public void endedWithdrawals(
      List<ExecutionsResponse.Execution> listed, Consumer<List<ExecutionsResponse.Execution>> use) {
    var _ =
        pipeline.read(
            ledger -> listed.stream().filter(each -> LedgerQueries.isEnded(ledger, each)).toList(),
            ended -> thread.accept(() -> use.accept(ended)));
  }

  @Override
  public void nextSequenceNumbers(List<PublicKey> accounts, Consumer<List<Long>> use) {
    var _ =
        pipeline.read(
            ledger ->
                accounts.stream().map(account -> queries.reachedNumber(ledger, account)).toList(),
            numbers -> thread.accept(() -> use.accept(numbers)));
  }

  @Override
  public void scan(Consumer<Scan> use) {
    // Pending orders cannot complete at a stopped authority, so querying the peers is pointless.
    if (!isStopped()) {
      var _ = pipeline.read(queries::scan, seen -> thread.accept(() -> use.accept(seen)));
    }
  }

  @Override
  public void thawed(List<Equivocation.Pair> conflicts, Consumer<List<Equivocation.Pair>> use) {
    var _ =
        pipeline.read(
            ledger ->
                conflicts.stream()
                    .filter(each ->
                        ledger
                            .thaws()
                            .isThawed(each.first().payer(), each.first().sequenceNumber()))
                    .toList(),
            thawed -> thread.accept(() -> use.accept(thawed)));
  }

  @Override
  public void prefer(Collection<TransferOrder> orders) {
    var _ =
        pipeline.read(ledger -> {
          ledger.prefer(orders);
          return orders.size();
        });
  }

  @Override
  public void execute(Certificate certificate, Consumer<Message.Response> callback) {
    execute(receiver, certificate, callback);
  }

  @Override
  public void executeFetched(Certificate certificate, Consumer<Message.Response> callback) {
    execute(catchUp, certificate, callback);
  }

  private void execute(
      FrameReceiver target, Certificate certificate, Consumer<Message.Response> callback) {
    Order order = certificate.order();
    boolean hasOwnVote = certificate.votes().stream().anyMatch(vote -> vote.authority() == self);
    // The read precedes the execution, because both pass through the pipeline in order.
    CompletableFuture<Boolean> isVoteLost =
        hasOwnVote
            ? pipeline.read(ledger -> queries.isVoteMissing(ledger, order))
            : CompletableFuture.completedFuture(false);
    submit(
        target,
        new ConfirmationRequest(++requestIds, certificate),
        new PendingRequest(order, isVoteLost, callback));
  }

  @Override
  public void settle(Settlement receipt, Consumer<Message.Response> callback) {
    submit(catchUp, receipt.withRequestId(++requestIds), new PendingRequest(callback));
  }

  @Override
  public void vote(long epoch, TransferOrder order, Consumer<Message.Response> callback) {
    submit(receiver, new TransferRequest(++requestIds, epoch, order), new PendingRequest(callback));
  }

  private void submit(
      FrameReceiver target, Message.Request request, PendingRequest pendingRequest) {
    inFlight.put(request.requestId(), pendingRequest);
    byte[] bytes = MessageCodec.encode(request);
    target.onFrame(responses, new UnsafeBuffer(bytes), 0, bytes.length);
  }

  @Override
  public void onResponseThread(Runnable task) {
    var _ = pipeline.read(_ -> task, Runnable::run);
  }

  @Override
  public void setWithdrawing(boolean isWithdrawing) {
    pipeline.setWithdrawing(isWithdrawing);
  }

  private void onResponse(Message.Response response) {
    PendingRequest pendingRequest = inFlight.remove(response.requestId());
    if (pendingRequest == null) {
      return;
    }
    // Only now is the certificate known to be valid.
    Order order = pendingRequest.order;
    if (order != null
        && response instanceof ConfirmationResponse
        && pendingRequest.isVoteLost.state() == Future.State.SUCCESS
        && pendingRequest.isVoteLost.resultNow()) {
      onLostVote.accept(order);
    }
    pendingRequest.callback.accept(response);
  }

  /**
   * Receives the pipeline's responses: on the pipeline's threads, or synchronously for a rejection.
   */
  private final class ResponseLink implements Link {
    @Override
    public int messageBytesMax() {
      return messageBytesMax;
    }

    @Override
    public void send(DirectBuffer buffer, int offset, int length) {
      Message.Response response;
      try {
        response = (Message.Response) MessageCodec.decode(buffer, offset, length);
      } catch (MalformedMessageException e) {
        throw new IllegalStateException("the pipeline sent a malformed response", e);
      }
      thread.accept(() -> onResponse(response));
    }

    @Override
    public void flush() {}

    @Override
    public void completed(int frames) {}
  }
}

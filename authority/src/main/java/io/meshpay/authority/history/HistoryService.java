package io.meshpay.authority.history;

import io.meshpay.authority.history.HistoryResponder.Reply;
import io.meshpay.authority.peer.PeerRateLimiter;
import io.meshpay.node.run.RetrySchedule;
import io.meshpay.pipeline.admission.MessageHandler;
import io.meshpay.pipeline.commit.NotLeaderException;
import io.meshpay.pipeline.response.RecentRecipients;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.file.FailureText;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.ArrivalRequest;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.HistoryRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.transport.Link;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.TokenSet;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves history requests and keeps the history index up to date, on a dedicated thread so that
 * neither delays payments. Requests wait in a {@link HistoryQueue}; a sender that exceeds its share
 * gets OVERLOADED (backpressure). Long polls for incoming payments are also served here; see {@link
 * ArrivalLongPolls}.
 *
 * <p>After an index failure, usually a full disk, the index is reopened with backoff (see {@link
 * RetrySchedule}): its valid part is reused and the rest is rebuilt from the journal. Until then,
 * responses use what is already indexed.
 *
 * <p>Responses are sent on the pipeline's commit thread, because a link supports only two threads
 * and the history thread would be a third.
 */
public final class HistoryService implements MessageHandler {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryService.class);

  /** While the journal grows, indexing at this interval costs less than a wake-up per commit. */
  private static final long POLL_MILLIS = 20;

  /** Bounds the delay of what no commit announces, such as an index failure in the background. */
  private static final long IDLE_POLL_MILLIS = 1_000;

  private static final long RING_PAUSE_MILLIS = 1;

  /** Keeps responses from occupying the pipeline's reserve, which heartbeats need. */
  private static final int RESPONSES_IN_PIPELINE_MAX = 128;

  private record PendingRequest(Link link, Message.Request request) {}

  private volatile ToIntFunction<Link> memberOf = _ -> PeerRateLimiter.NO_MEMBER;
  private final HistoryQueue<PendingRequest> requests;
  private final Semaphore pipelineSlots = new Semaphore(RESPONSES_IN_PIPELINE_MAX);
  private final ArrivalLongPolls arrivals;
  private final ReaderFactory readerFactory;
  private final EpochHistory epochs;
  private final LedgerThread ledgerThread;
  private final BooleanSupplier isStopped;
  private final TokenSet tokens;
  private final int messageBytesMax;
  private final RetrySchedule retry;
  private final Thread thread;
  private final AtomicReference<@Nullable CompletableFuture<Long>> flush = new AtomicReference<>();
  private final AtomicBoolean isReopenWanted = new AtomicBoolean();
  private volatile boolean isClosing;
  private volatile boolean areCommitsAnnounced;

  /** Whether the history thread waits for {@link #IDLE_POLL_MILLIS} unless it is woken. */
  private volatile boolean isIdle;

  /** Written only by the history thread. */
  private volatile HistoryReader history;

  private HistoryResponder responder;
  private boolean isBroken;
  private boolean wasDiskFull;

  /** Whether the index was reopened after a failure and has not yet caught up and flushed. */
  private boolean isRecovering;

  /** Opens the history reader, at startup and after each failure. */
  @FunctionalInterface
  public interface ReaderFactory {
    HistoryReader open() throws IOException;
  }

  /** Reads the ledger, see {@link io.meshpay.pipeline.Pipeline#readForResponse}. */
  @FunctionalInterface
  public interface LedgerThread {
    <T> CompletableFuture<T> read(Function<Ledger, T> read, Consumer<T> use);
  }

  /**
   * Opens the history, which is closed with this service.
   *
   * @param isStopped whether the epoch has been stopped for a committee change
   * @param messageBytesMax the committee's maximum message size
   * @param nanoClock a monotonic clock, in nanoseconds
   */
  public HistoryService(
      String authority,
      ReaderFactory readerFactory,
      EarlierEpochs earlier,
      LedgerThread ledgerThread,
      BooleanSupplier isStopped,
      TokenSet tokens,
      int messageBytesMax,
      LongSupplier nanoClock)
      throws IOException {
    this.readerFactory = readerFactory;
    this.ledgerThread = ledgerThread;
    this.isStopped = isStopped;
    epochs = new EpochHistory(earlier);
    this.tokens = tokens;
    this.messageBytesMax = messageBytesMax;
    requests = new HistoryQueue<>(link -> memberOf.applyAsInt(link), nanoClock);
    retry = new RetrySchedule(nanoClock);
    arrivals = new ArrivalLongPolls(nanoClock, epochs.currentBase());
    history = readerFactory.open();
    responder = new HistoryResponder(history, epochs, tokens);
    thread = Thread.ofPlatform().name(authority + "-history").unstarted(this::run);
  }

  /** Returns the journal position up to which responses are complete. */
  public long indexedPosition() {
    return history.indexedPosition();
  }

  /** Sets how members' links are recognised, see {@link PeerRateLimiter#memberOf}. */
  public void reserveFor(ToIntFunction<Link> members) {
    memberOf = members;
  }

  /**
   * Returns the number of requests rejected because their sender had used up its share of the
   * queue.
   */
  public long refusedRequests() {
    return requests.refused();
  }

  /** Returns the number of rejected long polls. */
  public long refusedLongPolls() {
    return arrivals.refused();
  }

  /**
   * Lets the history thread sleep while the journal does not grow. Otherwise it polls the journal.
   *
   * @param onDurable registers a listener, see {@link io.meshpay.pipeline.Pipeline#onDurable}
   */
  public void followCommits(Consumer<Runnable> onDurable) {
    onDurable.accept(this::wakeIfIdle);
    areCommitsAnnounced = true;
  }

  private void wakeIfIdle() {
    if (isIdle) {
      requests.wake();
    }
  }

  public void start() {
    thread.start();
  }

  @Override
  public void onMessage(Link link, DirectBuffer buffer, int offset, int length) {
    Message.Request request = request(buffer, offset, length);
    PendingRequest pending = new PendingRequest(link, request);
    ErrorCode refusal = isClosing ? ErrorCode.NOT_VOTING : admit(pending);
    if (refusal != null) {
      answer(pending, refusal(request, refusal, 0));
    }
    if (request instanceof ArrivalRequest) {
      link.completed(1); // A long poll must not count as in flight while it waits.
      wakeIfIdle();
    }
  }

  private @Nullable ErrorCode admit(PendingRequest pending) {
    if (pending.request() instanceof ArrivalRequest request) {
      return arrivals.admit(pending.link(), request);
    }
    return requests.offer(pending.link(), pending) ? null : ErrorCode.OVERLOADED;
  }

  @Override
  public void onClosed(Link link) {
    arrivals.closed(link);
  }

  @Override
  public void follow(RecentRecipients paid) {
    arrivals.follow(paid);
  }

  private static Message.Request request(DirectBuffer buffer, int offset, int length) {
    try {
      return (Message.Request) MessageCodec.decode(buffer, offset, length);
    } catch (MalformedMessageException e) {
      throw new IllegalStateException("cannot decode a message that passed validation", e);
    }
  }

  private void run() {
    boolean hasMore = true;
    boolean hasGrown = false;
    while (!isClosing) {
      PendingRequest pending = poll(hasMore ? 0 : waitMillis(hasGrown));
      isIdle = false;
      hasGrown = history.isBehind();
      arrivals.acceptIncoming(history);
      // Index first, so that a response includes the payments that were acknowledged before it.
      hasMore = feed();
      if (pending != null) {
        answer(pending);
      }
      hasMore |= epochs.feed();
      arrivals.completeReady(history, (link, request) -> answer(new PendingRequest(link, request)));
      flushIfRequested();
    }
    for (PendingRequest left = requests.poll(); left != null; left = requests.poll()) {
      refuse(left, ErrorCode.NOT_VOTING, 0);
    }
    arrivals.end(
        (link, request) -> refuse(new PendingRequest(link, request), ErrorCode.NOT_VOTING, 0));
  }

  private long waitMillis(boolean hasGrown) {
    if (hasGrown || isBroken || !areCommitsAnnounced) {
      return POLL_MILLIS;
    }
    isIdle = true; // Set first, so that a commit or a long poll is either seen here or wakes us.
    isIdle = !history.isBehind() && arrivals.size() == 0;
    return isIdle ? IDLE_POLL_MILLIS : POLL_MILLIS;
  }

  /**
   * Requests that the index be written to disk. Supports one caller at a time.
   *
   * @return the position up to which the index is persisted
   */
  public CompletableFuture<Long> flush() {
    CompletableFuture<Long> requested = new CompletableFuture<>();
    flush.set(requested);
    requests.wake();
    return requested;
  }

  /** Has the index extended, because the archive has gained earlier segments. Thread-safe. */
  public void reopenSoon() {
    isReopenWanted.set(true);
    requests.wake();
  }

  private void flushIfRequested() {
    CompletableFuture<Long> requested = flush.getAndSet(null);
    if (requested == null) {
      return;
    }
    try {
      requested.complete(history.flush());
    } catch (InterruptedException e) {
      isClosing = true;
      requested.completeExceptionally(e);
    } catch (IOException | RuntimeException | Error e) {
      requested.completeExceptionally(e);
    }
  }

  private @Nullable PendingRequest poll(long millis) {
    try {
      return requests.poll(millis);
    } catch (InterruptedException e) {
      isClosing = true;
      return null;
    }
  }

  private boolean feed() {
    try {
      if (isBroken) {
        if (!isRetryDue()) {
          return false;
        }
        reopen();
      } else if (isReopenWanted.getAndSet(false)) {
        reopen();
      }
      boolean hasMore = history.feed();
      if (isRecovering && !hasMore) {
        history.flush();
        isRecovering = false;
        retry.succeeded();
        LOG.info("history indexing has resumed");
      }
      return hasMore;
    } catch (InterruptedException e) {
      isClosing = true;
      return false;
    } catch (IOException | RuntimeException | Error e) {
      isBroken = true;
      LOG.error(
          "history indexing failed: {}; payments are not affected. Retrying in {} s, or"
              + " as soon as a full disk has free space",
          FailureText.describe(e),
          retry.failed());
      LOG.debug("history indexing failed", e);
      return false;
    }
  }

  /**
   * Returns true when the backoff expires, or as soon as the journal finds free disk space again.
   */
  private boolean isRetryDue() {
    boolean hasSpaceAgain = wasDiskFull && !history.isDiskFull();
    wasDiskFull = history.isDiskFull();
    return hasSpaceAgain || retry.isDue();
  }

  private void reopen() throws IOException {
    try {
      history.close();
    } catch (IOException e) {
      LOG.debug("cannot close the failed history index", e);
    }
    history = readerFactory.open();
    responder = new HistoryResponder(history, epochs, tokens);
    isBroken = false;
    isRecovering = true;
  }

  private void answer(PendingRequest pending) {
    Message.Request request = pending.request();
    boolean isMember = memberOf.applyAsInt(pending.link()) != PeerRateLimiter.NO_MEMBER;
    int bytesMax = ResponseLimits.bytesMax(request, pending.link(), messageBytesMax, isMember);
    // The newest page would look complete without the recent payments.
    if (request instanceof HistoryRequest && !isBroken && history.isRebuilding()) {
      refuse(pending, ErrorCode.OVERLOADED, 0);
      return;
    }
    try {
      handOver(pending, responder.find(request, bytesMax));
    } catch (HistoryUnavailableException e) {
      refuse(pending, ErrorCode.HISTORY_UNAVAILABLE, e.firstAvailable());
    } catch (HistoryBehindException e) {
      refuse(pending, ErrorCode.OVERLOADED, 0);
    } catch (IOException | RuntimeException | Error e) {
      LOG.error("cannot read the history for {}: {}", request, FailureText.describe(e));
      LOG.debug("cannot read the history", e);
      // The same code as for an account whose durability is unknown.
      refuse(pending, ErrorCode.NOT_VOTING, 0);
    }
  }

  private void refuse(PendingRequest pending, ErrorCode code, long detail) {
    Reply refusal = Reply.of(refusal(pending.request(), code, detail));
    handOver(pending, ledger -> refusal);
  }

  private static ErrorMessage refusal(Message.Request request, ErrorCode code, long detail) {
    return new ErrorMessage(request.requestId(), code, request.templateId(), detail);
  }

  /** Builds and sends the response on the pipeline's threads, waiting for a free ring slot. */
  private void handOver(PendingRequest pending, Function<Ledger, Reply> answer) {
    try {
      while (true) {
        pipelineSlots.acquire();
        var sent = ledgerThread.read(answer, made -> answer(pending, made));
        var _ =
            sent.whenComplete((_, failure) -> {
              pipelineSlots.release();
              if (failure instanceof NotLeaderException) {
                answer(pending, refusal(pending.request(), ErrorCode.NOT_VOTING, 0));
              }
            });
        if (!(sent.isCompletedExceptionally()
            && sent.exceptionNow() instanceof RejectedExecutionException)) {
          return;
        }
        TimeUnit.MILLISECONDS.sleep(RING_PAUSE_MILLIS);
      }
    } catch (InterruptedException e) {
      isClosing = true;
    }
  }

  private void answer(PendingRequest pending, Reply answer) {
    // Gateways pay out on these responses, and the change may still replace the receipt.
    boolean isWithheld = pending.request() instanceof SettlementRequest && isStopped.getAsBoolean();
    answer(
        pending,
        isWithheld || history.mayBeLost(answer.journalPosition())
            ? refusal(pending.request(), ErrorCode.NOT_VOTING, 0)
            : answer.message());
  }

  private static void answer(PendingRequest pending, Message.Response message) {
    Link link = pending.link();
    byte[] bytes = MessageCodec.encode(message);
    if (bytes.length > link.bulkBytesMax()) {
      // A single certificate exceeds the datagram size.
      bytes =
          MessageCodec.encode(
              refusal(pending.request(), ErrorCode.MESSAGE_TOO_LARGE, bytes.length));
    }
    link.send(new UnsafeBuffer(bytes), 0, bytes.length);
    link.flush();
    if (!(pending.request() instanceof ArrivalRequest)) {
      link.completed(1);
    }
  }

  /** Responds to the waiting requests and stops the thread. Call before the pipeline stops. */
  public void close(long millisLeft) throws InterruptedException, TimeoutException, IOException {
    isClosing = true;
    requests.wake();
    thread.join(millisLeft);
    if (thread.isAlive()) {
      throw new TimeoutException("the history is still being read");
    }
    epochs.close();
    history.close();
  }
}

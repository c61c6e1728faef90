package io.meshpay.core.change.member;

import io.meshpay.pipeline.Pipeline;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.transport.FrameReceiver;
import io.meshpay.protocol.transport.Link;
import io.meshpay.state.epoch.EpochState;
import java.util.List;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a {@link ChangeParticipant} access to the ledger through the request pipeline. */
public final class PipelineLedger implements ChangeLedger {
  private static final Logger LOG = LoggerFactory.getLogger(PipelineLedger.class);

  /** The number of requests in the pipeline at one time. */
  private static final int BATCH_MAX = 256;

  /** The pipeline's responses to certificates and receipts are shorter than this. */
  private static final int RESPONSE_BYTES_MAX = 64 * 1024;

  private record Contents(EpochState state, List<Order> pending) {}

  private final Pipeline pipeline;
  private final Consumer<Runnable> thread;
  private final FrameReceiver receiver;

  /**
   * @param thread runs tasks later, on the participant's thread
   */
  public PipelineLedger(Pipeline pipeline, Consumer<Runnable> thread) {
    this.pipeline = pipeline;
    this.thread = thread;
    receiver = pipeline.coordinatorReceiver();
  }

  @Override
  public void stop() {
    // The stop takes effect even if the queue is full, and an export is ordered after it.
    var _ = pipeline.stopEpoch(() -> {});
  }

  @Override
  public void export(Consumer<@Nullable Export> done) {
    var _ =
        pipeline
            .read(
                ledger -> new Contents(EpochState.export(ledger), ledger.pendingOrders()), _ -> {})
            .thenCombine(
                pipeline.treeHead(), (read, head) -> new Export(read.state, read.pending, head))
            .whenComplete((export, failure) -> {
              if (failure != null) {
                LOG.warn("Cannot export the ledger for the committee change", failure);
              }
              boolean isDurable = failure == null && !pipeline.isJournalBroken();
              thread.accept(() -> done.accept(isDurable ? export : null));
            });
  }

  @Override
  public void execute(List<Message.Request> requests, Runnable done) {
    new Execution(requests, done).submit();
  }

  /** Submits requests in batches. A batch that overloads the pipeline is repeated in halves. */
  private final class Execution implements Link {
    private final List<Message.Request> requests;
    private final Runnable done;
    private int first;
    private int batch = BATCH_MAX;
    private int inFlight;
    private volatile boolean isOverloaded;

    Execution(List<Message.Request> requests, Runnable done) {
      this.requests = requests;
      this.done = done;
    }

    void submit() {
      batch = Math.min(batch, requests.size() - first);
      if (batch == 0) {
        done.run();
        return;
      }
      inFlight = batch;
      isOverloaded = false;
      for (Message.Request request : requests.subList(first, first + batch)) {
        byte[] bytes = MessageCodec.encode(request);
        receiver.onFrame(this, Buffers.of(bytes), 0, bytes.length);
      }
    }

    private void onCompleted(int frames) {
      inFlight -= frames;
      if (frames > 0 && inFlight == 0) {
        if (isOverloaded) {
          batch /= 2; // At 0 the execution ends, and the coordinator's next round continues it.
        } else {
          first += batch;
        }
        submit();
      }
    }

    @Override
    public int messageBytesMax() {
      return RESPONSE_BYTES_MAX;
    }

    @Override
    public void send(DirectBuffer buffer, int offset, int length) {
      try {
        if (MessageCodec.decode(buffer, offset, length) instanceof ErrorMessage error
            && error.code() == ErrorCode.OVERLOADED) {
          isOverloaded = true;
        }
      } catch (MalformedMessageException e) {
        throw new IllegalStateException("the pipeline sent a malformed response", e);
      }
    }

    @Override
    public void flush() {}

    @Override
    public void completed(int frames) {
      thread.accept(() -> onCompleted(frames));
    }
  }
}

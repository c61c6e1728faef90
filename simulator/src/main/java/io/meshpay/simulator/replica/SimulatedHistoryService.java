package io.meshpay.simulator.replica;

import io.meshpay.authority.history.ExecutionPager;
import io.meshpay.pipeline.Pipeline;
import io.meshpay.pipeline.admission.MessageHandler;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.ExecutionsRequest;
import io.meshpay.protocol.message.HistoryRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.message.SettlementResponse;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.transport.Link;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.state.journal.read.SegmentsMissingException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Serves history requests in simulations by scanning the whole journal. Replaces the history index,
 * which needs its own threads.
 */
public final class SimulatedHistoryService implements MessageHandler {
  /** Holds only two executions, so that the few payments of a run span many pages. */
  private static final int PAGE_BYTES = 128;

  private final SimulatedAuthorityStorage storage;
  private final ExecutionPager lists;
  private final Pipeline pipeline;
  private final List<JournalHistory.StoredEpoch> earlierEpochs;

  /**
   * @param earlierEpochs what the machine has of the epochs before this one
   */
  public SimulatedHistoryService(
      SimulatedAuthorityStorage storage,
      Pipeline pipeline,
      List<JournalHistory.StoredEpoch> earlierEpochs) {
    this.earlierEpochs = earlierEpochs;
    this.storage = storage;
    this.pipeline = pipeline;
    lists = new ExecutionPager(storage::openReader);
  }

  @Override
  public void onMessage(Link link, DirectBuffer buffer, int offset, int length) {
    answer(link, SimulatorMessages.request(buffer, offset, length));
  }

  public void answer(Link link, Message.Request request) {
    try {
      switch (request) {
        case ExecutionsRequest asked ->
            send(link, lists.find(asked, pipeline.durablePosition(), PAGE_BYTES));
        case SyncRequest asked -> send(link, history().answer(asked));
        case HistoryRequest asked -> send(link, history().answer(asked));
        case SettlementRequest asked -> serveReceipt(link, asked);
        default -> link.completed(1); // Simulated nodes use no other request types.
      }
    } catch (IOException e) {
      if (e.getCause() instanceof SegmentsMissingException pruned) {
        refuse(link, request, ErrorCode.HISTORY_UNAVAILABLE, pruned.firstPosition());
      } else {
        refuse(link, request, ErrorCode.NOT_VOTING, 0); // The disk has failed.
      }
    }
  }

  public static void refuse(Link link, Message.Request request, ErrorCode code, long detail) {
    send(link, new ErrorMessage(request.requestId(), code, request.templateId(), detail));
  }

  private static void send(Link link, Message response) {
    byte[] bytes = SimulatorMessages.encode(response);
    link.send(new UnsafeBuffer(bytes), 0, bytes.length);
    link.flush();
    link.completed(1);
  }

  private JournalHistory history() {
    List<JournalHistory.StoredEpoch> storedEpochs = new ArrayList<>(earlierEpochs);
    storedEpochs.add(
        new JournalHistory.StoredEpoch(storage.start(), storage, pipeline.durablePosition()));
    return new JournalHistory(storedEpochs);
  }

  /** The result of a receipt lookup, with the journal position at which it was read. */
  private record Lookup(@Nullable Settlement receipt, long journalPosition) {}

  private void serveReceipt(Link link, SettlementRequest asked) {
    CompletableFuture<Lookup> read =
        pipeline.read(
            ledger ->
                new Lookup(
                    ledger.withdrawals().receipt(asked.account(), asked.sequenceNumber()),
                    ledger.journalPosition()),
            found -> {
              if (found.journalPosition() > pipeline.durablePosition() || pipeline.isStopped()) {
                refuse(link, asked, ErrorCode.NOT_VOTING, 0);
              } else if (found.receipt() == null) {
                refuse(link, asked, ErrorCode.NOT_ENDED, 0);
              } else {
                send(
                    link, new SettlementResponse(found.receipt().withRequestId(asked.requestId())));
              }
            });
    if (read.isCompletedExceptionally()) {
      refuse(link, asked, ErrorCode.OVERLOADED, 0);
    }
  }
}

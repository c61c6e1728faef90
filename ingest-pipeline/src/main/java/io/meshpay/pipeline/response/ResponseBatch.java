package io.meshpay.pipeline.response;

import io.meshpay.pipeline.metrics.PipelineCounters;
import io.meshpay.pipeline.request.ErrorResponseWriter;
import io.meshpay.pipeline.request.Slot;
import io.meshpay.protocol.crypto.Domain;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.transport.Link;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Collects the responses to a batch of applied requests, batch-signs them, and flushes the links
 * (client connections or datagram sources) on which they are sent.
 *
 * <p>Requests that were read together from one link are adjacent in the batch. The link is flushed
 * once for each such run of requests, and detecting the end of a run takes one comparison.
 */
public final class ResponseBatch {
  private final ErrorResponseWriter refusals;
  private final BatchSigner votes;
  private final BatchSigner acknowledgements;
  private final BatchSigner accountInfos;
  private final OrderBatchResponder orderBatches;
  private final PipelineCounters counters;

  /** The link of each run in the batch, and the number of requests in each run. */
  private final List<Link> links;

  private final int[] messages;

  /**
   * Creates an empty batch.
   *
   * @param signers creates the batch signer for each signing domain
   */
  public ResponseBatch(
      ErrorResponseWriter refusals,
      Function<Domain, BatchSigner> signers,
      int batchSlotsMax,
      PipelineCounters counters) {
    this.refusals = refusals;
    this.counters = counters;
    votes = signers.apply(Domain.VOTE_ROOT);
    acknowledgements = signers.apply(Domain.ACKNOWLEDGEMENT_ROOT);
    accountInfos = signers.apply(Domain.ACCOUNT_INFO_ROOT);
    orderBatches = new OrderBatchResponder(refusals, counters);
    links = new ArrayList<>(batchSlotsMax);
    messages = new int[batchSlotsMax];
  }

  /** Queues the response to a request. An order batch is answered at its first slot. */
  void add(Slot[] batch, int index) {
    Slot slot = batch[index];
    if (slot.isBatched()) {
      if (slot.batchIndex == 0) {
        countForLink(slot.link(), slot.batchHeader.weight);
        orderBatches.respond(batch, index, signerOf(slot));
      }
      return;
    }
    countForLink(slot.link(), 1);
    ErrorCode refusal = slot.refusal;
    if (refusal == null) {
      byte[] unsigned = slot.unsignedResponse;
      if (unsigned == null) {
        signerOf(slot).add(slot);
      } else {
        sendUnsigned(slot, unsigned);
      }
      return;
    }
    counters.countRefused(refusal);
    if (refusal == ErrorCode.CONFLICTING_ORDER) {
      refusals.sendConflict(slot);
    } else {
      refusals.send(slot.link(), slot.requestId, slot.kind().templateId(), refusal, slot.detail);
    }
  }

  private void sendUnsigned(Slot slot, byte[] response) {
    Link link = slot.link();
    if (response.length > link.messageBytesMax()) {
      refusals.send(
          link,
          slot.requestId,
          slot.kind().templateId(),
          ErrorCode.MESSAGE_TOO_LARGE,
          response.length);
    } else {
      link.send(new UnsafeBuffer(response), 0, response.length);
    }
  }

  private BatchSigner signerOf(Slot slot) {
    return switch (slot.kind()) {
      case TRANSFER, WITHDRAWAL, RECERTIFY, WITHDRAWAL_RECERTIFY, THAW, THAW_RECEIPT -> votes;
      case CONFIRMATION, WITHDRAWAL_CONFIRMATION, THAW_CONFIRMATION, SETTLEMENT -> acknowledgements;
      case ACCOUNT_INFO -> accountInfos;
      case CONFLICT -> throw new IllegalStateException("a conflict response is not signed");
    };
  }

  private void countForLink(Link link, int requests) {
    int last = links.size() - 1;
    if (last >= 0 && links.get(last).equals(link)) {
      messages[last] += requests;
      return;
    }
    links.add(link);
    messages[last + 1] = requests;
  }

  /** Signs and sends the queued responses. */
  void send() {
    votes.signAndSend();
    acknowledgements.signAndSend();
    accountInfos.signAndSend();
    for (int run = 0; run < links.size(); run++) {
      Link link = links.get(run);
      link.flush();
      link.completed(messages[run]);
    }
    links.clear();
  }
}

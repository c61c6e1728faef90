package io.meshpay.simulator;

import io.meshpay.authority.history.ExecutionLists;
import io.meshpay.pipeline.admission.MessageHandler;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.ExecutionsRequest;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.message.SettlementResponse;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.transport.Link;
import io.meshpay.state.journal.ChangeKind;
import io.meshpay.state.journal.JournalReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Answers what other authorities ask of an authority's history, by reading all of its journal. */
final class JournalAnswers implements MessageHandler {
  /** Room for two executions, so that the few payments of a run fill many pages. */
  private static final int PAGE_BYTES = 128;

  private final ExecutionLists.Opening opening;
  private final ExecutionLists lists;
  private final LongSupplier durablePosition;

  JournalAnswers(ExecutionLists.Opening opening, LongSupplier durablePosition) {
    this.opening = opening;
    this.durablePosition = durablePosition;
    lists = new ExecutionLists(opening);
  }

  @Override
  public void onMessage(Link link, DirectBuffer buffer, int offset, int length) {
    Message.Request request = Messages.request(buffer, offset, length);
    try {
      switch (request) {
        case ExecutionsRequest asked ->
            answer(link, lists.find(asked, durablePosition.getAsLong(), PAGE_BYTES));
        case SyncRequest asked -> answer(link, find(asked));
        case SettlementRequest asked -> answer(link, find(asked));
        default -> {} // Nobody here asks for anything else.
      }
    } catch (IOException e) {
      // The disk has failed, or the machine is about to go.
      answer(
          link,
          new ErrorMessage(request.requestId(), ErrorCode.NOT_VOTING, request.templateId(), 0));
    }
    link.completed(1);
  }

  private static void answer(Link link, Message response) {
    byte[] bytes = Messages.encode(response);
    link.send(new UnsafeBuffer(bytes), 0, bytes.length);
    link.flush();
  }

  private SyncResponse find(SyncRequest asked) throws IOException {
    List<byte[]> found = new ArrayList<>();
    long[] next = {0};
    try (JournalReader reader = opening.open()) {
      reader.forEach(
          1,
          durablePosition.getAsLong(),
          record -> {
            if (record.kind() != ChangeKind.EXECUTION) {
              return;
            }
            Order order = Order.read(record.orderKind(), record.order(), 0);
            if (order.payer().equals(asked.account())) {
              next[0] = order.sequenceNumber() + 1;
              if (order.sequenceNumber() >= asked.firstSequenceNumber() && found.isEmpty()) {
                byte[] certificate = new byte[record.certificate().capacity()];
                record.certificate().getBytes(0, certificate);
                found.add(certificate);
              }
            }
          });
    }
    List<Certificate> certificates = new ArrayList<>();
    for (byte[] certificate : found) {
      certificates.add(Messages.certificate(certificate));
    }
    return new SyncResponse(asked.requestId(), asked.account(), next[0], certificates);
  }

  private Message find(SettlementRequest asked) throws IOException {
    List<Settlement> found = new ArrayList<>();
    try (JournalReader reader = opening.open()) {
      reader.forEach(
          1,
          durablePosition.getAsLong(),
          record -> {
            if (record.kind() == ChangeKind.SETTLEMENT) {
              Settlement receipt = Settlement.readBlock(record.settlement(), 0);
              if (receipt.account().equals(asked.account())
                  && receipt.sequenceNumber() == asked.sequenceNumber()) {
                found.add(receipt);
              }
            }
          });
    }
    return found.isEmpty()
        ? new ErrorMessage(asked.requestId(), ErrorCode.NOT_ENDED, asked.templateId(), 0)
        : new SettlementResponse(found.getFirst().withRequestId(asked.requestId()));
  }
}

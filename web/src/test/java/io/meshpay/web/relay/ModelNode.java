package io.meshpay.web.relay;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.ArrivalRequest;
import io.meshpay.protocol.message.ArrivalResponse;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ConfirmationResponse;
import io.meshpay.protocol.message.ErrorMessage;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.SettlementRequest;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.value.PublicKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A node as docs/spec/ describes it, which fails the test if its limits are exceeded. */
final class ModelNode {
  private static final int LONG_POLLS_PER_ADDRESS = 256;
  private static final int REQUESTS_PER_CONNECTION = 1_024;

  private record Pending(Message.Request request, long receivedAtMillis) {}

  final List<Message.Request> received = new ArrayList<>();
  private final List<Pending> pending = new ArrayList<>();
  private final Map<PublicKey, Long> newestPayments = new HashMap<>();
  private long position;
  boolean isFrozen;

  /** The error with which the node refuses every poll that would wait. */
  @Nullable ErrorCode longPollError;

  int resets;

  void receive(Message.Request request, long nowMillis) {
    received.add(request);
    pending.add(new Pending(request, nowMillis));
    long polls = pending.stream().filter(each -> each.request instanceof ArrivalRequest).count();
    assertTrue(polls <= LONG_POLLS_PER_ADDRESS, "too many long polls");
    assertTrue(pending.size() <= REQUESTS_PER_CONNECTION, "too many requests in progress");
  }

  /** Executes a payment and returns its position. */
  long credit(PublicKey account) {
    newestPayments.put(account, ++position);
    return position;
  }

  /** Models an account in another shard, whose journal is behind that of the earlier payments. */
  void creditAt(PublicKey account, long lowerPosition) {
    newestPayments.put(account, lowerPosition);
  }

  long newestPayment(PublicKey account) {
    return newestPayments.getOrDefault(account, 0L);
  }

  void dropConnection() {
    pending.clear();
  }

  /** Answers what is ready, newest first, so that responses overtake each other. */
  void respond(long nowMillis, Consumer<Message> link) {
    for (int i = pending.size() - 1; i >= 0 && !isFrozen; i--) {
      Message response = response(pending.get(i), nowMillis);
      if (response != null) {
        pending.remove(i);
        link.accept(response);
      }
    }
  }

  private @Nullable Message response(Pending each, long nowMillis) {
    long id = each.request.requestId();
    return switch (each.request) {
      case ArrivalRequest poll -> arrival(poll, nowMillis - each.receivedAtMillis);
      case ConfirmationRequest confirmation
          when confirmation.certificate().order() instanceof TransferOrder order -> {
        credit(order.recipient());
        yield new ConfirmationResponse(
            id, order.digest(), confirmation.certificate().votes().getFirst());
      }
      // The detail identifies the request, so that a misrouted response is noticed.
      case SettlementRequest query ->
          new ErrorMessage(id, ErrorCode.NOT_ENDED, query.templateId(), query.sequenceNumber());
      default -> new ErrorMessage(id, ErrorCode.NOT_VOTING, each.request.templateId(), 0);
    };
  }

  private @Nullable Message arrival(ArrivalRequest poll, long waitedMillis) {
    if (longPollError != null && poll.waitMillis() > 0) {
      return new ErrorMessage(poll.requestId(), longPollError, poll.templateId(), 0);
    }
    long newest = newestPayment(poll.account());
    if (poll.firstPosition() > 0 && newest >= poll.firstPosition()) {
      return new ArrivalResponse(poll.requestId(), newest, newest + 1);
    }
    return waitedMillis < poll.waitMillis()
        ? null
        : new ArrivalResponse(poll.requestId(), 0, Math.max(poll.firstPosition(), position + 1));
  }
}

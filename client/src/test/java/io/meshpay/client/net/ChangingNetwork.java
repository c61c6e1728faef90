package io.meshpay.client.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.meshpay.client.flow.AnswerCheck;
import io.meshpay.client.flow.Flow;
import io.meshpay.client.flow.PaymentOutcome;
import io.meshpay.client.testing.FakeAuthority;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.layout.MalformedMessageException;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.MessageCodec;
import io.meshpay.testing.TestCommittee;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A runner on a virtual clock, with scripted nodes that a test replaces as the committee changes.
 */
final class ChangingNetwork implements FlowRunner.Outlet {
  static final long DELAY_MICROS = 1_000;

  /** A node's behaviour. It returns null to stay silent. */
  interface Node {
    Message.@Nullable Response answer(Message.Request request);
  }

  record Sent(int node, Message.Request request, boolean overStream) {}

  private record Event(long atMicros, Runnable action) {}

  /** Records what a payment reports. */
  static final class Payment implements PaymentListener {
    final List<Certificate> certified = new ArrayList<>();
    final List<PaymentOutcome> outcomes = new ArrayList<>();
    final List<Exception> failures = new ArrayList<>();
    int ended;

    @Override
    public void onCertified(Certificate certificate) {
      certified.add(certificate);
    }

    @Override
    public void onOutcome(PaymentOutcome outcome) {
      outcomes.add(outcome);
    }

    @Override
    public void onFailed(Exception cause) {
      failures.add(cause);
    }

    @Override
    public void onEnded() {
      ended++;
    }

    PaymentOutcome outcome() {
      assertEquals(List.of(), failures);
      assertEquals(1, outcomes.size(), outcomes::toString);
      return outcomes.getFirst();
    }
  }

  final FlowRunner runner;
  final List<Sent> sent = new ArrayList<>();
  final List<Committee> changes = new ArrayList<>();
  long nowMicros;
  private final Map<Integer, Node> nodes = new HashMap<>();
  private final Deque<Event> events = new ArrayDeque<>();

  ChangingNetwork(TestCommittee known) {
    runner =
        new FlowRunner(
            known.committee(),
            AnswerCheck.of(known.certificateCheck()),
            new FlowRunner.Setup(() -> nowMicros, 7),
            this);
    runner.onCommitteeChange(changes::add);
  }

  /** Returns a node that serves a committee's links, and passes other requests on. */
  static Node withLinks(TestCommittee committee, Node others) {
    return request ->
        request instanceof LinkRequest link
            ? LinkResponse.of(committee.committee().chain(), link)
            : others.answer(request);
  }

  static Node refusing(ErrorCode code, long detail) {
    return request -> FakeAuthority.error(request, code, detail);
  }

  void set(int index, Node node) {
    nodes.put(index, node);
  }

  /** Replaces all members with nodes that serve the committee's links. */
  void setMembers(TestCommittee committee, IntFunction<Node> member) {
    for (int i = 0; i < committee.size(); i++) {
      set(i, withLinks(committee, member.apply(i)));
    }
  }

  long count(Class<? extends Message.Request> type) {
    return sent.stream().filter(each -> type.isInstance(each.request())).count();
  }

  @Override
  public void send(int index, DirectBuffer buffer, int length, boolean overStream) {
    Message.Request request;
    try {
      request = (Message.Request) MessageCodec.decode(buffer, 0, length);
    } catch (MalformedMessageException e) {
      throw new AssertionError(e);
    }
    sent.add(new Sent(index, request, overStream));
    Message.Response response = nodes.getOrDefault(index, _ -> null).answer(request);
    if (response != null) {
      events.add(new Event(nowMicros + DELAY_MICROS, () -> receive(index, response)));
    }
  }

  void receive(int index, Message.Response response) {
    byte[] frame = MessageCodec.encode(response);
    runner.onFrame(index, Buffers.of(frame), 0, frame.length);
  }

  void runMillis(long millis) {
    long endMicros = nowMicros + millis * 1_000;
    while (true) {
      long eventMicros = events.isEmpty() ? Flow.NEVER : events.element().atMicros();
      long nextMicros = Math.min(eventMicros, runner.wakeAtMicros());
      if (nextMicros > endMicros) {
        nowMicros = endMicros;
        return;
      }
      nowMicros = Math.max(nowMicros, nextMicros);
      if (eventMicros <= nowMicros) {
        events.remove().action().run();
      } else {
        runner.onTime();
      }
    }
  }
}

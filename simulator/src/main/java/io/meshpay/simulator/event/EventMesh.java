package io.meshpay.simulator.event;

import io.meshpay.client.flow.HistoryQuestion;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.ExecutedPayment;
import io.meshpay.protocol.message.HistoryRequest;
import io.meshpay.protocol.message.HistoryResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.ConfirmationRequestDecoder;
import io.meshpay.protocol.sbe.ErrorDecoder;
import io.meshpay.protocol.sbe.HistoryRequestDecoder;
import io.meshpay.protocol.sbe.MessageHeaderDecoder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.sbe.SettlementDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.simulator.engine.SimulatorMessages;
import io.meshpay.simulator.replica.FaultFreeCommittee;
import io.meshpay.simulator.replica.SimulatedGenesis;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The committee of an event, and what it has executed.
 *
 * <p>The authorities run the production pipeline and are honest, but may be unreachable. Their
 * history and their anti-entropy are models: each lists what it has executed, and soon gets what
 * another has executed.
 */
final class EventMesh {
  private static final long SYNC_MICROS_MAX = TimeUnit.MILLISECONDS.toMicros(200);

  /** Pages are short, so that clients need several. */
  private static final int PAGE_PAYMENTS = 4;

  private static final class Authority {
    final List<ExecutedPayment> history = new ArrayList<>();
    final Set<Order> executed = new HashSet<>();
    boolean isReachable = true;

    /** How many of the {@link #changes} it is known to have. */
    int synced;
  }

  private record Slot(PublicKey account, long sequenceNumber) {}

  private final EventWorld world;
  private final SplittableRandom random;
  private FaultFreeCommittee pipelines;
  private final List<Authority> authorities = new ArrayList<>();

  /** The certificates and receipts that any authority has accepted. */
  private final List<byte[]> changes = new ArrayList<>();

  private final Map<Slot, Order> orders = new LinkedHashMap<>();
  private final Map<Slot, Outcome> outcomes = new HashMap<>();

  EventMesh(EventWorld world, SimulatedGenesis genesis) throws IOException {
    this.world = world;
    random = world.random("mesh");
    genesis.members().forEach(_ -> authorities.add(new Authority()));
    startFrom(0);
  }

  /** Returns the number of changes so far. */
  int position() {
    return changes.size();
  }

  /** Replaces the authorities with ones that have only the first changes, and no votes. */
  void startFrom(int position) throws IOException {
    List<byte[]> saved = changes.stream().limit(position).toList();
    pipelines =
        FaultFreeCommittee.open(
            world.genesis,
            world.signatures,
            world.seededRandom,
            world.scheduler.new Clock()::epochMicros);
    authorities.replaceAll(_ -> new Authority());
    changes.clear();
    orders.clear();
    outcomes.clear();
    saved.forEach(each -> call(0, each));
    synchronize();
  }

  Committee committee() {
    return pipelines.committee();
  }

  /** Returns the orders that any authority has executed, oldest first. */
  Collection<Order> orders() {
    return orders.values();
  }

  /** Returns null unless an authority has the withdrawal's receipt. */
  @Nullable Outcome outcome(WithdrawalOrder order) {
    return outcomes.get(new Slot(order.payer(), order.sequenceNumber()));
  }

  /** Makes some authorities unreachable, usually too many for a quorum. */
  void partition() {
    authorities.forEach(each -> each.isReachable = random.nextBoolean());
    authorities.get(random.nextInt(authorities.size())).isReachable = false;
    world.log(
        "mesh",
        "loses %d of %d authorities",
        authorities.stream().filter(each -> !each.isReachable).count(),
        authorities.size());
  }

  void heal() {
    world.log("mesh", "has all authorities");
    authorities.forEach(each -> each.isReachable = true);
    synchronize();
  }

  private void synchronize() {
    for (int i = 0; i < authorities.size(); i++) {
      Authority authority = authorities.get(i);
      while (authority.isReachable && authority.synced < changes.size()) {
        var _ = call(i, changes.get(authority.synced++));
      }
    }
  }

  /** Returns an authority's responses to a request. */
  List<byte[]> call(int index, byte[] bytes) {
    Authority authority = authorities.get(index);
    if (!authority.isReachable) {
      return List.of();
    }
    int template = template(bytes);
    if (template == HistoryRequestDecoder.TEMPLATE_ID) {
      return List.of(SimulatorMessages.encode(history(authority, (HistoryRequest) decode(bytes))));
    }
    List<byte[]> responses = pipelines.call(index, bytes);
    boolean isChange =
        template == ConfirmationRequestDecoder.TEMPLATE_ID
            || template == SettlementDecoder.TEMPLATE_ID;
    if (isChange
        && template(responses.getFirst()) != ErrorDecoder.TEMPLATE_ID
        && record(authority, decode(bytes))) {
      changes.add(bytes);
      if (authorities.size() > 1) {
        world.scheduler.after(random.nextLong(SYNC_MICROS_MAX), this::synchronize);
      } else {
        authority.synced++;
      }
    }
    return responses;
  }

  /** Returns whether no other authority has accepted this change before. */
  private boolean record(Authority authority, Message.Request change) {
    boolean isNew;
    if (change instanceof ConfirmationRequest(_, Certificate certificate)) {
      Order order = certificate.order();
      if (authority.executed.add(order)) {
        authority.history.add(new ExecutedPayment(authority.executed.size(), certificate));
      }
      isNew = orders.putIfAbsent(new Slot(order.payer(), order.sequenceNumber()), order) == null;
      if (isNew) {
        world.log("mesh", "executes %s", SimulatorMessages.describe(order));
      }
    } else {
      Settlement receipt = (Settlement) change;
      Slot slot = new Slot(receipt.account(), receipt.sequenceNumber());
      isNew = outcomes.putIfAbsent(slot, receipt.outcome()) == null;
      if (isNew) {
        world.log("mesh", "has the receipt that %s", SimulatorMessages.describe(receipt));
      }
    }
    return isNew;
  }

  private static HistoryResponse history(Authority authority, HistoryRequest request) {
    HistoryQuestion question = new HistoryQuestion(request.account(), request.roles(), 0, 0, 1);
    List<ExecutedPayment> page = new ArrayList<>();
    long next = 0;
    for (ExecutedPayment each : authority.history.reversed()) {
      if ((request.beforePosition() == 0 || each.position() < request.beforePosition())
          && question.includes(each.certificate().order())) {
        if (page.size() == Math.min(PAGE_PAYMENTS, request.certificatesMax())) {
          next = page.getLast().position();
          break;
        }
        page.add(each);
      }
    }
    return new HistoryResponse(request.requestId(), request.account(), next, page);
  }

  private static int template(byte[] bytes) {
    return new MessageHeaderDecoder().wrap(new UnsafeBuffer(bytes), 0).templateId();
  }

  static Message.Request decode(byte[] bytes) {
    return SimulatorMessages.request(new UnsafeBuffer(bytes), 0, bytes.length);
  }
}

package io.meshpay.authority.change;

import io.meshpay.core.change.InvalidChangeException;
import io.meshpay.core.change.member.ChangeHost;
import io.meshpay.core.change.member.ChangeLedger;
import io.meshpay.core.change.member.ChangeParticipant;
import io.meshpay.core.change.member.ChangePorts;
import io.meshpay.core.change.message.Answer;
import io.meshpay.core.change.message.MemberHealth;
import io.meshpay.core.change.message.MemberHealth.Sync;
import io.meshpay.core.change.message.Query;
import io.meshpay.core.change.opening.Opening;
import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.certificate.Certificate;
import io.meshpay.protocol.committee.AuthorityMember;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.Endpoint;
import io.meshpay.protocol.crypto.AccountKeys;
import io.meshpay.protocol.crypto.Signer;
import io.meshpay.protocol.message.ChangeRequest;
import io.meshpay.protocol.message.ChangeResponse;
import io.meshpay.protocol.message.ConfirmationRequest;
import io.meshpay.protocol.message.LinkRequest;
import io.meshpay.protocol.message.LinkResponse;
import io.meshpay.protocol.message.Message;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.message.SyncRequest;
import io.meshpay.protocol.message.SyncResponse;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.sbe.SettlementDecoder;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.sbe.WithdrawalOrderDecoder;
import io.meshpay.protocol.treehead.TreeHead;
import io.meshpay.state.disk.SimulatedDisk;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.LedgerVerdict;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.HeapAccountStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** An authority with a real ledger and participant, on a simulated disk. */
final class TestNode implements ChangeHost, ChangeLedger {
  final String name;
  final Endpoint endpoint;
  final SimulatedDisk disk;
  final List<Signer> keys = new ArrayList<>();
  Committee committee;
  ChangeParticipant participant;
  Ledger ledger;
  boolean isUp = true;
  boolean isLedgerStopped;
  boolean hasLostData;
  Sync sync = Sync.IN_SYNC;
  int exports;
  @Nullable Opening opening;
  @Nullable EpochState openingState;
  boolean isHistoryComplete;

  /** Replaces each exported state. */
  UnaryOperator<EpochState> exported = UnaryOperator.identity();

  /** Replaces each response; null drops it. */
  BiFunction<Message.Request, Message.Response, Message.@Nullable Response> tamper =
      (_, response) -> response;

  private final TestNetwork network;
  private final List<Certificate> executed = new ArrayList<>();
  private final LedgerVerdict verdict = new LedgerVerdict();
  private boolean isRetired;

  TestNode(TestNetwork network, AuthorityMember member, Signer key, Committee committee) {
    this.network = network;
    this.committee = committee;
    name = member.name();
    endpoint = member.endpoint();
    disk = new SimulatedDisk(network.random.split());
    keys.add(key);
    ledger = open(new HeapAccountStore(1 << 20), List.of());
    participant = createParticipant();
  }

  private Ledger open(AccountStore store, List<Order> carried) {
    return Ledger.open(store, committee, carried, AccountKeys::isAcceptable, () -> 7);
  }

  Signer key() {
    return keys.stream()
        .filter(key -> committee.indexOf(key.publicKey()) >= 0)
        .findFirst()
        .orElse(keys.getFirst());
  }

  /** Loses everything but the disk and the ledger, whose own durability is tested elsewhere. */
  void restart() {
    disk.crash();
    isLedgerStopped = false;
    participant = createParticipant();
  }

  private ChangeParticipant createParticipant() {
    ChangePorts ports =
        new ChangePorts(
            disk,
            this,
            (to, request) -> {
              ChangeParticipant sender = participant;
              network.send(
                  to,
                  request,
                  response -> {
                    if (isUp && sender.equals(participant)) {
                      sender.onResponse(to, response);
                    }
                  });
            },
            network.verifier,
            network::nowMicros);
    try {
      if (isRetired) {
        return ChangeParticipant.retired(committee, ports);
      }
      return hasKeyIn(committee)
          ? ChangeParticipant.member(committee, key(), this, ports)
          : ChangeParticipant.standby(committee, null, key().publicKey(), ports);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Message.@Nullable Response serve(Message.Request request) {
    List<Message.Response> response = new ArrayList<>();
    switch (request) {
      case ChangeRequest change -> participant.onRequest(change, response::add);
      case LinkRequest link -> response.add(LinkResponse.of(participant.chain(), link));
      case SyncRequest sync ->
          response.add(
              new SyncResponse(
                  sync.requestId(),
                  sync.account(),
                  0,
                  executed.stream()
                      .filter(each -> each.order().payer().equals(sync.account()))
                      .filter(each -> each.order().sequenceNumber() >= sync.firstSequenceNumber())
                      .limit(2)
                      .toList()));
      default -> throw new AssertionError("unexpected request " + request);
    }
    return tamper.apply(request, response.getFirst());
  }

  /** Sends a query directly, as a coordinator of the test's own making. */
  Answer ask(Query query) throws InvalidChangeException {
    List<ChangeResponse> response = new ArrayList<>();
    participant.onRequest(new ChangeRequest(1, query.toBytes()), response::add);
    return Answer.parse(response.getFirst().payload());
  }

  /** Returns whether the ledger votes for the order. */
  boolean vote(TransferOrder order) {
    ledger.vote(new TransferOrderDecoder().wrap(Buffers.of(order.toBytes()), 0), verdict);
    return verdict.isAccepted();
  }

  void execute(Certificate certificate) {
    Order order = certificate.order();
    DirectBuffer bytes = Buffers.of(order.toBytes());
    if (order instanceof TransferOrder) {
      ledger.execute(new TransferOrderDecoder().wrap(bytes, 0), verdict);
    } else {
      DirectBuffer digest = Buffers.of(order.digest().toBytes());
      ledger.withdrawals().execute(new WithdrawalOrderDecoder().wrap(bytes, 0), digest, verdict);
    }
    if (verdict.hasChanged()) {
      executed.add(certificate);
    }
  }

  void settle(Settlement receipt) {
    SettlementDecoder decoder =
        new SettlementDecoder()
            .wrap(
                Buffers.of(receipt.block()),
                0,
                SettlementDecoder.BLOCK_LENGTH,
                SettlementDecoder.SCHEMA_VERSION);
    ledger.withdrawals().settle(decoder, verdict);
  }

  @Override
  public void stop() {
    isLedgerStopped = true;
  }

  @Override
  public void execute(List<Message.Request> requests, Runnable done) {
    for (Message.Request request : requests) {
      if (request instanceof ConfirmationRequest confirmation) {
        execute(confirmation.certificate());
      } else {
        settle((Settlement) request);
      }
    }
    later(done);
  }

  @Override
  public void export(Consumer<@Nullable Export> done) {
    if (!isLedgerStopped) {
      throw new AssertionError(name + " exports a ledger that still votes");
    }
    exports++;
    TreeHead head = new TreeHead(ledger.journalPosition(), 0, committee.id());
    Export export =
        new Export(exported.apply(EpochState.export(ledger)), ledger.pendingOrders(), head);
    later(() -> done.accept(export));
  }

  private void later(Runnable task) {
    ChangeParticipant caller = participant;
    network.after(
        1000,
        () -> {
          if (caller.equals(participant)) {
            task.run();
          }
        });
  }

  @Override
  public MemberHealth health() {
    return new MemberHealth(
        !hasLostData, hasLostData, network.hearsQuorum(this), sync, 0, Long.MAX_VALUE, "");
  }

  @Override
  public boolean hasKeyIn(Committee next) {
    return keys.stream().anyMatch(key -> next.indexOf(key.publicKey()) >= 0);
  }

  @Override
  public void start(Committee next, Opening sealed, EpochState state, boolean isComplete) {
    later(
        () -> {
          committee = next;
          opening = sealed;
          openingState = state;
          isHistoryComplete = isComplete;
          AccountStore store = new HeapAccountStore(1 << 20);
          state.importInto(store, next, sealed.carried());
          ledger = open(store, sealed.carried());
          executed.clear();
          isLedgerStopped = false;
          participant = createParticipant();
        });
  }

  @Override
  public void retire(Committee next, boolean isComplete) {
    later(
        () -> {
          committee = next;
          isHistoryComplete = isComplete;
          isRetired = true;
          participant = createParticipant();
        });
  }
}

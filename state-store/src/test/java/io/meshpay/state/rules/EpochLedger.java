package io.meshpay.state.rules;

import static io.meshpay.testing.TestCommittee.USD;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.error.ErrorCode;
import io.meshpay.protocol.message.Settlement;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.order.ThawOrder;
import io.meshpay.protocol.order.TransferOrder;
import io.meshpay.protocol.order.WithdrawalOrder;
import io.meshpay.protocol.sbe.Outcome;
import io.meshpay.protocol.sbe.SettlementDecoder;
import io.meshpay.protocol.sbe.TransferOrderDecoder;
import io.meshpay.protocol.sbe.WithdrawalOrderDecoder;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.protocol.value.Signature;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.HeapAccountStore;
import io.meshpay.state.store.WriteBackAccountStore;
import io.meshpay.testing.TestCommittee;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A test ledger of a committee with epochs and two gateways. Orders have no valid signatures,
 * because the ledger does not verify them.
 */
public final class EpochLedger {
  public static final PublicKey ALICE = TestOrder.account(1);
  public static final PublicKey BOB = TestOrder.account(2);
  public static final PublicKey CAROL = TestOrder.account(3);
  public static final PublicKey GATEWAY = TestCommittee.key(50).publicKey();
  public static final PublicKey OTHER_GATEWAY = TestCommittee.key(51).publicKey();
  public static final PublicKey UNACCEPTABLE = LedgerFixture.UNACCEPTABLE;
  public static final AccountKeyCheck KEYS =
      (key, offset) -> !PublicKey.read(key, offset).equals(UNACCEPTABLE);

  private static final TestCommittee FIRST =
      TestCommittee.of(1, 1, 1, 1).withGateways(GATEWAY, OTHER_GATEWAY).withEpochs();
  public static final Committee GENESIS = FIRST.committee();

  /** The successor of {@link #GENESIS}, in which {@link #GATEWAY} is retired. */
  public static final Committee REVOKED =
      FIRST.next(GENESIS.gateways(), Set.of(0), GENESIS.tokens()).committee();

  private static final Signature UNSIGNED = Signature.of(new byte[Signature.BYTES]);

  public final AccountStore store;
  public final Ledger ledger;
  private final Committee committee;
  private final List<Order> carried;
  private final LedgerVerdict verdict = new LedgerVerdict();

  public EpochLedger(AccountStore store, Committee committee, List<Order> carried) {
    this.store = store;
    this.committee = committee;
    this.carried = carried;
    ledger =
        Ledger.open(
            store, committee, carried, KEYS, new SplittableRandom(store.entries())::nextLong);
  }

  /** Returns a genesis ledger in which Alice has 100 USD. */
  public static EpochLedger funded() {
    return funded(1000);
  }

  /** The small cache makes entries pass through both of its encodings. */
  public static EpochLedger funded(int entriesMax) {
    AccountStore store = new WriteBackAccountStore(new HeapAccountStore(entriesMax), 4);
    return new EpochLedger(store, GENESIS, List.of()).credit(ALICE, USD, 100);
  }

  public EpochLedger credit(PublicKey account, int token, long amount) {
    ledger.credit(TestOrder.buffer(account), 0, token, amount);
    return this;
  }

  /** Opens the same store again, as after a clean stop, and checks the counters. */
  public EpochLedger reopen() {
    EpochLedger reopened = new EpochLedger(store, committee, carried);
    assertEquals(state(), reopened.state());
    return reopened;
  }

  /** Starts an epoch from this ledger's state, with these orders newly carried. */
  public EpochLedger change(Committee next, Order... newlyCarried) {
    return start(export(), next, newlyCarried);
  }

  public static EpochLedger start(EpochState state, Committee next, Order... newlyCarried) {
    List<Order> all = Stream.concat(state.carried().stream(), Stream.of(newlyCarried)).toList();
    AccountStore store = new HeapAccountStore(1000);
    state.importInto(store, next, all);
    return new EpochLedger(store, next, all);
  }

  public EpochState export() {
    return EpochState.export(ledger);
  }

  public LedgerState state() {
    assertEquals(StateDigest.of(store), LedgerState.digestOf(ledger), "incremental digest");
    return LedgerState.of(ledger, store);
  }

  public long balance(PublicKey account) {
    return export().balance(account, USD).longValueExact();
  }

  public static TransferOrder pay(PublicKey sender, PublicKey recipient, long amount, long number) {
    return pay(sender, recipient, USD, amount, number);
  }

  public static TransferOrder pay(
      PublicKey sender, PublicKey recipient, int token, long amount, long number) {
    return new TransferOrder(
        new UUID(number, amount), sender, recipient, token, amount, number, 0, UNSIGNED);
  }

  public static ThawOrder thaw(TransferOrder... orders) {
    List<TransferOrder> sorted =
        Stream.of(orders)
            .sorted(Comparator.comparing(TransferOrder::toBytes, Arrays::compareUnsigned))
            .toList();
    return new ThawOrder(orders[0].sender(), orders[0].sequenceNumber() + 1, sorted, UNSIGNED);
  }

  public static WithdrawalOrder withdrawal(PublicKey sender, long amount, long number) {
    return new WithdrawalOrder(
        new UUID(number, amount), sender, USD, amount, number, 0, 1, "IBAN 1", UNSIGNED);
  }

  public static Settlement receipt(
      Order order, int gateway, Outcome outcome, long timestampMicros) {
    return new Settlement(
        0,
        1,
        gateway,
        outcome,
        order.digest(),
        order.payer(),
        order.sequenceNumber(),
        timestampMicros,
        UNSIGNED);
  }

  /** Requests a vote and returns the refusal, or null. So do the following methods. */
  public @Nullable ErrorCode vote(Order order) {
    return request(
        () -> {
          switch (order) {
            case ThawOrder thaw -> ledger.thaws().vote(thaw, verdict);
            case TransferOrder _ -> ledger.vote(transferOf(order), verdict);
            default -> ledger.withdrawals().vote(withdrawalOf(order), verdict);
          }
        });
  }

  public @Nullable ErrorCode recertify(Order order) {
    return order instanceof TransferOrder
        ? request(() -> ledger.recertify(transferOf(order), verdict))
        : request(() -> ledger.withdrawals().recertify(withdrawalOf(order), verdict));
  }

  public @Nullable ErrorCode execute(Order order) {
    return request(
        () -> {
          switch (order) {
            case ThawOrder thaw -> ledger.thaws().execute(thaw, verdict);
            case TransferOrder _ -> ledger.execute(transferOf(order), verdict);
            default ->
                ledger
                    .withdrawals()
                    .execute(
                        withdrawalOf(order), new UnsafeBuffer(order.digest().toBytes()), verdict);
          }
        });
  }

  public @Nullable ErrorCode settle(Settlement receipt) {
    SettlementDecoder decoder =
        new SettlementDecoder()
            .wrap(
                new UnsafeBuffer(receipt.block()),
                0,
                Settlement.BLOCK_BYTES,
                SettlementDecoder.SCHEMA_VERSION);
    return request(() -> ledger.withdrawals().settle(decoder, verdict));
  }

  /** Executes orders that must be accepted. */
  public EpochLedger executed(Order... orders) {
    for (Order order : orders) {
      assertNull(execute(order));
    }
    return this;
  }

  /**
   * Runs a request twice. Asserts that the state changes exactly if the verdict says so, that only
   * a contradicting receipt is refused with a change, and that the repetition changes nothing.
   */
  private @Nullable ErrorCode request(Runnable request) {
    LedgerState before = state();
    request.run();
    ErrorCode error = verdict.error();
    LedgerState after = state();
    assertEquals(verdict.hasChanged(), !before.equals(after));
    assertEquals(
        before.journalPosition() + (verdict.hasChanged() ? 1 : 0), after.journalPosition());
    assertTrue(error == null || error == ErrorCode.UNKNOWN_WITHDRAWAL || !verdict.hasChanged());
    request.run();
    assertEquals(error, verdict.error());
    assertEquals(after, state());
    return error;
  }

  private static TransferOrderDecoder transferOf(Order order) {
    return new TransferOrderDecoder().wrap(new UnsafeBuffer(order.toBytes()), 0);
  }

  private static WithdrawalOrderDecoder withdrawalOf(Order order) {
    return new WithdrawalOrderDecoder().wrap(new UnsafeBuffer(order.toBytes()), 0);
  }
}

package io.meshpay.simulator.replica;

import io.meshpay.protocol.buffer.Buffers;
import io.meshpay.protocol.committee.Committee;
import io.meshpay.protocol.committee.OpeningBalance;
import io.meshpay.protocol.order.Order;
import io.meshpay.protocol.value.PublicKey;
import io.meshpay.state.epoch.EpochState;
import io.meshpay.state.rules.AccountKeyCheck;
import io.meshpay.state.rules.Issuers;
import io.meshpay.state.rules.Ledger;
import io.meshpay.state.rules.TokenSet;
import io.meshpay.state.shard.Shard;
import io.meshpay.state.store.AccountStore;
import io.meshpay.state.store.HeapAccountStore;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * What every authority of an epoch starts from.
 *
 * @param entriesMax the capacity of the account map
 * @param carried the orders that the opening takes over from the previous epoch
 * @param state null for the genesis epoch
 * @param funding writes the epoch's first state into an empty store
 */
public record EpochStart(
    Committee committee,
    int entriesMax,
    List<Order> carried,
    @Nullable EpochState state,
    Consumer<AccountStore> funding,
    Shard shard) {
  /**
   * Skips key validation, which would dominate the run time; the simulator generates the keys
   * itself.
   */
  private static final AccountKeyCheck ANY_KEY = (buffer, offset) -> true;

  /** Returns the start of the genesis epoch. */
  public static EpochStart of(SimulatedGenesis genesis) {
    return of(genesis, Shard.WHOLE, genesis.entriesMax());
  }

  /** Returns the start of the genesis epoch for one replica of a shard. */
  public static EpochStart of(SimulatedGenesis genesis, Shard shard, int entriesMax) {
    Committee committee = genesis.committee();
    return new EpochStart(
        committee,
        entriesMax,
        List.of(),
        null,
        store -> {
          Ledger ledger =
              shard.isWhole()
                  ? new Ledger(
                      store, TokenSet.of(committee), Issuers.of(committee.issuers()), ANY_KEY)
                  : Ledger.open(store, committee, List.of(), ANY_KEY, () -> 1, shard);
          for (OpeningBalance balance : genesis.genesis().balances()) {
            ledger.credit(
                Buffers.of(balance.account().toBytes()), 0, balance.token(), balance.amount());
          }
        },
        shard);
  }

  /** Returns the start of the next epoch. */
  public EpochStart next(Committee next, EpochState state, List<Order> nextCarried) {
    return new EpochStart(
        next,
        entriesMax,
        nextCarried,
        state,
        store -> state.importInto(store, next, nextCarried, shard),
        shard);
  }

  /** Returns an account's next sequence number at the start of the epoch. */
  public long nextSequenceNumber(PublicKey account) {
    return state == null ? 0 : state.nextSequenceNumber(account);
  }

  AccountStore emptyStore() {
    return new HeapAccountStore(entriesMax);
  }

  Ledger ledger(AccountStore store, LongSupplier salt) {
    return Ledger.open(store, committee, carried, ANY_KEY, salt, shard);
  }

  /** Returns a ledger with the epoch's first state. */
  public Ledger firstLedger() {
    AccountStore store = emptyStore();
    funding.accept(store);
    return ledger(store, () -> 1);
  }
}

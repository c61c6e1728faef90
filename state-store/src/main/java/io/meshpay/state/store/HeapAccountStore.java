package io.meshpay.state.store;

import java.util.HashMap;
import java.util.Map;
import org.agrona.DirectBuffer;

/**
 * A non-persistent account store on the Java heap, for tests, simulations and trial runs. Allocates
 * only for new entries.
 */
public final class HeapAccountStore implements AccountStore {
  private final Map<AccountSlot, AccountRecord> records = new HashMap<>();
  private final AccountSlot probe = new AccountSlot();
  private final long entriesMax;

  /** Creates an empty store that grows as needed, even beyond {@code entriesMax}. */
  public HeapAccountStore(long entriesMax) {
    this.entriesMax = entriesMax;
  }

  @Override
  public boolean load(DirectBuffer account, int offset, int slot, AccountRecord into) {
    AccountRecord record = records.get(probe.set(account, offset, slot));
    if (record == null) {
      return false;
    }
    into.copy(record);
    return true;
  }

  @Override
  public void store(DirectBuffer account, int offset, int slot, AccountRecord record) {
    AccountRecord held = records.get(probe.set(account, offset, slot));
    if (held == null) {
      held = new AccountRecord();
      records.put(new AccountSlot().set(account, offset, slot), held);
    }
    held.copy(record);
  }

  @Override
  public long entries() {
    return records.size();
  }

  @Override
  public long entriesMax() {
    return entriesMax;
  }

  @Override
  public void forEach(Visitor visitor) {
    AccountRecord copy = new AccountRecord();
    records.forEach((key, record) -> {
      copy.copy(record);
      visitor.entry(key.account(), 0, key.slot(), copy);
    });
  }

  /** Visits all pending orders in one call. */
  @Override
  public int forEachPending(int part, Visitor visitor) {
    forEach((account, offset, slot, record) -> {
      if (record.hasPending()) {
        visitor.entry(account, offset, slot, record);
      }
    });
    return 0;
  }

  @Override
  public int copyAccounts(byte[] keys) {
    int copied = 0;
    for (AccountSlot entry : records.keySet()) {
      copied += entry.copyHead(keys, copied) ? 1 : 0;
    }
    return copied;
  }

  @Override
  public void close() {}
}

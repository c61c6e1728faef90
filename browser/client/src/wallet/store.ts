/** The kinds of records that a wallet keeps besides its orders. */
export type Table =
  'certificates' | 'receipts' | 'notes' | 'cancellations' | 'sweeps' | 'state' | 'links';

/**
 * Durable storage of accounts. Several wallets (browser tabs, processes) may share one store without
 * locks, because `addOrder` decides which of them owns a sequence number.
 *
 * A `scope` identifies one account of one network, or for `links` the network. Scopes and keys consist of `0-9 a-z -` and have
 * at most 140 characters. Values are opaque. A method that cannot read or write must reject: it must
 * never report a record as absent because of a failure.
 */
export interface WalletStore {
  /**
   * Inserts a signed order unless the sequence number already has one. The insert is atomic across
   * all users of the store, and is durable when the promise resolves. Orders are never replaced.
   *
   * @returns false if the sequence number was taken; the store is then unchanged
   */
  addOrder(scope: string, sequenceNumber: bigint, order: Uint8Array): Promise<boolean>;

  /** Returns the order with the highest sequence number. */
  lastOrder(scope: string): Promise<Uint8Array | undefined>;

  /** Inserts or replaces a record. It is durable when the promise resolves. */
  put(scope: string, table: Table, key: string, value: Uint8Array): Promise<void>;

  get(scope: string, table: Table, key: string): Promise<Uint8Array | undefined>;

  /** Returns all records of a table by key, in any order. */
  list(scope: string, table: Table): Promise<Map<string, Uint8Array>>;
}

/** A store that forgets everything with its process. Use it for tests and watch-only accounts. */
export class MemoryStore implements WalletStore {
  private readonly orders = new Map<string, Map<bigint, Uint8Array>>();
  private readonly tables = new Map<string, Map<string, Uint8Array>>();

  addOrder(scope: string, sequenceNumber: bigint, order: Uint8Array): Promise<boolean> {
    const orders = this.orders.get(scope) ?? new Map<bigint, Uint8Array>();
    if (orders.has(sequenceNumber)) return Promise.resolve(false);
    this.orders.set(scope, orders.set(sequenceNumber, order.slice()));
    return Promise.resolve(true);
  }

  lastOrder(scope: string): Promise<Uint8Array | undefined> {
    const orders = this.orders.get(scope);
    let last = -1n;
    for (const sequenceNumber of orders?.keys() ?? []) {
      if (sequenceNumber > last) last = sequenceNumber;
    }
    return Promise.resolve(orders?.get(last)?.slice());
  }

  put(scope: string, table: Table, key: string, value: Uint8Array): Promise<void> {
    const records = this.tables.get(`${scope}/${table}`) ?? new Map<string, Uint8Array>();
    this.tables.set(`${scope}/${table}`, records.set(key, value.slice()));
    return Promise.resolve();
  }

  get(scope: string, table: Table, key: string): Promise<Uint8Array | undefined> {
    return Promise.resolve(this.tables.get(`${scope}/${table}`)?.get(key)?.slice());
  }

  list(scope: string, table: Table): Promise<Map<string, Uint8Array>> {
    const records = [...(this.tables.get(`${scope}/${table}`) ?? [])];
    return Promise.resolve(new Map(records.map(([key, value]) => [key, value.slice()])));
  }
}

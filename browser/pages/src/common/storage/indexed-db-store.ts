import type { Table, WalletStore } from '@meshpay/client';
import { storedBytes, type Database } from './database.js';

/** IndexedDB has no bigint keys; padded to the digits of 2^64, numbers sort as strings. */
const SEQUENCE_NUMBER_DIGITS = 20;

/** All keys that start with `prefix`. Arrays sort after strings (IndexedDB, "compare two keys"). */
const under = (...prefix: string[]): IDBKeyRange => IDBKeyRange.bound(prefix, [...prefix, []]);

/** The wallet store of the pages. `add` decides which tab owns a sequence number. */
export class IndexedDbStore implements WalletStore {
  constructor(private readonly database: Database) {}

  addOrder(scope: string, sequenceNumber: bigint, order: Uint8Array): Promise<boolean> {
    const key = [scope, sequenceNumber.toString().padStart(SEQUENCE_NUMBER_DIGITS, '0')];
    // Without slice(), the structured clone would store the whole buffer behind a view.
    return this.database.add('orders', key, order.slice());
  }

  lastOrder(scope: string): Promise<Uint8Array | undefined> {
    return this.database.read('orders', (store) => {
      const cursor = store.openCursor(under(scope), 'prev');
      return () => (cursor.result ? storedBytes(cursor.result.value) : undefined);
    });
  }

  put(scope: string, table: Table, key: string, value: Uint8Array): Promise<void> {
    const copy = value.slice();
    return this.database.write('records', (store) => store.put(copy, [scope, table, key]));
  }

  async get(scope: string, table: Table, key: string): Promise<Uint8Array | undefined> {
    const value = await this.database.get('records', [scope, table, key]);
    return value === undefined ? undefined : storedBytes(value);
  }

  async list(scope: string, table: Table): Promise<Map<string, Uint8Array>> {
    const entries = await this.database.entries('records', under(scope, table));
    return new Map(
      entries.map(([key, value]) => [(key as [string, Table, string])[2], storedBytes(value)]),
    );
  }
}

import type { Database } from './database.js';

/** A page's own durable records. Keys start with the page's name, such as `till/`. */
export class KeyValues {
  constructor(private readonly database: Database) {}

  get(key: string): Promise<unknown> {
    return this.database.get('values', key);
  }

  put(key: string, value: unknown): Promise<void> {
    return this.database.write('values', (store) => store.put(value, key));
  }

  delete(key: string): Promise<void> {
    return this.database.write('values', (store) => store.delete(key));
  }

  /** The records whose keys start with `prefix`, in key order. */
  async entries(prefix: string): Promise<[string, unknown][]> {
    const range = IDBKeyRange.bound(prefix, `${prefix}\uffff`);
    return (await this.database.entries('values', range)) as [string, unknown][];
  }
}

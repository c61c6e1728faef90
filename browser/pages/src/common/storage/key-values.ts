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

  /** Inserts atomically across tabs, and leaves an existing record as it is. */
  async add(key: string, value: unknown): Promise<void> {
    await this.database.add('values', key, value);
  }

  /** Changes a record atomically across tabs, and returns it. A missing record stays missing. */
  async update<T>(key: string, change: (value: T) => T): Promise<T | undefined> {
    let value: T | undefined;
    await this.database.write('values', (store) => {
      const request = store.get(key);
      request.onsuccess = () => {
        if (request.result === undefined) return;
        value = change(request.result as T);
        store.put(value, key);
      };
    });
    return value;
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

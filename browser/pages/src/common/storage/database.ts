export type StoreName = 'keys' | 'orders' | 'records' | 'values';

const STORES: readonly StoreName[] = ['keys', 'orders', 'records', 'values'];
const VERSION = 1;
const OPEN_TIMEOUT_MILLIS = 10_000;

/**
 * An IndexedDB database that reopens its connection, which iOS drops in the background
 * (dexie/Dexie.js#2008). Every operation is one transaction and resolves on `complete`. A failure
 * always rejects; it never looks like a missing record.
 */
export class Database {
  private connection?: Promise<IDBDatabase>;

  private hasOpened = false;

  /** `onLost` is called if a database that was open cannot be opened again. */
  constructor(
    private readonly name: string,
    private readonly onLost?: () => void,
  ) {}

  /** Runs the requests that `query` makes, and returns what its result function reads from them. */
  async read<T>(name: StoreName, query: (store: IDBObjectStore) => () => T): Promise<T> {
    try {
      return await this.run(name, 'readonly', query);
    } catch {
      return this.run(name, 'readonly', query);
    }
  }

  get(name: StoreName, key: IDBValidKey): Promise<unknown> {
    return this.read(name, (store) => {
      const request = store.get(key);
      return (): unknown => request.result;
    });
  }

  entries(name: StoreName, range: IDBKeyRange): Promise<[IDBValidKey, unknown][]> {
    return this.read(name, (store) => {
      const keys = store.getAllKeys(range);
      const values = store.getAll(range);
      return () => keys.result.map((key, i): [IDBValidKey, unknown] => [key, values.result[i]]);
    });
  }

  /** Is not retried once it has begun: after a lost connection, it may have been committed. */
  write(name: StoreName, change: (store: IDBObjectStore) => void): Promise<void> {
    return this.run(name, 'readwrite', (store) => {
      change(store);
      return () => undefined;
    });
  }

  /** Inserts atomically across tabs. Returns false, and changes nothing, if the key exists. */
  async add(name: StoreName, key: IDBValidKey, value: unknown): Promise<boolean> {
    try {
      await this.write(name, (store) => store.add(value, key));
      return true;
    } catch (error) {
      if (isKeyTaken(error)) return false;
      throw error;
    }
  }

  /** Lets running transactions finish. The next operation opens a new connection. */
  disconnect(): void {
    this.connection?.then(
      (connection) => connection.close(),
      () => undefined,
    );
    this.connection = undefined;
  }

  private async run<T>(
    name: StoreName,
    mode: IDBTransactionMode,
    work: (store: IDBObjectStore) => () => T,
  ): Promise<T> {
    const attempt = async (): Promise<{ outcome: Promise<T> }> => {
      const connection = await (this.connection ??= this.open());
      // The default durability, "relaxed", completes before the data is on disk (MDN, IDBDatabase.transaction).
      const transaction = connection.transaction(name, mode, { durability: 'strict' });
      const outcome = new Promise<() => T>((resolve, reject) => {
        const result = work(transaction.objectStore(name));
        transaction.oncomplete = () => resolve(result);
        transaction.onabort = () => reject(transaction.error ?? new Error('transaction aborted'));
      });
      return { outcome: outcome.then((result) => result()) };
    };
    try {
      // A dropped connection refuses to begin a transaction, so even a write can start again.
      const { outcome } = await attempt().catch(() => {
        this.disconnect();
        return attempt();
      });
      return await outcome;
    } catch (error) {
      if (!isKeyTaken(error)) this.disconnect();
      throw error;
    }
  }

  private open(): Promise<IDBDatabase> {
    return new Promise((resolve, reject) => {
      const request = indexedDB.open(this.name, VERSION);
      const timer = setTimeout(() => {
        request.onsuccess = () => request.result.close();
        reject(new Error('the browser did not open its storage in time'));
      }, OPEN_TIMEOUT_MILLIS);
      request.onupgradeneeded = () =>
        STORES.forEach((name) => request.result.createObjectStore(name));
      request.onerror = () => {
        clearTimeout(timer);
        if (this.hasOpened && request.error?.name === 'UnknownError') this.onLost?.();
        reject(request.error ?? new Error('the browser refused to open its storage'));
      };
      request.onsuccess = () => {
        clearTimeout(timer);
        this.hasOpened = true;
        // An open connection would block a newer page's upgrade.
        request.result.onversionchange = () => request.result.close();
        resolve(request.result);
      };
    });
  }
}

function isKeyTaken(error: unknown): boolean {
  return error instanceof DOMException && error.name === 'ConstraintError';
}

/** Returns a stored byte string, or throws if the record holds anything else. */
export function storedBytes(value: unknown): Uint8Array {
  if (value instanceof Uint8Array) return value;
  throw new Error('a record in the browser’s storage is damaged');
}

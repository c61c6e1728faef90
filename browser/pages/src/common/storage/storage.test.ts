import 'fake-indexeddb/auto';
import { randomUUID } from 'node:crypto';
import { SigningKey } from '@meshpay/client';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { describeStoreContract } from '../../../../client/test/store-contract.js';
import { Database } from './database.js';
import { IndexedDbStore } from './indexed-db-store.js';
import { KeyStore } from './key-store.js';
import { KeyValues } from './key-values.js';

afterEach(() => void vi.restoreAllMocks());

describeStoreContract('IndexedDbStore', () => {
  const name = randomUUID();
  return Promise.resolve(() => new IndexedDbStore(new Database(name)));
});

describe('IndexedDbStore', () => {
  const order = Uint8Array.of(1, 2, 3);

  it('writes with strict durability, and reconnects after the browser drops the connection', async () => {
    const transaction = vi.spyOn(IDBDatabase.prototype, 'transaction');
    const store = new IndexedDbStore(new Database(randomUUID()));
    await store.addOrder('a', 0n, order);
    expect(transaction).toHaveBeenCalledWith('orders', 'readwrite', { durability: 'strict' });

    (transaction.mock.contexts[0] as IDBDatabase).close();
    expect(await store.addOrder('a', 1n, Uint8Array.of(4))).toBe(true);
    expect(await store.lastOrder('a')).toEqual(Uint8Array.of(4));
  });

  it('rejects an insert that succeeds in a transaction that then aborts', async () => {
    const store = new IndexedDbStore(new Database(randomUUID()));
    const add = vi.spyOn(IDBObjectStore.prototype, 'add');
    add.mockImplementationOnce(function (this: IDBObjectStore, value: unknown, key) {
      const request = this.put(value, key);
      request.onsuccess = () => this.transaction.abort();
      return request;
    });
    await expect(store.addOrder('a', 0n, order)).rejects.toThrow();
    expect(add).toHaveBeenCalledOnce();
    expect(await store.lastOrder('a')).toBeUndefined();
  });
});

describe('KeyStore', () => {
  it('gives all tabs the same draft, which is not yet the wallet', async () => {
    const name = randomUUID();
    const tabs = [0, 1, 2].map(() => new KeyStore(new Database(name), 'wallet'));
    const drafts = await Promise.all(tabs.map((tab) => tab.createDraft()));
    expect(new Set(drafts.map(({ seed }) => seed.join())).size).toBe(1);
    expect(await tabs[0]?.load()).toBeUndefined();
  });

  it('keeps exactly one of two keys adopted at once, apart from the till’s', async () => {
    const name = randomUUID();
    const open = (): KeyStore => new KeyStore(new Database(name), 'wallet');
    const keys = [SigningKey.generate(), SigningKey.generate()];
    const adopted = await Promise.all(keys.map((key) => open().adopt(key)));
    expect(adopted.filter(Boolean)).toHaveLength(1);
    expect((await open().load())?.seed).toEqual(keys[adopted.indexOf(true)]?.seed);
    expect(await new KeyStore(new Database(name), 'till').load()).toBeUndefined();
  });

  it('reports a failed read as a failure, not as a missing key', async () => {
    const keys = new KeyStore(new Database(randomUUID()), 'wallet');
    const key = SigningKey.generate();
    await keys.adopt(key);
    const get = vi.spyOn(IDBObjectStore.prototype, 'get').mockImplementation(() => {
      throw new DOMException('connection lost', 'UnknownError');
    });
    await expect(keys.load()).rejects.toThrow('connection lost');
    get.mockRestore();
    expect((await keys.load())?.seed).toEqual(key.seed);
  });

  it('neither ignores nor replaces a damaged key', async () => {
    const database = new Database(randomUUID());
    await database.add('keys', 'wallet', 'damaged');
    const keys = new KeyStore(database, 'wallet');
    await expect(keys.load()).rejects.toThrow('damaged');
    await expect(keys.adopt(SigningKey.generate())).rejects.toThrow('damaged');
    expect(await database.get('keys', 'wallet')).toBe('damaged');
  });
});

it('reports a lost database only if it was open before, so that a page cannot reload forever', async () => {
  const [onLost, name] = [vi.fn(), randomUUID()];
  const [used, unused] = [new Database(name, onLost), new Database(name, onLost)];
  await used.add('values', 'key', 1);
  used.disconnect();
  const open = vi.spyOn(indexedDB, 'open').mockImplementation(() => {
    const request = { error: new DOMException('lost', 'UnknownError'), onerror: () => undefined };
    setTimeout(() => request.onerror());
    return request as unknown as IDBOpenDBRequest;
  });
  await expect(unused.get('values', 'key')).rejects.toThrow('lost');
  expect(onLost).not.toHaveBeenCalled();
  await expect(used.get('values', 'key')).rejects.toThrow('lost');
  expect(onLost).toHaveBeenCalled();
  open.mockRestore();
});

it('lists a page’s values by prefix', async () => {
  const values = new KeyValues(new Database(randomUUID()));
  for (const key of ['till/b', 'till/a', 'till/c', 'wallet/a']) await values.put(key, 1n);
  await values.delete('till/c');
  expect(await values.entries('till/')).toEqual([
    ['till/a', 1n],
    ['till/b', 1n],
  ]);
});

it('loses no update between two tabs, and brings back no deleted value', async () => {
  const name = randomUUID();
  const [first, second] = [new KeyValues(new Database(name)), new KeyValues(new Database(name))];
  const increment = (tab: KeyValues) => tab.update<number>('count', (count) => count + 1);
  await first.put('count', 0);
  await Promise.all([first, second, first, second].map(increment));
  expect(await increment(first)).toBe(5);

  await second.delete('count');
  expect(await increment(first)).toBeUndefined();
  expect(await first.entries('')).toEqual([]);
});

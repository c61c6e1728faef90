import { describe, expect, it } from 'vitest';
import type { WalletStore } from '../src/wallet/store.js';

/** Opens another handle to one database, as another tab or process would. */
export type OpenStore = () => WalletStore | Promise<WalletStore>;

const SCOPE = `${'a'.repeat(64)}-${'b'.repeat(64)}`;
const bytes = (...values: number[]): Uint8Array => Uint8Array.from(values);

/** Declares the tests that every `WalletStore` must pass. `create` makes an empty database. */
export function describeStoreContract(
  name: string,
  create: () => OpenStore | Promise<OpenStore>,
): void {
  describe(`${name} as a WalletStore`, () => {
    it('starts empty', async () => {
      const store = await (await create())();
      expect(await store.lastOrder(SCOPE)).toBeUndefined();
      expect(await store.get(SCOPE, 'notes', 'key')).toBeUndefined();
      expect((await store.list(SCOPE, 'certificates')).size).toBe(0);
    });

    it('never replaces an order', async () => {
      const open = await create();
      expect(await (await open()).addOrder(SCOPE, 0n, bytes(1))).toBe(true);
      const other = await open();
      expect(await other.addOrder(SCOPE, 0n, bytes(2))).toBe(false);
      expect(await other.addOrder(SCOPE, 0n, bytes(1))).toBe(false);
      expect(await other.lastOrder(SCOPE)).toEqual(bytes(1));
    });

    it('gives a contested sequence number to exactly one handle', async () => {
      const open = await create();
      const stores = [await open(), await open(), await open()];
      for (let number = 0n; number < 10n; number++) {
        const won = await Promise.all(stores.map((s, i) => s.addOrder(SCOPE, number, bytes(i))));
        expect(won.filter(Boolean)).toHaveLength(1);
        for (const store of stores) {
          expect(await store.lastOrder(SCOPE)).toEqual(bytes(won.indexOf(true)));
        }
      }
    });

    it('compares sequence numbers numerically, up to 64 bits', async () => {
      const store = await (await create())();
      await store.addOrder(SCOPE, 10n, bytes(10));
      await store.addOrder(SCOPE, 9n, bytes(9));
      expect(await store.lastOrder(SCOPE)).toEqual(bytes(10));
      expect(await store.addOrder(SCOPE, 2n ** 63n - 1n, bytes(1))).toBe(true);
      expect(await store.addOrder(SCOPE, 2n ** 63n - 2n, bytes(2))).toBe(true);
      expect(await store.lastOrder(SCOPE)).toEqual(bytes(1));
    });

    it('separates scopes and tables, even if one name is a prefix of another', async () => {
      const store = await (await create())();
      await store.addOrder('a-1', 5n, bytes(1));
      await store.put('a-1', 'notes', 'key', bytes(1));
      await store.put('a', 'receipts', 'key', bytes(2));
      expect(await store.lastOrder('a')).toBeUndefined();
      expect(await store.lastOrder('b')).toBeUndefined();
      expect(await store.addOrder('a', 5n, bytes(2))).toBe(true);
      expect(await store.get('a', 'notes', 'key')).toBeUndefined();
      expect(await store.list('a', 'receipts')).toEqual(new Map([['key', bytes(2)]]));
      expect((await store.list('a', 'notes')).size).toBe(0);
    });

    it('replaces records, keeps empty values, and shows both to other handles', async () => {
      const open = await create();
      const [writer, reader] = [await open(), await open()];
      await writer.put(SCOPE, 'notes', 'a', bytes(1));
      await writer.put(SCOPE, 'notes', 'a', bytes(2));
      await writer.put(SCOPE, 'notes', 'b', bytes());
      expect(await reader.get(SCOPE, 'notes', 'b')).toEqual(bytes());
      expect(Object.fromEntries(await reader.list(SCOPE, 'notes'))).toEqual({
        a: bytes(2),
        b: bytes(),
      });
    });

    it('stores a copy of exactly the bytes of a view', async () => {
      const store = await (await create())();
      const buffer = bytes(1, 2, 3);
      await store.addOrder(SCOPE, 0n, buffer.subarray(1, 2));
      buffer.fill(0);
      expect(await store.lastOrder(SCOPE)).toEqual(bytes(2));
    });
  });
}

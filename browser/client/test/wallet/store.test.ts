import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { FileStore } from '../../src/node/index.js';
import { MemoryStore } from '../../src/wallet/store.js';
import { describeStoreContract } from '../store-contract.js';

const root = mkdtempSync(join(tmpdir(), 'meshpay-store-'));
const newDirectory = (): string => mkdtempSync(join(root, 'store-'));
afterAll(() => rmSync(root, { recursive: true }));

describeStoreContract('MemoryStore', () => {
  const store = new MemoryStore();
  return () => store;
});

describeStoreContract('FileStore', () => {
  const directory = join(newDirectory(), 'not', 'yet', 'created');
  return () => new FileStore(directory);
});

it('FileStore ignores the temporary file of a crashed writer', async () => {
  const directory = newDirectory();
  const store = new FileStore(directory);
  await store.addOrder('a', 0n, Uint8Array.of(1));
  writeFileSync(join(directory, 'a', 'orders', 'ffff.tmp'), 'partial');
  expect(await store.lastOrder('a')).toEqual(Uint8Array.of(1));
});

it('FileStore reports an unreadable directory instead of an empty store', async () => {
  const file = join(newDirectory(), 'file');
  writeFileSync(file, '');
  const store = new FileStore(file);
  await expect(store.lastOrder('a')).rejects.toThrow('ENOTDIR');
  await expect(store.get('a', 'notes', 'key')).rejects.toThrow('ENOTDIR');
  await expect(store.addOrder('a', 0n, Uint8Array.of(1))).rejects.toThrow();
});

it('FileStore refuses a key that is not a plain name', async () => {
  const store = new FileStore(newDirectory());
  await expect(store.put('a', 'notes', '../key', Uint8Array.of(1))).rejects.toThrow('invalid');
  expect((await store.list('a', 'notes')).size).toBe(0);
});

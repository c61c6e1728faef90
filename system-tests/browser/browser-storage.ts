// Copies everything that the pages keep in a browser to and from JSON.
import { readFileSync } from 'node:fs';
import type { Page } from '@playwright/test';
import { SigningKey } from '../../browser/client/src/index.js';
import type { Site } from './site.js';

/** A file of the site's origin that runs no page code. */
const INERT_PATH = '/site.json';

interface Dump {
  version: number;
  stores: Record<string, [IDBValidKey, unknown][]>;
  localStorage: Record<string, string>;
}

/** Returns the origin's IndexedDB database and localStorage as JSON. */
export async function dumpStorage(page: Page): Promise<string> {
  await page.goto(INERT_PATH);
  return page.evaluate(async () => {
    const resultOf = <T>(request: IDBRequest<T>): Promise<T> =>
      new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
    const database = await resultOf(indexedDB.open('meshpay'));
    const dump: Dump = { version: database.version, stores: {}, localStorage: { ...localStorage } };
    for (const name of database.objectStoreNames) {
      const store = database.transaction(name).objectStore(name);
      const [keys, values] = await Promise.all([
        resultOf(store.getAllKeys()),
        resultOf<unknown[]>(store.getAll()),
      ]);
      dump.stores[name] = keys.map((key, i) => [key, values[i]]);
    }
    const encode = (_: string, value: unknown): unknown => {
      if (typeof value === 'bigint') return { $bigint: String(value) };
      return value instanceof Uint8Array ? { $bytes: btoa(String.fromCharCode(...value)) } : value;
    };
    return JSON.stringify(dump, encode, 1) + '\n';
  });
}

/** Fills the empty storage of the page's origin from the result of {@link dumpStorage}. */
export async function loadStorage(page: Page, json: string): Promise<void> {
  await page.goto(INERT_PATH);
  await page.evaluate(async (text) => {
    const dump = JSON.parse(text, (_, value: { $bigint?: string; $bytes?: string } | null) => {
      if (value?.$bigint !== undefined) return BigInt(value.$bigint);
      if (value?.$bytes === undefined) return value;
      return Uint8Array.from(atob(value.$bytes), (character) => character.charCodeAt(0));
    }) as Dump;
    Object.assign(localStorage, dump.localStorage);
    const request = indexedDB.open('meshpay', dump.version);
    request.onupgradeneeded = () => {
      for (const [name, entries] of Object.entries(dump.stores)) {
        const store = request.result.createObjectStore(name);
        entries.forEach(([key, value]) => store.add(value, key));
      }
    };
    await new Promise((resolve) => (request.onsuccess = resolve));
    request.result.close();
  }, json);
}

/** The released site's two vouchers of 10 EUR serve as the keys of a visitor and a stall. */
export function recordedKeys(site: Site): { visitor: SigningKey; stall: SigningKey } {
  const json = readFileSync(site.file('vouchers/vouchers.json'), 'utf8');
  const { vouchers } = JSON.parse(json) as { vouchers: [{ seed: string }, { seed: string }] };
  const key = ({ seed }: { seed: string }): SigningKey =>
    SigningKey.fromSeed(new Uint8Array(Buffer.from(seed, 'base64url')));
  return { visitor: key(vouchers[0]), stall: key(vouchers[1]) };
}

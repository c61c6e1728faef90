// Prepares this browser's storage, so that the real pages open ready to use.
import { formatAddress, toHex } from '@meshpay/client';
import { cachedSite, refreshSite, type Site } from '../common/site.js';
import { database } from '../common/storage/index.js';
import { KeyStore } from '../common/storage/key-store.js';
import { DeskApi } from '../desk/api.js';
import { storedLogin } from '../till/session.js';
import { readSettings, type Settings } from './api.js';

const TOP_UP_KEY_BYTES = 16;
const TOP_UP_WAIT_MILLIS = 3000;

const sleep = (millis: number): Promise<void> =>
  new Promise((resolve) => setTimeout(resolve, millis));

export type Setup =
  | { readonly kind: 'ready'; readonly site: Site; readonly settings: Settings }
  | { readonly kind: 'unreachable' | 'realSite' | 'storageFailed' };

export async function setUp(): Promise<Setup> {
  const settings = await readSettings();
  if (!settings) return { kind: 'unreachable' };
  const previous = cachedSite();
  let result = await refreshSite(previous);
  if (result.kind === 'committeeChanged') {
    // An earlier demo had this port. A real site's keys must never be deleted.
    if (!result.previous.demo) return { kind: 'realSite' };
    await clearStorage();
    result.accept();
    result = { kind: 'ready', site: result.site };
  }
  if (result.kind !== 'ready') return { kind: 'unreachable' };

  // Each browser has its own key, because two copies of one wallet can freeze its account.
  const keys = new KeyStore(database, 'wallet');
  const key = (await keys.load()) ?? (await keys.createDraft());
  await keys.adopt(key);
  // Usually the money is there when the wallet opens. A slow site must not hide the page.
  await Promise.race([topUp(settings, key.publicKey), sleep(TOP_UP_WAIT_MILLIS)]);
  // Otherwise the till would ask before it changes from the stall of the last visit.
  await storedLogin.remove();
  return { kind: 'ready', site: result.site, settings };
}

/** Funds the wallet at the cash desk. A retry or a reload repeats the key, and so adds no money. */
async function topUp(settings: Settings, account: Uint8Array): Promise<void> {
  const desk = new DeskApi(settings.cashier);
  const operation = {
    kind: 'TOP_UP',
    key: toHex(account.slice(0, TOP_UP_KEY_BYTES)),
    address: formatAddress(account),
    units: BigInt(settings.topUpUnits),
    sequenceNumber: 0n,
  } as const;
  while ((await desk.perform(operation)).kind === 'unknown') await sleep(TOP_UP_WAIT_MILLIS);
}

function clearStorage(): Promise<void> {
  localStorage.clear();
  sessionStorage.clear();
  return new Promise((resolve, reject) => {
    const request = indexedDB.deleteDatabase('meshpay');
    request.onsuccess = () => resolve();
    request.onerror = () => reject(request.error ?? new Error('the storage was not deleted'));
  });
}

import type { Account } from '@meshpay/client';
import { afterEach, expect, it, vi } from 'vitest';
import { EMPTY_BASKET, addReturn } from './basket.js';
import { DRAFT_AGE_MAX_MILLIS, type Draft, DraftStore } from './draft-store.js';

const stored = vi.hoisted(() => new Map<string, unknown>());
vi.mock('../common/index.js', () => ({
  keyValues: {
    put: (key: string, value: unknown) => Promise.resolve(void stored.set(key, value)),
    get: (key: string) => Promise.resolve(stored.get(key)),
    delete: (key: string) => Promise.resolve(void stored.delete(key)),
  },
}));
afterEach(() => {
  stored.clear();
  vi.restoreAllMocks();
});

const cups: Draft = { basket: addReturn(EMPTY_BASKET, 200n, 3), tab: 'category wine' };

async function open(address = 'bar'): Promise<DraftStore> {
  const account = { address, committee: { genesis: { id: new Uint8Array(32) } } } as Account;
  const drafts = new DraftStore(account, () => undefined);
  await drafts.load();
  return drafts;
}

it('survives a reload, but only at its stall and for a while', async () => {
  (await open()).edit(() => cups);
  expect((await open()).draft).toEqual(cups);
  expect((await open('grill')).draft.basket).toBe(EMPTY_BASKET);

  vi.spyOn(Date, 'now').mockReturnValue(Date.now() + DRAFT_AGE_MAX_MILLIS + 1);
  expect((await open()).draft.basket).toBe(EMPTY_BASKET);
});

it('is not offered again by a reload while it may be being paid out', async () => {
  const drafts = await open();
  drafts.edit(() => cups);
  await drafts.submit(async () => {
    drafts.edit((old) => ({ ...old }));
    expect((await open()).draft.basket).toBe(EMPTY_BASKET);
  });
  // That task was refused, and has left the basket.
  expect((await open()).draft).toEqual(cups);

  await drafts.submit(() => Promise.resolve(drafts.clear()));
  expect((await open()).draft).toEqual({ basket: EMPTY_BASKET, tab: cups.tab });
});

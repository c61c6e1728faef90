import type { Committee } from '@meshpay/client';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { fileOf } from '../../../client/test/links.js';
import { World } from '../../../client/test/wallet/world.js';
import { cachedSite, refreshSite, type SiteResult } from './site.js';

beforeEach(() => {
  const items = new Map<string, string>();
  vi.stubGlobal('localStorage', { getItem: items.get.bind(items), setItem: items.set.bind(items) });
});
afterEach(() => vi.unstubAllGlobals());

/** Opens the page at a web node that serves this committee. */
function visit(committee: Committee): Promise<SiteResult> {
  const site = JSON.stringify({ name: 'Fair', committee: fileOf(committee) });
  vi.stubGlobal('fetch', (path: string) =>
    Promise.resolve(new Response(path === '/site.json' ? site : '{"stalls":[]}')),
  );
  return refreshSite(cachedSite());
}

it('pins each later epoch without asking, and never goes back', async () => {
  const world = new World();
  await visit(world.genesis);
  world.change();
  for (const committee of [world.committee, world.genesis]) {
    expect(await visit(committee)).toMatchObject({
      kind: 'ready',
      site: { committee: { epoch: 2n } },
    });
    expect(cachedSite()?.committee.id).toEqual(world.committee.id);
  }
});

it('refuses a fork, asks about another network, and stores neither', async () => {
  const world = new World();
  const fork = world.seal({ size: 5 }).committee;
  world.change();
  await visit(world.committee);
  expect(await visit(fork)).toEqual({ kind: 'forked' });
  expect((await visit(new World(1, { unfreeze: true }).genesis)).kind).toBe('committeeChanged');
  expect(cachedSite()?.committee.id).toEqual(world.committee.id);
});

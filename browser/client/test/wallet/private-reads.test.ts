import { expect, test } from 'vitest';
import * as p from '../../src/index.js';
import { keyOf } from '../links.js';
import { makePrivate } from './private-relay.js';
import { USD, World } from './world.js';

const payee = keyOf(99);
const transfer = { to: payee.publicKey, token: USD, amount: 10n };
const countOf = (world: World, type: p.MessageType): number =>
  world.requests.filter((request) => request.type === type).length;

test('a wallet sends no proof to a web node with public reads', async () => {
  const world = new World();
  await world.run(world.device(world.fundedKey()).wallet.pay(transfer));
  expect(countOf(world, 'challengeRequest')).toBe(0);
});

test('a wallet proves its account once per connection, in any epoch', async () => {
  const world = new World();
  const restart = makePrivate(world);
  const { wallet } = world.device(world.fundedKey());
  for (const proofs of [1, 2]) {
    expect(await world.run(wallet.pay(transfer))).toMatchObject({ confirmed: true });
    expect(await world.run(wallet.syncHistory())).toMatchObject({ proven: true });
    expect(countOf(world, 'proofRequest')).toBe(proofs);
    world.change();
    restart();
  }
});

test('a restart between the challenge and the proof only delays a payment', async () => {
  const world = new World();
  const restart = makePrivate(world, ({ type }) => {
    const isFirstProof = type === 'proofRequest' && countOf(world, type) === 1;
    if (isFirstProof) restart();
    return isFirstProof;
  });
  const { wallet } = world.device(world.fundedKey());
  expect(await world.run(wallet.pay(transfer))).toMatchObject({ confirmed: true });
});

test('a watch-only account needs the read key from a link', async () => {
  const world = new World();
  makePrivate(world);
  const key = world.fundedKey(100n);
  const { wallet, relay } = world.device(key);
  const state = (readKey?: p.ReadKey): Promise<p.AccountState> =>
    world.run(
      new p.Account(world.genesis, relay, new p.MemoryStore(), key.publicKey, { readKey }).state(),
    );
  expect(await state()).toEqual({ status: 'unknown' });

  const text = p.formatLink('', { kind: 'watch', address: key.publicKey, readKey: wallet.readKey });
  const link = p.parseLink(text, world.genesis);
  expect(await state(link.kind === 'watch' ? link.readKey : undefined)).toMatchObject({
    balances: [{ balance: 100n }, {}],
  });
  expect(p.toHex(wallet.readKey!.toBytes())).not.toContain(p.toHex(key.seed));
  const swapped = text.replace(wallet.address, p.formatAddress(payee.publicKey));
  expect(() => p.parseLink(swapped, world.genesis)).toThrow(/for another account/);
});

test('an interrupted sweep resumes without the voucher', async () => {
  const world = new World();
  let isCut = true;
  // The claim of one unit passes, and the sweep itself is lost.
  const restart = makePrivate(
    world,
    (request) => isCut && request.type === 'transferRequest' && request.order.amount === 20n,
  );
  const store = new p.MemoryStore();
  const first = world.device(payee, store);
  expect((await world.run(first.wallet.sweep(world.fundedKey(20n)))).status).toBe('pending');
  first.kill();
  isCut = false;
  restart();
  expect(await world.run(world.device(payee, store).wallet.resume())).toMatchObject([
    { status: 'paid', confirmed: true, payment: { amount: 20n } },
  ]);
});

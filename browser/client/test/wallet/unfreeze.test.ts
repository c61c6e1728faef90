import { expect, test } from 'vitest';
import * as p from '../../src/index.js';
import { keyOf } from '../links.js';
import { USD, World } from './world.js';

const [baker, grocer] = [keyOf(98), keyOf(99)];

/** Returns a key with 100 units, whose orders of 10 and `amount` units have two votes each. */
function frozenKey(world: World, amount = 20n): p.SigningKey {
  const key = world.fundedKey();
  const orders = [
    world.order(key, baker.publicKey, 10n, 0n),
    world.order(key, grocer.publicKey, amount, 0n),
  ];
  world.authorities.forEach((authority, node) => authority.vote(orders[node >> 1]!));
  return key;
}

async function planOf(world: World, wallet: p.Wallet): Promise<p.UnfreezePlan> {
  const plan = await world.run(wallet.planUnfreeze());
  if (plan.status !== 'planned') throw new Error(plan.message);
  return plan;
}

function balances(world: World, key: p.SigningKey): bigint[] {
  return [key, baker, grocer].map(
    ({ publicKey }) => world.authorities[0]!.account(publicKey).balances.get(USD.id) ?? 0n,
  );
}

async function provenHistory(world: World, key: p.SigningKey): Promise<bigint[]> {
  const { wallet } = world.device(key);
  expect(await world.run(wallet.syncHistory())).toMatchObject({ proven: true });
  return (await wallet.history()).map(({ amount }) => amount).sort((a, b) => Number(a - b));
}

const thawRequests = (world: World): p.Message[] =>
  world.requests.filter(({ type }) => type === 'thawRequest');

test('unfreezing pays every order once, and every history adds up', async () => {
  const world = new World(1, { unfreeze: true });
  const key = frozenKey(world);
  const { wallet } = world.device(key);
  expect(await world.run(wallet.state())).toMatchObject({ frozen: true });
  const plan = await planOf(world, wallet);
  expect(plan.totals).toEqual([{ token: USD, total: 30n, shortfall: 0n }]);
  expect(thawRequests(world)).toEqual([]);

  expect((await world.run(wallet.unfreeze(plan))).status).toBe('unfrozen');
  expect(await world.run(wallet.unfreeze(plan))).toMatchObject({ code: 'notFrozen' });
  const { id, amount } = plan.listed.find((order) => order.amount === 10n)!;
  const again = world.device(key).wallet.pay({ to: baker.publicKey, token: USD, amount, id });
  expect(await world.run(again)).toMatchObject({ status: 'paid', repeated: true });
  await world.run(wallet.pay({ to: baker.publicKey, token: USD, amount: 1n }));
  expect(balances(world, key)).toEqual([69n, 11n, 20n]);
  expect(await provenHistory(world, grocer)).toEqual([20n]);
  world.change();
  expect(await provenHistory(world, key)).toEqual([1n, 10n, 20n, 100n]);
});

test('a wallet that is killed at any step finishes unfreezing, or has signed nothing', async () => {
  const world = new World(1, { unfreeze: true });
  let paid = 0n;
  for (let steps = 1, isKilled = true; isKilled; steps += 3) {
    const [key, store] = [frozenKey(world), new p.MemoryStore()];
    const device = world.device(key, store);
    const plan = await planOf(world, device.wallet);
    let left = steps;
    isKilled = false;
    device.onStep = () => {
      if (--left > 0) return;
      isKilled = true;
      device.kill();
    };
    await world.run(device.wallet.unfreeze(plan).catch(() => undefined));
    const { wallet } = world.device(key, store);
    const hasConsented = (await wallet.pending()).unfreezing || (await wallet.history()).length > 0;
    await world.run(wallet.resume());
    await world.elapse(100);
    if (hasConsented) paid++;
    expect(balances(world, key), `step ${steps}`).toEqual([
      hasConsented ? 70n : 100n,
      10n * paid,
      20n * paid,
    ]);
    expect((await wallet.pending()).unfreezing).toBe(false);
  }
  expect(await provenHistory(world, grocer)).toHaveLength(Number(paid));
}, 60_000);

test('nothing is signed without cover, for a changed plan, or if unfreezing is off', async () => {
  const world = new World(1, { unfreeze: true });
  const key = frozenKey(world, 95n);
  const { wallet } = world.device(key);
  const plan = await planOf(world, wallet);
  expect(plan.totals).toEqual([{ token: USD, total: 105n, shortfall: 5n }]);
  expect(await world.run(wallet.unfreeze(plan))).toMatchObject({ code: 'insufficientFunds' });
  world.fund(key.publicKey, 5n);
  const shorter = { ...plan, listed: plan.listed.slice(1) };
  expect(await world.run(wallet.unfreeze(shorter))).toMatchObject({ code: 'planChanged' });
  expect([thawRequests(world), (await wallet.pending()).unfreezing]).toEqual([[], false]);
  expect((await world.run(wallet.unfreeze(plan))).status).toBe('unfrozen');

  const plain = new World();
  const refusal = await plain.run(plain.device(frozenKey(plain)).wallet.planUnfreeze());
  expect(refusal).toMatchObject({ code: 'unfreezeDisabled' });
});

test('the pending payment of another device is reported as paid, not as void', async () => {
  const world = new World(1, { unfreeze: true });
  const key = world.fundedKey();
  const other = world.device(key).wallet;
  const rival = world.order(key, grocer.publicKey, 20n, 0n);
  world.intercept = ({ request, forward }) => {
    if (request.type === 'transferRequest')
      for (const node of [2, 3]) world.authorities[node]!.vote(rival);
    forward();
  };
  const first = await world.run(other.pay({ to: baker.publicKey, token: USD, amount: 10n }));
  expect(first).toMatchObject({ status: 'pending', reason: 'frozen' });
  const { wallet } = world.device(key);
  const plan = await planOf(world, wallet);
  // The rival had a hidden certificate, which is executed before the thaw.
  world.intercept = ({ request, forward }) => {
    if (request.type === 'thawRequest')
      for (const each of world.authorities) each.execute(world.certify(rival));
    forward();
  };
  await world.run(wallet.unfreeze(plan));
  expect(await world.run(other.resume())).toMatchObject([
    { status: 'paid', payment: { amount: 10n } },
  ]);
  expect(balances(world, key)).toEqual([70n, 10n, 20n]);
});

test('a thaw that a change drops is not final, and is completed in the next epoch', async () => {
  const world = new World(1, { unfreeze: true });
  const key = frozenKey(world);
  const { wallet } = world.device(key);
  world.intercept = ({ node, request, forward }) => {
    if (request.type !== 'confirmationRequest' || node === 3) forward();
  };
  expect((await world.run(wallet.unfreeze(await planOf(world, wallet)))).status).toBe('unfreezing');
  const restored = world.device(key).wallet;
  await world.run(restored.resume());
  expect([await wallet.history(), await restored.history()]).toEqual([[], []]);

  world.intercept = ({ forward }) => forward();
  world.change();
  await world.run(wallet.resume());
  expect(balances(world, key)).toEqual([70n, 10n, 20n]);
});

test('several carried orders freeze an account until it is unfrozen', async () => {
  const world = new World();
  const key = frozenKey(world);
  world.change();
  const { wallet } = world.device(key);
  const result = await world.run(wallet.pay({ to: baker.publicKey, token: USD, amount: 1n }));
  expect(result).toMatchObject({ code: 'frozen' });
  expect(await world.run(wallet.state())).toMatchObject({ frozen: true });
  await world.run(wallet.unfreeze(await planOf(world, wallet)));
  expect(await world.run(wallet.state())).toMatchObject({ frozen: false, nextSequenceNumber: 2n });
  expect(balances(world, key)).toEqual([70n, 10n, 20n]);
});

test('a second device adopts the thaw that already has a vote', async () => {
  const world = new World(1, { unfreeze: true });
  const key = frozenKey(world);
  const { wallet } = world.device(key);
  const third = world.order(key, baker.publicKey, 5n, 0n);
  const thaw = p.signThaw(world.committee, key, [...(await planOf(world, wallet)).listed, third]);
  world.authorities[1]!.voteForThaw(thaw);
  const plan = await planOf(world, wallet);
  expect([plan.thaw, plan.totals[0]?.total]).toEqual([thaw, 35n]);
  await world.run(wallet.unfreeze(plan));
  expect(balances(world, key)).toEqual([65n, 15n, 20n]);
});

// A wallet signs without a connection, tills deliver some of its orders, and it catches up later.
import { expect, test } from 'vitest';
import * as p from '../../src/index.js';
import { OUTSTANDING_ORDERS_MAX } from '../../src/wallet/offline.js';
import { keyOf } from '../links.js';
import { makePrivate } from './private-relay.js';
import { USD, World } from './world.js';
import { GIVEN_SEED, rounds, seedFor } from '../seed.js';

const FIRST_SEED = seedFor('offline');
const RUNS = Number(process.env.MESHPAY_RUNS ?? (GIVEN_SEED === undefined ? rounds(1, 3) : 1));
const stall = keyOf(99);

function sale(amount = 10n, to = stall.publicKey): p.Transfer {
  return { to, token: USD, amount, id: p.requestOrderId() };
}

function orderIn(world: World, result: p.OfflineResult): p.TransferOrder {
  const code = result.status === 'shown' ? p.parseCode(result.code, world.genesis) : undefined;
  if (code?.kind !== 'order') throw new Error(`expected a code, but it is ${result.status}`);
  return code.order;
}

/** A wallet with 100 units that has been online. */
async function setUp(world = new World()) {
  const key = world.fundedKey(100n);
  const store = new p.MemoryStore();
  const { wallet } = world.device(key, store);
  await world.run(wallet.syncHistory());
  const offline = (transfer: p.Transfer) => world.run(wallet.payOffline(transfer));
  const show = async (transfer = sale()) => orderIn(world, await offline(transfer));
  const resume = async () =>
    (await world.run(wallet.resume())).map((each) => ('code' in each ? each.code : each.status));
  return { world, key, store, wallet, offline, show, resume };
}

test('it spends the verified balance once, and shows one order for each sale', async () => {
  const { world, key, wallet, offline, show, resume } = await setUp();
  await world.run(wallet.pay(sale(30n)));
  const sent = world.requests.length;
  const first = sale(40n);
  const orders = [await show(first), await show(sale(25n))];
  expect(orders.map((order) => order.sequenceNumber)).toEqual([1n, 2n]);
  expect(await show(first)).toEqual(orders[0]);
  expect(await offline({ ...first, amount: 1n })).toMatchObject({ code: 'alreadyPaid' });
  expect(await offline(sale(6n))).toMatchObject({ code: 'insufficientFunds', available: 5n });
  expect(await world.run(wallet.abandon())).toBe(false);
  const { shown, undelivered, spendable } = await wallet.offlineState();
  expect(shown.map(({ order }) => order)).toEqual(orders);
  expect(undelivered.slice(1)).toEqual(orders);
  expect(spendable.get(USD.id)).toBe(5n);
  expect(world.requests).toHaveLength(sent);

  await world.run(world.till(stall).submitOrder(orders[0]!));
  world.change({ replaced: [1, 2, 3] });
  expect(await resume()).toEqual(['paid', 'paid']);
  expect(world.executed(key.publicKey).slice(1)).toEqual(orders);
  expect(await offline(first)).toMatchObject({ status: 'paid', repeated: true });
});

test('it signs nothing without a verified state and every earlier order', async () => {
  const { world, key, wallet, offline, show } = await setUp();
  const refusal = { status: 'refused', code: 'notSynced' };
  const other = world.device(key).wallet;
  expect(await world.run(other.payOffline(sale()))).toMatchObject(refusal);
  await world.run(wallet.forgetLastState());
  expect(await offline(sale())).toMatchObject(refusal);

  // Another device has a pending order, and then a paid one.
  const foreign = world.order(key, stall.publicKey, 1n, 0n);
  for (const each of world.authorities) each.vote(foreign);
  await world.run(wallet.state());
  expect(await offline(sale())).toMatchObject(refusal);
  await world.run(other.resume());
  await world.run(wallet.state());
  expect(await offline(sale())).toMatchObject(refusal);
  expect((await wallet.pending()).order).toBeUndefined();
  await world.run(wallet.syncHistory());
  expect((await show()).sequenceNumber).toBe(1n);
});

test('two tabs stop at the limit of outstanding orders', async () => {
  const { world, key, store, wallet } = await setUp();
  const tabs = [wallet, world.device(key, store).wallet];
  const calls = Array.from({ length: OUTSTANDING_ORDERS_MAX + 2 }, (_, index) => tabs[index % 2]!);
  const results = [];
  while (calls.length > 0) {
    const pair = calls.splice(0, 2).map((tab) => tab.payOffline(sale(1n)));
    results.push(...(await world.run(Promise.all(pair))));
  }
  expect(results.splice(-2)).toMatchObject([{ code: 'tooManyOrders' }, { code: 'tooManyOrders' }]);
  const numbers = results.map((result) => Number(orderIn(world, result).sequenceNumber));
  expect(numbers.sort((a, b) => a - b)).toEqual([...results.keys()]);
});

test('an online payment that loses its connection shows its stored order', async () => {
  const { world, key, wallet, show } = await setUp();
  const transfer = sale();
  world.intercept = ({ request, forward }) => request.type !== 'transferRequest' && forward();
  const pending = await world.run(wallet.pay(transfer));
  expect(pending).toMatchObject({ status: 'pending', order: { order: await show(transfer) } });
  expect(world.released(key.publicKey)).toHaveLength(1);
});

test('an order that the user has tried to give up is never shown', async () => {
  const { world, wallet, offline } = await setUp();
  const transfer = sale();
  world.intercept = ({ request, forward }) => request.type !== 'transferRequest' && forward();
  await world.run(wallet.pay(transfer));
  expect(await world.run(wallet.abandon())).toBe(false);
  expect((await offline(transfer)).status).toBe('pending');
  expect(await offline(sale())).toMatchObject({ code: 'earlierOrderPending' });
});

test('orders that another device has superseded or left without funds end after a top-up', async () => {
  const { world, key, wallet, offline, show, resume } = await setUp();
  const lost = sale(10n);
  await show(lost);
  const unfunded = await show(sale(20n));
  await world.run(world.device(key).wallet.pay(sale(95n)));

  expect(await resume()).toEqual(['superseded', 'pending']);
  expect(await offline(lost)).toMatchObject({ code: 'superseded' });
  expect(await world.run(wallet.abandon())).toBe(false);
  expect(await world.run(wallet.pay(sale(1n)))).toMatchObject({ code: 'earlierOrderPending' });
  world.fund(key.publicKey, 16n);
  expect((await world.run(wallet.pay(sale(1n)))).status).toBe('paid');
  expect(world.executed(key.publicKey)[1]).toEqual(unfunded);
  expect(world.released(key.publicKey).map((each) => each.sequenceNumber)).toEqual([0n, 1n, 2n]);
});

test('a thaw pays the conflicting order and supersedes the next one', async () => {
  const { world, key, wallet, show, resume } = await setUp(new World(1, { unfreeze: true }));
  const orders = [await show(), await show(), await show()];
  const rival = world.order(key, stall.publicKey, 1n, 0n);
  world.authorities.forEach((each, index) => each.vote(index < 2 ? orders[0]! : rival));
  const plan = (await world.run(wallet.planUnfreeze())) as p.UnfreezePlan;
  expect(plan.superseded?.order).toEqual(orders[1]);
  const till = world.till(stall);
  expect((await world.run(till.submitOrder(orders[1]!))).status).toBe('earlierOrderMissing');
  const unseen = wallet.unfreeze({ ...plan, superseded: undefined });
  expect(await world.run(unseen)).toMatchObject({ code: 'planChanged' });
  expect((await world.run(wallet.unfreeze(plan))).status).toBe('unfrozen');
  expect(await world.run(till.submitOrder(orders[1]!))).toMatchObject({ code: 'superseded' });
  expect(await resume()).toEqual(['paid']);
  expect(new Set(world.executed(key.publicKey))).toEqual(new Set([orders[0], rival, orders[2]]));
});

test('no thaw competes with a shown order whose predecessor can still be certified', async () => {
  const { world, key, wallet, show, resume } = await setUp(new World(1, { unfreeze: true }));
  const orders = [await show(), await show()];
  const rival = world.order(key, stall.publicKey, 1n, 0n);
  world.authorities.forEach((each, index) => each.vote(index < 3 ? orders[0]! : rival));
  expect(await world.run(wallet.planUnfreeze())).toMatchObject({ code: 'notFrozen' });
  expect(await resume()).toEqual(['paid', 'paid']);
});

test('a committee change ends a race between a thaw and a shown order', async () => {
  const { world, key, wallet, show, resume } = await setUp(new World(1, { unfreeze: true }));
  const orders = [await show(), await show()];
  const rival = world.order(key, stall.publicKey, 1n, 0n);
  world.authorities.forEach((each, index) => each.vote(index < 2 ? orders[0]! : rival));
  const plan = (await world.run(wallet.planUnfreeze())) as p.UnfreezePlan;
  world.intercept = ({ node, request, forward }) =>
    (request.type !== 'thawRequest' || node < 2) && forward();
  expect((await world.run(wallet.unfreeze(plan))).status).toBe('unfreezing');
  world.intercept = ({ forward }) => forward();
  // Authority 2 has voted for both orders, so a hidden certificate exists.
  for (const each of world.authorities) each.execute(world.certify(orders[0]!));
  expect(await world.run(world.till(stall).submitOrder(orders[1]!))).toMatchObject({
    code: 'frozen',
  });
  expect(await resume()).toContain('pending');
  world.change();
  await resume();
  expect((await world.run(wallet.pay(sale(1n)))).status).toBe('paid');
  expect(world.executed(key.publicKey)).toContainEqual(orders[0]);
});

test.each(Array.from({ length: RUNS }, (_, run) => FIRST_SEED + run))(
  'two crashing tabs, online and offline, pay each shown sale once (MESHPAY_SEED=%i)',
  async (seed) => {
    const world = new World(seed);
    world.latencyMillis = () => 1 + world.below(20);
    makePrivate(world);
    const { key, store, wallet } = await setUp(world);
    const tills = [stall, keyOf(98)].map((each) => world.till(each));
    const sales: p.Transfer[] = [];
    const shown: p.TransferOrder[] = [];
    const reportedPaid = new Set<string>();
    const pick = <T>(all: readonly T[]): T => all[world.below(all.length)]!;

    const useTab = async (): Promise<void> => {
      const tab = world.device(key, store);
      tab.onStep = () => world.below(12) === 0 && tab.kill();
      if (sales.length === 0 || world.below(4) > 0) {
        sales.push(sale(BigInt(1 + world.below(15)), pick(tills).publicKey));
      }
      const transfer = pick(sales.slice(-2));
      const isOnline = world.below(5) === 0;
      const result = await (
        isOnline ? tab.wallet.pay(transfer) : tab.wallet.payOffline(transfer)
      ).catch((error: unknown) => void expect(String(error)).toContain('killed'));
      if (result?.status === 'shown') shown.push(orderIn(world, result));
      tab.kill();
    };
    const useTill = async (): Promise<void> => {
      if (shown.length === 0) return;
      const result = await pick(tills).submitOrder(pick(shown));
      expect(result.status).not.toBe('refused');
      if ('payment' in result && result.payment) reportedPaid.add(result.payment.id);
    };
    for (let round = 0; round < 8; round++) {
      await world.run(Promise.all([useTab(), useTab(), useTill()]));
      if (world.below(8) === 0) world.change();
    }

    await world.run(wallet.resume());
    const executed = world.executed(key.publicKey);
    const ids = executed.map(({ id }) => id);
    expect(new Set(ids).size).toBe(ids.length);
    expect(ids).toEqual(expect.arrayContaining([...reportedPaid]));
    for (const order of [...shown, ...world.released(key.publicKey)]) {
      expect(executed[Number(order.sequenceNumber)]).toEqual(order);
    }
    expect((await wallet.pending()).order).toBeUndefined();
  },
);

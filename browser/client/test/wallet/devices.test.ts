// Several devices act on one account at the same moment, and orders that block an account.
import { expect, test, vi } from 'vitest';
import * as p from '../../src/index.js';
import { keyOf } from '../links.js';
import { USD, World } from './world.js';

const shop = keyOf(98);
const DAY_MILLIS = 86_400_000;

const balanceOf = (world: World, { publicKey }: p.SigningKey): bigint =>
  world.authorities[0]!.account(publicKey).balances.get(USD.id) ?? 0n;

function split(world: World, first: p.Order, second: p.Order): void {
  world.authorities.forEach((authority, node) => authority.vote(node < 2 ? first : second));
}

/** Delays the votes so that two orders with one sequence number get two each. */
function splitRaces(world: World): void {
  const firsts = new Map<bigint, string>();
  world.intercept = ({ node, request, forward }) => {
    if (request.type !== 'transferRequest') return forward();
    const { sequenceNumber, digest } = request.order;
    if (!firsts.has(sequenceNumber)) firsts.set(sequenceNumber, p.toHex(digest));
    const isNear = (firsts.get(sequenceNumber) === p.toHex(digest)) === node < 2;
    setTimeout(() => forward(), isNear ? 50 : 400);
  };
}

function withdrawal(world: World, key: p.SigningKey, amount: bigint): p.Order {
  const times = { timestampMicros: 1n, expiryMicros: 1n << 62n };
  const terms = { id: p.randomOrderId(), token: USD.id, amount, sequenceNumber: 0n };
  return p.signWithdrawal(world.committee, key, { ...terms, ...times, externalRecipient: 'cash' });
}

async function unfreeze(world: World, wallet: p.Wallet): Promise<p.UnfreezePlan> {
  const plan = await world.run(wallet.planUnfreeze());
  if (plan.status !== 'planned') throw new Error(plan.message);
  expect(await world.run(wallet.unfreeze(plan))).toMatchObject({ status: 'unfrozen' });
  return plan;
}

test.each(['refund', 'request', 'sweep'])(
  'devices whose clocks differ sign the same %s',
  async (intent) => {
    const world = new World();
    const [key, voucher] = [world.fundedKey(), world.fundedKey(25n)];
    const request = new p.PaymentRequest({ payee: shop.publicKey, token: USD, amount: 10n });
    const payer = intent === 'sweep' ? voucher : key;
    const act = async (wallet: p.Wallet): Promise<unknown> => {
      if (intent === 'sweep') return wallet.sweep(voucher);
      if (intent === 'request') return wallet.payRequest(request);
      await wallet.syncHistory();
      return wallet.refund((await wallet.history())[0]!, 10n);
    };
    // The first device's last order reaches no authority.
    world.intercept = ({ request: sent, forward }) => {
      if (sent.type !== 'transferRequest' || p.equalBytes(sent.order.recipient, payer.publicKey))
        forward();
    };
    expect(await world.run(act(world.device(key).wallet))).toMatchObject({ status: 'pending' });
    const signed = world.released(payer.publicKey);
    world.intercept = ({ forward }) => forward();
    vi.setSystemTime(Date.now() + DAY_MILLIS);
    await world.run(act(world.device(key).wallet));
    expect(world.executed(payer.publicKey)).toEqual(signed);
  },
);

test('a request id has the layout of the specification', () => {
  expect(p.sharedTimestampMicros('00112233-4455-8677-8874-736b49d20000', 5n)).toBe(
    1_800_000_000_000_000n,
  );
  expect(p.sharedTimestampMicros('00112233-4455-4677-8874-736b49d20000', 1_000_000_000n)).toBe(
    900_000_000n,
  );
});

test.each([10n, 6n])(
  'a thaw pays one id once, also if a duplicate of %i has a certificate',
  async (amount) => {
    const world = new World(1, { unfreeze: true });
    const key = world.fundedKey();
    const request = new p.PaymentRequest({ payee: shop.publicKey, token: USD, amount: 10n });
    const first = world.order(key, shop.publicKey, 10n, 0n, { id: request.orderId });
    await world.elapse(5);
    const second = world.order(key, shop.publicKey, amount, 0n, { id: request.orderId });
    split(world, first, second);
    const { wallet } = world.device(key);
    expect((await unfreeze(world, wallet)).totals).toEqual([
      { token: USD, total: 10n, shortfall: 0n },
    ]);
    expect(await world.run(world.device(shop).wallet.check(request))).toMatchObject({
      status: 'paid',
      extra: [],
    });

    for (const authority of world.authorities) authority.execute(world.certify(second));
    expect([balanceOf(world, key), balanceOf(world, shop)]).toEqual([90n, 10n]);
    for (const owner of [key, shop]) {
      expect(await world.run(world.device(owner).wallet.syncHistory())).toMatchObject({
        proven: true,
      });
    }
  },
);

test('a till finds a payment whose receipt nobody has fetched, even after a change', async () => {
  const world = new World(1, { unfreeze: true });
  const key = world.fundedKey();
  const request = new p.PaymentRequest({ payee: shop.publicKey, token: USD, amount: 30n });
  split(
    world,
    world.order(key, keyOf(99).publicKey, 10n, 0n),
    world.order(key, shop.publicKey, 30n, 0n, { id: request.orderId }),
  );
  world.intercept = ({ request: sent, forward }) => {
    if (sent.type !== 'thawReceiptRequest') forward();
  };
  await unfreeze(world, world.device(key).wallet);
  const check = (): Promise<p.CheckResult> => world.run(world.device(shop).wallet.check(request));
  expect(await check()).toMatchObject({ status: 'paid' });
  world.change();
  expect(await check()).toMatchObject({ status: 'paid' });
  world.change({ replaced: [0, 1, 2, 3] });
  expect(await check()).toEqual({ status: 'unknown' });
});

test.each([
  ['a payment', 90n],
  ['another withdrawal', 100n],
])(
  'a withdrawal that conflicts with %s is cancelled after the advised change',
  async (rival, balance) => {
    const world = new World(1, { unfreeze: true });
    const key = world.fundedKey();
    const other =
      rival === 'a payment'
        ? world.order(key, shop.publicKey, 10n, 0n)
        : withdrawal(world, key, 100n);
    split(world, other, withdrawal(world, key, 100n));
    const { wallet } = world.device(key);
    const refusal = await world.run(wallet.planUnfreeze());
    expect(refusal.status === 'refused' && refusal.message).toContain('committee change');
    world.change();
    expect((await unfreeze(world, wallet)).cancelled).toHaveLength(rival === 'a payment' ? 1 : 2);
    expect(balanceOf(world, key)).toBe(balance);
    const again = wallet.withdraw({ to: 'cash', token: USD, amount: balance });
    expect(await world.run(again)).toMatchObject({ status: 'settled' });
  },
);

test.each([2, 3])(
  'of %i wallets that sweep one voucher at once, exactly one gets it',
  async (count) => {
    const world = new World(count, { unfreeze: true });
    const voucher = world.fundedKey(20n);
    world.fund(voucher.publicKey, 1n, { token: 2 });
    splitRaces(world);
    const keys = Array.from({ length: count }, () => p.SigningKey.generate());
    const wallets = keys.map((key) => world.device(key).wallet);
    const results = await world.run(Promise.all(wallets.map((wallet) => wallet.sweep(voucher))));
    expect(world.requests.some(({ type }) => type === 'thawRequest')).toBe(true);
    const outcomes = results.map((result, i) => [
      result.status === 'refused' ? result.code : result.status,
      balanceOf(world, keys[i]!),
    ]);
    expect(outcomes.sort()).toEqual([
      ['swept', 20n],
      ...keys.slice(1).map(() => ['voucherEmpty', 0n]),
    ]);
    for (const wallet of wallets) expect((await wallet.pending()).sweeps).toEqual([]);
  },
);

test('the claim of a wallet that has gone away lapses', async () => {
  const world = new World(1, { unfreeze: true });
  const voucher = world.fundedKey(20n);
  world.intercept = ({ request, forward }) => {
    if (request.type !== 'transferRequest' || request.order.amount === 1n) forward();
  };
  await world.run(world.device(keyOf(99)).wallet.sweep(voucher));
  world.intercept = ({ forward }) => forward();
  expect(await world.run(world.device(shop).wallet.sweep(voucher))).toMatchObject({
    status: 'swept',
  });
  expect(balanceOf(world, shop)).toBe(20n);
});

test('a voucher that sweeps without claims have frozen pays both after a top-up', async () => {
  const world = new World(1, { unfreeze: true });
  const voucher = world.fundedKey(20n);
  split(
    world,
    world.order(voucher, shop.publicKey, 20n, 0n),
    world.order(voucher, keyOf(99).publicKey, 20n, 0n),
  );
  const { wallet } = world.device(shop);
  expect(await world.run(wallet.sweep(voucher))).toMatchObject({ code: 'frozen' });
  world.fund(voucher.publicKey, 20n);
  expect(await world.run(wallet.sweep(voucher))).toMatchObject({ status: 'swept' });
  expect(balanceOf(world, shop)).toBe(20n);
});

test('sweeping a backup cancels its open withdrawal, and says so while it cannot', async () => {
  const world = new World();
  const backup = world.fundedKey();
  const open = world.certify(withdrawal(world, backup, 40n));
  for (const authority of world.authorities) authority.execute(open);
  const { wallet } = world.device(shop);
  world.down.add(world.authorities.length);
  expect(await world.run(wallet.sweep(backup))).toMatchObject({
    status: 'swept',
    unfinished: true,
  });
  expect(await world.run(wallet.sweep(backup))).toMatchObject({ code: 'withdrawalOpen' });
  world.down.clear();
  expect(await world.run(wallet.sweep(backup))).not.toHaveProperty('unfinished');
  expect(balanceOf(world, shop)).toBe(100n);
});

test.each(['withdrawal', 'payment', 'cancellation'])(
  'a refused %s does not block the wallet',
  async (kind) => {
    const world = new World();
    const [key, known] = [world.fundedKey(), world.fundedKey()];
    const { wallet } = world.device(key);
    const order = { to: 'cash', token: USD, amount: 40n };
    if (kind === 'cancellation') {
      world.intercept = ({ request, forward }) => {
        if (request.type === 'withdrawalRequest' && request.order.amount === 40n) {
          for (const authority of world.authorities) authority.isPartitioned = true;
        }
        forward();
      };
      expect(await world.run(wallet.withdraw(order))).toMatchObject({ error: 'PARTITIONED' });
      expect(await world.run(wallet.cancelWithdrawal())).toMatchObject({ code: 'dropped' });
    } else {
      for (const authority of world.authorities.slice(1)) authority.isFull = true;
      if (kind === 'withdrawal') {
        expect(await world.run(wallet.withdraw(order))).toMatchObject({ code: 'dropped' });
      } else {
        expect(await world.run(wallet.pay({ ...order, to: shop.publicKey }))).toMatchObject({
          error: 'ACCOUNTS_FULL',
        });
        expect(await world.run(wallet.abandon())).toBe(true);
      }
    }
    expect(
      await world.run(wallet.pay({ to: known.publicKey, token: USD, amount: 100n })),
    ).toMatchObject({ status: 'paid' });
  },
);

import { expect, test } from 'vitest';
import * as p from '../../src/index.js';
import { keyOf } from '../links.js';
import { GATEWAY, USD, World } from './world.js';

const payee = keyOf(99);
const transfer = (amount: bigint): p.Transfer => ({ to: payee.publicKey, token: USD, amount });
const amounts = (orders: readonly { amount: bigint }[]): bigint[] =>
  orders.map(({ amount }) => amount);
const balanceOf = (world: World, key: p.SigningKey): bigint | undefined =>
  world.authorities[0]!.account(key.publicKey).balances.get(USD.id);

test('a healthy payment asks for no link', async () => {
  const world = new World();
  await world.run(world.device(world.fundedKey()).wallet.pay(transfer(10n)));
  await world.elapse(30_000);
  expect(world.requests.filter(({ type }) => type === 'linkRequest')).toEqual([]);
});

test.each(['accountInfoRequest', 'transferRequest', 'confirmationRequest'])(
  'a change of 40 s that begins at the first %s only delays the payment',
  async (type) => {
    const world = new World();
    const key = world.fundedKey();
    world.intercept = ({ request, forward }) => {
      if (request.type === type && !world.isStopped && world.committee === world.genesis) {
        world.isStopped = true;
        setTimeout(() => world.change({ size: 5 }), 40_000);
      }
      forward();
    };
    const { wallet } = world.device(key);
    expect(await world.run(wallet.pay(transfer(10n)))).toMatchObject({
      status: 'paid',
      confirmed: true,
      repeated: false,
    });
    expect([wallet.committee.epoch, balanceOf(world, payee)]).toEqual([2n, 10n]);
    expect(world.released(key.publicKey)).toHaveLength(1);
  },
);

test('a wallet that slept through several epochs completes its pending payment', async () => {
  const world = new World();
  const [key, store] = [world.fundedKey(), new p.MemoryStore()];
  world.intercept = ({ node, request, forward }) => {
    if (request.type !== 'transferRequest' || node === 0) forward();
  };
  const first = world.device(key, store);
  expect((await world.run(first.wallet.pay(transfer(10n)))).status).toBe('pending');
  first.kill();
  world.intercept = ({ forward }) => forward();
  for (const size of [5, 7, 4]) world.change({ size });

  const { wallet } = world.device(key, store);
  expect(await world.run(wallet.resume())).toMatchObject([{ status: 'paid', confirmed: true }]);
  expect([wallet.committee.epoch, balanceOf(world, key)]).toEqual([4n, 90n]);
});

test('one old member is enough to show that a pending payment was made', async () => {
  const world = new World();
  const key = world.fundedKey();
  const { wallet } = world.device(key);
  world.intercept = ({ request, forward }) => {
    if (request.type !== 'transferRequest') forward();
  };
  expect((await world.run(wallet.pay(transfer(10n)))).status).toBe('pending');
  const certificate = world.certify(world.released(key.publicKey)[0]!);
  for (const authority of world.authorities) authority.execute(certificate);
  world.intercept = ({ forward }) => forward();
  world.change({ replaced: [0, 1, 2] });
  expect(await world.run(wallet.resume())).toMatchObject([{ status: 'paid' }]);
  expect(balanceOf(world, key)).toBe(90n);
});

test('the stored chain keeps a wallet from going back, and a fork stops it', async () => {
  const world = new World();
  const [key, store] = [world.fundedKey(), new p.MemoryStore()];
  const fork = world.seal({ size: 5 }).committee;
  world.change();
  await world.run(world.device(key, store).wallet.state());

  const { wallet } = world.device(key, store);
  await world.run(wallet.history());
  expect(wallet.committee.id).toEqual(world.committee.id);
  const sent = world.requests.length;
  await expect(wallet.adopt(fork)).rejects.toMatchObject({ code: 'forkedCommittee' });
  await expect(world.run(wallet.pay(transfer(10n)))).rejects.toMatchObject({
    code: 'forkedCommittee',
  });
  const misled = new p.Wallet(fork, world.device(key).relay, store, key);
  await expect(world.run(misled.pay(transfer(10n)))).rejects.toMatchObject({
    code: 'forkedCommittee',
  });
  expect(world.requests).toHaveLength(sent);
});

test('a store from before the first change keeps its keys and its payments', async () => {
  const world = new World();
  const [key, store] = [world.fundedKey(), new p.MemoryStore()];
  const order = world.order(key, payee.publicKey, 10n, 0n);
  const scope = `${p.toHex(world.genesis.id)}-${p.toHex(key.publicKey)}`;
  await store.addOrder(scope, 0n, order.bytes);
  const record = p.concatBytes(new Uint8Array(8), p.encodeCertificate(world.certify(order)));
  await store.put(scope, 'certificates', 'sent-0', record);
  world.change();
  const wallet = new p.Wallet(world.committee, world.device(key).relay, store, key);
  expect(amounts(await wallet.history())).toEqual([10n]);
  await world.run(wallet.pay(transfer(1n)));
  expect(amounts(world.executed(key.publicKey))).toEqual([10n, 1n]);
});

test('a forged link changes nothing', async () => {
  const world = new World();
  const key = world.fundedKey();
  world.change();
  world.intercept = ({ forward, reply }) =>
    forward((response) => {
      if (response.type === 'linkResponse' && response.offset === 0) response.chunk[100]! ^= 1;
      reply(response);
    });
  const { wallet } = world.device(key);
  expect(await world.run(wallet.pay(transfer(10n)))).toMatchObject({ code: 'noQuorum' });
  expect([wallet.committee, world.released(key.publicKey)]).toEqual([world.genesis, []]);
});

/** Leaves the wallet with a certificate that no authority has executed. */
async function payUnconfirmed(world: World, wallet: p.Wallet, id: string): Promise<void> {
  world.intercept = ({ node, request, forward }) => {
    if (request.type !== 'confirmationRequest' && (request.type !== 'transferRequest' || node < 3))
      forward();
  };
  const result = await world.run(wallet.pay({ ...transfer(10n), id }));
  expect(result).toMatchObject({ status: 'paid', confirmed: false });
  world.intercept = ({ forward }) => forward();
}

test('a repeated payment follows a change although no response names an epoch', async () => {
  const world = new World();
  const { wallet } = world.device(world.fundedKey());
  const payment = { ...transfer(10n), id: p.randomOrderId() };
  await world.run(wallet.pay(payment));
  world.change();
  await world.run(wallet.state());
  await world.elapse(5_000);
  world.change({ replaced: [0, 1, 2] });
  expect(await world.run(wallet.pay(payment))).toMatchObject({ status: 'paid', repeated: true });
  await world.elapse(1_000);
  expect([wallet.committee.epoch, balanceOf(world, payee)]).toEqual([3n, 10n]);
});

test('an old certificate wins among several carried orders', async () => {
  const world = new World();
  const key = world.fundedKey();
  const { wallet } = world.device(key);
  await payUnconfirmed(world, wallet, p.randomOrderId());
  world.authorities[3]!.vote(world.order(key, payee.publicKey, 20n, 0n));
  world.change();
  await world.run(wallet.resume());
  expect(amounts(world.executed(key.publicKey))).toEqual([10n]);
  expect((await wallet.history())[0]?.certificate.epoch).toBe(2n);
});

test.each([
  ['the same order', { status: 'paid', confirmed: true }, [10n]],
  ['another order', { status: 'refused', code: 'superseded' }, []],
])('an old certificate whose number was spent on %s is compared', async (spentOn, result, kept) => {
  const world = new World();
  const [key, id] = [world.fundedKey(), p.randomOrderId()];
  const { wallet } = world.device(key);
  await payUnconfirmed(world, wallet, id);
  const [own] = world.released(key.publicKey);
  const order = spentOn === 'the same order' ? own! : world.order(key, payee.publicKey, 20n, 0n);
  for (const authority of world.authorities) authority.execute(world.certify(order));
  world.change();
  expect(await world.run(wallet.pay({ ...transfer(10n), id }))).toMatchObject(result);
  expect(amounts(await wallet.history())).toEqual(kept);
});

test('a restored wallet proves its history with one new member and one that is down', async () => {
  const world = new World();
  const key = world.fundedKey();
  await world.run(world.device(key).wallet.pay(transfer(10n)));
  await world.elapse(100);
  world.change({ replaced: [3] });
  world.fund(key.publicKey, 5n);
  world.down.add(0);
  const { wallet } = world.device(key);
  expect(await world.run(wallet.syncHistory())).toMatchObject({ proven: true });
  expect(amounts(await wallet.history()).sort()).toEqual([10n, 100n, 5n]);
});

test('one authority cannot pass off a certificate made with retired keys', async () => {
  const world = new World();
  const certificate = world.certify(world.order(keyOf(50), payee.publicKey, 1_000n, 0n));
  world.change();
  world.fund(payee.publicKey, 5n);
  world.intercept = ({ node, request, forward, reply }) => {
    if (node > 0 || request.type !== 'historyRequest') return forward();
    const entries = [{ position: 1n, certificate }];
    reply({ type: 'historyResponse', account: request.account, nextBeforePosition: 0n, entries });
  };
  const { wallet } = world.device(payee);
  expect(await world.run(wallet.syncHistory())).toMatchObject({ proven: true });
  expect(amounts(await wallet.history())).toEqual([5n]);
});

test('a payment of an earlier epoch is refunded only if it was executed', async () => {
  const world = new World();
  const { wallet } = world.device(payee);
  world.fund(payee.publicKey, 50n);
  await world.run(wallet.syncHistory());
  const [genuine] = await wallet.history();
  const certificate = world.certify(world.order(keyOf(50), payee.publicKey, 20n, 0n));
  const forged = { ...genuine!, certificate, order: certificate.order, amount: 20n };
  world.change();
  expect(await world.run(wallet.refund(forged))).toMatchObject({ code: 'historyUnavailable' });
  expect(world.released(payee.publicKey)).toEqual([]);
  expect((await world.run(wallet.refund(genuine!))).status).toBe('paid');
});

test('an idle watcher follows a change, and sees a payment in a new token', async () => {
  const world = new World();
  const { wallet } = world.device(payee);
  const symbols: string[] = [];
  const stop = wallet.watch(
    (event) => event.type === 'entry' && symbols.push(event.entry.token.symbol),
    { mode: 'idle' },
  );
  await world.elapse(1_000);
  world.change({ tokens: [...world.committee.tokens, { id: 3, symbol: 'EUR', decimals: 2 }] });
  world.restartRelay();
  world.fund(payee.publicKey, 7n, { token: 3 });
  await world.elapse(5_000);
  expect(symbols).toEqual(['EUR']);
  stop();
});

test('an open withdrawal ends at the gateway, whose index has moved', async () => {
  const world = new World();
  const { wallet } = world.device(world.fundedKey());
  world.down.add(4);
  expect((await world.run(wallet.withdraw({ to: 'cash', token: USD, amount: 10n }))).status).toBe(
    'open',
  );
  world.down.clear();
  world.change({ size: 5 });
  expect(await world.run(wallet.resume())).toMatchObject([{ status: 'settled' }]);
});

test('no withdrawal or payment to a gateway is signed once every gateway is revoked', async () => {
  const world = new World();
  const key = world.fundedKey();
  world.change({ gateways: world.committee.gateways.map((each) => ({ ...each, retired: true })) });
  const { wallet } = world.device(key);
  const toGateway = { ...transfer(1n), to: world.genesis.gateways[0]!.key };
  expect(await world.run(wallet.pay(toGateway))).toMatchObject({ code: 'payeeRevoked' });
  expect(await world.run(wallet.withdraw({ to: 'cash', token: USD, amount: 10n }))).toMatchObject({
    code: 'noGateway',
  });
  expect(world.released(key.publicKey)).toEqual([]);
});

test('a wallet repeats the payments and withdrawals that a restored backup lacks', async () => {
  const world = new World();
  const key = world.fundedKey();
  const { wallet } = world.device(key);
  const withdraw = (amount: bigint): Promise<p.WithdrawResult> =>
    world.run(wallet.withdraw({ to: 'cash:00', token: USD, amount }));
  const restore = world.backUp();
  for (let i = 0; i < 8; i++) await world.run(wallet.pay(transfer(5n)));
  for (const amount of [10n, 20n]) expect((await withdraw(amount)).status).toBe('settled');
  restore();
  const shownToGateway: bigint[] = [];
  world.intercept = ({ node, request, forward }) => {
    if (node === GATEWAY && request.type === 'confirmationRequest') {
      shownToGateway.push(...amounts(p.ordersOf(request.certificate)));
    }
    forward();
  };

  expect(await withdraw(31n)).toMatchObject({ code: 'insufficientFunds' });
  expect(shownToGateway).toEqual([10n, 20n]);
  expect((await withdraw(30n)).status).toBe('settled');
  expect([balanceOf(world, key), balanceOf(world, payee)]).toEqual([0n, 40n]);
});

test('a till repeats the sales that a restored backup lacks, without their payers', async () => {
  const world = new World();
  const till = world.till(payee);
  const payers = [world.fundedKey(), world.fundedKey()].map((key) => world.device(key).wallet);
  await world.run(payers[0]!.pay(transfer(7n)));
  await world.elapse(100);
  const restore = world.backUp();
  for (let i = 0; i < 20; i++) await world.run(payers[i % 2]!.pay(transfer(1n)));
  await world.run(world.device(world.fundedKey()).wallet.pay(transfer(50n)));
  await world.run(till.syncHistory());
  restore();

  for (let i = 0; i < 3; i++) await world.run(till.syncHistory());

  expect(balanceOf(world, payee)).toBe(27n);
  expect(await till.history()).toHaveLength(22);
});

test('a lost top-up stays in the history, and its repetition frees the wallet', async () => {
  const world = new World();
  const key = p.SigningKey.generate();
  const { wallet } = world.device(key);
  for (const each of world.authorities) each.credit(keyOf(5).publicKey, USD.id, 1_000n);
  const restore = world.backUp();
  const topUp = world.certify(world.order(keyOf(5), key.publicKey, 50n, 0n));
  for (const each of world.authorities) each.execute(topUp);
  await world.run(wallet.syncHistory());
  await world.run(wallet.pay(transfer(20n)));
  restore();

  await world.run(wallet.syncHistory());
  expect(world.executed(keyOf(5).publicKey)).toEqual([]);
  expect(amounts(await wallet.history()).sort()).toEqual([20n, 50n]);

  world.fund(key.publicKey, 50n);
  expect((await world.run(wallet.pay(transfer(30n)))).status).toBe('paid');
  expect(balanceOf(world, payee)).toBe(50n);
});

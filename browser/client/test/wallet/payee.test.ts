// A watch-only till behind a web node with private reads takes orders that payers have shown.
import { expect, test } from 'vitest';
import * as p from '../../src/index.js';
import { keyOf } from '../links.js';
import { makePrivate } from './private-relay.js';
import { error } from './simulated-authority.js';
import { USD, World } from './world.js';

const stall = keyOf(99);
const otherStall = keyOf(98).publicKey;

function setUp() {
  const world = new World();
  makePrivate(world);
  const payer = world.fundedKey(100n);
  const till = world.till(stall);
  const request = new p.PaymentRequest({ payee: stall.publicKey, token: USD, amount: 10n });
  const orderAt = (number: bigint): p.TransferOrder =>
    world.order(payer, stall.publicKey, 10n, number, { id: request.orderId });
  const scan = (order: p.TransferOrder): Promise<p.SubmitResult> =>
    world.run(till.submitOrder(order, request));
  return { world, payer, till, request, orderAt, scan };
}

test('an order that is scanned twice, and at two terminals at once, pays once', async () => {
  const { world, payer, till, request, orderAt, scan } = setUp();
  const order = orderAt(0n);
  const both = [till, world.till(stall)].map((each) => each.submitOrder(order, request));
  const results = [...(await world.run(Promise.all(both))), await scan(order)];
  expect(results.map(({ status }) => status)).toEqual(['paid', 'paid', 'paid']);
  expect(world.executed(payer.publicKey)).toEqual([order]);
  expect(await till.check(request)).toMatchObject({ status: 'paid', extra: [] });
});

test.each(
  [0, 1, 2, 3, 4].flatMap((count) => [false, true].map((isChanged) => ({ count, isChanged }))),
)(
  'it finishes an order that $count authorities have executed (committee changed: $isChanged)',
  async ({ count, isChanged }) => {
    const { world, payer, orderAt, scan } = setUp();
    const order = orderAt(0n);
    for (const authority of world.authorities) authority.vote(order);
    for (const authority of world.authorities.slice(0, count))
      authority.execute(world.certify(order));
    if (isChanged) world.change();
    expect(await scan(order)).toMatchObject({ status: 'paid', payment: { order } });
    expect(await scan(world.order(payer, otherStall, 1n, 1n))).toEqual({ status: 'otherSale' });
    expect(world.executed(payer.publicKey)).toHaveLength(2);
  },
);

test('it delivers earlier orders without counting them', async () => {
  const { world, payer, till, request, orderAt, scan } = setUp();
  const [elsewhere, cancelled] = [otherStall, stall.publicKey].map((payee, number) =>
    world.order(payer, payee, 10n, BigInt(number), { id: number ? undefined : request.orderId }),
  );
  expect(await scan(orderAt(2n))).toEqual({ status: 'earlierOrderMissing' });
  expect(world.executed(payer.publicKey)).toEqual([]);
  expect(await scan(elsewhere!)).toEqual({ status: 'otherSale' });
  expect(await scan(elsewhere!)).toEqual({ status: 'otherSale' });
  expect(await scan(cancelled!)).toMatchObject({ status: 'otherSale', payment: { amount: 10n } });
  expect(await world.run(till.check(request))).toEqual({ status: 'notPaid' });
  expect((await scan(orderAt(2n))).status).toBe('paid');
  expect(world.requests.filter(({ type }) => type === 'proofRequest')).toHaveLength(1);
});

test('it confirms the previous payment that it has stored', async () => {
  const { world, payer, till, orderAt, scan } = setUp();
  await world.run(
    till.acceptCertificate(world.certify(world.order(payer, stall.publicKey, 1n, 0n))),
  );
  expect((await scan(orderAt(1n))).status).toBe('paid');
});

test('it says why an order is refused, and books nothing', async () => {
  const { world, payer, till, request, orderAt, scan } = setUp();
  const codeOf = async (order: p.TransferOrder): Promise<string> => {
    const result = await scan(order);
    return result.status === 'refused' ? result.code : result.status;
  };
  const forged = orderAt(0n).bytes.map((byte, index) => (index === 171 ? byte ^ 1 : byte));
  expect(await codeOf(p.decodeOrder('transfer', forged))).toBe('badSignature');
  for (const each of world.authorities)
    each.execute(world.certify(world.order(payer, otherStall, 95n, 0n, { id: request.orderId })));
  expect(await codeOf(orderAt(0n))).toBe('superseded');
  expect(await codeOf(orderAt(1n))).toBe('insufficientFunds');
  for (const each of world.authorities) each.vote(world.order(payer, otherStall, 1n, 1n));
  expect(await codeOf(orderAt(1n))).toBe('frozen');
  expect(await till.history()).toEqual([]);
});

test('one authority can neither refuse an order nor stand in for a quorum', async () => {
  const { world, orderAt, scan } = setUp();
  world.intercept = ({ node, forward, reply }) =>
    node === 0 ? reply(error('INSUFFICIENT_BALANCE')) : forward();
  const order = orderAt(0n);
  world.down.add(1);
  expect(await scan(order)).toEqual({ status: 'unknown' });
  world.down.clear();
  expect((await scan(order)).status).toBe('paid');
});

test('it books only a valid certificate that pays it', async () => {
  const { world, payer, till, request, orderAt } = setUp();
  const accept = (certificate: p.Certificate) => world.run(till.acceptCertificate(certificate));
  const order = orderAt(0n);
  const unexecuted = world.certify(world.order(payer, stall.publicKey, 1n, 5n));
  expect(await accept(world.certify(order, [0, 1]))).toBeUndefined();
  expect(await accept(world.certify(world.order(payer, otherStall, 1n, 0n)))).toBeUndefined();
  expect(await till.history()).toEqual([]);

  world.change();
  const certificate = world.certify(order);
  for (const authority of world.authorities) authority.execute(certificate);
  expect(await accept(certificate)).toMatchObject({ order });
  expect((await till.check(request)).status).toBe('paid');
  expect(await accept(unexecuted)).toBeUndefined();
});

import { afterEach, expect, it, vi } from 'vitest';
import type { BasketReport } from './api.js';
import { BasketOutbox } from './basket-outbox.js';

const stored = vi.hoisted(() => new Map<string, unknown>());
const reportBasket = vi.hoisted(() =>
  vi.fn<(login: string, basket: BasketReport) => Promise<{ kind: string }>>(),
);
const requestTill = vi.hoisted(() =>
  vi.fn<(operation: string, login: string, body: object) => Promise<{ kind: string }>>(),
);
vi.mock('./api.js', () => ({ reportBasket, requestTill }));
vi.mock('../common/index.js', () => ({
  keyValues: {
    put: (key: string, value: unknown) => Promise.resolve(void stored.set(key, value)),
    get: (key: string) => Promise.resolve(stored.get(key)),
    delete: (key: string) => Promise.resolve(void stored.delete(key)),
    entries: (prefix: string) =>
      Promise.resolve([...stored].filter(([key]) => key.startsWith(prefix))),
  },
}));
afterEach(() => {
  stored.clear();
  reportBasket.mockReset();
  requestTill.mockReset();
});

const basket = (orderId: string) => ({ orderId }) as BasketReport;
const reported = () => reportBasket.mock.calls.map(([, each]) => each.orderId);

it('sends a basket that is added while an earlier one is under way', async () => {
  const outbox = new BasketOutbox('stall');
  reportBasket.mockResolvedValue({ kind: 'ok' }).mockImplementationOnce(async () => {
    await outbox.add(basket('second'));
    await outbox.send('login');
    return { kind: 'ok' };
  });
  await outbox.add(basket('first'));
  await outbox.send('login');
  expect(reported()).toEqual(['first', 'second']);
});

it('keeps a basket that gets no answer, and sends it before later ones', async () => {
  const outbox = new BasketOutbox('stall');
  reportBasket.mockResolvedValue({ kind: 'ok' }).mockResolvedValueOnce({ kind: 'unknown' });
  await outbox.add(basket('first'));
  await outbox.add(basket('second'));
  await outbox.send('login');
  expect(reported()).toEqual(['first']);
  await outbox.send('login');
  await outbox.send('login');
  expect(reported()).toEqual(['first', 'first', 'second']);
});

it('repeats baskets and refunded items once for a restore, and then says so', async () => {
  const outbox = new BasketOutbox('stall');
  const refund = { payer: 'p', sequenceNumber: '0', orderId: 'sale', number: 1, units: '5' };
  reportBasket.mockResolvedValue({ kind: 'ok' });
  requestTill.mockResolvedValue({ kind: 'ok' }).mockResolvedValueOnce({ kind: 'unknown' });
  await outbox.add(basket('sale'));
  await outbox.keepRefund(refund);
  await outbox.keepRefund({ ...refund, number: 2 });
  await outbox.forgetRefund({ ...refund, number: 2 });
  await outbox.send('login');
  expect(requestTill).not.toHaveBeenCalled();

  for (let check = 0; check < 2; check++) {
    await outbox.repeatAfter(0, 'restore');
    await outbox.send('login');
    await outbox.confirm('login', 'restore');
  }
  expect(reported()).toEqual(['sale', 'sale']);
  expect(requestTill.mock.calls).toEqual([
    ['refund', 'login', { ...refund, pin: '' }],
    ['refund', 'login', { ...refund, pin: '' }],
    ['reported', 'login', { restore: 'restore' }],
  ]);
});

it('confirms neither on a new device, nor while a repeat is refused', async () => {
  const check = async (outbox: BasketOutbox, due: string): Promise<void> => {
    await outbox.repeatAfter(1, due);
    await outbox.send('login');
    await outbox.confirm('login', due);
  };
  const outbox = new BasketOutbox('stall');
  await check(outbox, 'first');
  reportBasket.mockResolvedValue({ kind: 'ok' });
  await outbox.add(basket('sale'));
  await outbox.send('login');
  await check(outbox, 'first');

  reportBasket.mockResolvedValueOnce({ kind: 'refused' });
  await check(outbox, 'second');
  await check(outbox, 'second');
  expect(requestTill).not.toHaveBeenCalled();
  await check(new BasketOutbox('stall'), 'second');
  expect(requestTill.mock.calls).toEqual([['reported', 'login', { restore: 'second' }]]);
});

it('confirms the end of sales after its last basket, and never on a new device', async () => {
  const outbox = new BasketOutbox('stall');
  await outbox.confirmSalesEnd('login', 'end');
  await outbox.noteSelling();
  await outbox.add(basket('last'));
  await outbox.confirmSalesEnd('login', 'end');
  expect(requestTill).not.toHaveBeenCalled();

  reportBasket.mockResolvedValue({ kind: 'ok' });
  await outbox.send('login');
  await outbox.confirmSalesEnd('login', 'end');
  expect(requestTill.mock.calls).toEqual([['reported', 'login', { salesEnd: 'end' }]]);
});

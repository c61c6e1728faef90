import type { HistoryEntry } from '@meshpay/client';
import { afterEach, expect, test, vi } from 'vitest';
import { type Login, TillSession } from './session.js';

const stored = vi.hoisted(() => new Map<string, unknown>());
const requestRefund = vi.hoisted(() => vi.fn<() => Promise<object>>());
vi.mock('./api.js', () => ({ requestRefund }));
vi.mock('../common/index.js', () => ({
  keyValues: {
    put: (key: string, value: unknown) => Promise.resolve(void stored.set(key, value)),
    get: (key: string) => Promise.resolve(stored.get(key)),
    delete: (key: string) => Promise.resolve(void stored.delete(key)),
    entries: (prefix: string) =>
      Promise.resolve([...stored].filter(([key]) => key.startsWith(prefix))),
  },
}));
afterEach(() => stored.clear());

const payment = {
  key: 'payment',
  id: 'order',
  order: { sender: new Uint8Array(32), sequenceNumber: 0n },
} as HistoryEntry;
const intent = {
  number: 1,
  amount: 300n,
  lines: [{ name: 'Tea', priceUnits: '300', depositUnits: '0', quantity: 1 }],
};

test.each([
  [{ kind: 'unauthorized' }, true],
  [{ kind: 'unknown' }, true],
  [{ kind: 'refused', code: 'WRONG_PIN' }, false],
])('after the reply %o, a refund and its items stay stored: %s', async (reply, isKept) => {
  const session = new TillSession({ code: 'code', stall: { address: 'stall' } } as Login, () => {});
  vi.spyOn(session, 'check').mockResolvedValue();
  requestRefund.mockResolvedValue(reply);

  expect(await session.refund(payment, intent, '1234')).toEqual(reply);
  expect(stored.get('till/refunds/stall/payment')).toEqual(isKept ? intent : undefined);
  expect(stored.size).toBe(isKept ? 2 : 0);
});

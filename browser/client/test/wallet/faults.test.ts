import { describe, expect, it } from 'vitest';
import * as p from '../../src/index.js';
import { hostileRelay } from './hostile-relay.js';
import { balanceOf, having } from './scenarios.js';
import { USD, World } from './world.js';
import { GIVEN_SEED, rounds, seedFor } from '../seed.js';

const FIRST_SEED = seedFor('faults');
const RUNS = Number(process.env.MESHPAY_RUNS ?? (GIVEN_SEED === undefined ? rounds(1, 6) : 1));
const payee = p.SigningKey.fromSeed(new Uint8Array(32).fill(9));

/** Rules 1 and 2: every order that left a device was stored, and is alone with its number. */
function expectNoEquivocation(world: World, account: Uint8Array): void {
  const orders = world.released(account);
  expect(new Set(orders.map((order) => order.sequenceNumber)).size).toBe(orders.length);
  expect(orders.filter((order) => !world.wasStored(order))).toEqual([]);
}

describe.each(['same', 'empty'])('killed at every step and reopened with the %s store', (kind) => {
  const id = '00112233-4455-4677-8899-aabbccddeeff';
  type Operation = (wallet: p.Wallet, voucher: p.SigningKey) => Promise<{ status: string }>;
  // An empty store has lost the details of a bank withdrawal, which is then voided.
  const to = kind === 'same' ? 'Erika' : `cash:${'0'.repeat(32)}`;
  it.each<[string, bigint, Operation]>([
    ['paid', 90n, (wallet) => wallet.pay({ to: payee.publicKey, token: USD, amount: 10n, id })],
    ['settled', 90n, (wallet) => wallet.withdraw({ to, token: USD, amount: 10n, id })],
    ['swept', 125n, (wallet, voucher) => wallet.sweep(voucher)],
  ])('money is %s exactly once', async (status, balance, operation) => {
    const world = new World();
    let fatalStep = 0;
    for (let wasKilled = true; wasKilled;) {
      const [key, store] = [world.fundedKey(), new p.MemoryStore()];
      const voucher = status === 'swept' ? world.fundedKey(25n) : key;
      const first = world.device(key, store);
      let steps = 0;
      fatalStep++;
      first.onStep = () => void (++steps === fatalStep && first.kill());
      await world.run(operation(first.wallet, voucher).catch(() => undefined));
      wasKilled = steps >= fatalStep;
      first.kill();
      await world.elapse(10);

      const { wallet, kill } = world.device(key, kind === 'same' ? store : new p.MemoryStore());
      await world.run(wallet.resume());
      // A voucher's claim moves no money, so only the next sweep continues it.
      const moving = (orders: p.Order[]): p.Order[] => orders.filter((order) => order.amount > 1n);
      if (moving(world.released(voucher.publicKey)).length > 0 && kind === 'same') {
        expect(
          moving(world.executed(voucher.publicKey)),
          `resumed after step ${fatalStep}`,
        ).toHaveLength(1);
      }
      having(status, await world.run(operation(wallet, voucher)));
      expect(await world.run(balanceOf(wallet)), `killed at step ${fatalStep}`).toBe(balance);
      expect(await wallet.pending()).toEqual({ cancelling: false, sweeps: [], unfreezing: false });
      expectNoEquivocation(world, voucher.publicKey);
      kill();
    }
    expect(fatalStep).toBeGreaterThan(12);
  });
});

it.each(Array.from({ length: RUNS }, (_, run) => FIRST_SEED + run))(
  'two crashing tabs behind a hostile relay pay each request once (MESHPAY_SEED=%i)',
  async (seed) => {
    const world = new World(seed);
    const [key, store] = [world.fundedKey(1_000n), new p.MemoryStore()];
    const till = world.device(payee).wallet;
    const requests = [1n, 2n, 4n, 8n, 16n].map(
      (amount) => new p.PaymentRequest({ payee: till.publicKey, token: USD, amount }),
    );
    const unpaid = requests.pop()!;
    const bait = world.order(world.fundedKey(), till.publicKey, 16n, 0n, { id: unpaid.orderId });
    const withdrawal = { to: 'cash', token: USD, amount: 100n, id: p.randomOrderId() };
    const byzantine = world.below(4);
    world.latencyMillis = () => world.below(40);
    world.intercept = hostileRelay(world, 0.1 + world.random() * 0.4, byzantine, [bait]);
    const seen: string[] = [];
    const stop = till.watch((event) => event.type === 'entry' && seen.push(event.entry.id));

    const useTab = async (): Promise<void> => {
      let tab = world.device(key, store);
      for (let round = 0; round < 5; round++) {
        const { wallet, kill } = tab;
        tab.onStep = () => void (world.below(25) === 0 && kill());
        const request = requests[world.below(requests.length + 1)];
        const result = await (
          request ? wallet.payRequest(request) : wallet.withdraw(withdrawal)
        ).catch((error: Error) => void expect(error.message).toBe('the device was killed'));
        if (result?.status === 'paid') {
          expect(p.verifyCertificate(world.committee, result.payment.certificate)).toBe(true);
          expect(result.payment.id).toBe(request?.orderId);
        }
        if (request && result?.status === 'paid' && result.confirmed) {
          expect((await till.check(request)).status).toMatch(/^(paid|unknown)$/);
        }
        if (tab.relay.status === 'closed') tab = world.device(key, store);
      }
      tab.kill();
    };
    await world.run(Promise.all([useTab(), useTab()]));
    expect((await world.run(till.check(unpaid))).status).toMatch(/^(notPaid|unknown)$/);
    stop();

    // Once the faults end, everything completes, and a restored wallet pays nothing twice.
    world.intercept = ({ forward }) => forward();
    await world.elapse(25_000);
    const { wallet } = world.device(key, store);
    await world.run(wallet.resume());
    const restored = world.device(key).wallet;
    for (const request of requests) having('paid', await world.run(restored.payRequest(request)));
    having('settled', await world.run(restored.withdraw(withdrawal)));

    expectNoEquivocation(world, key.publicKey);
    expect(world.executed(key.publicKey)).toHaveLength(5);
    expect(await world.run(balanceOf(restored))).toBe(885n);
    expect(seen).not.toContain(unpaid.orderId);
    expect(new Set(seen).size).toBe(seen.length);
    await world.elapse(60_000);
    having('notPaid', await world.run(till.check(unpaid)));
    expect(await till.history()).toHaveLength(4);
  },
);

import { SigningKey, randomOrderId } from '@meshpay/client';
import { expect, it, vi } from 'vitest';
import { requestOrderId } from '../../../client/src/protocol/order-id.js';
import { USD, World } from '../../../client/test/wallet/world.js';
import { saleId } from '../common/sale-id.js';
import { TillModel } from './till-model.js';

vi.mock('./sale-store.js', () => ({
  SaleStore: class {
    list = (): Promise<never[]> => Promise.resolve([]);
    watchedDays = this.list;
    recordCheck = (): Promise<void> => Promise.resolve();
    save = (): Promise<void> => Promise.resolve();
  },
}));

it('shows a payment that was stored between loading and watching', async () => {
  const world = new World();
  const { wallet } = world.device(SigningKey.generate());
  const model = new TillModel(wallet, () => undefined);
  await world.run(model.load());
  const id = await model.openSale(USD, 10n, '');
  const order = world.order(world.fundedKey(), wallet.publicKey, 10n, 0n, { id });
  const certificate = world.certify(order);
  for (const authority of world.authorities) authority.execute(certificate);

  // A poll from before a reconnection outlives its watch.
  await world.run(wallet.syncHistory());
  const stop = model.watch();
  await world.elapse(15_000);
  expect([model.completeness, model.ledger.sales[0]?.status]).toEqual(['complete', 'paid']);
  stop();
});

it('announces a payment to the sticker, but none for another till’s sale', async () => {
  const world = new World();
  const { wallet } = world.device(SigningKey.generate());
  const model = new TillModel(wallet, () => undefined);
  await world.run(model.load());
  const now = vi.spyOn(Date, 'now').mockReturnValue(0);
  const stop = model.watch();
  await world.elapse(15_000);
  now.mockRestore();
  const sticker = randomOrderId();
  const [whole, part] = [saleId('other till', 10n), saleId('other till', 25n)];
  const withoutLogin = requestOrderId();
  for (const id of [whole, part, withoutLogin, sticker]) {
    const order = world.order(world.fundedKey(), wallet.publicKey, 10n, 0n, { id });
    const certificate = world.certify(order);
    for (const authority of world.authorities) authority.execute(certificate);
  }
  await world.elapse(15_000);
  expect(model.ledger.payments).toHaveLength(4);
  expect(model.arrivals.map(({ entry }) => entry.id)).toEqual([sticker]);
  stop();
});

it('says unknown while a check makes no progress, and complete once it has finished', async () => {
  const world = new World();
  const { wallet } = world.device(world.fundedKey());
  const model = new TillModel(wallet, () => undefined);
  await world.run(model.load());
  world.intercept = ({ request, forward }) => {
    if (request.type !== 'historyRequest') forward();
  };
  const stop = model.watch();
  await world.elapse(14_000);
  expect(model.completeness).toBe('checking');
  await world.elapse(2_000);
  expect(model.completeness).toBe('unknown');

  world.intercept = ({ forward }) => forward();
  await world.elapse(60_000);
  expect(model.completeness).toBe('complete');
  stop();
});

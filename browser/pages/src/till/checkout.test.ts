import {
  MemoryStore,
  SigningKey,
  type TransferOrder,
  encodeCertificate,
  formatOrderCode,
  randomOrderId,
  toHex,
} from '@meshpay/client';
import { afterEach, expect, it, vi } from 'vitest';
import { USD, World } from '../../../client/test/wallet/world.js';
import { isSaleOf, saleId } from '../common/sale-id.js';
import { EMPTY_BASKET } from './basket.js';
import { Checkout } from './checkout.js';
import { type SaleState, restOf } from './ledger.js';
import { TillModel } from './till-model.js';
import { type Login, TillSession } from './session.js';

const stored = vi.hoisted(() => new Map<string, unknown>());
vi.mock('../common/index.js', () => ({
  keyValues: {
    get: (key: string) => Promise.resolve(stored.get(key)),
    put: (key: string, value: unknown) => Promise.resolve(void stored.set(key, value)),
    entries: (prefix: string) =>
      Promise.resolve([...stored].filter(([key]) => key.startsWith(prefix))),
  },
}));
afterEach(() => {
  stored.clear();
  vi.unstubAllGlobals();
});

const SECRET = '7'.repeat(32);
const CARD = `100000000001${SECRET}`;
const CARD_LINK = { kind: 'card', digits: CARD, serial: CARD.slice(0, 12) } as const;
const PIN = '86428642';

/** A till that can be reloaded, and a gateway whose answers the test chooses. */
class Counter {
  readonly world = new World();
  readonly stall = SigningKey.generate();
  readonly calls: string[] = [];
  readonly attempts: (string | undefined)[] = [];
  /** No answer means that it is lost. */
  answers: Record<string, object | undefined> = {};
  model!: TillModel;
  checkout!: Checkout;
  private readonly store = new MemoryStore();

  constructor() {
    vi.stubGlobal('fetch', (url: string, { body }: { body: string }) => {
      const operation = url.replace('/api/till/', '');
      if (operation !== 'login') this.calls.push(operation);
      if (operation !== 'login')
        this.attempts.push((JSON.parse(body) as { attempt?: string }).attempt);
      const answer = this.answers[operation];
      if (!answer) return Promise.reject(new Error('lost'));
      const status = 'code' in answer ? 409 : 200;
      return Promise.resolve(new Response(JSON.stringify(answer), { status }));
    });
  }

  async reload(): Promise<this> {
    const ignore = (): void => undefined;
    this.model = new TillModel(this.world.device(this.stall, this.store).wallet, ignore);
    const session = new TillSession({ stall: { address: 'stall' } } as Login, ignore);
    this.checkout = new Checkout(this.model, session, ignore);
    await this.world.run(this.model.load());
    return this;
  }

  async open(orderId = saleId('till', 10n)): Promise<string> {
    const id = await this.model.openSale(USD, 10n, '', undefined, orderId);
    this.checkout.show(id);
    return id;
  }

  state(id: string): SaleState {
    return this.model.ledger.sales.find(({ sale }) => sale.request.orderId === id) as SaleState;
  }

  /** Runs `resume` until the gateway's answers are stored. */
  async resume(): Promise<void> {
    await this.world.run(this.checkout.resume().then(() => new Promise((end) => setTimeout(end))));
  }

  order(id: string, payer = this.world.fundedKey(), number = 0n): TransferOrder {
    return this.world.order(payer, this.stall.publicKey, 10n, number, { id });
  }

  paid(order: TransferOrder, voters = [0, 1, 2]): object {
    const certificate = toHex(encodeCertificate(this.world.certify(order, voters)));
    return { status: 'paid', certificate, balanceUnits: '90' };
  }

  /** Returns the sale's status, its unconfirmed attempt, and what the till says. */
  async after(action: Promise<void>, id: string): Promise<unknown[]> {
    await this.world.run(action);
    const state = this.model.ledger.sales.find(({ sale }) => sale.request.orderId === id);
    return [state?.status, state?.sale.attempt?.kind, this.checkout.stepOf(id)?.kind].filter(
      Boolean,
    );
  }

  present(id: string, code: string | TransferOrder, isStillPresented = false): Promise<unknown[]> {
    const text = typeof code === 'string' ? code : formatOrderCode(code);
    return this.after(this.checkout.present(id, text, isStillPresented), id);
  }
}

it('repeats an order after a reload, and takes no card meanwhile', async () => {
  const till = await new Counter().reload();
  const id = await till.open();
  till.world.down.add(0).add(1);
  expect(await till.present(id, till.order(id))).toEqual(['waiting', 'order']);
  expect(await till.present(id, CARD)).toEqual(['waiting', 'order']);
  till.world.down.clear();
  await till.reload();
  expect(await till.after(till.checkout.resume(), id)).toEqual(['paid']);
  expect(till.calls).toEqual([]);
});

it('delivers earlier orders without counting them for the sale', async () => {
  const till = await new Counter().reload();
  const payer = till.world.fundedKey();
  const first = till.order(await till.open(), payer);
  expect(await till.present(first.id, first)).toEqual(['paid']);
  const skipped = till.order(await till.open(), payer, 1n);
  const id = await till.open();
  const own = till.order(id, payer, 2n);
  expect(await till.present(id, 'beer')).toEqual(['waiting', 'notACode']);
  expect(await till.present(id, first)).toEqual(['waiting', 'alreadyUsed']);
  expect(await till.present(id, own)).toEqual(['waiting', 'earlierMissing']);
  expect(await till.present(id, first)).toEqual(['waiting', 'earlierDelivered']);
  await till.reload();
  till.checkout.show(id);
  expect(await till.after(till.checkout.resume(), id)).toEqual(['waiting', 'earlierMissing']);
  expect(await till.present(id, CARD)).toEqual(['waiting', 'cardBesideOrder']);
  expect(await till.present(id, skipped)).toEqual(['paid']);
  expect(till.calls).toEqual([]);
});

it('is not blocked by a stranger’s order with a high sequence number', async () => {
  const till = await new Counter().reload();
  const [first, id] = [await till.open(), await till.open()];
  for (const each of [first, id]) await till.present(each, till.order(each, undefined, 9n));
  expect((await till.present(first, till.order(first)))[0]).toBe('paid');
  till.answers = { 'card-pay': till.paid(till.order(id)) };
  expect((await till.after(till.checkout.chargeCard(id, CARD_LINK), id))[0]).toBe('paid');
});

it('reports the refusal of an earlier order', async () => {
  const till = await new Counter().reload();
  const [payer, earlier, id] = [till.world.fundedKey(5n), await till.open(), await till.open()];
  expect(await till.present(id, till.order(id, payer, 1n))).toEqual(['waiting', 'earlierMissing']);
  await till.present(id, till.order(earlier, payer));
  expect(till.checkout.stepOf(id)).toEqual({ kind: 'orderRefused', code: 'insufficientFunds' });
});

it('says that a code has paid, or may pay, another sale of this stall', async () => {
  const till = await new Counter().reload();
  const [order, id] = [till.order(await till.open()), await till.open()];
  till.world.down.add(0).add(1);
  expect(await till.present(id, order)).toEqual(['waiting', 'otherUnknown']);
  till.world.down.clear();
  expect(await till.present(id, order)).toEqual(['waiting', 'otherPaid']);
  await till.present(id, order);
  expect(till.checkout.stepOf(id)).toMatchObject({ payment: { id: order.id, amount: 10n } });
  expect(await till.present(await till.open(), order)).toEqual(['waiting', 'alreadyUsed']);
});

it('still warns about another till’s code after a reload', async () => {
  const till = await new Counter().reload();
  const [order, id] = [till.order(saleId('other till', 10n)), await till.open()];
  till.world.down.add(0).add(1);
  await till.present(id, order);
  await till.reload();
  expect(till.checkout.stepOf(id)?.kind).toBe('otherUnknown');

  till.world.down.clear();
  await till.present(id, order);
  await till.reload();
  expect(till.checkout.stepOf(id)).toMatchObject({ kind: 'otherPaid', payment: { id: order.id } });
  expect(await till.present(id, order)).toEqual(['waiting', 'otherPaid']);
});

it('resolves a lost card payment by its sale alone, and stores neither secret nor PIN', async () => {
  const till = await new Counter().reload();
  const id = await till.open();
  expect(await till.after(till.checkout.chargeCard(id, CARD_LINK, PIN), id)).toEqual([
    'waiting',
    'card',
  ]);
  const records = JSON.stringify([...stored]);
  expect([CARD_LINK.serial, SECRET, PIN].map((each) => records.includes(each))).toEqual([
    true,
    false,
    false,
  ]);

  await till.reload();
  till.checkout.show(id);
  expect(await till.present(id, `200000000002${SECRET}`)).toEqual(['waiting', 'card']);
  till.answers = { 'card-sale': { status: 'none' } };
  expect(await till.after(till.checkout.resume(), id)).toEqual(['waiting', 'cardNotCharged']);
  expect(await till.present(id, CARD)).toEqual(['waiting', 'card']);
  till.answers = { 'card-sale': till.paid(till.order(id)) };
  expect(await till.after(till.checkout.resume(), id)).toEqual(['paid']);
  expect(till.calls).toEqual(['card-pay', 'card-sale', 'card-pay', 'card-sale']);
  expect(till.checkout.cardBalanceOf(id)).toBe(90n);
  const [ended, , second] = till.attempts;
  expect(till.attempts).toEqual([ended, ended, second, second]);
  expect(ended).toMatch(/^[0-9a-f]{32}$/);
  expect(second).not.toBe(ended);
});

it('takes what is left on a card or in an offline wallet, and knows the rest', async () => {
  const till = await new Counter().reload();
  const part = (id: string): TransferOrder =>
    till.world.order(till.world.fundedKey(), till.stall.publicKey, 7n, 0n, { id });
  const byCard = await till.open();
  till.answers = {
    'card-pay': { code: 'INSUFFICIENT_BALANCE', message: '' },
    card: { balanceUnits: '7' },
  };
  expect(await till.present(byCard, CARD)).toEqual(['waiting', 'cardTooLow']);
  till.answers = { 'card-pay': till.paid(part(byCard)) };
  expect(
    await till.after(till.checkout.chargeCard(byCard, CARD_LINK, undefined, 7n), byCard),
  ).toEqual(['wrongAmount']);
  const byCode = await till.open();
  expect(await till.present(byCode, part(byCode))).toEqual(['wrongAmount']);
  expect([byCard, byCode].map((id) => restOf(till.state(id)))).toEqual([3n, 3n]);
});

it('names the tip, which the gateway refuses for a crew card', async () => {
  const till = await new Counter().reload();
  const crewCard = `000080000001${SECRET}`;
  const basket = { ...EMPTY_BASKET, keypad: 1n, tip: 9n };
  const tipped = await till.model.openSale(USD, 10n, '', basket, saleId('till', 10n));
  till.checkout.show(tipped);
  till.answers = { 'card-pay': { code: 'CREW_TIP' } };
  const sent = vi.spyOn(globalThis, 'fetch');
  expect(await till.present(tipped, crewCard)).toEqual(['waiting', 'cardRefused']);
  expect(sent.mock.lastCall?.[1]?.body).toContain('"tipUnits":"9"');
  till.answers = { 'card-pay': till.paid(till.order(tipped)) };
  expect(await till.present(tipped, CARD)).toEqual(['paid']);

  const plain = await till.open();
  till.answers = { 'card-pay': till.paid(till.order(plain)) };
  expect(await till.present(plain, crewCard)).toEqual(['paid']);
});

it('says that a card was not charged if the gateway has ended the attempt', async () => {
  const till = await new Counter().reload();
  till.answers = { 'card-pay': { code: 'ATTEMPT_ENDED' } };
  expect(await till.present(await till.open(), CARD)).toEqual(['waiting', 'cardNotCharged']);
});

it('asks about the card that was seen last, at an older sale or by another reader', async () => {
  const till = await new Counter().reload();
  const [older, newer] = [await till.open(), await till.open()];
  await till.present(newer, `200000000002${SECRET}`);
  till.checkout.show(older);
  await till.present(older, CARD);
  expect(await till.present(await till.open(), CARD)).toEqual(['waiting', 'sameCard']);
  await till.model.noteCard('200000000002');
  const id = await till.open();
  expect(await till.present(id, `200000000002${SECRET}`)).toEqual(['waiting', 'sameCard']);
});

it('does not believe a gateway that says paid without proving it for this sale', async () => {
  const till = await new Counter().reload();
  const [other, id] = [await till.open(), await till.open()];
  till.answers = { 'card-pay': { status: 'paid', certificate: 'beef', balanceUnits: '1' } };
  expect(await till.present(id, CARD)).toEqual(['waiting', 'card']);
  for (const answer of [till.paid(till.order(id), [0, 1]), till.paid(till.order(other))]) {
    till.answers = { 'card-sale': answer };
    expect(await till.after(till.checkout.resume(), id)).toEqual(['waiting', 'card']);
  }
});

it('asks before the previous sale’s card pays again, also after a reload', async () => {
  const till = await new Counter().reload();
  const first = await till.open();
  till.answers = { 'card-pay': till.paid(till.order(first)) };
  expect(await till.present(first, CARD)).toEqual(['paid']);
  await till.reload();
  const id = await till.open();
  expect(await till.present(id, CARD)).toEqual(['waiting', 'sameCard']);
  expect(await till.present(id, CARD)).toEqual(['waiting', 'sameCard']);
  const third = await till.open();
  expect(await till.present(third, `200000000002${SECRET}`, true)).toEqual(['waiting', 'sameCard']);
  expect(till.calls).toEqual(['card-pay']);
});

it('makes the sale ids that the gateway checks', () => {
  const id = saleId('0123456789abcdef', 450n, Uint8Array.of(0xab, 0xcd, 0xef), 1_800_000_000);
  expect(id).toBe('abcdef5c-6a87-851e-b374-736b49d20000');
  expect([450n, 451n].map((amount) => isSaleOf(id, amount))).toEqual([true, false]);
});

it('reports a cancellation after a reload, and never counts a payment that the gateway refunds', async () => {
  const till = await new Counter().reload();
  const cancelled = await till.open();
  await till.checkout.close(till.state(cancelled));
  await till.reload();
  till.answers = { 'cancel-sale': {} };
  const id = await till.open();
  expect(await till.present(id, till.order(cancelled))).toEqual(['waiting', 'otherCancelled']);
  expect(till.state(cancelled).status).toBe('cancelled');
  expect(till.checkout.collectedFor(id)).toMatchObject([
    { entry: { amount: 10n }, isBeingRefunded: true },
  ]);

  // A restored gateway has lost the cancellation, so the seller must refund.
  till.answers = { 'cancel-sale': { code: 'SALE_PAID' } };
  await till.resume();
  expect(till.state(cancelled)).toMatchObject({
    status: 'paid',
    isOpen: true,
    payments: [{ isBeingRefunded: false }],
  });
});

it('finishes the card payment of a cancelled sale only when the gateway has answered', async () => {
  const till = await new Counter().reload();
  const id = await till.open();
  expect(await till.present(id, CARD)).toEqual(['waiting', 'card']);
  await till.checkout.close(till.state(id));
  till.answers = { 'card-sale': till.paid(till.order(id)) };
  await till.resume();
  expect(till.calls).not.toContain('card-sale');
  till.answers['cancel-sale'] = {};
  await till.resume();
  await till.resume();
  expect(till.state(id).status).toBe('cancelled');
});

it('expects the refund of a second payment only for a sale id', async () => {
  const till = await new Counter().reload();
  const refunded: boolean[][] = [];
  for (const id of [await till.open(), await till.open(randomOrderId())]) {
    await till.present(id, till.order(id));
    await till.present(id, till.order(id));
    refunded.push(till.state(id).payments.map(({ isBeingRefunded }) => isBeingRefunded));
  }
  expect(refunded).toEqual([
    [false, true],
    [false, false],
  ]);
});

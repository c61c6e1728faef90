import {
  Committee,
  type HistoryEntry,
  PaymentRequest,
  SigningKey,
  type Token,
  buildCertificate,
  formatAddress,
  randomOrderId,
  refundId,
  signTransfer,
  toHex,
} from '@meshpay/client';
import { describe, expect, it } from 'vitest';
import { drawsFrom, rounds, seedFor } from '../../../client/test/seed.js';
import { saleId } from '../common/sale-id.js';
import type { WatchedDay } from './booking.js';
import { type Sale, type SaleState, buildLedger, paidAfterCancellation } from './ledger.js';
import { searchPayments } from './search.js';
import {
  depositPayouts,
  linesByDay,
  linesByTill,
  reconcile,
  textCell,
  toCells,
  toCsv,
  totals,
} from './takings.js';

const stall = SigningKey.generate();
const customer = SigningKey.generate();
const gateway = SigningKey.generate();
const usd: Token = { id: 1, symbol: 'USD', decimals: 2 };
const beer: Token = { id: 2, symbol: 'BEER', decimals: 0 };
const committee = Committee.parse({
  epoch: '1',
  genesisDigest: '00'.repeat(32),
  authorities: [{ name: 'a', key: toHex(SigningKey.generate().publicKey), votingPower: '1' }],
  gateways: [{ name: 'g', key: toHex(gateway.publicKey) }],
  tokens: [usd, beer],
});

const NOON_MILLIS = new Date(2026, 7, 14, 12).getTime();
const DAY_MILLIS = 86_400_000;
let clock = 0n;

interface Terms {
  id?: string;
  token?: Token;
  /** By the payer's clock. */
  millis?: number;
  /** When the terminal first saw it. By default, a day after noon. */
  seenMillis?: number;
}

/** The ledger trusts its input, so these certificates need no votes. */
function transfer(from: SigningKey, to: SigningKey, amount: bigint, terms: Terms): HistoryEntry {
  const { id = randomOrderId(), token = usd, millis = NOON_MILLIS } = terms;
  const fields = { id, amount, timestampMicros: BigInt(millis) * 1000n };
  const order = signTransfer(committee, from, {
    ...fields,
    recipient: to.publicKey,
    token: token.id,
    sequenceNumber: ++clock,
  });
  return {
    ...fields,
    key: toHex(order.digest),
    kind: from === stall ? 'sent' : 'received',
    counterparty: formatAddress((from === stall ? to : from).publicKey),
    token,
    reference: '',
    order,
    certificate: buildCertificate(committee, order, []),
    recordedMicros: BigInt(terms.seenMillis ?? NOON_MILLIS + DAY_MILLIS) * 1000n + clock,
  };
}

const pay = (amount: bigint, terms: Terms = {}): HistoryEntry =>
  transfer(customer, stall, amount, terms);
const refund = (
  payment: HistoryEntry,
  amount: bigint,
  number: number,
  millis?: number,
): HistoryEntry =>
  transfer(stall, customer, amount, { id: refundId(payment.order, number), millis });

function newSale(reference = ''): Sale & { id: string } {
  const request = new PaymentRequest({
    payee: stall.publicKey,
    token: usd,
    amount: 1250n,
    reference,
  });
  return { request, createdMillis: NOON_MILLIS, id: request.orderId };
}

function stateOf(sale: Sale, ...history: HistoryEntry[]): SaleState {
  return buildLedger(committee, history, [sale]).sales[0] as SaleState;
}

describe('a sale', () => {
  const sale = newSale();
  const { id } = sale;

  it('is paid only by its own id, amount and token', () => {
    expect(stateOf(sale, pay(1250n, { id })).status).toBe('paid');
    expect(stateOf(sale, pay(1250n)).status).toBe('waiting');
    expect(stateOf(sale, transfer(stall, stall, 1250n, { id })).status).toBe('waiting');
    expect(stateOf(sale, pay(1249n, { id })).status).toBe('wrongAmount');
    expect(stateOf(sale, pay(1251n, { id })).status).toBe('wrongAmount');
    expect(stateOf(sale, pay(1250n, { id, token: beer })).status).toBe('wrongAmount');
  });

  it('reports later payments as surplus until they are refunded', () => {
    const [first, second] = [pay(1250n, { id }), pay(1250n, { id })];
    expect(stateOf(sale, second, first).surplus.map(({ entry }) => entry)).toEqual([second]);
    for (const refunded of [first, second]) {
      const state = stateOf(sale, first, second, refund(refunded, 1250n, 1));
      expect(state).toMatchObject({ status: 'paid', surplus: [] });
    }
  });

  it('does not count a payment that was refunded in full', () => {
    const [exact, wrong] = [pay(1250n, { id }), pay(100n, { id })];
    expect(stateOf(sale, exact, refund(exact, 1250n, 1)).status).toBe('refunded');
    expect(stateOf(sale, wrong, refund(wrong, 100n, 1)).status).toBe('refunded');
  });

  it('reopens for a payment that arrives after it was closed or cancelled', () => {
    const first = pay(1250n, { id });
    const closed = { ...sale, closedWith: [first.key] };
    expect(stateOf(closed, first).isOpen).toBe(false);
    expect(stateOf(closed, first, pay(1250n, { id })).isOpen).toBe(true);
    expect(stateOf({ ...sale, closedWith: [] }).isOpen).toBe(false);
    expect(stateOf({ ...sale, closedWith: [] }, first)).toMatchObject({
      status: 'paid',
      isOpen: true,
    });
  });

  it('concerns the next one if it was paid after its cancellation, even once that is refunded', () => {
    const payment = pay(1250n, { id });
    const cancelled = { ...sale, closedWith: [] };
    const later = { ...newSale(), createdMillis: NOON_MILLIS + 1000 };
    const keysAfter = (minutes: number, ...sales: Sale[]): string[] =>
      paidAfterCancellation(
        buildLedger(committee, [payment, refund(payment, 1250n, 1)], sales).sales,
        NOON_MILLIS + minutes * 60_000,
      ).map(({ entry }) => entry.key);
    expect(keysAfter(1, cancelled)).toEqual([payment.key]);
    expect(keysAfter(1, cancelled, { ...later, closedWith: [] })).toEqual([payment.key]);
    expect(keysAfter(1, cancelled, later)).toEqual([]);
    expect(keysAfter(6, cancelled)).toEqual([]);
    expect(keysAfter(1, { ...sale, closedWith: [payment.key] })).toEqual([]);
  });
});

describe('a payment', () => {
  it('subtracts its own refunds, and continues after the highest refund number', () => {
    const [payment, other] = [pay(1000n), pay(1000n)];
    const history = [payment, other, refund(payment, 100n, 1), refund(payment, 200n, 5)];
    expect(buildLedger(committee, history, []).payments).toMatchObject([
      { refundable: 700n, nextRefundNumber: 6 },
      { refundable: 1000n, nextRefundNumber: 1 },
    ]);
  });
});

describe('takings', () => {
  const daysOf = (
    history: HistoryEntry[],
    sales: Sale[] = [],
    watched: WatchedDay[] = [],
  ): ReturnType<typeof linesByDay> =>
    linesByDay(buildLedger(committee, history, sales, watched).payments);

  it('total each token, without top-ups and spending, and book a refund on its own day', () => {
    const yesterday = pay(700n, { millis: NOON_MILLIS - DAY_MILLIS });
    const days = daysOf([
      yesterday,
      refund(yesterday, 200n, 1),
      pay(1000n),
      pay(3n, { token: beer }),
      transfer(gateway, stall, 5000n, {}),
      transfer(stall, customer, 50n, {}),
    ]);
    expect([...days.keys()]).toEqual(['2026-08-14', '2026-08-13']);
    expect(totals(days.get('2026-08-14') ?? [], committee.tokens)).toEqual([
      { token: usd, payments: 1, received: 1000n, refunded: 200n, paidOut: 0n },
      { token: beer, payments: 1, received: 3n, refunded: 0n, paidOut: 0n },
    ]);
  });

  const CLOCKS = [0, NOON_MILLIS - DAY_MILLIS, NOON_MILLIS + DAY_MILLIS, 9e15, -9e15];

  it.each(CLOCKS)(
    'count a payment and its refund when they are seen, if the payer’s clock says %d',
    (millis) => {
      const payment = pay(1200n, { millis, seenMillis: NOON_MILLIS });
      const id = refundId(payment.order, 1);
      const back = transfer(stall, customer, 200n, { id, millis, seenMillis: NOON_MILLIS + 1000 });
      const watched = [{ firstMillis: NOON_MILLIS - 1000, lastMillis: NOON_MILLIS + 5000 }];
      expect(Object.fromEntries(daysOf([payment, back], [], watched))).toMatchObject({
        '2026-08-14': [
          { amount: -200n, millis: NOON_MILLIS + 1000 },
          { amount: 1200n, millis: NOON_MILLIS },
        ],
      });
    },
  );

  it('believe a claimed time only between two checks', () => {
    const lastMillis = NOON_MILLIS - DAY_MILLIS;
    const bookingOf = (millis: number): unknown =>
      daysOf(
        [pay(1n, { millis, seenMillis: NOON_MILLIS })],
        [],
        [{ firstMillis: lastMillis - 1000, lastMillis }],
      )
        .values()
        .next().value;
    expect(bookingOf(lastMillis + 1)).toMatchObject([
      { millis: lastMillis + 1, source: 'claimed' },
    ]);
    for (const millis of [lastMillis - 1, NOON_MILLIS + 1]) {
      expect(bookingOf(millis)).toMatchObject([{ millis: NOON_MILLIS, source: 'undated' }]);
    }
  });

  it('add up to the balance on a new terminal, whatever the clocks say', () => {
    const payments = CLOCKS.map((millis) => pay(100n, { millis, seenMillis: NOON_MILLIS }));
    const { payments: booked, others } = buildLedger(
      committee,
      [
        ...payments,
        refund(payments[1] as HistoryEntry, 30n, 1, 0),
        pay(3n, { token: beer }),
        transfer(gateway, stall, 5000n, {}),
        transfer(stall, customer, 50n, {}),
        transfer(stall, stall, 7n, {}),
      ],
      [],
    );
    const days = linesByDay(booked);
    expect(totals(days.get('2026-08-14') ?? [], [usd])).toMatchObject([
      { received: 400n, refunded: 0n },
    ]);
    expect(reconcile(days, others, '2026-08-14', usd)).toEqual({
      otherDays: 70n,
      topUps: 5000n,
      deposits: 0n,
      spent: 50n,
      balance: 5420n,
    });
  });

  it('count deposits that went to visitors, but not those that went to the site', () => {
    const id = '00000000-0000-8000-8063-757073000000';
    const handover = transfer(stall, gateway, 100n, { id });
    const history = [
      transfer(gateway, stall, 500n, { id }),
      transfer(stall, customer, 400n, { id }),
      handover,
    ];
    const { others } = buildLedger(committee, history, []);
    const days = linesByDay([], depositPayouts(others, handover.counterparty));
    expect(totals(days.get('2026-08-14') ?? [], [usd])).toMatchObject([{ paidOut: 400n }]);
    expect(reconcile(days, others, '2026-08-14', usd)).toMatchObject({
      deposits: -400n,
      balance: 0n,
    });
  });

  it('are split by the till that made the sale, also for part payments and refunds', () => {
    const tills = ['left', 'idle', 'right'].map((id) => ({ id, name: id }));
    const at = (till: string): { id: string } => ({ id: saleId(till, 500n, new Uint8Array(3)) });
    const first = pay(500n, at('left'));
    const history = [first, refund(first, 100n, 1), pay(350n, at('right')), pay(7n, at('other'))];
    const split = linesByTill(daysOf(history).get('2026-08-14') ?? [], tills);
    expect(split.map(({ source, lines }) => [source, ...totals(lines, [usd])])).toMatchObject([
      [tills[0], { received: 500n, refunded: 100n }],
      [tills[2], { received: 350n }],
      ['others', { received: 7n }],
    ]);
  });

  const seed = seedFor('takings');

  it(`add up by kind, by till, in the export and to the balance (MESHPAY_SEED=${seed})`, () => {
    const below = drawsFrom(seed);
    const tills = ['left', 'right'].map((id) => ({ id, name: id }));
    const cups = '00000000-0000-8000-8063-757073000000';
    const feeAccount = SigningKey.generate();
    const sum = (amounts: bigint[]): bigint => amounts.reduce((a, b) => a + b, 0n);
    const net = (lines: Parameters<typeof totals>[0]): bigint =>
      sum(totals(lines, [usd]).map((each) => each.received - each.refunded - each.paidOut));

    for (let round = 0; round < rounds(8, 200); round++) {
      const payments: HistoryEntry[] = [pay(100n)];
      const others: HistoryEntry[] = [];
      for (let step = 1; step <= 25; step++) {
        const amount = BigInt(1 + below(2000));
        const millis = NOON_MILLIS + (below(72) - 36) * 3_600_000;
        const sale = saleId(['left', 'right', 'unknown'][below(3)]!, amount);
        [
          () => payments.push(pay(amount, { id: sale, millis })),
          () => payments.push(pay(amount, { millis })),
          () => others.push(refund(payments[below(payments.length)]!, amount, step, millis)),
          () => others.push(transfer(stall, customer, amount, { id: cups, millis })),
          () => others.push(transfer(stall, feeAccount, amount, { id: cups, millis })),
          () => others.push(transfer(stall, feeAccount, amount, { millis })),
          () => others.push(transfer(gateway, stall, amount, below(2) ? { id: cups } : {})),
        ][below(7)]!();
      }
      const history = [...payments, ...others];
      const balance = sum(history.map(({ kind, amount }) => (kind === 'sent' ? -amount : amount)));
      const ledger = buildLedger(committee, history, []);
      const payouts = depositPayouts(ledger.others, formatAddress(feeAccount.publicKey));
      const days = linesByDay(ledger.payments, payouts);

      for (const [day, lines] of days) {
        const total = net(lines);
        const exported = toCells(lines, () => '').rows.map((row) => row[2]!.replace('.', ''));
        const rest = reconcile(days, ledger.others, day, usd);
        expect({
          listed: sum(lines.map(({ amount }) => amount)),
          byTill: sum(linesByTill(lines, tills).map((each) => net(each.lines))),
          exported: sum(exported.map(BigInt)),
          derived: balance - rest.otherDays - rest.topUps + rest.deposits + rest.spent,
        }).toEqual({ listed: total, byTill: total, exported: total, derived: total });
        expect(rest.balance).toBe(balance);
      }
    }
  });

  it('are exported oldest first, with negative refunds', () => {
    const sale = newSale('=2 teas, "large"');
    const payment = pay(1250n, { id: sale.id });
    const back = refund(payment, 250n, 1, NOON_MILLIS + 60_000);
    const common = `USD,"'=2 teas, ""large""",${payment.counterparty}`;
    const lines = daysOf([payment, back], [sale]).get('2026-08-14') ?? [];
    expect(toCsv(lines, ({ request }) => request.reference).split('\r\n')).toEqual([
      '\ufefftime,type,amount,token,description,customer,order_id,order_digest,refund_of',
      `2026-08-14 12:00:00,payment,12.50,${common},${sale.id},${payment.key},`,
      `2026-08-14 12:01:00,refund,-2.50,${common},${back.id},${back.key},${payment.key}`,
      '',
    ]);
  });
});

describe('a CSV cell', () => {
  it('keeps ordinary text', () => {
    expect(textCell('Käse-Brötchen + 1 tea')).toBe('Käse-Brötchen + 1 tea');
  });

  it('never starts a formula or a row, with either separator', () => {
    const alphabet = [...'=+-@\uff1d;," \t\r\na'];
    let texts = [''];
    for (let length = 0; length < 4; length++) {
      texts = texts.flatMap((text) => alphabet.map((character) => text + character));
    }
    const unsafe = texts.map(textCell).filter((cell) => {
      const isOneCell = /^(?:"(?:[^"]|"")*"|[^",]*)$/.test(cell);
      return !isOneCell || /[\t\r\n]|(?:^|;)[ "]*[=+\-@\uff1d]/.test(cell);
    });
    expect(unsafe).toEqual([]);
  });
});

it('finds a payment by amount, time, item, number, card or payer', () => {
  const request = new PaymentRequest({
    payee: stall.publicKey,
    token: usd,
    amount: 750n,
    reference: '2× Crêpe · Tea',
  });
  const sale = { request, createdMillis: NOON_MILLIS, cardSerial: '123456789012' };
  const stranger = SigningKey.generate();
  const evening = {
    id: 'aaaaaaaa-aaaa-4aaa-8aaa-aaaaaaaaaaaa',
    millis: NOON_MILLIS + 6 * 3_600_000,
  };
  const history = [pay(750n, { id: request.orderId }), transfer(stranger, stall, 700n, evening)];
  const { payments } = buildLedger(committee, history, [sale]);
  const found = (text: string, payers?: string[]): bigint[] =>
    searchPayments(payments, { text, payers }).map(({ entry }) => entry.amount);
  for (const text of [
    '7,5',
    '٧.٥٠',
    '11:55',
    'CREPE tea',
    request.orderId.slice(0, 8),
    '1234 5678 9012',
  ]) {
    expect(found(text), text).toEqual([750n]);
  }
  for (const text of ['7', '18:05', '6:05']) expect(found(text), text).toEqual([700n]);
  expect(found('', [formatAddress(stranger.publicKey)])).toEqual([700n]);
  expect(found('tea 18:00')).toEqual([]);
});

import { REFERENCE_CHARACTERS_MAX } from '@meshpay/client';
import { expect, it } from 'vitest';
import { drawsFrom, rounds, seedFor } from '../../../client/test/seed.js';
import { formatNumber } from '../common/amounts.js';
import {
  type Basket,
  EMPTY_BASKET,
  LINES_MAX,
  LINK_BYTES_MAX,
  addProduct,
  addReturn,
  amend,
  describe,
  isItemised,
  referenceOf,
  totalOf,
} from './basket.js';

const beer = { name: 'Beer', price: 450n, deposit: 200n };
const words = {
  deposit: 'Deposit',
  depositBack: 'Deposit back',
  tip: 'Tip',
  otherAmount: 'Other',
  moreItems: (count: number) => `${count} more`,
  number: (amount: bigint) => formatNumber(amount, 2, 'en'),
};
/** The origin, the address and the other fields of a request take about 180 bytes. */
const linkOf = (reference: string): string => 'x'.repeat(180) + encodeURIComponent(reference);
const basketOf = (names: string[]): Basket =>
  names.reduce((basket, name) => addProduct(basket, { ...beer, name }), EMPTY_BASKET);

it('totals and lists goods, deposits, returns and the tip', () => {
  const basket = { ...addReturn(basketOf(['Beer', 'Beer']), 200n), keypad: 120n, tip: 30n };
  expect(totalOf(basket)).toBe(1250n);
  expect(referenceOf(basket, words, linkOf)).toBe(
    '2× Beer · Other 1.20 · Deposit 4.00 · Deposit back −2.00 · Tip 0.30',
  );
  expect(totalOf(addReturn(basketOf(['Beer']), 200n, 4))).toBe(-150n);
});

it('keeps the price of a line, removes an empty one, and stops at the gateway’s limits', () => {
  const basket = addProduct(basketOf(['Beer']), { ...beer, price: 500n });
  expect(addProduct(basket, beer, -1).lines).toEqual([{ ...beer, price: 500n, quantity: 1 }]);
  expect(addProduct(basket, beer, 999)).toEqual(basket);
  const names = Array.from({ length: LINES_MAX + 1 }, (_, i) => `Beer ${i}`);
  expect(basketOf(names).lines).toHaveLength(LINES_MAX);
});

it.each(['Beer', 'شاي بالنعناع مع السكر والليمون', '🍺'.repeat(15)])(
  'shortens the goods of a long basket of %s, but never the deposit or the tip',
  (name) => {
    const names = Array.from({ length: LINES_MAX }, (_, i) => `${name} ${i}`);
    const reference = referenceOf({ ...basketOf(names), tip: 50n }, words, linkOf);
    expect(reference.length).toBeLessThanOrEqual(REFERENCE_CHARACTERS_MAX);
    expect(linkOf(reference).length).toBeLessThanOrEqual(LINK_BYTES_MAX);
    expect(reference.startsWith(name.slice(0, 4))).toBe(true);
    const items = reference.split(' · ');
    expect(items.slice(-3)).toEqual([
      `${LINES_MAX - (items.length - 3)} more`,
      'Deposit 100.00',
      'Tip 0.50',
    ]);
  },
);

it('fills the code with the names that fit, and counts the other pieces', () => {
  const long = ['Hefeweißbier naturtrüb 0,5 l', 'Johannisbeersaftschorle 0,5 l'];
  const longer = 'Spätburgunder Weißherbst, süß und gut gekühlt, 0,2 l';
  const round = basketOf([...long, ...long, longer, longer, longer, 'Gin Tonic']);
  expect(referenceOf(round, words, linkOf)).toBe(
    `2× ${long[0]} · 2× ${long[1]} · Gin Tonic · 3 more · Deposit 16.00`,
  );
});

it('forgets the rule of a tip once the basket is counted down', () => {
  const tipped = amend(basketOf(['Beer']), { tipRule: { percent: 10n } });
  expect(addProduct(tipped, beer).tip).toBe(90n);
  expect(addProduct(addProduct(tipped, beer, -1), beer).tip).toBe(0n);
});

const seed = seedFor('basket');

it(`has parts that add up to its total after any edits (MESHPAY_SEED=${seed})`, () => {
  const below = drawsFrom(seed);
  const units = (limit: number): bigint => BigInt(below(limit));
  const deposits = [0n, 15n, 25n, 100n, 200n, 300n, 500n];
  const menu = Array.from({ length: 40 }, (_, i) => ({
    name: `${'Weißbier '.repeat(1 + below(4))}#${i}`,
    price: units(2000),
    deposit: deposits[below(deposits.length)]!,
  }));
  const edits: ((basket: Basket) => Basket)[] = [
    (basket) => addProduct(basket, menu[below(menu.length)]!, 1 + below(3)),
    (basket) => addProduct(basket, basket.lines[below(3)] ?? menu[0]!, below(5) - 3),
    (basket) => addReturn(basket, deposits[1 + below(6)]!, below(6) - 2),
    (basket) => amend(basket, { keypad: units(2) * units(900) }),
    (basket) => amend(basket, { tip: units(300), tipRule: undefined }),
    (basket) => amend(basket, { tipRule: below(2) ? { roundTo: 100n } : { percent: 10n } }),
  ];
  const plain = { ...words, number: String };

  /** Adds up a text as its reader would, and counts its pieces. */
  function read(text: string): { units: bigint; pieces: number } {
    const sums = { units: 0n, pieces: 0 };
    for (const item of text.split(' · ').filter(Boolean)) {
      const [, count = '1', index] = /^(?:(\d+)× )?.*#(\d+)$/.exec(item) ?? [];
      const [, label, amount = '0'] = /^(\D+) (-?\d+)$/.exec(item) ?? [];
      sums.units += index ? BigInt(count) * menu[Number(index)]!.price : BigInt(amount);
      if (index || label === 'Other') sums.pieces += Number(count);
      sums.pieces += Number(/^(\d+) more$/.exec(item)?.[1] ?? 0);
    }
    return sums;
  }

  for (let round = 0; round < rounds(30, 1000); round++) {
    let basket = EMPTY_BASKET;
    for (let step = 0; step < 30; step++) {
      basket = edits[below(edits.length)]!(basket);
      const { lines, keypad, tip, tipRule } = basket;
      const listed = read(describe(basket, plain));
      expect(listed.units).toBe(totalOf(basket));
      if (isItemised(basket)) {
        const reference = referenceOf(basket, plain, linkOf);
        expect(read(reference).pieces).toBe(listed.pieces);
        expect(linkOf(reference).length).toBeLessThanOrEqual(LINK_BYTES_MAX);
      }
      if (tipRule && 'roundTo' in tipRule) {
        expect([totalOf(basket) % 100n, tip > 0n && tip <= 100n]).toEqual([0n, true]);
      } else if (tipRule) {
        const goods = lines.reduce((sum, each) => sum + each.price * BigInt(each.quantity), keypad);
        expect(tip).toBe(goods / 10n);
      }
    }
  }
});

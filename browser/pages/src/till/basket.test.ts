import { REFERENCE_CHARACTERS_MAX } from '@meshpay/client';
import { expect, it } from 'vitest';
import { formatNumber } from '../common/amounts.js';
import {
  type Basket,
  EMPTY_BASKET,
  LINES_MAX,
  addProduct,
  addReturn,
  referenceOf,
  totalOf,
} from './basket.js';

const beer = { name: 'Beer', price: 450n, deposit: 200n };
const words = {
  deposit: 'Deposit',
  depositBack: 'Deposit back',
  tip: 'Tip',
  otherAmount: 'Other',
  number: (amount: bigint) => formatNumber(amount, 2, 'en'),
};
const basketOf = (names: string[]): Basket =>
  names.reduce((basket, name) => addProduct(basket, { ...beer, name }), EMPTY_BASKET);

it('totals and lists goods, deposits, returns and the tip', () => {
  const basket = { ...addReturn(basketOf(['Beer', 'Beer']), 200n), keypad: 120n, tip: 30n };
  expect(totalOf(basket)).toBe(1250n);
  expect(referenceOf(basket, words)).toBe(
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
    const reference = referenceOf({ ...basketOf(names), tip: 50n }, words);
    expect(reference.length).toBeLessThanOrEqual(REFERENCE_CHARACTERS_MAX);
    expect(encodeURIComponent(reference).length).toBeLessThanOrEqual(190);
    expect(reference.startsWith(name.slice(0, 4))).toBe(true);
    const items = reference.split(' · ');
    expect(items.slice(-3)).toEqual([
      `… +${LINES_MAX - (items.length - 3)}`,
      'Deposit 100.00',
      'Tip 0.50',
    ]);
  },
);

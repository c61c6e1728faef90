import { expect, it } from 'vitest';
import { chooseItems } from './refund-choice.js';

const beer = { name: 'Beer', priceUnits: '400', depositUnits: '200', quantity: 3 };
const pretzel = { name: 'Pretzel', priceUnits: '250', depositUnits: '0', quantity: 1 };

it('a chosen drink is named, and refunded with its deposit', () => {
  expect(chooseItems([beer, pretzel], [1, 0], 2050n)).toMatchObject({
    amount: 600n,
    lines: [{ ...beer, quantity: 1 }],
  });
});

it('all items of a sale with returned cups make a full refund', () => {
  expect(chooseItems([beer], [3], 1200n)).toEqual({ amount: 1200n, counts: [3] });
});

it('taking the last item away does not choose the whole payment', () => {
  expect(chooseItems([beer], [0], 1800n).amount).toBeUndefined();
});

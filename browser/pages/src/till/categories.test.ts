import { expect, it } from 'vitest';
import type { Colour } from '../common/price-list.js';
import { categoriesOf } from './categories.js';

const product = (name: string, category?: string, colour?: Colour) => ({
  name,
  price: 1n,
  deposit: 0n,
  category,
  colour,
});

it('groups in the order of the list, and gives each category a colour of its own', () => {
  const categories = categoriesOf([
    product('Tea', 'Hot'),
    product('Pils', 'Beer'),
    product('Bag'),
    product('Ale', 'beer', 'yellow'),
    product('Stout', 'Beer', 'brown'),
  ]);
  expect(
    categories.map(({ name, products }) => [name, ...products.map((each) => each.colour)]),
  ).toEqual([
    ['Hot', 'red'],
    ['Beer', 'yellow', 'yellow', 'brown'],
    [undefined, undefined],
  ]);
});

import { concatBytes, fromHex, toHex } from '@meshpay/client';
import { expect, it } from 'vitest';
import { keyOf } from '../../../client/test/links.js';
import { GATEWAY, World } from '../../../client/test/wallet/world.js';
import { verifyPriceList } from './price-list.js';

const stall = new Uint8Array(32).fill(7);
const tea = { name: 'Tee', priceUnits: '250', depositUnits: '100' };
// Revision 3, the price, the deposit and the name, as docs/spec/encoding.md#signatures lays them out.
const body = fromHex('0300000000000000' + 'fa00000000000000' + '6400000000000000' + '03546565');
const signedIn = ({ genesis }: World) => ({
  revision: 3,
  products: [tea],
  gateway: 0,
  signature: toHex(
    keyOf(GATEWAY + 1).sign(genesis.signedMessage('prices', concatBytes(stall, body))),
  ),
});

it('accepts a signed list, also in a later epoch', () => {
  const world = new World();
  const signed = signedIn(world);
  world.change();
  expect(verifyPriceList(world.committee, stall, signed)).toEqual({
    revision: 3,
    products: [{ name: 'Tee', price: 250n, deposit: 100n }],
  });
});

it('takes the unsigned category and colour only if it can show them', () => {
  const world = new World();
  const read = (appearance: object) =>
    verifyPriceList(world.committee, stall, {
      ...signedIn(world),
      products: [{ ...tea, ...appearance }],
    })?.products[0];
  expect(read({ category: 'Hot', colour: 'red' })).toMatchObject({
    category: 'Hot',
    colour: 'red',
  });
  expect(read({ category: {}, colour: 'mauve' })).toEqual({
    name: 'Tee',
    price: 250n,
    deposit: 100n,
  });
});

it('refuses another stall’s list, and every changed or damaged field', () => {
  const world = new World();
  const signed = signedIn(world);
  expect(verifyPriceList(world.committee, new Uint8Array(32), signed)).toBeUndefined();
  for (const value of [undefined, null, '', '-250', `${2n ** 64n + 250n}`, 4, 0.5, [], {}]) {
    const lists = [
      value,
      ...Object.keys(signed).map((field) => ({ ...signed, [field]: value })),
      ...Object.keys(tea).map((field) => ({ ...signed, products: [{ ...tea, [field]: value }] })),
    ];
    for (const list of lists) expect(verifyPriceList(world.committee, stall, list)).toBeUndefined();
  }
});

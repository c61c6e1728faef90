import { createHash } from 'node:crypto';
import { SigningKey, randomOrderId } from '@meshpay/client';
import { expect, test } from 'vitest';
import { cashRecipient, parsePickup, pickupLink } from './cash-pickup.js';

const key = SigningKey.generate();
const orderId = randomOrderId();
const link = pickupLink('https://pay.example', key, orderId);

test('a restored wallet shows the secret to which the recipient commits', () => {
  const pickup = parsePickup(
    pickupLink('https://pay.example', SigningKey.fromSeed(key.seed), orderId),
  );
  expect(pickup?.address).toEqual(key.publicKey);
  const hash = createHash('sha256')
    .update(pickup?.secret ?? '', 'hex')
    .digest('hex');
  expect(cashRecipient(key, orderId)).toBe(`cash:${hash.slice(0, 32)}`);
});

test('each withdrawal and each wallet has its own secret', () => {
  expect(cashRecipient(key, randomOrderId())).not.toBe(cashRecipient(key, orderId));
  expect(cashRecipient(SigningKey.generate(), orderId)).not.toBe(cashRecipient(key, orderId));
});

test('a link with any character missing is not a pickup code', () => {
  for (let index = link.indexOf('#'); index < link.length; index++) {
    expect(parsePickup(link.slice(0, index))).toBeUndefined();
    expect(parsePickup(link.slice(0, index) + link.slice(index + 1))).toBeUndefined();
  }
});

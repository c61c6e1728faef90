import { SigningKey, randomOrderId } from '@meshpay/client';
import { expect, test } from 'vitest';
import { USD, committee } from '../../../client/test/protocol/examples.js';
import { cashRecipient, isCashRecipient } from '../common/cash-pickup.js';
import { correctionLink, parseCorrection } from '../common/correction.js';

const key = SigningKey.generate();
const correction = {
  address: key.publicKey,
  to: `cash:${'0'.repeat(12)}${'a'.repeat(20)}`,
  token: USD,
  amount: 5n,
  id: randomOrderId(),
};
const link = correctionLink('https://pay.example', correction);

test('a correction survives its link, and is not shown as cash to collect', () => {
  expect(parseCorrection(link, committee)).toEqual(correction);
  expect(isCashRecipient(correction.to)).toBe(false);
});

test('a link cannot make the wallet withdraw to a pickup code that someone else holds', () => {
  const to = cashRecipient(SigningKey.generate(), randomOrderId());
  expect(parseCorrection(correctionLink('', { ...correction, to }), committee)).toBeUndefined();
});

test('a link with any character missing or damaged is not a correction', () => {
  for (let index = link.indexOf('#'); index < link.length; index++) {
    expect(parseCorrection(link.slice(0, index), committee)).toBeUndefined();
    for (const replacement of ['', '%', '_', 'ä']) {
      const damaged = link.slice(0, index) + replacement + link.slice(index + 1);
      expect(parseCorrection(damaged, committee), damaged).toBeUndefined();
    }
  }
});

import { inspect } from 'node:util';
import { describe, expect, test } from 'vitest';
import {
  Committee,
  concatBytes,
  formatAddress,
  formatAmount,
  formatIban,
  formatLink,
  type Link,
  parseIban,
  parseLink,
  PaymentRequest,
  type SigningKey,
  toHex,
  utf8ToBytes,
  verifyStalls,
} from '../../src/protocol/index.js';
import { seedToWords, wordsToSeed } from '../../src/protocol/recovery.js';
import {
  alice,
  attempt,
  bob,
  committee,
  errorCode,
  gateway,
  golden,
  shared,
  USD,
} from './examples.js';

const address = formatAddress(bob.publicKey);

describe('committee file', () => {
  const text = JSON.stringify(shared.committee);
  const firstKey = toHex(committee.authorities[0]!.key);

  test('endpoints, unknown fields and a byte-order mark do not change the id', () => {
    const changed = text.replace(/"endpoint":"[^"]*"/g, '"note":{"a\\":":[1,"b:"]}');
    expect(Committee.parse(`\uFEFF${changed}`).id).toEqual(committee.id);
  });

  test('thresholds count voting power, and each authority once', () => {
    const weighted = Committee.parse(text.replace('"votingPower":"1"', '"votingPower":"3"'));
    expect([weighted.faultyPowerMax, weighted.quorum]).toEqual([1n, 5n]);
    expect(weighted.powerOf([0, 0, 1, 9])).toBe(4n);
  });

  test.each([
    ['a repeated field', '"epoch":"1"', '"epoch":"2","epoch":"1"'],
    ['a required feature', '"id":1', '"requires":["fees"],"id":1'],
    ['a numeric epoch', '"epoch":"1"', '"epoch":1'],
    ['no voting power', '"votingPower":"1"', '"votingPower":"0"'],
    ['too much voting power', '"votingPower":"1"', '"votingPower":"9223372036854775807"'],
    ['a repeated name', 'authority-2', 'authority-1'],
    ['a repeated key', toHex(gateway.publicKey), firstKey],
    ['a key of small order', firstKey, '01'.padEnd(64, '0')],
    ['unsorted tokens', '"id":1', '"id":3'],
    ['a repeated symbol', 'PTS', 'USD'],
  ])('with %s is rejected', (_, from, to) => {
    expect(errorCode(() => Committee.parse(text.replace(from, to)))).toBe('invalidCommittee');
  });
});

test('zero and negative balances are formatted', () => {
  expect([0n, -5n, -1250n].map((each) => formatAmount(each, USD))).toEqual([
    '0.00',
    '-0.05',
    '-12.50',
  ]);
});

test('a key does not reveal its seed when it is logged', () => {
  expect(inspect(alice, { showHidden: true }) + JSON.stringify(alice)).not.toMatch(/161\D+161/);
});

test('a request is paid only with its id, payee, token and amount', () => {
  const { order } = golden('transfer-request', 'transferRequest');
  const fields = { payee: bob.publicKey, token: USD, amount: 1250n, orderId: order.id };
  const changes = [
    {},
    { amount: 1n },
    { token: { ...USD, id: 2 } },
    { payee: alice.publicKey },
    { orderId: undefined },
  ];
  const requests = changes.map((change) => new PaymentRequest({ ...fields, ...change }));
  expect(requests.map((each) => each.isPaidBy(order))).toEqual([true, false, false, false, false]);
  expect(requests.map((each) => each.isNamedBy(order))).toEqual([true, true, true, false, false]);
});

describe('links', () => {
  const request = new PaymentRequest({
    payee: bob.publicKey,
    token: USD,
    amount: 1n,
    reference: '#1 & 100% <b>',
  });
  const seed = `${'oaGh'.repeat(10)}oaE`;

  test.each<[string, Link]>([
    [`/#${request.toString()}`, { kind: 'request', request }],
    [`/#meshpay:${address}`, { kind: 'address', address: bob.publicKey }],
    [`/#voucher=${seed}`, { kind: 'voucher', seed: alice.seed }],
    [`/#restore=${seed}`, { kind: 'restore', seed: alice.seed }],
    [`/till#watch=${address}`, { kind: 'watch', address: bob.publicKey }],
    ['/desk#login=a-B_3', { kind: 'login', code: 'a-B_3' }],
  ])('%s is read as a URL, a fragment and bare text', (path, link) => {
    const url = formatLink('https://pay.example.org/', link);
    expect(url).toBe(`https://pay.example.org${path}`);
    const { hash } = new URL(url);
    for (const text of [url, hash, hash.slice(1)]) expect(parseLink(text, committee)).toEqual(link);
  });

  test('a bare address is read in either case', () => {
    expect(parseLink(` ${address.toUpperCase()}\n`, committee)).toEqual({
      kind: 'address',
      address: bob.publicKey,
    });
  });

  test.each([
    ['https://pay.example.org/', 'invalidLink'],
    ['WIFI:S:MeshPay;;', 'invalidLink'],
    ['#login=', 'invalidLink'],
    [`#voucher=${seed.slice(0, -1)}`, 'invalidSeed'],
    [`#restore=${seed}=`, 'invalidSeed'],
    [`meshpay:${address}?amount=1`, 'invalidRequest'],
    [formatAddress(new Uint8Array(32)), 'invalidAddress'],
  ])('%s is rejected without quoting a secret', (text, code) => {
    expect(errorCode(() => parseLink(text, committee))).toBe(code);
    expect(inspect(attempt(() => parseLink(text, committee)))).not.toContain('oaGh');
  });
});

describe('stall names', () => {
  function entry(name: string, signer: SigningKey = gateway): object {
    const body = concatBytes(bob.publicKey, utf8ToBytes(name));
    const signature = toHex(signer.sign(committee.signedMessage('stall', body)));
    return { address, name, gateway: 0, signature };
  }

  test('a signed name is found among damaged entries', () => {
    const stalls = verifyStalls(committee, { stalls: [null, 7, {}, entry('Café')] });
    expect([bob, alice].map((key) => stalls.nameOf(key.publicKey))).toEqual(['Café', undefined]);
  });

  test.each([
    ['signed by the stall', entry('Coffee', bob)],
    ['changed', { ...entry('Coffee'), name: 'Beer' }],
    ['moved to another account', { ...entry('Coffee'), address: formatAddress(alice.publicKey) }],
    ['from an unknown gateway', { ...entry('Coffee'), gateway: 1 }],
    ['too long', entry('é'.repeat(33))],
    ['empty', entry('')],
  ])('a name that is %s is ignored', (_, stall) => {
    const stalls = verifyStalls(committee, { stalls: [stall] });
    expect([bob, alice].map((key) => stalls.nameOf(key.publicKey))).toEqual([undefined, undefined]);
  });
});

describe('IBAN', () => {
  const iban = 'DE02120300000000202051';

  test('case, separators and the label are ignored', () => {
    expect(parseIban('iban: de02 1203-0000.0000\u00a02020 51')).toBe(iban);
    expect(formatIban(parseIban('GB82WEST12345698765432'))).toBe('GB82 WEST 1234 5698 7654 32');
  });

  test('every wrong, missing or surplus digit is detected', () => {
    for (let at = 2; at < iban.length; at++) {
      for (const typed of ['', ...'0123456789', `0${iban[at]}`].filter(
        (each) => each !== iban[at],
      )) {
        const typo = iban.slice(0, at) + typed + iban.slice(at + 1);
        expect(
          errorCode(() => parseIban(typo)),
          typo,
        ).toBe('invalidIban');
      }
    }
  });
});

describe('recovery words', () => {
  test('they are the BIP 39 encoding of the seed', () => {
    expect(seedToWords(new Uint8Array(32)).join(' ')).toBe(`${'abandon '.repeat(23)}art`);
  });

  test('numbering, case and line breaks are ignored', () => {
    const card = seedToWords(alice.seed).map(
      (word, index) => `${index + 1}. ${word.toUpperCase()}`,
    );
    expect(wordsToSeed(card.join(',\n'))).toEqual(alice.seed);
  });

  test.each([
    [`${'abandon '.repeat(11)}about`, 'wrongWordCount'],
    [`${'abandon '.repeat(23)}artt`, 'unknownWord'],
    [`art ${'abandon '.repeat(23)}`, 'wrongWordChecksum'],
  ])('a mistake is named (%#)', (text, code) => {
    expect(errorCode(() => wordsToSeed(text))).toBe(code);
  });
});

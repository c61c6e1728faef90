// Mutates valid inputs. A parser may only throw an InputError, and what it accepts must round-trip.
import { describe, expect, test } from 'vitest';
import {
  type Code,
  Committee,
  decode,
  decodeCertificate,
  encode,
  encodeCertificate,
  formatAddress,
  formatAmount,
  formatIban,
  formatLink,
  formatOrderCode,
  formatReceipt,
  InputError,
  parseAddress,
  parseAmount,
  parseCode,
  parseIban,
  parseLink,
  parseReceipt,
  toHex,
  verifyCertificate,
  verifyOrder,
  verifyStalls,
  ReadKey,
} from '../../src/protocol/index.js';
import { seedToWords, wordsToSeed } from '../../src/protocol/recovery.js';
import {
  alice,
  attempt,
  committee,
  golden,
  goldenBytes,
  goldenValue,
  shared,
  USD,
} from './examples.js';
import { drawsFrom, rounds, seedFor } from '../seed.js';

const ROUNDS = rounds(400, 1_000);
const seed = seedFor('fuzz');
const SPECIAL_BYTES = [0, 1, 2, 3, 0x20, 0x7f, 0x80, 0xfe, 0xff];
const SPECIAL_TEXT = [...'09aZ .,-+=&?#%:/"\\[]{}\0\n\u00ad\u212a😀', '\ud800', '%ff', 'null'];

/** Yields mutants of the original. Each test has its own stream, so it can be repeated alone. */
function* mutants<T>(original: readonly T[], special: readonly T[]): Generator<T[]> {
  const below = drawsFrom(seed);
  for (let round = 0; round < ROUNDS; round++) {
    const mutant = [...original];
    for (let edits = 1 + below(3); edits > 0; edits--) {
      const at = below(mutant.length + 1);
      const pool = below(2) === 0 ? special : original;
      const value = pool[below(pool.length)]!;
      const edit = below(8);
      if (edit === 0) mutant.length = at;
      else if (edit === 1) mutant.splice(at, 1);
      else mutant.splice(at, edit === 2 ? 0 : 1, value);
    }
    yield mutant;
  }
}

function* byteMutants(original: Uint8Array): Generator<Uint8Array> {
  for (const mutant of mutants([...original], SPECIAL_BYTES)) yield Uint8Array.from(mutant);
}

function fuzzText<T>(
  original: string,
  parse: (text: string) => T,
  format: (value: T) => string,
): void {
  expect(attempt(() => parse(original))).not.toBeInstanceOf(InputError);
  for (const mutant of mutants([...original], SPECIAL_TEXT)) {
    const value = attempt(() => parse(mutant.join('')));
    if (!(value instanceof InputError)) expect(parse(format(value))).toEqual(value);
  }
}

function formatCode(code: Code): string {
  return code.kind === 'order' ? formatOrderCode(code.order) : formatLink('', code);
}

describe(`MESHPAY_SEED=${seed}`, () => {
  test.each([
    'account-info-response',
    'arrival-response',
    'confirmation-request-withdrawal',
    'confirmation-response',
    'error-conflicting-order',
    'history-request',
    'history-response',
    'settlement-response',
    'sync-response',
    'transfer-response-batch',
    'withdrawal-request',
  ])('an accepted mutant of %s has only one encoding', (name) => {
    let accepted = 0;
    for (const bytes of byteMutants(goldenBytes(name))) {
      const message = attempt(() => decode(bytes));
      if (message instanceof InputError) continue;
      accepted++;
      expect(toHex(encode(message))).toBe(toHex(bytes));
    }
    expect(accepted).toBeGreaterThan(0);
    expect(accepted).toBeLessThan(ROUNDS);
  });

  test('an accepted mutant of a read proof has only one encoding', () => {
    const proof = ReadKey.of(committee, alice).prove(new Uint8Array(32), 'https://pay.example.org');
    const original = encode({ ...proof, requestId: 1n });
    expect(decode(original)).toEqual({ ...proof, requestId: 1n });
    for (const bytes of byteMutants(original)) {
      const message = attempt(() => decode(bytes));
      if (!(message instanceof InputError)) expect(toHex(encode(message))).toBe(toHex(bytes));
    }
  });

  test('no mutant of a certificate verifies, even while the original is cached', () => {
    const { certificate } = golden('confirmation-request', 'confirmationRequest');
    const original = encodeCertificate(certificate);
    expect(verifyCertificate(committee, certificate)).toBe(true);
    for (const bytes of byteMutants(original)) {
      const isValid =
        attempt(() => verifyCertificate(committee, decodeCertificate(bytes))) === true;
      expect(isValid).toBe(toHex(bytes) === toHex(original));
    }
  });

  const address = formatAddress(alice.publicKey);

  test.each([
    `meshpay:${address}?amount=1.50&token=USD&order=00112233-4455-6677-8899-aabbccddeeff&for=K%C3%A4se`,
    formatLink('https://pay.example.org', { kind: 'voucher', seed: alice.seed }),
    `/till#watch=${address}`,
    formatLink('', {
      kind: 'watch',
      address: alice.publicKey,
      readKey: ReadKey.of(committee, alice),
    }),
    '#login=a-B_3',
  ])('link %#', (link) => {
    fuzzText(
      link,
      (text) => parseLink(text, committee),
      (value) => formatLink('', value),
    );
  });

  test('card', () => {
    const digits = '12345671234'.repeat(4);
    const link = formatLink('https://pay.example.org', { kind: 'card', digits });
    const card = { kind: 'card', digits, serial: '123456712341' };
    expect([link, digits].map((text) => parseCode(text, committee))).toEqual([card, card]);
    expect(() => parseLink(link, committee)).toThrow(InputError);
    fuzzText(link, (text) => parseCode(text, committee), formatCode);
  });

  test('an order code has one spelling, and no mutant verifies', () => {
    const { order } = golden('transfer-request', 'transferRequest');
    const original = formatOrderCode(order);
    expect(original).toMatch(/^1\d{415}$/);
    expect(parseCode(original, committee)).toEqual({ kind: 'order', order });
    for (const text of [`2${original.slice(1)}`, `1${'9'.repeat(415)}`, `card=${original}`]) {
      expect(() => parseCode(text, committee)).toThrow(InputError);
    }
    for (const mutant of mutants([...original], SPECIAL_TEXT)) {
      const code = attempt(() => parseCode(mutant.join(''), committee));
      if (code instanceof InputError || code.kind !== 'order') continue;
      expect(formatOrderCode(code.order)).toBe(mutant.join('').replace(/\D/g, ''));
      expect(verifyOrder(committee, code.order)).toBe(formatOrderCode(code.order) === original);
    }
  });

  test('address', () => fuzzText(address, parseAddress, formatAddress));

  test('amount', () => {
    fuzzText(
      '92233720368547758.07',
      (text) => parseAmount(text, USD),
      (value) => formatAmount(value, USD),
    );
  });

  test('IBAN', () => fuzzText('GB82 WEST 1234 5698 7654 32', parseIban, formatIban));

  test('receipt', () =>
    fuzzText(goldenValue('receipt'), (text) => formatReceipt(parseReceipt(text)), String));

  test('recovery words', () => {
    const format = (value: Uint8Array): string => seedToWords(value).join(' ');
    fuzzText(format(alice.seed), wordsToSeed, format);
  });

  test('an accepted committee file has a quorum above two thirds', () => {
    for (const mutant of mutants([...JSON.stringify(shared.committee)], SPECIAL_TEXT)) {
      const parsed = attempt(() => Committee.parse(mutant.join('')));
      if (!(parsed instanceof InputError))
        expect(3n * parsed.quorum).toBeGreaterThan(2n * parsed.totalPower);
    }
  });

  test('no mutant of an unsigned stall list yields a name', () => {
    const stalls = [{ address, name: 'Coffee', gateway: 0, signature: 'ff'.repeat(64) }];
    for (const mutant of mutants([...JSON.stringify({ stalls })], SPECIAL_TEXT)) {
      const name = attempt(() => verifyStalls(committee, mutant.join('')).nameOf(alice.publicKey));
      expect(name).not.toBeTypeOf('string');
    }
  });
});

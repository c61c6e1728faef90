// SharedVectorsTest checks the same vectors in Java.
import { ed25519 } from '@noble/curves/ed25519.js';
import { describe, expect, test } from 'vitest';
import {
  certificateError,
  decode,
  decodeCertificate,
  encode,
  formatAddress,
  formatAmount,
  fromHex,
  InputError,
  isAcceptableKey,
  parseAddress,
  parseAmount,
  PaymentRequest,
  refundId,
  toHex,
  verify,
} from '../../src/protocol/index.js';
import { verifyCached } from '../../src/protocol/signature.js';
import { attempt, committee, shared } from './examples.js';

type SignatureCase = [key: Uint8Array, message: Uint8Array, signature: Uint8Array];

const signatureCase = (input: string): SignatureCase =>
  input.split(' ').map((hex) => fromHex(hex)) as SignatureCase;

const evaluations: Record<string, (input: string) => string> = {
  signature: (input) => (verify(...signatureCase(input)) ? 'valid' : 'invalid'),
  key: (input) => (isAcceptableKey(fromHex(input)) ? 'acceptable' : 'unacceptable'),
  address(input) {
    const key = parseAddress(input);
    return `${toHex(key)} ${formatAddress(key)}`;
  },
  amount(input) {
    const [symbol = '', text = ''] = input.split(' ');
    const token = committee.tokenBySymbol(symbol)!;
    const amount = parseAmount(text, token);
    return `${amount} ${formatAmount(amount, token)}`;
  },
  request: (input) => PaymentRequest.parse(input, committee).toString(),
  refundId(input) {
    const [number, hex = ''] = input.split(' ');
    return refundId(decodeCertificate(fromHex(hex)).order, Number(number));
  },
  certificate: (input) => certificateError(committee, decodeCertificate(fromHex(input))) ?? 'valid',
  message(input) {
    expect(toHex(encode(decode(fromHex(input))))).toBe(input);
    return 'valid';
  },
};

describe.each(Object.entries(evaluations))('%s', (kind, evaluate) => {
  test.each(shared.vectors[kind]!)('$name', ({ input, expected }) => {
    const result = attempt(() => evaluate(input));
    expect(result instanceof InputError ? 'invalid' : result).toBe(expected);
  });
});

test("the signature vectors tell MeshPay's rule from noble's, in both directions", () => {
  const disagreements = shared.vectors.signature!.filter(({ input, expected }) => {
    const [key, message, signature] = signatureCase(input);
    return ed25519.verify(signature, message, key, { zip215: false }) !== (expected === 'valid');
  });
  expect(new Set(disagreements.map(({ expected }) => expected))).toEqual(
    new Set(['valid', 'invalid']),
  );
});

test('the cache of verified signatures changes no verdict', () => {
  for (const { input, expected } of shared.vectors.signature!) {
    const verdicts = [1, 2].map(() => verifyCached(...signatureCase(input)));
    expect(verdicts).toEqual([expected === 'valid', expected === 'valid']);
  }
});

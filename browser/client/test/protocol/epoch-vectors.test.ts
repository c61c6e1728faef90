// EpochVectorsTest checks the same vectors in Java.
import { describe, expect, test } from 'vitest';
import * as p from '../../src/protocol/index.js';
import { alice, attempt, golden, shared } from './examples.js';

const { epochs } = shared;
const chain = p.Committee.parse(epochs.chain);

const committeeOf = (name: string): p.Committee =>
  name === 'unfreezing' ? p.Committee.parse(epochs.unfreezing) : chain.of(BigInt(name))!;

const evaluations: Record<string, (...input: string[]) => string> = {
  id: (name) => p.toHex(committeeOf(name).id),
  link: (name, hex) => p.toHex(committeeOf(name).extend(p.fromHex(hex)).id),
  certificate(name, hex) {
    const [committee, certificate] = [committeeOf(name), p.decodeCertificate(p.fromHex(hex))];
    return [committee, committee.of(certificate.epoch) ?? committee]
      .map((each) => p.certificateError(each, certificate) ?? 'valid')
      .join(' ');
  },
  settlement(name, hex) {
    const { settlement } = p.decode(p.fromHex(hex)) as p.MessageOf<'settlement'>;
    const withdrawal = golden('withdrawal-request', 'withdrawalRequest').order;
    return p.verifySettlement(committeeOf(name), withdrawal, settlement) ? 'valid' : 'invalid';
  },
  thaw(...transfers) {
    const orders = transfers.map((hex) => p.decodeOrder('transfer', p.fromHex(hex)));
    const { digest, bytes } = p.signThaw(chain, alice, orders);
    return `${p.toHex(digest)} ${p.toHex(bytes)}`;
  },
  message(hex) {
    expect(p.toHex(p.encode(p.decode(p.fromHex(hex))))).toBe(hex);
    return 'valid';
  },
};

describe.each(Object.entries(evaluations))('%s', (kind, evaluate) => {
  test.each(epochs.vectors[kind]!)('$name', ({ input, expected }) => {
    const result = attempt(() => evaluate(...input.split(' ')));
    // This client has one error code for all the reasons to refuse a link.
    const isRefusedLink = kind === 'link' && /^[A-Z_]+$/.test(expected);
    expect(result instanceof p.InputError ? 'invalid' : result).toBe(
      isRefusedLink ? 'invalid' : expected,
    );
  });
});

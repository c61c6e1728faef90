import { expect, test } from 'vitest';
import * as p from '../../src/protocol/index.js';
import { authoritiesOf, fileOf, keyOf, sealLink, type Successor } from '../links.js';
import { alice, attempt, bob, errorCode, gateway, USD } from './examples.js';

const [firstKeys, secondKeys, thirdKeys] = [1, 11, 21].map((base) =>
  [0, 1, 2, 3].map((i) => keyOf(base + i)),
) as [p.SigningKey[], p.SigningKey[], p.SigningKey[]];
const quorum = (keys: p.SigningKey[]): [number, p.SigningKey][] => [...keys.slice(0, 3).entries()];

const genesis = p.Committee.parse({
  epoch: '1',
  genesisDigest: '00'.repeat(32),
  authorities: authoritiesOf(firstKeys).map(({ name, key }) => ({
    name,
    key: p.toHex(key),
    votingPower: '1',
  })),
  gateways: [{ name: 'gateway', key: p.toHex(gateway.publicKey) }],
  tokens: [USD],
});
const next = { authorities: authoritiesOf(secondKeys) };
const link = sealLink(genesis, next, quorum(firstKeys));
const second = genesis.extend(link);
const revoked = genesis.gateways.map((each) => ({ ...each, retired: true }));
const third = second.extend(
  sealLink(
    second,
    { authorities: authoritiesOf(thirdKeys), gateways: revoked },
    quorum(secondKeys),
  ),
);

function transfer(committee: p.Committee, amount: bigint, sequenceNumber = 0n): p.TransferOrder {
  const id = '00112233-4455-6677-8899-aabbccddeeff';
  const fields = {
    id,
    recipient: bob.publicKey,
    token: 1,
    amount,
    sequenceNumber,
    timestampMicros: 1n,
  };
  return p.signTransfer(committee, alice, fields);
}

test('a chain file leads to the committee of its last link', () => {
  const parsed = p.Committee.parse(JSON.stringify(fileOf(third)));
  expect([parsed.epoch, parsed.requiresEpochs, parsed.gateways[0]?.retired]).toEqual([
    3n,
    true,
    true,
  ]);
  expect([1n, 2n, 3n, 4n].map((epoch) => parsed.of(epoch)?.id)).toEqual([
    genesis.id,
    second.id,
    third.id,
    undefined,
  ]);
});

test.each<[string, object]>([
  ['other members', { authorities: fileOf(second).authorities }],
  ['a reinstated gateway', { gateways: fileOf(second).gateways }],
  ['a missing last link', { links: fileOf(second).links }],
  ['a missing first link', { links: (fileOf(third).links as string[]).slice(1) }],
  ['no links', { links: [] }],
  ['no genesis', { genesis: undefined }],
  ['no required feature', { requires: [] }],
  ['an unknown required feature', { requires: ['epochs', 'fees'] }],
])('a chain file with %s is refused', (_, change) => {
  expect(errorCode(() => p.Committee.parse({ ...fileOf(third), ...change }))).toBe(
    'invalidCommittee',
  );
});

const sealed = (change: Partial<Successor>): Uint8Array =>
  sealLink(genesis, { ...next, ...change }, quorum(firstKeys));

test.each<[string, Uint8Array]>([
  ['too few seals', sealLink(genesis, next, quorum(firstKeys).slice(1))],
  ['a repeated seal', sealLink(genesis, next, [...quorum(firstKeys), [2, firstKeys[2]!]])],
  ['seals of other keys', sealLink(genesis, next, quorum(secondKeys))],
  ['a later epoch', third.link!],
  ['a missing byte', link.subarray(0, -1)],
  ['an extra byte', p.concatBytes(link, Uint8Array.of(0))],
  ['a reused authority key', sealed({ authorities: genesis.authorities })],
  ['a removed gateway', sealed({ gateways: [] })],
  ['a changed token', sealed({ tokens: [{ ...USD, decimals: 3 }] })],
])('a link with %s is refused', (_, bytes) => {
  expect(errorCode(() => genesis.extend(bytes))).toBe('invalidCommittee');
});

test('a replayed link is refused', () => {
  expect(errorCode(() => second.extend(link))).toBe('invalidCommittee');
});

test('merging never goes back, and refuses forks and other networks', () => {
  expect(genesis.merge(third)).toBe(third);
  expect(third.merge(second)).toBe(third);
  const fork = genesis.extend(sealed({ genesisDigest: new Uint8Array(32) }));
  expect([second, third].map((each) => errorCode(() => each.merge(fork)))).toEqual([
    'forkedCommittee',
    'forkedCommittee',
  ]);
  const other = p.Committee.parse({ ...fileOf(genesis), requires: ['epochs'] });
  expect(errorCode(() => third.merge(other))).toBe('otherNetwork');
});

test('orders outlive epochs, and votes do not', () => {
  expect(transfer(third, 5n)).toEqual(transfer(genesis, 5n));
  expect(third.signedMessage('vote', link)).not.toEqual(genesis.signedMessage('vote', link));
});

test('a stall name is trusted in later epochs until its gateway is revoked', () => {
  const body = p.concatBytes(bob.publicKey, p.utf8ToBytes('Bakery'));
  const signature = p.toHex(gateway.sign(genesis.signedMessage('stall', body)));
  const list = {
    stalls: [{ address: p.formatAddress(bob.publicKey), name: 'Bakery', gateway: 0, signature }],
  };
  const names = [second, third].map((each) => p.verifyStalls(each, list).nameOf(bob.publicKey));
  expect(names).toEqual(['Bakery', undefined]);
});

test('a thaw is deterministic, lists only its payer’s orders, and is no receipt', () => {
  const [a, b] = [transfer(second, 1n), transfer(second, 2n)];
  const thaw = p.signThaw(second, alice, [a, b]);
  expect(p.signThaw(third, alice, [b, a])).toEqual(thaw);
  expect([thaw.sequenceNumber, p.verifyThaw(third, thaw)]).toEqual([1n, true]);
  expect(errorCode(() => p.signThaw(second, bob, [a, b]))).toBe('malformedMessage');
  const receipt = p.formatReceipt({ epoch: 2n, order: thaw, votes: [] });
  expect(errorCode(() => p.parseReceipt(receipt))).toBe('invalidReceipt');
});

test('no damaged link or thaw is accepted', () => {
  const thaw = p.signThaw(second, alice, [transfer(second, 1n), transfer(second, 2n)]);
  const flipped = (bytes: Uint8Array, index: number): Uint8Array =>
    bytes.map((byte, i) => (i === index ? byte ^ (1 << (index % 8)) : byte));
  for (let index = 0; index < link.length; index += 7) {
    expect(
      errorCode(() => genesis.extend(flipped(link, index))),
      `link byte ${index}`,
    ).toBe('invalidCommittee');
  }
  for (let index = 0; index < thaw.bytes.length; index += 5) {
    const isValid = attempt(() => p.verifyThaw(second, p.decodeThaw(flipped(thaw.bytes, index))));
    expect(isValid, `thaw byte ${index}`).not.toBe(true);
  }
});

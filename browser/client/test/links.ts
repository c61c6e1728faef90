// Builds links and chain files the way a committee change does.
import { sha256 } from '@noble/hashes/sha2.js';
import * as p from '../src/protocol/index.js';
import { Writer } from '../src/protocol/layout.js';

export type Successor = Partial<Pick<p.Committee, 'gateways' | 'tokens' | 'genesisDigest'>> &
  Pick<p.Committee, 'authorities'>;

export function keyOf(byte: number): p.SigningKey {
  return p.SigningKey.fromSeed(new Uint8Array(32).fill(byte));
}

export function authoritiesOf(keys: readonly p.SigningKey[]): p.Authority[] {
  return keys.map((key, i) => ({ name: `node-${i}`, key: key.publicKey, votingPower: 1n }));
}

/** `sealers` are pairs of an index in the previous committee and the key that signs for it. */
export function sealLink(
  previous: p.Committee,
  next: Successor,
  sealers: readonly (readonly [number, p.SigningKey])[],
): Uint8Array {
  const { authorities, gateways = previous.gateways, tokens = previous.tokens } = next;
  const out = new Writer().bytes(next.genesisDigest ?? new Uint8Array(32).fill(7));
  const text = (value: string): Writer => out.u8(value.length).bytes(p.utf8ToBytes(value));
  out.u16(authorities.length);
  for (const { name, key, votingPower } of authorities) {
    text(name).bytes(key).i64(votingPower);
    // Long enough for a link to need two chunks.
    text(`${'host.'.repeat(30)}test:7000`);
  }
  out.u16(gateways.length);
  for (const { name, key, retired } of gateways) text(name).bytes(key).u8(Number(retired)).u8(0);
  out.u16(tokens.length);
  for (const { id, symbol, decimals } of tokens) {
    out.u32(id);
    text(symbol).u8(decimals);
  }
  const definition = out.finish();
  const ballot = new Uint8Array(32).fill(9);
  const message = previous.signedMessage('seal', p.concatBytes(ballot, sha256(definition)));
  const link = new Writer()
    .i64(previous.epoch + 1n)
    .bytes(previous.id)
    .bytes(ballot);
  link.data(definition).u16(sealers.length);
  for (const [index, key] of sealers) link.u16(index).bytes(key.sign(message));
  return link.finish();
}

/** Returns the committee file, without endpoints. */
export function fileOf(committee: p.Committee): Record<string, unknown> {
  const links = [];
  for (let each: p.Committee | undefined = committee; each?.link; each = each.previous) {
    links.unshift(p.toBase64Url(each.link));
  }
  return {
    requires: committee.requiresEpochs ? ['epochs'] : [],
    epoch: String(committee.epoch),
    genesisDigest: p.toHex(committee.genesisDigest),
    authorities: committee.authorities.map(({ name, key, votingPower }) => ({
      name,
      key: p.toHex(key),
      votingPower: String(votingPower),
    })),
    gateways: committee.gateways.map((each) => ({ ...each, key: p.toHex(each.key) })),
    tokens: committee.tokens,
    ...(links.length > 0 && { genesis: fileOf(committee.genesis), links }),
  };
}

// The committee file (docs/spec/committee.md) and the signing domains (docs/spec/encoding.md).
import { sha256 } from '@noble/hashes/sha2.js';
import type { Token } from './amount.js';
import { equalBytes, fromBase64Url, utf8ToBytes } from './bytes.js';
import {
  type Authority,
  type CommitteeFields,
  type Gateway,
  readCommitteeFields,
} from './committee-fields.js';
import { verifyLink } from './committee-link.js';
import { InputError } from './input-error.js';
import { JsonObject } from './json.js';
import { DIGEST_BYTES, Writer } from './layout.js';

/** Payers and gateways sign for the genesis committee, so their signatures outlive an epoch. */
const GENESIS_DOMAINS = [
  'transfer',
  'withdraw',
  'deposit',
  'thaw',
  'settle',
  'void',
  'stall',
  'prices',
  'read key',
  'read',
  'progress',
  'redirect',
] as const;

/** What a signature is for. Its tag is `MeshPay ` followed by this name. */
export type Domain = (typeof GENESIS_DOMAINS)[number] | 'vote' | 'ack' | 'account' | 'seal';

const TAG_BYTES = 16;
const EPOCHS_FEATURE = 'epochs';
/** More than fit into the 2 MiB that a chain's links may have. */
const LINKS_MAX = 10_000;

/**
 * The authorities, gateways and tokens of one epoch, with the verified chain of all earlier epochs.
 * Endpoints are the web node's concern.
 */
export class Committee implements CommitteeFields {
  readonly epoch: bigint;
  /** The digest of the opening balances, or in a later epoch that of its opening. */
  readonly genesisDigest: Uint8Array;
  readonly authorities: readonly Authority[];
  readonly gateways: readonly Gateway[];
  readonly tokens: readonly Token[];
  /** The id of this epoch's committee. To identify the network, use `genesis.id`. */
  readonly id: Uint8Array;
  /** The committee of the first epoch, which may be this one. */
  readonly genesis: Committee;
  /** W */
  readonly totalPower: bigint;
  /** Q, the smallest voting power above 2W/3. */
  readonly quorum: bigint;
  /** f, the largest Byzantine voting power that is tolerated. */
  readonly faultyPowerMax: bigint;

  private constructor(
    fields: CommitteeFields,
    /** Whether accounts can be unfrozen: after the first change, or if it was created that way. */
    readonly requiresEpochs: boolean,
    readonly previous?: Committee,
    /** The verified link from `previous`. */
    readonly link?: Uint8Array,
  ) {
    this.epoch = fields.epoch;
    this.genesisDigest = fields.genesisDigest;
    this.authorities = fields.authorities;
    this.gateways = fields.gateways;
    this.tokens = fields.tokens;
    this.genesis = previous?.genesis ?? this;
    this.totalPower = this.powerOf(this.authorities.keys());
    this.quorum = (2n * this.totalPower) / 3n + 1n;
    this.faultyPowerMax = (this.totalPower - 1n) / 3n;
    this.id = committeeId(fields, requiresEpochs, previous);
  }

  /** Parses a committee file, given as text or as parsed JSON, and verifies its links. */
  static parse(json: unknown): Committee {
    const file = JsonObject.parse(json, 'invalidCommittee', 'committee', EPOCHS_FEATURE);
    const first = file.has('genesis') ? file.object('genesis', EPOCHS_FEATURE) : file;
    let committee = new Committee(readCommitteeFields(first), first.requiresFeature);
    if (committee.gateways.some(({ retired }) => retired)) {
      throw first.invalid('only a committee change can revoke a gateway');
    }
    const links = file.has('links') ? file.array('links', 0, LINKS_MAX) : [];
    if (first === file && links.length === 0) return committee;
    for (const text of links) {
      const link = typeof text === 'string' ? fromBase64Url(text) : undefined;
      if (link === undefined) throw file.invalid('links must be base64url');
      committee = committee.extend(link);
    }
    const described = committeeId(readCommitteeFields(file), true, committee.previous);
    if (!file.requiresFeature || !equalBytes(described, committee.id)) {
      throw file.invalid('it differs from the committee that its last link seals');
    }
    return committee;
  }

  /** Verifies a link from anybody, and returns the committee of the next epoch. */
  extend(link: Uint8Array): Committee {
    try {
      return new Committee(verifyLink(this, link), true, this, link.slice());
    } catch (error) {
      if (!(error instanceof InputError) || error.code !== 'malformedMessage') throw error;
      throw new InputError('invalidCommittee', `the link is refused: ${error.message}`);
    }
  }

  /** Returns the later of two committees of one chain, and this one if their epochs are equal. */
  merge(other: Committee): Committee {
    if (!equalBytes(this.genesis.id, other.genesis.id)) {
      throw new InputError('otherNetwork', 'the committee belongs to another payment network');
    }
    const [earlier, later] = other.epoch > this.epoch ? [this, other] : [other, this];
    if (!equalBytes(later.of(earlier.epoch)?.id ?? new Uint8Array(), earlier.id)) {
      throw new InputError(
        'forkedCommittee',
        `two different committees were sealed for epoch ${earlier.epoch}, so retired keys may have been stolen: do not pay or accept payments, and tell the operator`,
      );
    }
    return later;
  }

  /** Returns the committee of this or an earlier epoch. */
  of(epoch: bigint): Committee | undefined {
    if (epoch === this.epoch) return this;
    let committee = this.previous;
    while (committee !== undefined && committee.epoch !== epoch) committee = committee.previous;
    return committee;
  }

  token(id: number): Token | undefined {
    return this.tokens.find((token) => token.id === id);
  }

  tokenBySymbol(symbol: string): Token | undefined {
    return this.tokens.find((token) => token.symbol === symbol);
  }

  /** Returns the voting power of the authorities with these indexes, counting each once. */
  powerOf(authorities: Iterable<number>): bigint {
    let power = 0n;
    for (const index of new Set(authorities)) power += this.authorities[index]?.votingPower ?? 0n;
    return power;
  }

  /** Returns the bytes that a signature covers: the domain's prefix, then the body. */
  signedMessage(domain: Domain, body: Uint8Array): Uint8Array {
    const { epoch, id } = GENESIS_DOMAINS.some((each) => each === domain) ? this.genesis : this;
    const tag = utf8ToBytes(`MeshPay ${domain}`.padEnd(TAG_BYTES, '\0'));
    return new Writer().bytes(tag, TAG_BYTES).i64(epoch).bytes(id).bytes(body).finish();
  }
}

function committeeId(
  { epoch, genesisDigest, authorities, gateways, tokens }: CommitteeFields,
  requiresEpochs: boolean,
  previous: Committee | undefined,
): Uint8Array {
  const out = new Writer().bytes(utf8ToBytes('MeshPay committe')).i64(epoch).bytes(genesisDigest);
  const ascii = (text: string): Writer => out.u8(text.length).bytes(utf8ToBytes(text));
  out.u16(authorities.length);
  for (const { name, key, votingPower } of authorities) ascii(name).bytes(key).i64(votingPower);
  out.u16(gateways.length);
  for (const { name, key } of gateways) ascii(name).bytes(key);
  out.u16(tokens.length);
  for (const { id, symbol, decimals } of tokens) {
    out.u32(id);
    ascii(symbol).u8(decimals);
  }
  if (requiresEpochs) {
    const none = new Uint8Array(DIGEST_BYTES);
    out.bytes(previous?.genesis.id ?? none).bytes(previous?.id ?? none);
    out.u16(gateways.reduce((bits, { retired }, index) => bits | (Number(retired) << index), 0));
  }
  return sha256(out.finish());
}

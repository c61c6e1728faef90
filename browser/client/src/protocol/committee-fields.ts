// The members and tokens of one epoch, as a committee file or a link lists them.
import type { Token } from './amount.js';
import { toHex } from './bytes.js';
import type { JsonObject } from './json.js';
import { DIGEST_BYTES, I64_MAX, KEY_BYTES } from './layout.js';
import { isAcceptableKey } from './signature.js';

export interface Gateway {
  readonly name: string;
  readonly key: Uint8Array;
  /** A revoked gateway keeps its index, so that its old receipts still verify. */
  readonly retired: boolean;
}

export interface Authority {
  readonly name: string;
  readonly key: Uint8Array;
  readonly votingPower: bigint;
}

export interface CommitteeFields {
  readonly epoch: bigint;
  readonly genesisDigest: Uint8Array;
  readonly authorities: readonly Authority[];
  readonly gateways: readonly Gateway[];
  readonly tokens: readonly Token[];
}

export const GATEWAYS_MAX = 16;
const AUTHORITIES_MAX = 100;
const TOKENS_MAX = 64;

export function readCommitteeFields(file: JsonObject): CommitteeFields {
  const epoch = file.positiveI64('epoch');
  const genesisDigest = file.hex('genesisDigest', DIGEST_BYTES);
  const authorities = file
    .objects('authorities', 1, AUTHORITIES_MAX)
    .map((each) => ({ ...readMember(each), votingPower: each.positiveI64('votingPower') }));
  const gateways = file
    .objects('gateways', 0, GATEWAYS_MAX)
    .map((each) => ({ ...readMember(each), retired: each.flag('retired') }));
  const tokens = file.objects('tokens', 1, TOKENS_MAX).map(readToken);
  const distinct = {
    'authority name': authorities.map(({ name }) => name),
    'gateway name': gateways.map(({ name }) => name),
    key: [...authorities, ...gateways].map(({ key }) => toHex(key)),
    'token symbol': tokens.map(({ symbol }) => symbol),
  };
  for (const [what, values] of Object.entries(distinct)) {
    if (new Set(values).size < values.length) throw file.invalid(`the same ${what} is used twice`);
  }
  if (tokens.some(({ id }, index) => id <= (tokens[index - 1]?.id ?? 0))) {
    throw file.invalid('tokens must be in ascending order of id');
  }
  if (authorities.reduce((sum, { votingPower }) => sum + votingPower, 0n) > I64_MAX) {
    throw file.invalid('the total voting power exceeds 2^63-1');
  }
  return { epoch, genesisDigest, authorities, gateways, tokens };
}

function readMember(member: JsonObject): Pick<Authority, 'name' | 'key'> {
  const key = member.hex('key', KEY_BYTES);
  if (!isAcceptableKey(key)) throw member.invalid('key is not an acceptable Ed25519 key');
  return { name: member.text('name', /^[a-z0-9-]{1,32}$/), key };
}

function readToken(token: JsonObject): Token {
  return {
    id: token.integer('id', 1, 2 ** 31 - 1),
    symbol: token.text('symbol', /^[A-Z0-9]{1,12}$/),
    decimals: token.integer('decimals', 0, 18),
  };
}

// A link: the definition of the next committee, with the seals of a quorum of the previous one.
import { sha256 } from '@noble/hashes/sha2.js';
import { concatBytes, equalBytes, toHex } from './bytes.js';
import { type CommitteeFields, readCommitteeFields } from './committee-fields.js';
import { InputError } from './input-error.js';
import { JsonObject } from './json.js';
import { DIGEST_BYTES, KEY_BYTES, malformed, Reader, SIGNATURE_BYTES } from './layout.js';
import { verifyCached } from './signature.js';

/** No link is longer: its definition has a u16 length, and it has at most 100 seals. */
export const LINK_BYTES_MAX = 72 * 1024;

/** The committee whose quorum seals a link. */
interface Predecessor extends CommitteeFields {
  readonly id: Uint8Array;
  readonly quorum: bigint;
  powerOf(authorities: Iterable<number>): bigint;
  signedMessage(domain: 'seal', body: Uint8Array): Uint8Array;
}

/** Verifies a link against the committee before it, and returns the next committee's fields. */
export function verifyLink(previous: Predecessor, bytes: Uint8Array): CommitteeFields {
  const { epoch, previousId, ballot, definition, seals } = Reader.whole(bytes, (reader) => ({
    epoch: reader.i64(),
    previousId: reader.bytes(DIGEST_BYTES),
    ballot: reader.bytes(DIGEST_BYTES),
    definition: reader.data(),
    seals: list(reader, () => ({
      authority: reader.u16(),
      signature: reader.bytes(SIGNATURE_BYTES),
    })),
  }));
  const refusal = (reason: string): InputError =>
    new InputError('invalidCommittee', `the link to epoch ${epoch} is refused: ${reason}`);
  if (epoch !== previous.epoch + 1n || !equalBytes(previousId, previous.id)) {
    throw refusal(`it does not follow this committee of epoch ${previous.epoch}`);
  }
  if (previous.powerOf(seals.map(({ authority }) => authority)) < previous.quorum) {
    throw refusal('its seals are not a quorum');
  }
  const message = previous.signedMessage('seal', concatBytes(ballot, sha256(definition)));
  let before = -1;
  for (const { authority, signature } of seals) {
    const key = previous.authorities[authority]?.key;
    if (key === undefined || authority <= before || !verifyCached(key, message, signature)) {
      throw refusal(`the seal of authority ${authority} is repeated or does not verify`);
    }
    before = authority;
  }
  const next = readDefinition(epoch, definition);
  if (!mayFollow(previous, next)) {
    throw refusal('it reuses an authority key, or changes an existing gateway or token');
  }
  return next;
}

/** Converts a definition to the fields of a committee file, so that the same rules apply to both. */
function readDefinition(epoch: bigint, definition: Uint8Array): CommitteeFields {
  const file = Reader.whole(definition, (reader) => {
    const text = (): string => String.fromCharCode(...reader.bytes(reader.u8()));
    const member = (): object => ({ name: text(), key: toHex(reader.bytes(KEY_BYTES)) });
    const flag = (): boolean => {
      const value = reader.u8();
      if (value > 1) throw malformed('a flag is neither 0 nor 1');
      return value === 1;
    };
    return {
      epoch: String(epoch),
      genesisDigest: toHex(reader.bytes(DIGEST_BYTES)),
      authorities: list(reader, () => ({
        ...member(),
        votingPower: String(reader.i64()),
        endpoint: text(),
      })),
      gateways: list(reader, () => ({ ...member(), retired: flag(), endpoint: text() })),
      tokens: list(reader, () => ({ id: reader.u32(), symbol: text(), decimals: reader.u8() })),
    };
  });
  return readCommitteeFields(new JsonObject(file, 'invalidCommittee', 'link'));
}

/** Gateways and tokens are only appended, because old receipts and orders refer to them. */
function mayFollow(previous: CommitteeFields, next: CommitteeFields): boolean {
  const oldKeys = new Set(previous.authorities.map(({ key }) => toHex(key)));
  return (
    next.authorities.every(({ key }) => !oldKeys.has(toHex(key))) &&
    previous.gateways.every(({ name, key, retired }, index) => {
      const after = next.gateways[index];
      return after?.name === name && equalBytes(after.key, key) && (after.retired || !retired);
    }) &&
    next.gateways.slice(previous.gateways.length).every(({ retired }) => !retired) &&
    previous.tokens.every(({ id, symbol, decimals }, index) => {
      const after = next.tokens[index];
      return after?.id === id && after.symbol === symbol && after.decimals === decimals;
    })
  );
}

function list<T>(reader: Reader, readEntry: () => T): T[] {
  return Array.from({ length: reader.u16() }, readEntry);
}

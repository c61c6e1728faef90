// Stall names that the operator has signed with a gateway key, as served in /stalls.json.
import { formatAddress, parseAddress } from './address.js';
import { concatBytes, utf8ToBytes } from './bytes.js';
import { GATEWAYS_MAX } from './committee-fields.js';
import type { Committee } from './committee.js';
import { InputError } from './input-error.js';
import { JsonObject } from './json.js';
import { SIGNATURE_BYTES } from './layout.js';
import { verifyCached } from './signature.js';
import { isWellFormed } from './text.js';

/** The verified names of a site's stalls. */
export interface Stalls {
  /** Returns the account's name, if the operator has signed one. */
  nameOf(account: Uint8Array): string | undefined;
}

const STALLS_MAX = 10_000;
const NAME_BYTES_MAX = 64;

/**
 * Reads a stall list, given as text or as parsed JSON, and ignores entries that are damaged or forged.
 * A signature is verified when its name is looked up, so a long list does not delay the page.
 */
export function verifyStalls(committee: Committee, json: unknown): Stalls {
  const entries = JsonObject.parse(json, 'invalidStalls', 'stall list').array(
    'stalls',
    0,
    STALLS_MAX,
  );
  return {
    nameOf(account: Uint8Array): string | undefined {
      const address = formatAddress(account);
      const entry = entries.find(
        (each) => (each as { address?: unknown } | null)?.address === address,
      );
      try {
        return verifiedName(committee, new JsonObject(entry, 'invalidStalls', 'stall'));
      } catch (error) {
        if (error instanceof InputError) return undefined;
        throw error;
      }
    },
  };
}

function verifiedName(committee: Committee, entry: JsonObject): string | undefined {
  const name = entry.text('name');
  const nameBytes = utf8ToBytes(name);
  const gateway = committee.gateways[entry.integer('gateway', 0, GATEWAYS_MAX - 1)];
  // The thief of a revoked key could sign any name.
  if (!gateway || gateway.retired) return undefined;
  if (!name || nameBytes.length > NAME_BYTES_MAX || !isWellFormed(name)) return undefined;
  const body = concatBytes(parseAddress(entry.text('address')), nameBytes);
  const signature = entry.hex('signature', SIGNATURE_BYTES);
  return verifyCached(gateway.key, committee.signedMessage('stall', body), signature)
    ? name
    : undefined;
}

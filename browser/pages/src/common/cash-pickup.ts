// Addresses and withdrawals are public, so collecting cash takes a secret. The withdrawal's
// recipient commits to its hash, and the pickup code reveals it to the desk (docs/reference/site-api.md).
import {
  InputError,
  formatAddress,
  fromHex,
  parseAddress,
  toHex,
  utf8ToBytes,
  type SigningKey,
} from '@meshpay/client';
import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { isCorrectionRecipient } from './correction.js';
import { DONATION_RECIPIENT } from './donation.js';

const PREFIX = 'cash:';
const SECRET_BYTES = 16;
const HASH_BYTES = 16;

export interface Pickup {
  readonly address: Uint8Array;
  /** In hexadecimal. */
  readonly secret: string;
}

/** Derived and not random, so that a restored wallet can show the code again. */
function secretOf(key: SigningKey, orderId: string): string {
  const message = utf8ToBytes(`MeshPay cash pickup\0${orderId.toLowerCase()}`);
  return toHex(hmac(sha256, key.seed, message).subarray(0, SECRET_BYTES));
}

/** The external recipient of a cash withdrawal. The order must have this id. */
export function cashRecipient(key: SigningKey, orderId: string): string {
  return PREFIX + toHex(sha256(fromHex(secretOf(key, orderId))).subarray(0, HASH_BYTES));
}

export function isCashRecipient(recipient: string): boolean {
  return (
    recipient.startsWith(PREFIX) &&
    !isCorrectionRecipient(recipient) &&
    recipient !== DONATION_RECIPIENT
  );
}

/** The code that collects the cash of this order. Anyone who sees it can collect it. */
export function pickupLink(origin: string, key: SigningKey, orderId: string): string {
  return `${origin}/desk#pickup=${formatAddress(key.publicKey)}.${secretOf(key, orderId)}`;
}

/** Parses a pickup link or its fragment. Returns undefined for any other text. */
export function parsePickup(text: string): Pickup | undefined {
  const [, address, secret] = /(?:^|#)pickup=(\w{1,90})\.([0-9a-f]{32})$/.exec(text.trim()) ?? [];
  if (address === undefined || secret === undefined) return undefined;
  try {
    return { address: parseAddress(address), secret };
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

// Payout details stay off the ledger: docs/spec/withdrawals.md, "PayoutRequest".
import { ed25519, x25519 } from '@noble/curves/ed25519.js';
import { hkdf } from '@noble/hashes/hkdf.js';
import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { concatBytes, fromHex, toHex, utf8ToBytes } from './bytes.js';
import { KEY_BYTES } from './layout.js';
import { checkExternalRecipient, EXTERNAL_RECIPIENT_BYTES_MAX } from './order.js';
import { isAcceptableKey, type SigningKey } from './signature.js';

const SALT_BYTES = 16;
const HASH_BYTES = 16;
const PLAIN_BYTES = SALT_BYTES + 1 + EXTERNAL_RECIPIENT_BYTES_MAX;
export const SEALED_DETAILS_BYTES = KEY_BYTES + PLAIN_BYTES;

/** Where a withdrawal is paid out. */
export interface PayoutDetails {
  /** The salt, in hexadecimal. It proves the details to a gateway's operator who has lost them. */
  readonly code: string;
  /** For example an IBAN and a name. */
  readonly text: string;
}

/** Derived and not random, so that one order id gives the same recipient on every device. */
export function payoutCode(key: SigningKey, orderId: string): string {
  const message = utf8ToBytes(`MeshPay payout code\0${orderId.toLowerCase()}`);
  return toHex(hmac(sha256, key.seed, message).subarray(0, SALT_BYTES));
}

/** Returns whether an external recipient stands for details that are not in the order. */
export function isPayoutCommitment(recipient: string): boolean {
  return /^bank:[0-9a-f]{32,}$/.test(recipient);
}

/** Returns the external recipient for the details: `bank:HASH`, unless they are a hash already. */
export function payoutCommitment(details: PayoutDetails): string {
  const { text } = details;
  if (isPayoutCommitment(text) || /^cash:[0-9a-f]{32}$/.test(text)) return text;
  return `bank:${toHex(hash('MeshPay payout', plaintext(details)).subarray(0, HASH_BYTES))}`;
}

/** Encrypts details for one gateway and one order. Without details, it returns zeros. */
export function sealPayoutDetails(
  details: PayoutDetails | undefined,
  orderDigest: Uint8Array,
  gateway: Uint8Array,
): Uint8Array {
  if (!details || !isAcceptableKey(gateway)) return new Uint8Array(SEALED_DETAILS_BYTES);
  const plain = plaintext(details);
  const secret = hash('MeshPay payout key', plain, gateway, orderDigest);
  const ephemeral = x25519.getPublicKey(secret);
  const shared = x25519.getSharedSecret(secret, ed25519.utils.toMontgomery(gateway));
  const info = hash('MeshPay payout stream', ephemeral, gateway, orderDigest);
  const stream = hkdf(sha256, shared, undefined, info, PLAIN_BYTES);
  return concatBytes(
    ephemeral,
    plain.map((byte, i) => byte ^ stream[i]!),
  );
}

function plaintext({ code, text }: PayoutDetails): Uint8Array {
  const bytes = utf8ToBytes(checkExternalRecipient(text));
  const plain = new Uint8Array(PLAIN_BYTES);
  plain.set(concatBytes(fromHex(code), Uint8Array.of(bytes.length), bytes));
  return plain;
}

function hash(label: string, ...parts: Uint8Array[]): Uint8Array {
  return sha256(concatBytes(utf8ToBytes(`${label}\0`), ...parts));
}

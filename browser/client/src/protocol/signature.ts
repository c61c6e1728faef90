// Ed25519 as specified in docs/spec/encoding.md#signatures.
import type { EdwardsPoint } from '@noble/curves/abstract/edwards.js';
import { ed25519 } from '@noble/curves/ed25519.js';
import { bytesToNumberLE } from '@noble/curves/utils.js';
import { sha256, sha512 } from '@noble/hashes/sha2.js';
import { concatBytes, equalBytes, randomBytes, toHex } from './bytes.js';
import { InputError } from './input-error.js';
import { KEY_BYTES, SIGNATURE_BYTES } from './layout.js';

export const SEED_BYTES = 32;
export const VERIFIED_SIGNATURES_MAX = 2_048;

const { Point } = ed25519;
const GROUP_ORDER = Point.Fn.ORDER;

/** Hashes of the signatures that verified, oldest first. */
const verified = new Set<string>();

/** An account's private key. Logging or serializing it does not reveal the seed. */
export class SigningKey {
  readonly publicKey: Uint8Array;
  readonly #seed: Uint8Array;

  private constructor(seed: Uint8Array) {
    this.#seed = seed;
    this.publicKey = ed25519.getPublicKey(seed);
  }

  static generate(): SigningKey {
    return new SigningKey(randomBytes(SEED_BYTES));
  }

  static fromSeed(seed: Uint8Array): SigningKey {
    return new SigningKey(new Uint8Array(checkSeed(seed)));
  }

  /** A copy of the secret. Anyone who has it can spend the account's money. */
  get seed(): Uint8Array {
    return new Uint8Array(this.#seed);
  }

  /** Signs deterministically: the same message always gets the same signature. */
  sign(message: Uint8Array): Uint8Array {
    return ed25519.sign(message, this.#seed);
  }
}

export function checkSeed(seed: Uint8Array): Uint8Array {
  if (seed.length !== SEED_BYTES) {
    throw new InputError('invalidSeed', `invalid seed: expected ${SEED_BYTES} bytes`);
  }
  return seed;
}

/**
 * The cofactorless check of RFC 8032 with canonical encodings, which every MeshPay verifier applies.
 * noble's own `verify` is cofactored and rejects keys of small order, so it would disagree with the
 * authorities about some certificates.
 */
export function verify(key: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  const a = decodePoint(key);
  if (a === undefined || signature.length !== SIGNATURE_BYTES) return false;
  const r = signature.subarray(0, KEY_BYTES);
  const s = bytesToNumberLE(signature.subarray(KEY_BYTES));
  if (s >= GROUP_ORDER) return false;
  const k = bytesToNumberLE(sha512(concatBytes(r, key, message))) % GROUP_ORDER;
  return equalBytes(Point.BASE.multiplyUnsafe(s).subtract(a.multiplyUnsafe(k)).toBytes(), r);
}

/**
 * Like {@link verify}, but remembers recent successes. One root signature covers a whole batch of
 * votes, and every authority's history repeats the same orders.
 */
export function verifyCached(key: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  // The fixed lengths make the concatenation unambiguous.
  if (key.length !== KEY_BYTES || signature.length !== SIGNATURE_BYTES) return false;
  const entry = toHex(sha256(concatBytes(key, signature, message)));
  if (verified.has(entry)) return true;
  if (!verify(key, message, signature)) return false;
  for (const oldest of verified) {
    if (verified.size < VERIFIED_SIGNATURES_MAX) break;
    verified.delete(oldest);
  }
  verified.add(entry);
  return true;
}

/** Returns whether the key can own an account: it is on the curve and not of small order. */
export function isAcceptableKey(key: Uint8Array): boolean {
  return decodePoint(key)?.isSmallOrder() === false;
}

function decodePoint(key: Uint8Array): EdwardsPoint | undefined {
  try {
    // Without zip215, fromBytes rejects y >= p and a negative x = 0 (abstract/edwards.js in noble).
    return Point.fromBytes(key, false);
  } catch {
    return undefined;
  }
}

// "Private reads" in docs/spec/transport.md.
import { sha256 } from '@noble/hashes/sha2.js';
import { concatBytes, utf8ToBytes } from './bytes.js';
import type { Committee } from './committee.js';
import { SIGNATURE_BYTES } from './layout.js';
import type { RequestBody } from './message.js';
import { SEED_BYTES, SigningKey, verifyCached } from './signature.js';

/** The detail of an error that stands in for an answer which only an account's owner may see. */
export const WITHHELD = -(2n ** 63n);

/**
 * The right to read one account through a web node with private reads. It cannot spend, and it
 * cannot be revoked. Logging or serializing it does not reveal the secret.
 */
export class ReadKey {
  private constructor(
    private readonly committee: Committee,
    readonly account: Uint8Array,
    private readonly key: SigningKey,
    /** The account's signature of `key`. */
    private readonly grant: Uint8Array,
  ) {}

  /** Derives an account's read key. It is the same on every device and in every epoch. */
  static of(committee: Committee, owner: SigningKey): ReadKey {
    const key = SigningKey.fromSeed(sha256(committee.signedMessage('read key', owner.seed)));
    const grant = owner.sign(committee.signedMessage('read key', key.publicKey));
    return new ReadKey(committee, owner.publicKey, key, grant);
  }

  /** Reads the result of `toBytes`. Returns undefined unless this account has granted the key. */
  static fromBytes(
    committee: Committee,
    account: Uint8Array,
    bytes: Uint8Array,
  ): ReadKey | undefined {
    if (bytes.length !== SEED_BYTES + SIGNATURE_BYTES) return undefined;
    const key = SigningKey.fromSeed(bytes.subarray(0, SEED_BYTES));
    const grant = new Uint8Array(bytes.subarray(SEED_BYTES));
    return verifyCached(account, committee.signedMessage('read key', key.publicKey), grant)
      ? new ReadKey(committee, account, key, grant)
      : undefined;
  }

  /** The secret and its grant. Anyone who has them can read the account. */
  toBytes(): Uint8Array {
    return concatBytes(this.key.seed, this.grant);
  }

  /** Answers the challenge of the web node at this origin. */
  prove(challenge: Uint8Array, origin: string): RequestBody {
    const { account, grant, key } = this;
    const body = concatBytes(challenge, account, utf8ToBytes(origin));
    const signature = key.sign(this.committee.signedMessage('read', body));
    return { type: 'proofRequest', account, readKey: key.publicKey, grant, signature, origin };
  }
}

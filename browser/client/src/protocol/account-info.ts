// The AccountInfo document of docs/spec/messages.md.
import type { Committee } from './committee.js';
import { KEY_BYTES, malformed, Reader, Writer } from './layout.js';
import { decodePendingOrder, type Order, pendingKindNumber } from './order.js';
import { leafHash, type SignedLeaf, verifySignedLeaf } from './signed-leaf.js';

export interface BalanceEntry {
  readonly token: number;
  /** Not reduced by the pending order; may be negative at a lagging authority. */
  readonly balance: bigint;
  /** Locked for certified withdrawals; not included in `balance`. */
  readonly locked: bigint;
}

/** The state of an account at one authority. */
export interface AccountInfo {
  readonly requestId: bigint;
  readonly account: Uint8Array;
  readonly nextSequenceNumber: bigint;
  /** In ascending order of token id. A balance of 0 may be omitted. */
  readonly balances: readonly BalanceEntry[];
  /** The order that the authority has voted for and not executed. Its signature is unverified. */
  readonly pendingOrder?: Order | undefined;
}

const TEMPLATES = { accountInfo: { id: 23, blockLength: 49 } } as const;
const BALANCE_BYTES = 36;

/** Also check that the request id, the account and the sealing authority are those that you asked. */
export function verifySeal(committee: Committee, info: AccountInfo, seal: SignedLeaf): boolean {
  return verifySignedLeaf(committee, 'account', leafHash(encodeAccountInfo(info)), seal);
}

export function encodeAccountInfo(info: AccountInfo): Uint8Array {
  const out = new Writer().header(TEMPLATES.accountInfo);
  return out
    .i64(info.requestId)
    .bytes(info.account, KEY_BYTES)
    .i64(info.nextSequenceNumber)
    .u8(pendingKindNumber(info.pendingOrder))
    .group(BALANCE_BYTES, info.balances, (each) =>
      out.u32(each.token).i128(each.balance).i128(each.locked),
    )
    .data(info.pendingOrder?.bytes ?? new Uint8Array())
    .finish();
}

export function decodeAccountInfo(bytes: Uint8Array): AccountInfo {
  return Reader.whole(bytes, (reader) => {
    reader.header(TEMPLATES);
    const requestId = reader.i64();
    const account = reader.bytes(KEY_BYTES);
    const nextSequenceNumber = reader.i64();
    const pendingKind = reader.u8();
    const balances = reader.group(BALANCE_BYTES, () => ({
      token: reader.u32(),
      balance: reader.i128(),
      locked: reader.i128(),
    }));
    if (balances.some(({ token }, index) => token <= (balances[index - 1]?.token ?? -1))) {
      throw malformed('the balances are not in ascending order of token id');
    }
    const pendingOrder = decodePendingOrder(pendingKind, reader.data());
    return { requestId, account, nextSequenceNumber, balances, pendingOrder };
  });
}

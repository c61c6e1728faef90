import type {
  AnyCertificate,
  ErrorCode,
  Order,
  ReadKey,
  ThawOrder,
  Token,
  TransferOrder,
} from '../protocol/index.js';

export interface ClientOptions {
  /** How long each step (read, votes, confirmation, gateway) waits for answers. Default: 10 s. While the committee is changing, a step waits up to 90 s longer. */
  readonly timeoutMillis?: number;
  /**
   * The account's balances in the genesis by token id, if it has any. They have no certificate, so
   * without this option the account's history cannot be proven complete.
   */
  readonly openingBalances?: ReadonlyMap<number, bigint>;
  /** Lets a watch-only `Account` read through a web node with private reads. A `Wallet` derives its own. */
  readonly readKey?: ReadKey | undefined;
}

export interface TokenBalance {
  readonly token: Token;
  /** Not reduced by a pending order. */
  readonly balance: bigint;
  /** The balance minus the pending order, and never negative. */
  readonly spendable: bigint;
  /** Locked for an open withdrawal; not part of `balance`. */
  readonly locked: bigint;
}

/** What a quorum has signed about an account. */
export interface KnownState {
  readonly status: 'known';
  readonly nextSequenceNumber: bigint;
  /** One entry per token of the committee, in the committee's order. */
  readonly balances: readonly TokenBalance[];
  /** Conflicting orders have split the votes, so the account can receive but not pay. */
  readonly frozen: boolean;
}

export type AccountState = KnownState | { readonly status: 'unknown' };

/** An order as the user sees it. */
export interface OrderSummary {
  /** The order digest in hexadecimal. Unlike `id`, which the payer chooses, it is unique. */
  readonly key: string;
  /** The order id, a UUID. */
  readonly id: string;
  /** A payment to oneself counts as sent. */
  readonly kind: 'sent' | 'received' | 'withdrawal';
  /** The other account's address, or a withdrawal's recipient: `bank:HASH` if another device made it. */
  readonly counterparty: string;
  readonly token: Token;
  readonly amount: bigint;
  /**
   * By the payer's clock, which may be wrong. A paid request has the time of its creation, a
   * refund that of its payment, and a sweep 0.
   */
  readonly timestampMicros: bigint;
  /** The text saved for the order id on this device, or ''. */
  readonly reference: string;
  readonly order: Order;
}

/** An order with a verified certificate, which makes it final. */
export interface HistoryEntry extends OrderSummary {
  /** Of any epoch. For a payment that was made by unfreezing, it may be the thaw's certificate. */
  readonly certificate: AnyCertificate;
  /** When this store first saw the certificate, by this device's clock. */
  readonly recordedMicros: bigint;
  /** Withdrawals only. A gateway has accepted a settled one; a voided one was returned. */
  readonly withdrawal?: 'open' | 'settled' | 'voided';
  /** Refunds only: the `key` of the refunded payment, and the number of this refund. */
  readonly refundOf?: { readonly key: string; readonly number: number };
}

export interface SyncResult {
  /** Whether the history is proven complete, or was merged from the lists of a quorum. */
  readonly complete: boolean;
  /** Whether the certificates add up to the balances that a quorum has signed. */
  readonly proven: boolean;
  readonly state: AccountState;
}

export type AccountEvent =
  /** A certificate is new to this object, or a withdrawal has ended. Deduplicate by `entry.key`. */
  | { readonly type: 'entry'; readonly entry: HistoryEntry }
  /** A sync has ended, with or without a quorum. It follows the entries that it found. */
  | ({ readonly type: 'state' } & SyncResult)
  /** The store failed. The watch continues. */
  | { readonly type: 'error'; readonly error: unknown };

export interface WatchOptions {
  /**
   * `active` (the default) waits at every authority and polls every 10 s: use it while a payment is
   * expected. `idle` waits at one authority and polls every two minutes.
   */
  readonly mode?: 'active' | 'idle';
}

export type CheckResult =
  /** `extra` lists further payments under the request's id, which the payee should refund. */
  | { readonly status: 'paid'; readonly payment: HistoryEntry; readonly extra: HistoryEntry[] }
  /** Payments under the request's id exist, but none has its amount and token. */
  | { readonly status: 'wrongAmount'; readonly payments: HistoryEntry[] }
  /** A quorum has signed balances that leave no room for the payment. It can still be made. */
  | { readonly status: 'notPaid' }
  | { readonly status: 'unknown' };

/** What became of an order that a payer has shown. */
export type SubmitResult =
  /** Its certificate is in the store, and it pays the request. */
  | { readonly status: 'paid'; readonly payment: HistoryEntry }
  /** It does not pay the request, and no longer blocks its payer. `payment` is set if it paid this account. */
  | { readonly status: 'otherSale'; readonly payment?: HistoryEntry }
  /** The payer must show their earlier orders first. Submit those too, oldest first. */
  | { readonly status: 'earlierOrderMissing' }
  /** It is not paid. A validly signed order may still be paid later, for example after a top-up. */
  | {
      readonly status: 'refused';
      readonly code: 'badSignature' | 'insufficientFunds' | 'superseded' | 'frozen' | 'rejected';
      readonly error?: ErrorCode;
    }
  /** It may or may not be paid. Submit it again, and do not ask for a second payment. */
  | { readonly status: 'unknown' };

export interface Transfer {
  /** An address or a public key. */
  readonly to: string | Uint8Array;
  /** A token of the committee, or its symbol. */
  readonly token: Token | string;
  /** In the token's smallest unit. */
  readonly amount: bigint;
  /** An idempotency key (a UUID): the account pays one recipient at most once under one id. */
  readonly id?: string;
  /** The id is random and only this store uses it, so the earlier history is not needed. */
  readonly isLocalId?: boolean;
  /** Saved on this device only. */
  readonly reference?: string;
}

export interface Withdrawal {
  /**
   * The external recipient, for example an IBAN: 1 to 128 bytes without control characters. Only the
   * gateway learns it; the order has a salted hash.
   */
  readonly to: string;
  readonly token: Token | string;
  readonly amount: bigint;
  /** An idempotency key (a UUID). */
  readonly id?: string;
  /** As for a transfer. */
  readonly isLocalId?: boolean;
  /** Default: one week. */
  readonly expiresInMillis?: number;
}

export type RefusalCode =
  | 'invalidAmount'
  | 'invalidRecipient'
  /** The recipient is a revoked gateway. */
  | 'payeeRevoked'
  | 'invalidId'
  | 'unknownToken'
  | 'insufficientFunds'
  /** No quorum answered before anything was signed. */
  | 'noQuorum'
  /** An earlier order has no certificate yet; see `Wallet.pending`. */
  | 'earlierOrderPending'
  | 'frozen'
  | 'notFrozen'
  /** The committee has never changed, and was created without unfreezing. */
  | 'unfreezeDisabled'
  /** A withdrawal or more than four transfers conflict, so the committee must change first. */
  | 'notUnfreezable'
  /** The conflicting orders are no longer those of the plan. */
  | 'planChanged'
  /** Earlier payments could not be fetched, so a second payment cannot be ruled out. */
  | 'historyUnavailable'
  /** The id was already paid with another amount or token. */
  | 'alreadyPaid'
  /** Another device's order was certified with this order's sequence number. */
  | 'superseded'
  /** The authorities did not vote for the order, and the wallet has given it up. */
  | 'dropped'
  | 'notRefundable'
  | 'refundTooLarge'
  | 'partitioned'
  | 'noGateway'
  | 'withdrawalOpen'
  | 'noWithdrawal'
  | 'voucherEmpty'
  /** Too many operations are waiting, or other copies of the wallet keep paying. */
  | 'busy';

/** This call has moved no money and has left no order that could. */
export interface Refused {
  readonly status: 'refused';
  readonly code: RefusalCode;
  /** In English: what failed and what to do next. */
  readonly message: string;
  /** With `insufficientFunds` and `refundTooLarge`: the largest possible amount. */
  readonly available?: bigint;
}

/** The order is signed and stored, and may still be paid. Do not pay again: call `resume`. */
export interface Pending {
  readonly status: 'pending';
  readonly order: OrderSummary;
  readonly reason: 'noQuorum' | 'frozen' | 'rejected';
  /** With `rejected`: the unsigned error that more than f voting power reported. */
  readonly error?: ErrorCode;
}

/** The payment has a certificate and is final. */
export interface Paid {
  readonly status: 'paid';
  readonly payment: HistoryEntry;
  /** Whether a quorum has executed it. If not, the payee may not see it until `resume` succeeds. */
  readonly confirmed: boolean;
  /** Whether an earlier call, tab or device had already signed this payment. */
  readonly repeated: boolean;
}

/** A certified withdrawal. While it is `open`, its amount is locked: call `resume` or cancel it. */
export interface Withdrawn {
  readonly status: 'open' | 'settled' | 'voided';
  readonly withdrawal: HistoryEntry;
}

export type PayResult = Paid | Pending | Refused;
export type WithdrawResult = Withdrawn | Pending | Refused;
export type ResumeResult = Paid | Withdrawn | Pending | Refused;

/** The order is signed and stored. It cannot be cancelled, and is not paid until it has a certificate. */
export interface Shown {
  readonly status: 'shown';
  readonly order: OrderSummary;
  /** The digits to show as a QR code. */
  readonly code: string;
}

/** Nothing was signed, and the wallet must connect before it can sign offline. */
export interface OfflineRefused {
  readonly status: 'refused';
  readonly code: 'notSynced' | 'tooManyOrders';
  readonly message: string;
}

/** It is `pending` only if the user has tried to give the order up, so that it must not be shown. */
export type OfflineResult = Shown | PayResult | OfflineRefused;

/** What a wallet can do without a connection, according to the store alone. */
export interface OfflineState {
  /** The shown orders that have no certificate yet, oldest first. */
  readonly shown: readonly OrderSummary[];
  /** The transfers that a quorum has not been seen to execute, oldest first. A till may ask for them. */
  readonly undelivered: readonly TransferOrder[];
  /** By token id: the last verified balance minus everything signed since. */
  readonly spendable: ReadonlyMap<number, bigint>;
  /** Whether the store has a verified state and all earlier payments. */
  readonly isSynced: boolean;
}

export type SweepResult =
  /**
   * One payment per token. `repeated` means that this wallet had already swept the voucher, and
   * `unfinished` that a withdrawal still locks some of its money: sweep it again later.
   */
  | {
      readonly status: 'swept';
      readonly payments: HistoryEntry[];
      readonly repeated: boolean;
      readonly unfinished?: true;
    }
  | Pending
  | Refused;

/** What unfreezing would pay: every conflicting transfer, because any of them may be certified. */
export interface UnfreezePlan {
  readonly status: 'planned';
  /** The transfers that would be paid now. Of those with one id and recipient, only the largest is paid. */
  readonly payments: readonly OrderSummary[];
  /** Their sums. If a token has a `shortfall`, the account needs that top-up first. */
  readonly totals: readonly {
    readonly token: Token;
    readonly total: bigint;
    readonly shortfall: bigint;
  }[];
  /** The conflicting withdrawals, which would not be made. */
  readonly cancelled?: readonly OrderSummary[];
  /** The shown order whose sequence number the thaw would take. It would not be paid. */
  readonly superseded?: OrderSummary;
  /** All transfers of the thaw, including one that is already paid. */
  readonly listed: readonly TransferOrder[];
  /** A thaw that the account has already signed, perhaps on another device. */
  readonly thaw?: ThawOrder;
}

export type UnfreezeResult =
  | { readonly status: 'unfrozen'; readonly payments: HistoryEntry[] }
  /** The thaw is signed and stored, and may still pay the plan. `resume` continues it. */
  | ({ readonly status: 'unfreezing' } & Pick<Pending, 'reason' | 'error'>)
  | Refused;

/** Unfinished work, according to the store alone. */
export interface PendingWork {
  /** The oldest stored order that has no certificate yet. It blocks further payments online. */
  readonly order?: OrderSummary;
  /** The certified withdrawal that has not ended. */
  readonly withdrawal?: HistoryEntry;
  /** Whether the user has cancelled that withdrawal, or the withdrawal in `order`. */
  readonly cancelling: boolean;
  /** Voucher payments to this account that have no certificate yet. */
  readonly sweeps: OrderSummary[];
  /** Whether the user has agreed to unfreeze the account, and some step of that remains. */
  readonly unfreezing: boolean;
}

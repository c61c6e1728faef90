// The client of the desk API (docs/reference/site-api.md). Amounts are in the token's smallest unit.
import { randomBytes, toHex } from '@meshpay/client';
import type { CashierOperations, CashierRequest } from '../common/contract.js';
import { post, type ApiReply, type Revived } from '../common/http.js';

const KEY_BYTES = 16;

/** A visitor's account. That of a card has a serial. */
export interface Account {
  readonly address: string;
  readonly serial?: string;
}

/** What a visitor has shown to name a card, and to prove that it is theirs. */
export type Holder = Readonly<
  Partial<Record<'card' | 'serial' | 'recipient' | 'pin' | 'stubCode', string>>
>;

/** A top-up, cash-out or correction. Repeating it with the same key moves no more money. */
export interface Transaction extends Account {
  readonly kind: 'TOP_UP' | 'CASH_OUT' | 'CORRECTION';
  readonly key: string;
  readonly units: bigint;
  /** Identifies the withdrawal of a cash-out, a correction or their reversal; otherwise 0. */
  readonly sequenceNumber: bigint;
  /** The visitor's pickup secret. The node needs it to start a cash-out, but not to finish one. */
  readonly secret?: string;
  /** Whether the money moves on the card terminal instead of in cash. */
  readonly onTerminal?: boolean;

  /** The key of the top-up that a correction reduces, or of the refund that a top-up reverses. */
  readonly topUp?: string;
  /** For money that leaves a card. Like the secret, only the first request needs it. */
  readonly holder?: Holder;
}

/** An operation on a card that moves no cash. */
export interface CardChange {
  readonly kind: 'CARD_PIN' | 'CARD_BLOCK' | 'CARD_UNBLOCK' | 'CARD_REPLACE' | 'CARD_MOVE';
  readonly key: string;
  readonly serial: string;
  readonly holder?: Holder;
  /** Empty to remove the PIN. */
  readonly newPin?: string;
  readonly newCard?: string;
  /** The wallet that the money moves to. */
  readonly address?: string;
}

export type VisitorOperation = Transaction | CardChange;

export type Operation =
  | VisitorOperation
  | {
      readonly kind: 'CLOSE_SHIFT';
      readonly key: string;
      readonly countedUnits?: bigint;
      readonly terminalUnits?: bigint;
      readonly terminalRefundUnits?: bigint;
    };

export const isCardChange = (operation: Operation): operation is CardChange =>
  operation.kind.startsWith('CARD_');

/** A response, with the fields that `BIGINT_FIELD` matches. */
type Read<T> = Revived<
  T,
  'units' | `${string}Units` | 'sequenceNumber' | `${string}Millis`,
  bigint
>;

type Lists = 'recent' | 'notArrived';

export type Totals = Read<CashierRequest.ShiftTotals>;
export type Completed = Read<CashierRequest.Completed>;
/** A shift lists only the entries that moved a visitor's money. */
export type Entry = Read<CashierRequest.DeskEntry> & Pick<Transaction, 'kind'>;
export type Shift = Omit<Read<CashierRequest.Standing>, Lists> & Record<Lists, Entry[]>;
export type PastTopUp = Read<CashierRequest.PastTopUp> & Entry;
export type Withdrawal = Read<CashierRequest.CashWithdrawal>;
export type Visitor = Omit<Read<CashierRequest.VisitorFacts>, 'topUps'> & { topUps?: PastTopUp[] };
export type Payable = Read<CashierRequest.Payable>;
export type CardFacts = Read<CashierRequest.CardFacts>;

const REFUSALS = [
  'LIMIT_EXCEEDED',
  'CAP_EXCEEDED',
  'SALES_ENDED',
  'NOT_CORRECTABLE',
  'CREDIT_REJECTED',
  'NOT_PAYABLE',
  'NOT_REFUNDABLE',
  'NOT_REVERSIBLE',
  'PAYOUTS_PAUSED',
  'KEY_REUSED',
  'INVALID_REQUEST',
  'HOLDER_UNPROVEN',
  'OTHER_CURRENCY',
  'CARD_REFUSED',
  'CARD_MISREAD',
  'UNKNOWN_CARD',
  'CARD_BLOCKED',
  'CARD_REPLACED',
  'CARD_IN_USE',
  'CARD_EMPTY',
  'WRONG_PIN',
  'PIN_LOCKED',
  'WRONG_STUB_CODE',
  'STUB_CODE_LOCKED',
  'INSUFFICIENT_BALANCE',
  'NOT_A_VISITOR',
  'NOT_SIGNED',
  'RESTORE_UNCONFIRMED',
] as const;

export type Refusal = (typeof REFUSALS)[number];

type Failure = Readonly<
  | { kind: 'refused'; code: Refusal }
  /** This request was not processed, but an earlier one with the same key may have been. */
  | { kind: 'unauthorized' }
>;

export type Reply<T> = ApiReply<T, Failure>;

export const newKey = (): string => toHex(randomBytes(KEY_BYTES));

/** Whether the card terminal must pay this back, which it may decline. */
export const isTerminalRefund = ({ kind, onTerminal }: Transaction): boolean =>
  kind !== 'TOP_UP' && onTerminal === true;

/** The top-up that puts a declined refund back on its account. */
export const reversalOf = (refund: Transaction): Transaction => ({
  kind: 'TOP_UP',
  key: newKey(),
  address: refund.address,
  serial: refund.serial,
  units: refund.units,
  sequenceNumber: refund.sequenceNumber,
  onTerminal: true,
  topUp: refund.key,
});

/** The serial in the code of a card that replaces one of its kind. A crew card's code pads it. */
export const successorSerial = (digits: string, oldSerial: string): string =>
  digits.slice(0, 12).slice(-oldSerial.length);

export const reversedKey = (operation: Operation): string | undefined =>
  operation.kind === 'TOP_UP' ? operation.topUp : undefined;

const PATHS = {
  TOP_UP: 'top-up',
  CASH_OUT: 'cash-out',
  CORRECTION: 'correct',
  CLOSE_SHIFT: 'close-shift',
} as const;
const BIGINT_FIELD = /^(?:units|\w+Units|sequenceNumber|\w+Millis)$/;

export class DeskApi {
  constructor(private readonly loginCode: string) {}

  login(): Promise<Reply<CashierRequest.CashierSession>> {
    return this.call('login', {});
  }

  shift(): Promise<Reply<Shift>> {
    return this.call('shift', {});
  }

  visitor(address: string, secret = ''): Promise<Reply<Visitor>> {
    return this.call('visitor', { address, secret });
  }

  topUps(address: string, serial?: string): Promise<Reply<{ topUps: PastTopUp[] }>> {
    return this.call('top-ups', { address, serial });
  }

  /** Refuses a wrong PIN or stub code, and counts it as a guess. */
  card(holder: Holder): Promise<Reply<CardFacts>> {
    return this.call('card', holder);
  }

  async perform(operation: Operation): Promise<Reply<Completed>> {
    const path = isCardChange(operation) ? 'change-card' : PATHS[operation.kind];
    const holder = 'holder' in operation ? operation.holder : undefined;
    const refund = reversedKey(operation);
    const body = { secret: '', ...holder, ...operation, refund, holder: undefined };
    const reply = await this.call<Completed>(refund ? 'reverse-refund' : path, body);
    return reply.kind === 'ok' && reply.value.key !== operation.key ? { kind: 'unknown' } : reply;
  }

  private call<T>(path: keyof CashierOperations, body: object): Promise<Reply<T>> {
    return post<T, Failure>(`/api/desk/${path}`, body, {
      loginCode: this.loginCode,
      revive: (name, value) => (BIGINT_FIELD.test(name) ? BigInt(value as string) : value),
      failure: (_, code) => {
        if (code === 'UNAUTHORIZED') return { kind: 'unauthorized' };
        const refusal = REFUSALS.find((each) => each === code);
        return refusal && { kind: 'refused', code: refusal };
      },
    });
  }
}

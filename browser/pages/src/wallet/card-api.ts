// The client of the card holder's API, which the web node forwards to the gateway.
import { post, type ApiReply } from '../common/http.js';

export interface CardPayment {
  readonly kind: 'payment' | 'refund' | 'top-up' | 'cash-out' | 'sent' | 'received';
  readonly units: string;
  readonly atMillis: number;
  readonly stall?: string;
}

export interface CardHistory {
  readonly serial: string;
  readonly state: 'active' | 'blocked' | 'replaced';
  readonly hasPin: boolean;
  readonly balanceUnits: string;
  readonly token: string;
  /** Newest first. */
  readonly payments: readonly CardPayment[];
}

/** Moves the whole balance, once for each key. */
export interface CardMove {
  readonly key: string;
  readonly card: string;
  readonly stubCode: string;
  readonly pin?: string;
  readonly address: string;
}

type Failure = Readonly<{ kind: 'refused'; code: string }>;

export type Reply<T> = ApiReply<T, Failure>;

const failure = (status: number, code: string): Failure | undefined =>
  [400, 409].includes(status) ? { kind: 'refused', code } : undefined;

export const requestHistory = (card: string): Promise<Reply<CardHistory>> =>
  post('/api/card/history', { card }, { failure });

export const requestMove = (move: CardMove): Promise<Reply<{ units: string }>> =>
  post('/api/card/move', move, { failure });

// The client of the APIs for cards and wallets, which the web node forwards to the gateway.
import type { TillOperations, TillRequest } from '../common/contract.js';
import { post, type ApiReply } from '../common/http.js';

export type CardPayment = TillRequest.CardEntry;
export type CardHistory = TillRequest.CardStatement;
/** Moves the whole balance, once for each key. */
export type CardMove = TillOperations['card-move']['request'];

type Failure = Readonly<{ kind: 'refused'; code: string }>;

export type Reply<T> = ApiReply<T, Failure>;

const failure = (status: number, code: string): Failure | undefined =>
  [400, 409].includes(status) ? { kind: 'refused', code } : undefined;

export const requestHistory = (card: string): Promise<Reply<CardHistory>> =>
  post('/api/card/history', { card }, { failure });

/** Withdraws the whole balance to a bank account, once for each key. */
export const requestPayout = (
  payout: TillOperations['card-payout']['request'],
): Promise<Reply<TillOperations['card-payout']['reply']>> =>
  post('/api/card/payout', payout, { failure });

export const requestDonation = (
  donation: TillOperations['card-donate']['request'],
): Promise<Reply<TillOperations['card-donate']['reply']>> =>
  post('/api/card/donate', donation, { failure });

export const requestCardRedirect = (
  redirect: TillOperations['card-redirect']['request'],
): Promise<Reply<object>> => post('/api/card/redirect', redirect, { failure });

export const requestWalletRedirect = (
  redirect: TillOperations['wallet-redirect']['request'],
): Promise<Reply<object>> => post('/api/wallet/redirect', redirect, { failure });

export const requestProgress = (
  query: TillOperations['wallet-withdrawals']['request'],
): Promise<Reply<TillOperations['wallet-withdrawals']['reply']>> =>
  post('/api/wallet/withdrawals', query, { failure });

export const requestMove = (move: CardMove): Promise<Reply<TillOperations['card-move']['reply']>> =>
  post('/api/card/move', move, { failure });

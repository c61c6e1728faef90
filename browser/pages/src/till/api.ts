// The client of the till API, which the web node forwards to the gateway.
import type { Basket } from './basket.js';

/** Longer than the node's timeouts for the gateway. */
const TIMEOUT_MILLIS = 20_000;

export interface LoginResponse {
  readonly terminal: { readonly name: string };
  readonly stall: { readonly address: string; readonly name: string };
  /** In hexadecimal. */
  readonly readKey: string;
  readonly token: string;
  readonly refundRemainingUnits: string;
  readonly salesEnded: boolean;
  /** As the gateway has signed it; see `verifyPriceList`. */
  readonly priceList?: unknown;
}

/** The payment and the refund's number are the idempotency key. */
export interface RefundRequest {
  readonly payer: string;
  readonly sequenceNumber: string;
  readonly orderId: string;
  readonly number: number;
  readonly units: string;
  readonly pin: string;
}

export interface RefundResponse {
  /** Whether an earlier request had paid it. */
  readonly repeated: boolean;
  readonly refundRemainingUnits: string;
}

export interface CardPaid {
  readonly status: 'paid';
  /** In hexadecimal. */
  readonly certificate: string;
  readonly balanceUnits: string;
}

export interface CardDetails {
  readonly balanceUnits: string;
  readonly saleLimitUnits: string;
  /** The card's account, and those of the cards that it has replaced. */
  readonly addresses: readonly string[];
}

/** The sale id is the idempotency key. */
export interface BasketReport {
  readonly orderId: string;
  readonly lines: readonly object[];
  readonly returns: readonly object[];
  readonly keypadUnits: string;
  readonly tipUnits: string;
}

export function basketReport(orderId: string, basket: Basket): BasketReport {
  return {
    orderId,
    lines: basket.lines.map(({ name, price, deposit, quantity }) => ({
      name,
      priceUnits: String(price),
      depositUnits: String(deposit),
      quantity,
    })),
    returns: basket.returns.map(({ deposit, quantity }) => ({
      depositUnits: String(deposit),
      quantity,
    })),
    keypadUnits: String(basket.keypad),
    tipUnits: String(basket.tip),
  };
}

/** A wallet's address, or a card's digits. */
export type Recipient = { readonly address: string } | { readonly card: string };

export interface ReturnResponse {
  readonly refundRemainingUnits: string;
}

export type Reply<T> = Readonly<
  | { kind: 'ok'; value: T }
  | { kind: 'refused'; code: string; message: string }
  /** This request was not processed, but an earlier one may have been. */
  | { kind: 'unauthorized' }
  | { kind: 'unknown' }
>;

export const requestLogin = (code: string): Promise<Reply<LoginResponse>> =>
  post('login', code, {});

export const requestRefund = (
  code: string,
  refund: RefundRequest,
): Promise<Reply<RefundResponse>> => post('refund', code, refund);

export const requestCardPayment = (
  code: string,
  payment: {
    card: string;
    orderId: string;
    units: string;
    pin: string | undefined;
    attempt: string;
  },
): Promise<Reply<CardPaid>> => post('card-pay', code, payment);

/** Finds out whether a card has paid the sale. After `none`, the gateway refuses the attempt. */
export const requestCardSale = (
  code: string,
  sale: { orderId: string; serial: string | undefined; attempt: string },
): Promise<Reply<CardPaid | { status: 'none' }>> => post('card-sale', code, sale);

export const requestCard = (code: string, card: string): Promise<Reply<CardDetails>> =>
  post('card', code, { card });

export const reportBasket = (code: string, basket: BasketReport): Promise<Reply<unknown>> =>
  post('basket', code, basket);

/** With only an `orderId`, it finds out whether that return was paid, and never starts one. */
export const requestReturn = (
  code: string,
  request: { orderId: string } | (BasketReport & Recipient & { pin: string }),
): Promise<Reply<ReturnResponse>> => post('return', code, request);

/** Never rejects: whatever is not a recognized response leaves the outcome unknown. */
async function post<T>(operation: string, loginCode: string, body: object): Promise<Reply<T>> {
  // AbortSignal.timeout needs iOS 16.
  const abort = new AbortController();
  const timer = setTimeout(() => abort.abort(), TIMEOUT_MILLIS);
  try {
    const response = await fetch(`/api/till/${operation}`, {
      method: 'POST',
      headers: { Authorization: `Bearer ${loginCode}`, 'Content-Type': 'application/json' },
      body: JSON.stringify(body),
      signal: abort.signal,
    });
    const json = (await response.json()) as { code?: unknown; message?: unknown };
    const { code, message } = json;
    if (response.status === 200) return { kind: 'ok', value: json as T };
    if (code === 'UNAUTHORIZED') return { kind: 'unauthorized' };
    return typeof code === 'string' && [400, 409].includes(response.status)
      ? { kind: 'refused', code, message: String(message) }
      : { kind: 'unknown' };
  } catch {
    return { kind: 'unknown' };
  } finally {
    clearTimeout(timer);
  }
}

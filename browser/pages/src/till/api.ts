// The client of the till API, which the web node forwards to the gateway.
import { post, type ApiReply } from '../common/http.js';
import type { Basket } from './basket.js';

export interface LoginResponse {
  readonly terminal: { readonly id: string; readonly name: string };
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

type Failure = Readonly<
  | { kind: 'refused'; code: string; message: string }
  /** This request was not processed, but an earlier one may have been. */
  | { kind: 'unauthorized' }
>;

export type Reply<T> = ApiReply<T, Failure>;

export const requestLogin = (code: string): Promise<Reply<LoginResponse>> =>
  call('login', code, {});

export const requestRefund = (
  code: string,
  refund: RefundRequest,
): Promise<Reply<RefundResponse>> => call('refund', code, refund);

export const requestCardPayment = (
  code: string,
  payment: {
    card: string;
    orderId: string;
    units: string;
    pin: string | undefined;
    attempt: string;
  },
): Promise<Reply<CardPaid>> => call('card-pay', code, payment);

/** Finds out whether a card has paid the sale. After `none`, the gateway refuses the attempt. */
export const requestCardSale = (
  code: string,
  sale: { orderId: string; serial: string | undefined; attempt: string },
): Promise<Reply<CardPaid | { status: 'none' }>> => call('card-sale', code, sale);

export const requestCard = (code: string, card: string): Promise<Reply<CardDetails>> =>
  call('card', code, { card });

export const reportBasket = (code: string, basket: BasketReport): Promise<Reply<unknown>> =>
  call('basket', code, basket);

/** A refusal means that the gateway will not refund the sale's payments as cancelled. */
export const reportCancellation = (
  code: string,
  sale: { orderId: string; units: string },
): Promise<Reply<unknown>> => call('cancel-sale', code, sale);

/** With only an `orderId`, it finds out whether that return was paid, and never starts one. */
export const requestReturn = (
  code: string,
  request: { orderId: string } | (BasketReport & Recipient & { pin: string }),
): Promise<Reply<ReturnResponse>> => call('return', code, request);

function call<T>(operation: string, loginCode: string, body: object): Promise<Reply<T>> {
  return post<T, Failure>(`/api/till/${operation}`, body, {
    loginCode,
    failure: (status, code, message) => {
      if (code === 'UNAUTHORIZED') return { kind: 'unauthorized' };
      return [400, 409].includes(status) ? { kind: 'refused', code, message } : undefined;
    },
  });
}

// The client of the till API, which the web node forwards to the gateway.
import { COMMAND } from '../common/commands.js';
import type { TillOperations, TillRequest } from '../common/contract.js';
import { post, type ApiReply } from '../common/http.js';
import type { Basket } from './basket.js';

type LaterFields = 'soldOut' | 'deposits' | 'returnRemainingUnits' | 'restores' | 'accounting';

/** The fields of a session that the till stores. An earlier page has stored fewer. */
export type LoginResponse = Omit<TillRequest.Session, 'priceList' | LaterFields> &
  Partial<Pick<TillRequest.Session, LaterFields>> & { priceList?: unknown };
export type RefundResponse = TillRequest.Refunded;
export type ReturnResponse = TillRequest.Returned;
export type BasketReport = TillRequest.Basket;
export type RefundReport = Omit<TillRequest.Refund, 'pin'>;
export type CardDetails = TillRequest.CardDetails;
export type CardPaid = Required<TillRequest.CardOutcome> & { status: 'paid' };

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
  refund: TillRequest.Refund,
): Promise<Reply<RefundResponse>> => call('refund', code, refund);

export const requestCardPayment = (
  code: string,
  payment: TillRequest.CardPay,
): Promise<Reply<CardPaid>> => call('card-pay', code, payment);

/** Finds out whether a card has paid the sale. After `none`, the gateway refuses the attempt. */
export const requestCardSale = (
  code: string,
  sale: TillRequest.CardSale,
): Promise<Reply<CardPaid | { status: 'none' }>> => call('card-sale', code, sale);

export const requestCard = (code: string, card: string): Promise<Reply<CardDetails>> =>
  call('card', code, { card });

export const reportBasket = (code: string, basket: BasketReport): Promise<Reply<unknown>> =>
  call('basket', code, basket);

/** A refusal means that the gateway will not refund the sale's payments as cancelled. */
export const reportCancellation = (
  code: string,
  sale: TillOperations['cancel-sale']['request'],
): Promise<Reply<unknown>> => call('cancel-sale', code, sale);

/** With only an `orderId`, it finds out whether that return was paid, and never starts one. */
export const requestReturn = (
  code: string,
  request: TillRequest.Return,
): Promise<Reply<ReturnResponse>> => call('return', code, request);

/** Calls a till operation with its generated types. */
export const requestTill = <K extends keyof TillOperations>(
  operation: K,
  code: string,
  request: TillOperations[K]['request'],
): Promise<Reply<TillOperations[K]['reply']>> => call(operation, code, request);

function call<T>(operation: string, loginCode: string, body: object): Promise<Reply<T>> {
  return post<T, Failure>(`/api/till/${operation}`, body, {
    loginCode,
    failure: (status, code, message) => {
      if (code === 'UNAUTHORIZED') return { kind: 'unauthorized' };
      const reason = COMMAND.test(message) ? `ask the organiser about ${code}` : message;
      return [400, 409].includes(status) ? { kind: 'refused', code, message: reason } : undefined;
    },
  });
}

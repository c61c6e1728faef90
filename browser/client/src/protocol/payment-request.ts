import { formatAddress, parsePayee } from './address.js';
import { checkAmount, formatAmount, parseAmount, type Token } from './amount.js';
import { equalBytes } from './bytes.js';
import type { Committee } from './committee.js';
import { InputError } from './input-error.js';
import { parseOrderId, requestOrderId } from './order-id.js';
import type { Order } from './order.js';
import { isWellFormed, withoutGaps } from './text.js';

export const URI_SCHEME = 'meshpay:';
export const REFERENCE_CHARACTERS_MAX = 150;

/** Allows nine characters of percent-encoding for each character of the reference. */
const CHARACTERS_MAX = 2_000;

export interface PaymentRequestFields {
  readonly payee: Uint8Array;
  readonly token: Token;
  readonly amount: bigint;
  /** A new {@link requestOrderId} unless given. */
  readonly orderId?: string;
  readonly reference?: string;
}

/**
 * A payee's request: `meshpay:ADDRESS?amount=12.50&token=USD&order=UUID&for=table%207`. The payer
 * uses its id as the order id, so the payee can match payments to requests.
 */
export class PaymentRequest {
  readonly payee: Uint8Array;
  readonly token: Token;
  readonly amount: bigint;
  readonly orderId: string;
  /** A description of the purchase; may be empty. It is not part of the order. */
  readonly reference: string;

  constructor({
    payee,
    token,
    amount,
    orderId = requestOrderId(),
    reference = '',
  }: PaymentRequestFields) {
    if (reference.length > REFERENCE_CHARACTERS_MAX) {
      throw new InputError(
        'referenceTooLong',
        `the description is longer than ${REFERENCE_CHARACTERS_MAX} characters`,
      );
    }
    if (!isWellFormed(reference)) throw invalid('the description is not well-formed Unicode');
    this.payee = payee;
    this.token = token;
    this.amount = checkAmount(amount);
    this.orderId = parseOrderId(orderId);
    this.reference = reference;
  }

  /** Parses a URI. White space and unknown parameters are ignored. */
  static parse(text: string, committee: Committee): PaymentRequest {
    if (text.length > CHARACTERS_MAX) throw invalid('the text is too long');
    const [, address, query] = /^meshpay:([^?]*)\?(.*)$/i.exec(withoutGaps(text)) ?? [];
    if (address === undefined || query === undefined) {
      throw invalid(`expected a URI such as ${URI_SCHEME}ADDRESS?amount=...`);
    }
    const parameters = parseQuery(query);
    const required = (name: string): string => {
      const value = parameters.get(name);
      if (!value) throw invalid(`the parameter ${name} is missing`);
      return value;
    };
    const token = committee.tokenBySymbol(required('token'));
    if (token === undefined) {
      throw new InputError('unknownToken', 'the request is for a token that this committee lacks');
    }
    return new PaymentRequest({
      payee: parsePayee(address),
      token,
      amount: parseAmount(required('amount'), token),
      orderId: required('order'),
      reference: parameters.get('for') ?? '',
    });
  }

  /** Returns whether the order pays the payee under this request's id, with any amount and token. */
  isNamedBy(order: Order): boolean {
    return (
      order.kind === 'transfer' &&
      order.id === this.orderId &&
      equalBytes(order.recipient, this.payee)
    );
  }

  /** Returns whether the order pays exactly the requested amount and token under this id. */
  isPaidBy(order: Order): boolean {
    return this.isNamedBy(order) && order.token === this.token.id && order.amount === this.amount;
  }

  /** Returns the URI. */
  toString(): string {
    const amount = `amount=${formatAmount(this.amount, this.token)}&token=${this.token.symbol}`;
    const reference = this.reference === '' ? '' : `&for=${percentEncode(this.reference)}`;
    return `${URI_SCHEME}${formatAddress(this.payee)}?${amount}&order=${this.orderId}${reference}`;
  }
}

/** Escapes the same characters as the Java wallet, so that both write identical URIs. */
function percentEncode(text: string): string {
  return encodeURIComponent(text).replace(
    /[!'()~]/g,
    (each) => `%${each.charCodeAt(0).toString(16).toUpperCase()}`,
  );
}

function parseQuery(query: string): Map<string, string> {
  const parameters = new Map<string, string>();
  for (const parameter of query.split('&')) {
    const equals = parameter.indexOf('=');
    if (equals < 1) continue;
    const name = parameter.slice(0, equals);
    if (parameters.has(name)) throw invalid('a parameter appears twice');
    try {
      parameters.set(name, decodeURIComponent(parameter.slice(equals + 1).replaceAll('+', ' ')));
    } catch {
      throw invalid('a parameter has invalid percent-encoding');
    }
  }
  return parameters;
}

function invalid(reason: string): InputError {
  return new InputError('invalidRequest', `invalid payment request: ${reason}`);
}

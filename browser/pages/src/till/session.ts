import { type HistoryEntry, formatAddress, refundNumber } from '@meshpay/client';
import type { TillRequest } from '../common/contract.js';
import { keyValues } from '../common/index.js';
import {
  type LoginResponse,
  type Recipient,
  type RefundResponse,
  type Reply,
  requestLogin,
  type ReturnResponse,
  basketReport,
  requestRefund,
  requestReturn,
} from './api.js';
import { BasketOutbox } from './basket-outbox.js';
import { type Basket, totalOf } from './basket.js';
import type { Payment } from './ledger.js';
import { SoldOutOutbox } from './sold-out-outbox.js';

const LOGIN_KEY = 'till/login';
const LOGIN_VERSION = 1;
const RETURN_VERSION = 1;

/** Refusals that show that no earlier request with the same number and amount has paid either. */
const FINAL_REFUSALS = [
  'REFUND_LIMIT',
  'MORE_THAN_PAID',
  'OTHER_REFUND',
  'NOT_IN_SALE',
  'INSUFFICIENT_BALANCE',
  'WRONG_PIN',
  'PIN_LOCKED',
];

/** A till's login, with the gateway's last response, so that the till starts without it. */
export interface Login extends LoginResponse {
  readonly version: number;
  readonly code: string;
  readonly isRevoked: boolean;
}

export function loginOf(code: string, response: LoginResponse): Login {
  const { terminal, stall, readKey, token, refundRemainingUnits, salesEnded } = response;
  const known = { terminal, stall, readKey, token, refundRemainingUnits, salesEnded };
  return {
    version: LOGIN_VERSION,
    code,
    isRevoked: false,
    ...known,
    priceList: response.priceList,
    soldOut: response.soldOut,
    deposits: response.deposits,
    accounting: response.accounting,
    returnRemainingUnits: response.returnRemainingUnits,
  };
}

/** The login has a record of its own, so it replaces neither a stall's key nor a watched address. */
export const storedLogin = {
  async load(): Promise<Login | undefined> {
    const login = (await keyValues.get(LOGIN_KEY)) as Login | undefined;
    if (login && login.version !== LOGIN_VERSION) throw new Error('a newer page stored the login');
    return login;
  },
  save: (login: Login): Promise<void> => keyValues.put(LOGIN_KEY, login),
  remove: (): Promise<void> => keyValues.delete(LOGIN_KEY),
};

/** What is stored before a refund is sent. The PIN is not. */
export interface RefundIntent {
  readonly number: number;
  readonly amount: bigint;
  /** Absent in a refund by amount. */
  readonly lines?: TillRequest.Line[];
}

export type RefundResult = Reply<RefundResponse> | { readonly kind: 'notSent' };

/** What is stored before returned deposits are paid out. The recipient is not. */
export interface ReturnIntent {
  readonly orderId: string;
  readonly amount: bigint;
  /** Absent while it is unknown. */
  readonly outcome?: 'paid' | 'notPaid';
}

export type ReturnResult = Reply<ReturnResponse> | { readonly kind: 'notSent' };

/**
 * A till's dealings with the gateway that keeps its stall's key. Phones pay without them.
 *
 * A refund or a payout of deposits is not sent, then stored with an unknown outcome, and then paid
 * or not paid.
 *
 * - It is sent only if the gateway has just accepted the login, and only after it is stored.
 * - It stays stored while its outcome is unknown, and a repeat has the same idempotency key.
 * - `check` asks for the outcome of a stored payout, but never starts one.
 */
export class TillSession {
  isGatewayDown = false;
  /** The payouts that were sent. Each stays until the user has seen its outcome. */
  returns: readonly ReturnIntent[] = [];

  /** The refunds whose outcome this till has not learned, by the key of their payment. */
  private intents = new Map<string, RefundIntent>();
  private readonly prefix: string;
  private readonly returnPrefix: string;
  private readonly outbox: BasketOutbox;
  private readonly marks: SoldOutOutbox;
  /** The id of the payout that this tab is sending. */
  private sendingReturn: string | undefined;

  constructor(
    public login: Login,
    private readonly onChange: () => void,
  ) {
    this.prefix = `till/refunds/${login.stall.address}/`;
    this.returnPrefix = `till/returns/${login.stall.address}/`;
    this.outbox = new BasketOutbox(login.stall.address);
    this.marks = new SoldOutOutbox(login.stall.address);
  }

  /** Reads the storage, which another tab may have changed. */
  async load(): Promise<void> {
    const records = await keyValues.entries(this.prefix);
    this.intents = new Map(
      records.map(([key, intent]) => [key.slice(this.prefix.length), intent as RefundIntent]),
    );
    await this.marks.load();
    await Promise.all([this.loadReturns(), this.outbox.load()]);
  }

  /** Asks the gateway about the login. A revoked one can return, when a restore is repaired. */
  async check(): Promise<void> {
    const delivered = this.marks.delivered();
    const reply = await requestLogin(this.login.code);
    this.isGatewayDown = reply.kind !== 'ok' && reply.kind !== 'unauthorized';
    if (reply.kind === 'ok') {
      await this.outbox.repeatAfter(reply.value.restores ?? 0, reply.value.reportDue);
      if (!reply.value.salesEnded) await this.outbox.noteSelling();
      await this.update(loginOf(this.login.code, reply.value));
      this.marks.forget(delivered);
      void this.marks.send(this.login.code);
    }
    if (reply.kind === 'unauthorized') await this.update({ ...this.login, isRevoked: true });
    this.onChange();
    if (reply.kind === 'ok')
      void Promise.all([this.sendReports(reply.value), this.settleReturns()]);
  }

  private async sendReports({ reportDue, salesEnd }: LoginResponse): Promise<void> {
    await this.outbox.send(this.login.code);
    if (reportDue !== undefined) await this.outbox.confirm(this.login.code, reportDue);
    if (salesEnd !== undefined) await this.outbox.confirmSalesEnd(this.login.code, salesEnd);
  }

  isSoldOut(name: string): boolean {
    return this.marks.get(name) ?? this.login.soldOut?.includes(name) ?? false;
  }

  /** Takes effect here at once, and at the stall's other tills once the gateway has it. */
  async toggleSoldOut(name: string): Promise<void> {
    const stored = this.marks.add(name, !this.isSoldOut(name));
    this.onChange();
    await stored;
    await this.marks.send(this.login.code);
  }

  /**
   * Resolves once the report is durable. The sale does not wait for the gateway. `other` is the part
   * that the customer has paid by other means.
   */
  async report(orderId: string, basket: Basket, other?: bigint): Promise<void> {
    await this.outbox.add({ ...basketReport(orderId, basket), otherUnits: other?.toString() });
    if (!this.isGatewayDown) void this.outbox.send(this.login.code);
  }

  /** Pays out a basket with a negative total. Repeating the call with the same id never pays twice. */
  async payOut(orderId: string, basket: Basket, to: Recipient): Promise<ReturnResult> {
    await this.check();
    if (this.login.isRevoked) return { kind: 'unauthorized' };
    if (this.isGatewayDown) return { kind: 'notSent' };

    this.sendingReturn = orderId;
    try {
      const intent: ReturnIntent = { orderId, amount: -totalOf(basket) };
      await this.saveReturn(intent);
      const request = { ...basketReport(orderId, basket), ...to };
      const reply = await requestReturn(this.login.code, request);
      if (reply.kind === 'ok') await this.saveReturn({ ...intent, outcome: 'paid' });
      else if (reply.kind !== 'unknown') await keyValues.delete(this.returnPrefix + orderId);
      return reply;
    } finally {
      this.sendingReturn = undefined;
      await this.loadReturns();
    }
  }

  async dismissReturn({ orderId }: ReturnIntent): Promise<void> {
    await keyValues.delete(this.returnPrefix + orderId);
    await this.loadReturns();
  }

  /** Returns a refund that was sent, but that neither the gateway nor the history has confirmed. */
  unconfirmedRefundOf({ entry, refunds }: Payment): RefundIntent | undefined {
    const intent = this.intents.get(entry.key);
    const isMade = refunds.some(
      (refund) => refundNumber(refund.entry.order, entry.order) === intent?.number,
    );
    return isMade ? undefined : intent;
  }

  /** Repeating the call with the same intent never pays twice. */
  async refund(payment: HistoryEntry, intent: RefundIntent, pin: string): Promise<RefundResult> {
    // Asking first keeps a refund from becoming uncertain merely because the gateway is down.
    await this.check();
    if (this.login.isRevoked) return { kind: 'unauthorized' };
    if (this.isGatewayDown) return { kind: 'notSent' };

    const record = this.prefix + payment.key;
    const earlier = (await keyValues.get(record)) as RefundIntent | undefined;
    await keyValues.put(record, intent);
    const refund = {
      payer: formatAddress(payment.order.sender),
      sequenceNumber: String(payment.order.sequenceNumber),
      orderId: payment.id,
      number: intent.number,
      units: String(intent.amount),
      lines: intent.lines,
    };
    const namesItems = Boolean(intent.lines?.length);
    await (namesItems ? this.outbox.keepRefund(refund) : this.outbox.forgetRefund(refund));
    const reply = await requestRefund(this.login.code, { ...refund, pin });
    // A rejected login settles nothing: another tab may have repeated the refund before the revocation.
    const isSettled =
      reply.kind === 'ok' ||
      (reply.kind === 'refused' &&
        (FINAL_REFUSALS.includes(reply.code) || earlier?.number !== intent.number));
    if (isSettled && reply.kind !== 'ok') await this.outbox.forgetRefund(refund);
    if (isSettled) await keyValues.delete(record);
    if (reply.kind === 'ok') {
      await this.update({ ...this.login, refundRemainingUnits: reply.value.refundRemainingUnits });
    }
    await this.load();
    return reply;
  }

  private async settleReturns(): Promise<void> {
    for (const intent of this.returns.filter(({ outcome }) => !outcome)) {
      const reply = await requestReturn(this.login.code, { orderId: intent.orderId });
      const isUnpaid = reply.kind === 'refused' && reply.code === 'NOT_PAID';
      const isOpen = this.returns.some((each) => each.orderId === intent.orderId && !each.outcome);
      if (!isOpen || (reply.kind !== 'ok' && !isUnpaid)) continue;
      await this.saveReturn({ ...intent, outcome: isUnpaid ? 'notPaid' : 'paid' });
      await this.loadReturns();
    }
  }

  private saveReturn(intent: ReturnIntent): Promise<void> {
    return keyValues.put(this.returnPrefix + intent.orderId, {
      ...intent,
      version: RETURN_VERSION,
    });
  }

  private async loadReturns(): Promise<void> {
    this.returns = (await keyValues.entries(this.returnPrefix))
      .map(([, intent]) => intent as ReturnIntent & { version: number })
      .filter(
        ({ version, orderId }) => version === RETURN_VERSION && orderId !== this.sendingReturn,
      );
    this.onChange();
  }

  private async update(login: Login): Promise<void> {
    if (JSON.stringify(login) === JSON.stringify(this.login)) return;
    try {
      // Another tab may have logged out, or in to another stall.
      if ((await storedLogin.load())?.code === login.code) await storedLogin.save(login);
    } finally {
      // Last, so that a reload cannot take back a price that the till has shown.
      this.login = login;
    }
  }
}

// Takes payment for a sale from an order code or a card. A sale is in one of these states:
//
// - Payable: the till has seen no payment, and the sale has no `attempt`.
// - Attempted: its stored `attempt` is being sent, or has an unknown outcome, about which `resume`
//   asks again. A refusal makes the sale payable again, and a `Step` says why.
// - Paid: the account has verified a payment for it, of any amount. As at the gateway, no refund
//   makes it payable again.
// - Cancelled: the seller has closed it unpaid. The stored sale is the outbox entry, which `resume`
//   reports until the gateway answers. Only a refusal lets a payment count for it again.
//
// Invariants:
//
// - This file never marks a sale as paid. It hands certificates to the account, which verifies them.
// - An attempt is stored before it is sent, and stays until its outcome is known.
// - A card is charged only while the sale is payable, and never by `resume`. An order code is
//   delivered in any state, because it is signed and will be paid in any case.
// - The seller must confirm a card that is still presented from an earlier sale, and a card for a
//   sale whose order code waits for its payer's earlier orders (`waitingCode`).
// - A card's secret and PIN are never stored.
import {
  type CardLink,
  type Code,
  type HistoryEntry,
  InputError,
  type PaymentRequest,
  type SubmitResult,
  type TransferOrder,
  decodeCertificate,
  equalBytes,
  formatOrderCode,
  fromHex,
  parseCode,
  randomOrderId,
  toHex,
} from '@meshpay/client';
import { isSaleOf } from '../common/sale-id.js';
import {
  type CardPaid,
  reportCancellation,
  requestCard,
  requestCardPayment,
  requestCardSale,
} from './api.js';
import {
  type Payment,
  type Sale,
  type SaleState,
  isCancelled,
  paidAfterCancellation,
  restOf,
} from './ledger.js';
import type { TillSession } from './session.js';
import type { TillModel } from './till-model.js';

/** How long a scanned code waits for the gateway to learn that its sale is cancelled. */
const CANCELLATION_WAIT_MILLIS = 3000;

/** Why the last code that was presented for a sale has not paid it. */
export type Step = Readonly<
  | { kind: 'notACode' | 'otherSale' | 'alreadyUsed' | 'earlierMissing' | 'earlierDelivered' }
  | { kind: 'otherPaid'; key: string; payment: HistoryEntry }
  | { kind: 'otherUnknown' | 'otherCancelled'; key: string }
  | { kind: 'orderRefused'; code: Extract<SubmitResult, { status: 'refused' }>['code'] }
  | { kind: 'noLogin' | 'cardsPaused' | 'cardNotCharged' }
  | { kind: 'sameCard'; card: CardLink; isStillPresented: boolean }
  | { kind: 'cardBesideOrder'; card: CardLink }
  | { kind: 'pin'; card: CardLink; isWrong: boolean; part?: bigint }
  | { kind: 'cardRefused'; code: string; message: string; available?: bigint }
  | { kind: 'cardTooLow'; card: CardLink; balance: bigint }
>;

/** Returns undefined for text that is not a MeshPay code. */
export function readCode(text: string, { account }: TillModel): Code | undefined {
  try {
    return parseCode(text, account.committee);
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

/** The payments of one till's sales. */
export class Checkout {
  /** By sale id. A card's secret is kept only here, and only while its sale is on screen. */
  private readonly steps = new Map<string, Step>();
  private readonly cardBalances = new Map<string, bigint>();
  /** The number of presented codes that are being processed, by sale id. */
  private readonly running = new Map<string, number>();
  private shown: { readonly id: string; hasCard?: boolean } | undefined;
  private readonly resuming = new Set<string>();
  /** The keys of the other sales' orders that were scanned for a sale, by its id. */
  private readonly collected = new Map<string, Set<string>>();
  private reporting: Promise<void> | undefined;

  constructor(
    private readonly model: TillModel,
    private readonly session: TillSession | undefined,
    private readonly onChange: () => void,
  ) {}

  stepOf(id: string): Step | undefined {
    const isWaiting = this.model.saleOf(id).waitingCode !== undefined;
    return this.steps.get(id) ?? (isWaiting ? { kind: 'earlierMissing' } : this.otherPayment(id));
  }

  /** The warning about another sale's code. It must outlast the page, or the customer pays twice. */
  private otherPayment(id: string): Step | undefined {
    const { otherKey: key } = this.model.saleOf(id);
    if (key === undefined || !this.isPayable(id) || this.isWorking(id)) return undefined;
    const payment = this.model.ledger.payments.find(({ entry }) => entry.key === key);
    if (!payment) return { kind: 'otherUnknown', key };
    if (isCancelled(payment.sale)) return { kind: 'otherCancelled', key };
    const isKept = payment.refundable > 0n && !payment.isBeingRefunded;
    return isKept ? { kind: 'otherPaid', key, payment: payment.entry } : undefined;
  }

  isWorking(id: string): boolean {
    return this.running.has(id);
  }

  /** What the gateway says is left on the card that has paid the sale. */
  cardBalanceOf(id: string): bigint | undefined {
    return this.cardBalances.get(id);
  }

  /** What the codes scanned for this sale have paid the stall for other sales. */
  collectedFor(id: string): Payment[] {
    const keys = new Set([...(this.collected.get(id) ?? []), this.model.saleOf(id).otherKey]);
    return this.model.ledger.payments.filter(({ entry }) => keys.has(entry.key));
  }

  /** What has arrived for the cancelled sales that this one replaces, unless it was scanned here. */
  cancelledBefore(id: string): Payment[] {
    const { ledger } = this.model;
    const collected = this.collectedFor(id);
    return paidAfterCancellation(ledger.sales, this.model.saleOf(id).createdMillis).filter(
      (payment) => !collected.includes(payment),
    );
  }

  /** Whether the gateway refunds what is paid for this sale after its cancellation. */
  isCompensated({ request }: Sale): boolean {
    return this.session !== undefined && isSaleOf(request.orderId, request.amount);
  }

  /** Closes a sale as it is on display. If that is unpaid, the sale is cancelled. */
  async close(state: SaleState): Promise<void> {
    const isUnpaid = state.payments.length === 0 && this.isCompensated(state.sale);
    await this.model.closeSale(state, isUnpaid ? { cancellation: 'unanswered' } : {});
    void this.reportCancellations();
  }

  /** Reports that the rest of a sale was paid by other means, so that its basket is counted. */
  async acceptPart(state: SaleState): Promise<void> {
    const { basket, request } = state.sale;
    const rest = restOf(state);
    if (basket && rest) await this.session?.report(request.orderId, basket, rest);
  }

  /** Call this while a sale is on screen. Returns the function that forgets its card. */
  show(id: string): () => void {
    this.shown = { id };
    return () => {
      this.shown = undefined;
      this.steps.delete(id);
    };
  }

  /** `isStillPresented`: the code has stayed in front of the camera since it was last reported. */
  async present(id: string, text: string, isStillPresented = false): Promise<void> {
    const code = readCode(text, this.model);
    if (code?.kind === 'card') return this.presentCard(id, code, isStillPresented);
    if (isStillPresented) return;
    if (code?.kind !== 'order') return this.report(id, { kind: 'notACode' });
    await this.run(id, () => this.takeOrder(id, code.order));
  }

  /** The sale id is the idempotency key, so the card pays the sale, or a `part` of it, at most once. */
  async chargeCard(id: string, card: CardLink, pin?: string, part?: bigint): Promise<void> {
    if (!this.isWorking(id)) await this.run(id, () => this.takeCard(id, card, pin, part));
  }

  dismiss(id: string): void {
    this.report(id, undefined);
  }

  /** A card that was still presented, and is then taken away, was not meant for this sale. */
  withdraw(id: string, text: string): void {
    const [step, code] = [this.stepOf(id), readCode(text, this.model)];
    if (step?.kind !== 'sameCard' || !step.isStillPresented || code?.kind !== 'card') return;
    if (code.serial === step.card.serial) this.dismiss(id);
  }

  /** Asks again about the attempts whose outcome is unknown. It never starts a card payment. */
  async resume(): Promise<void> {
    void this.reportCancellations();
    const due = this.model.ledger.sales
      // Finishing a payment first would make the gateway refuse its cancellation.
      .filter(({ sale }) => sale.attempt && sale.cancellation !== 'unanswered')
      .map(({ sale }) => sale.request.orderId)
      .filter((id) => !this.isWorking(id) && !this.resuming.has(id));
    await Promise.all(
      due.map(async (id) => {
        this.resuming.add(id);
        const step = await this.settle(id).finally(() => this.resuming.delete(id));
        if (step) this.report(id, step);
      }),
    );
  }

  private reportCancellations(): Promise<void> {
    return (this.reporting ??= this.sendCancellations().finally(
      () => (this.reporting = undefined),
    ));
  }

  /** An accepted one is repeated while its refund is missing, because a restore can lose it. */
  private async sendCancellations(): Promise<void> {
    const { model, session } = this;
    if (!session) return;
    for (const { sale, status } of model.ledger.sales) {
      if (sale.cancellation !== 'unanswered' && status !== 'cancelled') continue;
      const { orderId, amount } = sale.request;
      const { kind } = await reportCancellation(session.login.code, {
        orderId,
        units: String(amount),
      });
      if (kind !== 'ok' && kind !== 'refused') return;
      const cancellation = kind === 'ok' ? 'accepted' : 'refused';
      if (cancellation !== sale.cancellation) await model.updateSale(orderId, { cancellation });
    }
  }

  /** Delivers an order that does not pay this sale, and remembers it for the sale's screen. */
  private async collect(id: string, order: TransferOrder): Promise<SubmitResult> {
    const isUnanswered = this.model.ledger.sales.some(
      ({ sale }) => sale.request.orderId === order.id && sale.cancellation === 'unanswered',
    );
    if (isUnanswered) {
      const timeout = new Promise((resolve) => setTimeout(resolve, CANCELLATION_WAIT_MILLIS));
      await Promise.race([this.reportCancellations(), timeout]);
    }
    const key = toHex(order.digest);
    if (!this.model.ledger.payments.some(({ entry }) => entry.key === key)) {
      this.collected.set(id, (this.collected.get(id) ?? new Set<string>()).add(key));
    }
    return this.deliver(order);
  }

  private async presentCard(id: string, card: CardLink, isStillPresented: boolean): Promise<void> {
    // A passing hand or a reload makes a card that lies in front of the camera look new.
    const firstSale = await this.model.noteCard(card.serial, isStillPresented ? undefined : id);
    const { shown } = this;
    if (shown?.id !== id || this.isWorking(id) || !this.isPayable(id)) return;
    const step = this.stepOf(id);
    if (isStillPresented && (step || shown.hasCard)) return;
    if (step?.kind === 'pin' && step.card.digits === card.digits) return;
    shown.hasCard = true;
    if (this.model.saleOf(id).waitingCode)
      return this.report(id, { kind: 'cardBesideOrder', card });
    if (isStillPresented || firstSale !== id)
      return this.report(id, { kind: 'sameCard', card, isStillPresented });
    await this.chargeCard(id, card);
  }

  private async takeOrder(id: string, order: TransferOrder): Promise<Step | undefined> {
    const { model } = this;
    const { request, attempt, waitingCode } = model.saleOf(id);
    const isPart =
      order.id === id &&
      order.amount < request.amount &&
      order.token === request.token.id &&
      equalBytes(order.recipient, request.payee);
    if (request.isPaidBy(order) || isPart) {
      // A signed order will be paid in any case, so it is delivered even beside another attempt.
      if (!attempt) {
        await model.updateSale(id, { attempt: { kind: 'order', code: formatOrderCode(order) } });
      }
      return this.submit(id, order);
    }
    const waiting = this.orderIn(waitingCode);
    const isEarlier =
      waiting &&
      equalBytes(order.sender, waiting.sender) &&
      order.sequenceNumber < waiting.sequenceNumber;
    return isEarlier ? this.takeEarlier(id, order, waiting) : this.takeOther(id, order);
  }

  private async takeEarlier(
    id: string,
    order: TransferOrder,
    waiting: TransferOrder,
  ): Promise<Step | undefined> {
    const result = await this.collect(id, order);
    // A superseded order has lost its sequence number, so it no longer blocks the next one.
    if (result.status === 'refused' && result.code !== 'superseded') {
      if (result.code !== 'badSignature')
        await this.model.updateSale(id, { waitingCode: undefined });
      return { kind: 'orderRefused', code: result.code };
    }
    const step = await this.takeOrder(id, waiting);
    const isDelivered = result.status === 'otherSale' || result.status === 'refused';
    return step?.kind === 'earlierMissing' && isDelivered ? { kind: 'earlierDelivered' } : step;
  }

  /** Delivering another sale's order may pay this stall, and the customer must not then pay again. */
  private async takeOther(id: string, order: TransferOrder): Promise<Step> {
    const [key, step] = [toHex(order.digest), this.stepOf(id)];
    const { otherKey } = this.model.saleOf(id);
    const isRescanned = otherKey === key || (step && 'key' in step && step.key === key);
    const isUsed = this.model.ledger.payments.some(({ entry }) => entry.key === key);
    const isForStall = equalBytes(order.recipient, this.model.account.publicKey);
    if (isForStall && !isUsed) await this.model.updateSale(id, { otherKey: key });
    const result = await this.collect(id, order);
    if (isForStall && result.status === 'refused') {
      await this.model.updateSale(id, { otherKey: otherKey === key ? undefined : otherKey });
    }
    if (isUsed && !isRescanned) return { kind: 'alreadyUsed' };
    const other = this.model.ledger.sales.find(({ sale }) => sale.request.orderId === order.id);
    if (isCancelled(other?.sale)) return { kind: 'otherCancelled', key };
    if (result.status === 'otherSale' && result.payment) {
      return { kind: 'otherPaid', key, payment: result.payment };
    }
    const isOnItsWay = result.status === 'unknown' || result.status === 'earlierOrderMissing';
    return isOnItsWay && isForStall ? { kind: 'otherUnknown', key } : { kind: 'otherSale' };
  }

  private async deliver(order: TransferOrder, request?: PaymentRequest): Promise<SubmitResult> {
    const result = await this.model.account.submitOrder(order, request);
    if ('payment' in result && result.payment) this.model.record(result.payment);
    return result;
  }

  private orderIn(text: string | undefined): TransferOrder | undefined {
    const code = text === undefined ? undefined : readCode(text, this.model);
    return code?.kind === 'order' ? code.order : undefined;
  }

  private async submit(id: string, order: TransferOrder): Promise<Step | undefined> {
    const { model } = this;
    const result = await this.deliver(order, model.saleOf(id).request);
    if (result.status === 'unknown') return undefined;
    const [code, sale] = [formatOrderCode(order), model.saleOf(id)];
    const isMissing = result.status === 'earlierOrderMissing';
    await model.updateSale(id, {
      ...(sale.attempt?.kind === 'order' && sale.attempt.code === code && { attempt: undefined }),
      ...((isMissing || sale.waitingCode === code) && {
        waitingCode: isMissing ? code : undefined,
      }),
    });
    if (isMissing) return { kind: 'earlierMissing' };
    return result.status === 'refused' ? { kind: 'orderRefused', code: result.code } : undefined;
  }

  private async takeCard(
    id: string,
    card: CardLink,
    pin?: string,
    part?: bigint,
  ): Promise<Step | undefined> {
    const { model, session } = this;
    if (!session) return { kind: 'noLogin' };
    // Asking first keeps a payment from becoming uncertain merely because the gateway is down.
    if (session.isGatewayDown) await session.check();
    if (session.isGatewayDown) return { kind: 'cardsPaused' };
    if (!this.isPayable(id)) return undefined;

    const attempt = randomOrderId().replaceAll('-', '');
    await model.updateSale(id, { attempt: { kind: 'card', id: attempt }, cardSerial: card.serial });
    const units = String(part ?? model.saleOf(id).request.amount);
    const tipUnits = model.saleOf(id).basket?.tip.toString();
    const payment = { card: card.digits, orderId: id, units, tipUnits, pin, attempt };
    const reply = await requestCardPayment(session.login.code, payment);
    if (reply.kind === 'ok') return this.accept(id, reply.value);
    if (reply.kind !== 'refused') void session.check();
    if (reply.kind === 'unknown') return undefined;
    // Another card's payment, or this card's part payment, is found by asking about the sale.
    if (reply.kind === 'refused' && ['SALE_PAID', 'SALE_REUSED'].includes(reply.code))
      return this.settle(id);
    await model.updateSale(id, { attempt: undefined });
    if (reply.kind === 'unauthorized') return { kind: 'cardsPaused' };
    const { code, message } = reply;
    if (code === 'ATTEMPT_ENDED') return { kind: 'cardNotCharged' };
    if (code === 'PIN_REQUIRED' || code === 'WRONG_PIN') {
      return { kind: 'pin', card, isWrong: code === 'WRONG_PIN', part };
    }
    const most = await available(session, card, code);
    const isTooLow =
      code === 'INSUFFICIENT_BALANCE' && most && most < model.saleOf(id).request.amount;
    return isTooLow
      ? { kind: 'cardTooLow', card, balance: most }
      : { kind: 'cardRefused', code, message, available: most };
  }

  private isPayable(id: string): boolean {
    const sale = this.model.saleOf(id);
    return this.isWaiting(id) && !sale.attempt && !isCancelled(sale);
  }

  private isWaiting(id: string): boolean {
    const { sales } = this.model.ledger;
    return sales.find(({ sale }) => sale.request.orderId === id)?.status === 'waiting';
  }

  private async settle(id: string): Promise<Step | undefined> {
    const sale = this.model.saleOf(id);
    if (sale.attempt?.kind === 'order') {
      const order = this.orderIn(sale.attempt.code);
      return order && this.submit(id, order);
    }
    if (!this.session || !sale.attempt) return undefined;
    const question = { orderId: id, serial: sale.cardSerial, attempt: sale.attempt.id };
    const reply = await requestCardSale(this.session.login.code, question);
    if (reply.kind !== 'ok') return undefined;
    if (reply.value.status === 'paid') return this.accept(id, reply.value);
    await this.model.updateSale(id, { attempt: undefined });
    return { kind: 'cardNotCharged' };
  }

  /** A certificate that does not prove the payment leaves the outcome unknown. */
  private async accept(id: string, paid: CardPaid): Promise<undefined> {
    const { model } = this;
    let certificate;
    try {
      certificate = decodeCertificate(fromHex(paid.certificate));
      this.cardBalances.set(id, BigInt(paid.balanceUnits));
    } catch {
      return undefined;
    }
    this.onChange();
    const entry = await model.account.acceptCertificate(certificate);
    if (entry) model.record(entry);
    // The watch may have found a payment that this certificate cannot prove, such as a thaw's.
    if (!this.isWaiting(id)) await model.updateSale(id, { attempt: undefined });
    return undefined;
  }

  private async run(id: string, task: () => Promise<Step | undefined>): Promise<void> {
    const count = (change: number): void => {
      const total = (this.running.get(id) ?? 0) + change;
      if (total > 0) this.running.set(id, total);
      else this.running.delete(id);
      this.onChange();
    };
    count(1);
    try {
      this.report(id, await task());
    } finally {
      count(-1);
    }
  }

  private report(id: string, step: Step | undefined): void {
    if (step && (this.shown?.id === id || !('card' in step))) this.steps.set(id, step);
    else this.steps.delete(id);
    this.onChange();
  }
}

/** The most that the card could pay, if that explains the refusal. */
async function available(
  session: TillSession,
  card: CardLink,
  code: string,
): Promise<bigint | undefined> {
  if (code !== 'INSUFFICIENT_BALANCE' && code !== 'SALE_LIMIT') return undefined;
  const reply = await requestCard(session.login.code, card.digits);
  if (reply.kind !== 'ok') return undefined;
  return BigInt(code === 'SALE_LIMIT' ? reply.value.saleLimitUnits : reply.value.balanceUnits);
}

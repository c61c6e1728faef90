import { keyValues } from '../common/index.js';
import { type BasketReport, type RefundReport, reportBasket, requestTill } from './api.js';

/** Two days of a busy till. Further sales count as unitemised until the gateway is back. */
const BASKETS_MAX = 10_000;
const RECORD_VERSION = 1;
/** The pages of 1.2.0 skip a record of this version. */
const REFUND_VERSION = 2;

/** The refusals that show that a kept refund was not made. */
const NEVER_MADE = ['WRONG_PIN', 'OTHER_REFUND'];

/** Marks a restore that precedes this device's first login. */
const MISSED = 'missed ';

type Report =
  | { version: typeof RECORD_VERSION; basket: BasketReport }
  | { version: typeof REFUND_VERSION; refund: RefundReport };

/**
 * Sends the baskets of a stall's sales to the gateway. They decide whose money a deposit is, so
 * the sent ones are kept for a ledger that is restored, and so are the refunds that name items. A
 * repeated report is harmless.
 */
export class BasketOutbox {
  private readonly prefix: string;
  private readonly sentPrefix: string;
  private readonly restoresKey: string;
  private readonly dueKey: string;
  private readonly sellingKey: string;
  /** The repeats that a restored gateway has refused, such as those of a product that it has lost. */
  private readonly refusedPrefix: string;
  private hasRetried = false;
  private count = 0;
  private added = 0;
  private isSending = false;

  constructor(stallAddress: string) {
    this.prefix = `till/baskets/${stallAddress}/`;
    this.sentPrefix = `till/sent-baskets/${stallAddress}/`;
    this.restoresKey = `till/restores/${stallAddress}`;
    this.refusedPrefix = `till/refused-baskets/${stallAddress}/`;
    this.dueKey = `till/report-due/${stallAddress}`;
    this.sellingKey = `till/selling/${stallAddress}`;
  }

  async load(): Promise<void> {
    this.count = (await keyValues.entries(this.prefix)).length;
  }

  async add(basket: BasketReport): Promise<void> {
    if (this.count >= BASKETS_MAX) return;
    // The report of a part payment sorts after the sale's first one, which it replaces.
    const key = this.prefix + basket.orderId + (basket.otherUnits ? '/part' : '');
    await keyValues.put(key, { version: RECORD_VERSION, basket });
    this.count++;
    this.added++;
  }

  /** Keeps a refund that may be made. The key sorts after that of its sale's basket. */
  keepRefund(refund: RefundReport): Promise<void> {
    return keyValues.put(this.refundKey(refund), { version: REFUND_VERSION, refund });
  }

  forgetRefund(refund: RefundReport): Promise<void> {
    return keyValues.delete(this.refundKey(refund));
  }

  private refundKey({ orderId = '', payer, sequenceNumber, number }: RefundReport): string {
    return `${this.sentPrefix}${orderId}/refund/${payer}/${sequenceNumber}/${number}`;
  }

  /**
   * Queues the sent reports again, once for each restore of the gateway's ledger. A gateway whose
   * upgrade is not finalized only counts its restores, and names none as `due`.
   */
  async repeatAfter(restores: number, due?: string): Promise<void> {
    const known = await keyValues.get(this.dueKey);
    // A device that is new since a restore has nothing to report, and cannot speak for the till.
    if (due === undefined && known === undefined) await keyValues.put(this.dueKey, '');
    if (!this.hasRetried) await this.retryRefused();
    const isCounted = ((await keyValues.get(this.restoresKey)) ?? 0) === restores;
    if (isCounted && (due === undefined || known === due || known === MISSED + due)) return;
    const sent = await keyValues.entries(this.sentPrefix);
    for (const [key, value] of sent) {
      await keyValues.put(this.prefix + key.slice(this.sentPrefix.length), value);
    }
    await keyValues.put(this.restoresKey, restores);
    if (due !== undefined)
      await keyValues.put(
        this.dueKey,
        known === undefined && sent.length === 0 ? MISSED + due : due,
      );
    await this.load();
  }

  /** Once for each load of the page, so that they do not hold up every sale's report. */
  private async retryRefused(): Promise<void> {
    this.hasRetried = true;
    for (const [key, value] of await keyValues.entries(this.refusedPrefix)) {
      await keyValues.put(this.prefix + key.slice(this.refusedPrefix.length), value);
      await keyValues.delete(key);
    }
    await this.load();
  }

  /** Tells the gateway once nothing is left to repeat for a restore. */
  async confirm(loginCode: string, restore: string): Promise<void> {
    const left = await Promise.all(
      [this.prefix, this.refusedPrefix].map((each) => keyValues.entries(each)),
    );
    if (left.flat().length === 0 && (await keyValues.get(this.dueKey)) === restore)
      await requestTill('reported', loginCode, { restore });
  }

  /** Notes that this device is logged in while sales are open. */
  async noteSelling(): Promise<void> {
    if (!(await keyValues.get(this.sellingKey))) await keyValues.put(this.sellingKey, true);
  }

  /** Tells the gateway once the last basket is sent. A device that is new since then cannot know. */
  async confirmSalesEnd(loginCode: string, salesEnd: string): Promise<void> {
    const left = await keyValues.entries(this.prefix);
    if (left.length === 0 && (await keyValues.get(this.sellingKey)))
      await requestTill('reported', loginCode, { salesEnd });
  }

  /** Stops at the first basket that gets no answer, and also sends those that are added meanwhile. */
  async send(loginCode: string): Promise<void> {
    if (this.isSending || this.count === 0) return;
    this.isSending = true;
    const addedBefore = this.added;
    try {
      for (const [key, value] of await keyValues.entries(this.prefix)) {
        const report = value as Report;
        if (![RECORD_VERSION, REFUND_VERSION].includes(report.version)) continue;
        // Without the PIN, a refund's request can only report its items.
        const reply = await (report.version === REFUND_VERSION
          ? requestTill('refund', loginCode, { ...report.refund, pin: '' })
          : reportBasket(loginCode, report.basket));
        if (reply.kind !== 'ok' && reply.kind !== 'refused') return;
        const name = key.slice(this.prefix.length);
        if (reply.kind === 'ok') await keyValues.put(this.sentPrefix + name, value);
        else if (!NEVER_MADE.includes(reply.code) && (await keyValues.get(this.sentPrefix + name)))
          await keyValues.put(this.refusedPrefix + name, value);
        await keyValues.delete(key);
        this.count = Math.max(0, this.count - 1);
      }
    } finally {
      this.isSending = false;
    }
    if (this.added !== addedBefore) await this.send(loginCode);
  }
}

import { keyValues } from '../common/index.js';
import { type BasketReport, type RefundReport, reportBasket, requestTill } from './api.js';

/** Two days of a busy till. Further sales count as unitemised until the gateway is back. */
const BASKETS_MAX = 10_000;
const RECORD_VERSION = 1;
/** The pages of 1.2.0 skip a record of this version. */
const REFUND_VERSION = 2;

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
  private count = 0;
  private added = 0;
  private isSending = false;

  constructor(stallAddress: string) {
    this.prefix = `till/baskets/${stallAddress}/`;
    this.sentPrefix = `till/sent-baskets/${stallAddress}/`;
    this.restoresKey = `till/restores/${stallAddress}`;
    this.dueKey = `till/report-due/${stallAddress}`;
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
    const isCounted = ((await keyValues.get(this.restoresKey)) ?? 0) === restores;
    if (isCounted && (due === undefined || due === (await keyValues.get(this.dueKey)))) return;
    for (const [key, value] of await keyValues.entries(this.sentPrefix)) {
      await keyValues.put(this.prefix + key.slice(this.sentPrefix.length), value);
    }
    await keyValues.put(this.restoresKey, restores);
    if (due !== undefined) await keyValues.put(this.dueKey, due);
    await this.load();
  }

  /** Tells the gateway once nothing is left to repeat for a restore. */
  async confirm(loginCode: string, restore: string): Promise<void> {
    if ((await keyValues.entries(this.prefix)).length === 0)
      await requestTill('reported', loginCode, { restore });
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
        const { kind } = await (report.version === REFUND_VERSION
          ? requestTill('refund', loginCode, { ...report.refund, pin: '' })
          : reportBasket(loginCode, report.basket));
        if (kind !== 'ok' && kind !== 'refused') return;
        if (kind === 'ok')
          await keyValues.put(this.sentPrefix + key.slice(this.prefix.length), value);
        await keyValues.delete(key);
        this.count = Math.max(0, this.count - 1);
      }
    } finally {
      this.isSending = false;
    }
    if (this.added !== addedBefore) await this.send(loginCode);
  }
}

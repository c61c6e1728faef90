import { keyValues } from '../common/index.js';
import { type BasketReport, reportBasket } from './api.js';

/** Two days of a busy till. Further sales count as unitemised until the gateway is back. */
const BASKETS_MAX = 10_000;
const RECORD_VERSION = 1;

/** Keeps the baskets of a stall's sales until the gateway has them. A repeated report is harmless. */
export class BasketOutbox {
  private readonly prefix: string;
  private count = 0;
  private isSending = false;

  constructor(stallAddress: string) {
    this.prefix = `till/baskets/${stallAddress}/`;
  }

  async load(): Promise<void> {
    this.count = (await keyValues.entries(this.prefix)).length;
  }

  async add(basket: BasketReport): Promise<void> {
    if (this.count >= BASKETS_MAX) return;
    await keyValues.put(this.prefix + basket.orderId, { version: RECORD_VERSION, basket });
    this.count++;
  }

  /** Stops at the first basket that gets no answer. */
  async send(loginCode: string): Promise<void> {
    if (this.isSending || this.count === 0) return;
    this.isSending = true;
    try {
      for (const [key, value] of await keyValues.entries(this.prefix)) {
        const { version, basket } = value as { version: number; basket: BasketReport };
        if (version !== RECORD_VERSION) continue;
        const { kind } = await reportBasket(loginCode, basket);
        if (kind !== 'ok' && kind !== 'refused') return;
        await keyValues.delete(key);
        this.count = Math.max(0, this.count - 1);
      }
    } finally {
      this.isSending = false;
    }
  }
}

import {
  type Account,
  type AccountEvent,
  type HistoryEntry,
  type OrderSummary,
  type PayResult,
  PaymentRequest,
  type Token,
  Wallet,
  hasRequestTime,
} from '@meshpay/client';
import type { Basket } from './basket.js';
import { type DayOf, type WatchedDay, dayOf } from './booking.js';
import { type Ledger, type Payment, type Sale, type SaleState, buildLedger } from './ledger.js';
import { SaleStore } from './sale-store.js';

/** More open sales than this cannot be told apart at a counter. */
export const OPEN_SALES_MAX = 50;

/** A check can wait for several timeouts in a row, and the seller should not. */
const CHECKING_MAX_MILLIS = 15_000;
const CHECK_RECORD_INTERVAL_MILLIS = 60_000;
/** Rebuilding the ledger for each payment of a backlog would take quadratic time. */
const BACKLOG_REDRAW_MILLIS = 500;

/** `complete`: at the last check, the certificates added up to balances that a quorum signed. */
export type Completeness = 'checking' | 'complete' | 'unknown';

/**
 * The state of a till: its sales, the stall's verified history, and whether that is complete.
 *
 * A sale is `waiting`, `paid`, `wrongAmount`, `cancelled` or `refunded`, and is open or closed.
 *
 * - That status is never stored. `buildLedger` derives it from the sale and the verified history.
 * - A sale is durable before its code is shown.
 * - A closed sale reopens when a payment arrives that was not on display when it was closed.
 */
export class TillModel {
  isLoaded = false;
  hasStorageFailed = false;
  completeness: Completeness = 'checking';
  /** A refund that is signed but has no certificate yet. */
  pendingOrder: OrderSummary | undefined;
  isFrozen = false;
  /** The number of earlier payments that the running first check has fetched. */
  backlogCount = 0;

  private readonly saleStore: SaleStore;
  private readonly sales = new Map<string, Sale>();
  private readonly entries = new Map<string, HistoryEntry>();
  private cachedLedger: Ledger | undefined;
  private cachedArrivals: Payment[] | undefined;
  private isResuming = false;
  private lastTurn: Promise<unknown> = Promise.resolve();
  private watched: WatchedDay[] = [];
  private recordedCheckMillis = 0;
  /** When the history was first complete since the page opened. Later payments are news. */
  private inSyncMillis = Infinity;
  private redrawTimer: ReturnType<typeof setTimeout> | undefined;

  /** `account` is a `Wallet` unless the terminal is watch-only. */
  constructor(
    readonly account: Account,
    private readonly onChange: () => void,
    readonly days: DayOf = dayOf,
  ) {
    this.saleStore = new SaleStore(account);
  }

  get canRefund(): boolean {
    return this.account instanceof Wallet;
  }

  get ledger(): Ledger {
    const { account, entries, sales } = this;
    return (this.cachedLedger ??= buildLedger(
      account.committee,
      [...entries.values()],
      [...sales.values()],
      this.watched,
      this.days,
    ));
  }

  /** The new payments to the sticker, oldest first. Only a request's id contains a time. */
  get arrivals(): Payment[] {
    return (this.cachedArrivals ??= this.ledger.payments.filter(
      ({ entry, sale, seenMillis }) =>
        !sale && seenMillis > this.inSyncMillis && !hasRequestTime(entry.id),
    ));
  }

  /** Reads the storage, which another tab may have changed, and completes a pending refund. */
  async load(): Promise<void> {
    try {
      // The history comes first: it loads the stored committee, which has the tokens of all sales.
      const history = await this.account.history();
      await this.inTurn(async () => {
        for (const sale of await this.saleStore.list()) this.sales.set(sale.request.orderId, sale);
      });
      this.watched = await this.saleStore.watchedDays();
      for (const entry of history) this.entries.set(entry.key, entry);
      await this.readPendingOrder();
      this.isLoaded = true;
      this.hasStorageFailed = false;
      void this.resume();
    } catch {
      this.hasStorageFailed = true;
    }
    this.changed();
  }

  /** Reads the storage and then a quorum, after another wallet object has used the account. */
  async refresh(): Promise<void> {
    await this.load();
    await this.account
      .syncHistory()
      .catch((error: unknown) => this.apply({ type: 'error', error }));
  }

  /** Follows the stall's account until the returned function is called. */
  watch(): () => void {
    const giveUp = (): void => {
      if (this.completeness !== 'checking') return;
      this.completeness = 'unknown';
      this.onChange();
    };
    let timer = setTimeout(giveUp, CHECKING_MAX_MILLIS);
    const stop = this.account.watch((event) => {
      // A backlog that keeps arriving is progress.
      clearTimeout(timer);
      timer = setTimeout(giveUp, CHECKING_MAX_MILLIS);
      this.apply(event);
    });
    // A poll outlives its watch, and nobody announces what it stored before this one began.
    this.account.history().then(
      (history) => {
        for (const entry of history) this.entries.set(entry.key, entry);
        this.changed();
      },
      (error: unknown) => this.apply({ type: 'error', error }),
    );
    return () => {
      stop();
      clearTimeout(timer);
      this.completeness = 'checking';
    };
  }

  /** Resolves with the order id once the sale is durable, so that no shown code is forgotten. */
  async openSale(
    token: Token,
    amount: bigint,
    reference: string,
    basket?: Basket,
    orderId?: string,
  ): Promise<string> {
    const payee = this.account.publicKey;
    const request = new PaymentRequest({ payee, token, amount, reference, orderId });
    await this.inTurn(() => this.save({ request, createdMillis: Date.now(), basket }));
    return request.orderId;
  }

  /** Takes the state on display, so that a payment that nobody has seen reopens the sale. */
  closeSale({ sale, payments }: SaleState, change: Partial<Sale> = {}): Promise<void> {
    const closedWith = payments.map(({ entry }) => entry.key);
    return this.updateSale(sale.request.orderId, { ...change, closedWith });
  }

  saleOf(orderId: string): Sale {
    const sale = this.sales.get(orderId);
    if (!sale) throw new Error(`this till has no sale ${orderId}`);
    return sale;
  }

  /** Resolves once the change is durable. */
  updateSale(orderId: string, change: Partial<Sale>): Promise<void> {
    return this.inTurn(() => this.save({ ...this.saleOf(orderId), ...change }));
  }

  /**
   * Stores the card that any reader has seen last. Returns the sale, if any, for which it was first
   * presented since the previous card.
   */
  noteCard(serial: string, orderId?: string): Promise<string | undefined> {
    return this.inTurn(() => this.saleStore.noteCard(serial, orderId));
  }

  /** Adds a payment that the account has verified, in case no watch is running. */
  record(entry: HistoryEntry): void {
    this.entries.set(entry.key, entry);
    this.changed();
  }

  /** `number` is the idempotency key: repeating the call with it never pays twice. */
  async refund({ entry }: Payment, amount: bigint, number: number): Promise<PayResult> {
    if (!(this.account instanceof Wallet)) throw new Error('a watch-only terminal cannot refund');
    try {
      const result = await this.account.refund(entry, amount, number);
      if (result.status === 'paid') this.entries.set(result.payment.key, result.payment);
      if (isFrozenBy(result)) this.isFrozen = true;
      return result;
    } finally {
      await this.readPendingOrder();
      this.changed();
    }
  }

  /** Keeps a read or a write of the sales from undoing one that overlaps it. */
  private inTurn<T>(task: () => Promise<T>): Promise<T> {
    const result = this.lastTurn.then(task);
    this.lastTurn = result.catch(() => undefined);
    return result;
  }

  private async save(sale: Sale): Promise<void> {
    await this.saleStore.save(sale);
    this.sales.set(sale.request.orderId, sale);
    this.changed();
  }

  private apply(event: AccountEvent): void {
    switch (event.type) {
      case 'entry':
        this.entries.set(event.entry.key, event.entry);
        if (this.completeness === 'complete' || this.sales.has(event.entry.id))
          return this.changed();
        if (this.inSyncMillis === Infinity) this.backlogCount++;
        this.redrawTimer ??= setTimeout(() => this.changed(), BACKLOG_REDRAW_MILLIS);
        return;
      case 'state':
        this.backlogCount = 0;
        if (event.complete) void this.recordCheck();
        if (event.state.status === 'known') this.isFrozen = event.state.frozen;
        this.completeness = event.proven ? 'complete' : 'unknown';
        if (event.state.status === 'known' && this.pendingOrder) void this.resume();
        return this.redrawTimer === undefined ? this.onChange() : this.changed();
      case 'error':
        this.completeness = 'unknown';
        this.hasStorageFailed = true;
        return this.onChange();
    }
  }

  private async recordCheck(): Promise<void> {
    const [millis, previous] = [Date.now(), this.recordedCheckMillis];
    this.inSyncMillis = Math.min(this.inSyncMillis, millis);
    if (
      millis - previous < CHECK_RECORD_INTERVAL_MILLIS &&
      this.days(millis) === this.days(previous)
    )
      return;
    this.recordedCheckMillis = millis;
    try {
      await this.saleStore.recordCheck(millis, this.days);
      this.watched = await this.saleStore.watchedDays();
    } catch {
      this.hasStorageFailed = true;
    }
    this.changed();
  }

  private async resume(): Promise<void> {
    if (!(this.account instanceof Wallet) || this.isResuming) return;
    this.isResuming = true;
    try {
      for (const result of await this.account.resume()) {
        if (result.status === 'paid') this.entries.set(result.payment.key, result.payment);
      }
      await this.readPendingOrder();
    } catch {
      this.hasStorageFailed = true;
    } finally {
      this.isResuming = false;
      this.changed();
    }
  }

  private async readPendingOrder(): Promise<void> {
    if (this.account instanceof Wallet) this.pendingOrder = (await this.account.pending()).order;
  }

  private changed(): void {
    clearTimeout(this.redrawTimer);
    this.redrawTimer = undefined;
    this.cachedLedger = undefined;
    this.cachedArrivals = undefined;
    this.onChange();
  }
}

function isFrozenBy(result: PayResult): boolean {
  if (result.status === 'refused') return result.code === 'frozen';
  return result.status === 'pending' && result.reason === 'frozen';
}

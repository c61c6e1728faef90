import {
  type Account,
  type AccountEvent,
  type HistoryEntry,
  type OrderSummary,
  type PayResult,
  PaymentRequest,
  type Token,
  Wallet,
} from '@meshpay/client';
import { type Ledger, type Payment, type Sale, type SaleState, buildLedger } from './ledger.js';
import { SaleStore } from './sale-store.js';

/** More open sales than this cannot be told apart at a counter. */
export const OPEN_SALES_MAX = 50;

/** `complete`: at the last check, the certificates added up to balances that a quorum signed. */
export type Completeness = 'checking' | 'complete' | 'unknown';

/** The state of a till: its sales, the stall's verified history, and whether that is complete. */
export class TillModel {
  isLoaded = false;
  hasStorageFailed = false;
  completeness: Completeness = 'checking';
  /** A refund that is signed but has no certificate yet. */
  pendingOrder: OrderSummary | undefined;

  private readonly saleStore: SaleStore;
  private readonly sales = new Map<string, Sale>();
  private readonly entries = new Map<string, HistoryEntry>();
  private cachedLedger: Ledger | undefined;
  private isResuming = false;

  /** `account` is a `Wallet` unless the terminal is watch-only. */
  constructor(
    readonly account: Account,
    private readonly onChange: () => void,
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
    ));
  }

  /** Reads the storage, which another tab may have changed, and completes a pending refund. */
  async load(): Promise<void> {
    try {
      // The history comes first: it loads the stored committee, which has the tokens of all sales.
      const history = await this.account.history();
      const sales = await this.saleStore.list();
      for (const sale of sales) this.sales.set(sale.request.orderId, sale);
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

  /** Follows the stall's account until the returned function is called. */
  watch(): () => void {
    const stop = this.account.watch((event) => this.apply(event));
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
      this.completeness = 'checking';
    };
  }

  /** Resolves with the order id once the sale is durable, so that no shown code is forgotten. */
  async openSale(token: Token, amount: bigint, reference: string): Promise<string> {
    const request = new PaymentRequest({ payee: this.account.publicKey, token, amount, reference });
    await this.save({ request, createdMillis: Date.now() });
    return request.orderId;
  }

  /** Takes the state on display, so that a payment that nobody has seen reopens the sale. */
  closeSale({ sale, payments }: SaleState): Promise<void> {
    return this.save({ ...sale, closedWith: payments.map(({ entry }) => entry.key) });
  }

  /** `number` is the idempotency key: repeating the call with it never pays twice. */
  async refund({ entry }: Payment, amount: bigint, number: number): Promise<PayResult> {
    if (!(this.account instanceof Wallet)) throw new Error('a watch-only terminal cannot refund');
    try {
      const result = await this.account.refund(entry, amount, number);
      if (result.status === 'paid') this.entries.set(result.payment.key, result.payment);
      return result;
    } finally {
      await this.readPendingOrder();
      this.changed();
    }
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
        return this.changed();
      case 'state':
        this.completeness = event.proven ? 'complete' : 'unknown';
        if (event.state.status === 'known' && this.pendingOrder) void this.resume();
        return this.onChange();
      case 'error':
        this.completeness = 'unknown';
        this.hasStorageFailed = true;
        return this.onChange();
    }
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
    this.cachedLedger = undefined;
    this.onChange();
  }
}

import type { Relay } from '../net/relay.js';
import {
  type AnyCertificate,
  type Committee,
  equalBytes,
  formatAddress,
  ordersOf,
  parseOrderId,
  type PaymentRequest,
  type ReadKey,
  type TransferOrder,
} from '../protocol/index.js';
import { ArrivalWatch } from './arrival-watch.js';
import { CommitteeFollower } from './committee-follower.js';
import { Context } from './context.js';
import { HistorySync } from './history-sync.js';
import { submitOrder } from './payee.js';
import { readAccount } from './quorum-read.js';
import { StateCache } from './state-cache.js';
import type { WalletStore } from './store.js';
import { coalesced } from './task-queue.js';
import type {
  AccountEvent,
  AccountState,
  CheckResult,
  ClientOptions,
  HistoryEntry,
  KnownState,
  SubmitResult,
  SyncResult,
  WatchOptions,
} from './types.js';

/** After a payment, the other authorities need a moment to execute it too. */
const REFRESH_DELAY_MILLIS = 150;

/**
 * A watch-only account: it reads and verifies, and needs no private key. Network failures are
 * results. A method rejects only if the store fails or the chain of committees has forked.
 */
export class Account {
  readonly address: string;
  protected readonly context: Context;
  protected readonly cache: StateCache;
  private readonly listeners = new Set<(event: AccountEvent) => void>();
  private readonly read: () => Promise<AccountState>;
  private readonly sync: () => Promise<SyncResult>;

  constructor(
    committee: Committee,
    relay: Relay,
    store: WalletStore,
    readonly publicKey: Uint8Array,
    options: ClientOptions = {},
  ) {
    this.address = formatAddress(publicKey);
    const follower = new CommitteeFollower(committee, relay, store);
    this.context = new Context(follower, relay, store, publicKey, options);
    this.cache = new StateCache(this.context);
    const history = new HistorySync(this.context);
    this.read = coalesced(async () => {
      const state = (await readAccount(this.context))?.state ?? { status: 'unknown' };
      await this.cache.save(state);
      return state;
    });
    this.sync = coalesced(async () => {
      const result = await history.run();
      // First, because a listener may ask what can be spent offline.
      await this.cache.save(result.state);
      this.emit({ type: 'state', ...result });
      return result;
    });
  }

  /** The newest committee that this account has verified. It follows committee changes by itself. */
  get committee(): Committee {
    return this.context.committee;
  }

  /** What another device needs to watch this account through a web node with private reads. */
  get readKey(): ReadKey | undefined {
    return this.context.readKey;
  }

  /** Reports each later committee, once it is stored. Returns a function that unsubscribes. */
  onCommitteeChange(listener: (committee: Committee) => void): () => void {
    const { listeners } = this.context.follower;
    listeners.add(listener);
    return () => listeners.delete(listener);
  }

  /** Switches to a committee from another source if it is later. Rejects if it is not of this chain. */
  adopt(committee: Committee): Promise<void> {
    return this.context.follower.merge(committee);
  }

  /** Reads the account from a quorum. */
  state(): Promise<AccountState> {
    return this.read();
  }

  /** Returns the last state that was read on this device, for display without a connection. */
  lastState(): Promise<(KnownState & { readonly readMicros: bigint }) | undefined> {
    return this.cache.load();
  }

  /** Returns the payments in the store, newest first. It works offline. */
  async history(): Promise<HistoryEntry[]> {
    await this.context.ledger.reload();
    return this.context.ledger.history();
  }

  /** Fetches the payments that the store lacks. If it lacks none, this costs one quorum read. */
  syncHistory(): Promise<SyncResult> {
    return this.sync();
  }

  /** Saves the text that the history shows for the orders with this id. */
  async saveReference(orderId: string, text: string): Promise<void> {
    await this.context.ledger.saveReference(parseOrderId(orderId), text);
  }

  /** Finds out whether one of this account's payment requests has been paid. */
  async check(request: PaymentRequest): Promise<CheckResult> {
    this.requireOwn(request);
    const { ledger } = this.context;
    const lookUp = (): CheckResult | undefined => {
      const payments = ledger
        .payments()
        .filter(({ order }) => request.isNamedBy(order))
        .map(({ order }) => ledger.entry(order));
      const payment = payments.find(({ order }) => request.isPaidBy(order));
      if (payment) return { status: 'paid', payment, extra: payments.filter((p) => p !== payment) };
      return payments.length > 0 ? { status: 'wrongAmount', payments } : undefined;
    };
    await ledger.load();
    const known = lookUp();
    if (known?.status === 'paid') return known;
    const { proven } = await this.sync();
    return lookUp() ?? { status: proven ? 'notPaid' : 'unknown' };
  }

  /**
   * Collects the votes for an order that a payer has shown, and confirms it. It delivers any valid
   * order, because that order blocks the payer's later ones. Repeating it is safe.
   */
  async submitOrder(order: TransferOrder, request?: PaymentRequest): Promise<SubmitResult> {
    if (request !== undefined) this.requireOwn(request);
    return submitOrder(this.context, order, request, this.sync);
  }

  /**
   * Verifies and stores a certificate from an untrusted source.
   *
   * @returns the payment, or undefined unless it is proven to pay this account
   */
  async acceptCertificate(certificate: AnyCertificate): Promise<HistoryEntry | undefined> {
    const { ledger } = this.context;
    await ledger.load();
    const order = ordersOf(certificate).find((each) => ledger.isReceived(each));
    if (order === undefined) return undefined;
    // Only the current authorities can vouch for a thaw, or for a certificate of another epoch.
    const needsSync =
      certificate.order.kind === 'thaw' || certificate.epoch !== this.committee.epoch;
    if (!(await ledger.accept(certificate)) && needsSync) await this.sync();
    return ledger.has(order) ? ledger.entry(order) : undefined;
  }

  /** Keeps the account in sync and reports changes. Returns a function that stops watching. */
  watch(listener: (event: AccountEvent) => void, options: WatchOptions = {}): () => void {
    const { relay, ledger } = this.context;
    const lifetime = relay.deadline();
    const emit = (event: AccountEvent): void => {
      if (!lifetime.ended()) listener(event);
    };
    const onEntry = (entry: HistoryEntry): void => {
      emit({ type: 'entry', entry });
      void lifetime.sleep(REFRESH_DELAY_MILLIS).then(() => this.refreshWatchers());
    };
    this.listeners.add(emit);
    ledger.listeners.add(onEntry);
    lifetime.onEnd(() => {
      this.listeners.delete(emit);
      ledger.listeners.delete(onEntry);
    });
    new ArrivalWatch(this.context, options.mode ?? 'active', lifetime, {
      poll: this.sync,
      onError: (error) => emit({ type: 'error', error }),
    }).start();
    return () => lifetime.end();
  }

  /** Syncs in the background if a watcher would get the result. */
  protected refreshWatchers(): void {
    if (this.listeners.size === 0) return;
    this.sync().catch((error: unknown) => this.emit({ type: 'error', error }));
  }

  private requireOwn(request: PaymentRequest): void {
    if (!equalBytes(request.payee, this.publicKey)) {
      throw new RangeError('the request is for another account: check it with that account');
    }
  }

  private emit(event: AccountEvent): void {
    for (const listener of this.listeners) queueMicrotask(() => listener(event));
  }
}

import {
  type AnyCertificate,
  type Certificate,
  concatBytes,
  decodeCertificate,
  decodeOrder,
  decodeSettlement,
  decodeThaw,
  encodeCertificate,
  encodeSettlement,
  equalBytes,
  formatAddress,
  isPayoutCommitment,
  type Order,
  ordersOf,
  paymentFor,
  refundId,
  refundNumber,
  type Settlement,
  type ThawOrder,
  toHex,
  utf8ToBytes,
  verifyCertificate,
} from '../protocol/index.js';
import { hasRequestTime } from '../protocol/order-id.js';
import type { CommitteeFollower } from './committee-follower.js';
import type { Table, WalletStore } from './store.js';
import type { HistoryEntry, OrderSummary } from './types.js';

const TRANSFER_ORDER_BYTES = 172;
const RECORDED_TIME_BYTES = 8;
const THAW_KEY = 'thaw';
const SHOWN_PREFIX = 'shown-';

/** A final order, with its own certificate or that of the thaw that paid it. */
export interface Payment {
  readonly order: Order;
  readonly certificate: AnyCertificate;
}

interface PaymentRecord extends Payment {
  readonly recordedMicros: bigint;
  /** The number of records that this object had before. */
  readonly serial: number;
}

export function nowMicros(): bigint {
  return BigInt(Date.now()) * 1_000n;
}

/**
 * One account's records in a store, with an index in memory. A certificate enters the index only
 * after it is verified and durable. Other tabs write to the store too, so the index may lag: it
 * proves what exists, and never what does not.
 */
export class Ledger {
  /** One more than the highest sequence number with a known certificate. */
  nextSequenceNumber = 0n;
  readonly listeners = new Set<(entry: HistoryEntry) => void>();

  private readonly scope: string;
  /** By order digest. */
  private readonly records = new Map<string, PaymentRecord>();
  /** The digest of the payment that a thaw has made for each duplicate of it. */
  private readonly merged = new Map<string, string>();
  /** The account's own certificates, including thaws, by sequence number. */
  private readonly sentByNumber = new Map<bigint, AnyCertificate>();
  /** The store keys of the certificates in the index. */
  private readonly indexed = new Set<string>();
  private readonly writes = new Map<string, Promise<void>>();
  private readonly receipts = new Map<bigint, Settlement>();
  private readonly references = new Map<string, string>();
  /** Transfers by the part of the order id that all their refunds share. */
  private readonly refundable = new Map<string, Order>();
  private isLoaded = false;
  private serials = 0;

  constructor(
    private readonly follower: CommitteeFollower,
    private readonly store: WalletStore,
    private readonly account: Uint8Array,
  ) {
    this.scope = `${toHex(follower.committee.genesis.id)}-${toHex(account)}`;
  }

  async load(): Promise<void> {
    if (!this.isLoaded) await this.reload();
  }

  /** Reads what other tabs have stored. */
  async reload(): Promise<void> {
    // Another tab may have stored a payment in a token that only a later epoch has.
    await this.follower.merge(this.follower.committee);
    const [certificates, receipts, notes] = await Promise.all([
      this.list('certificates'),
      this.list('receipts'),
      this.list('notes'),
    ]);
    const decoder = new TextDecoder();
    for (const [id, text] of notes) this.references.set(id, decoder.decode(text));
    for (const [key, bytes] of certificates) this.index(key, bytes);
    for (const bytes of receipts.values()) this.indexReceipt(decodeSettlement(bytes));
    this.isLoaded = true;
  }

  get(table: Table, key: string): Promise<Uint8Array | undefined> {
    return this.store.get(this.scope, table, key);
  }

  put(table: Table, key: string, value: Uint8Array = new Uint8Array()): Promise<void> {
    return this.store.put(this.scope, table, key, value);
  }

  list(table: Table): Promise<Map<string, Uint8Array>> {
    return this.store.list(this.scope, table);
  }

  /** Claims the order's sequence number. Send the order only if this returns true. */
  addOrder(order: Order): Promise<boolean> {
    return this.store.addOrder(this.scope, order.sequenceNumber, order.bytes);
  }

  async lastOrder(): Promise<Order | undefined> {
    const bytes = await this.store.lastOrder(this.scope);
    if (bytes === undefined) return undefined;
    return decodeOrder(bytes.length === TRANSFER_ORDER_BYTES ? 'transfer' : 'withdrawal', bytes);
  }

  /**
   * Keeps a copy of a stored order that a payee may have scanned. A store returns only its last
   * order, so call this before adding a successor to an order without a certificate.
   */
  markShown(order: Order): Promise<void> {
    return this.put('state', SHOWN_PREFIX + String(order.sequenceNumber), order.bytes);
  }

  async isShown(order: Order): Promise<boolean> {
    return (await this.get('state', SHOWN_PREFIX + String(order.sequenceNumber))) !== undefined;
  }

  markCancelled(order: Order): Promise<void> {
    return this.put('cancellations', toHex(order.digest));
  }

  async isCancelled(order: Order): Promise<boolean> {
    return (await this.get('cancellations', toHex(order.digest))) !== undefined;
  }

  /** Returns the shown orders and the last order, oldest first. */
  async storedOrders(): Promise<Order[]> {
    const last = await this.lastOrder();
    if (last === undefined) return [];
    const earlier = [...(await this.list('state'))]
      .filter(([key]) => key.startsWith(SHOWN_PREFIX))
      .map(([, bytes]) => decodeOrder('transfer', bytes))
      .filter(({ sequenceNumber }) => sequenceNumber < last.sequenceNumber)
      .sort((a, b) => Number(a.sequenceNumber - b.sequenceNumber));
    return [...earlier, last];
  }

  /**
   * Returns the stored orders whose sequence numbers have no certificate yet, oldest first. Only
   * signing without a connection leaves more than one.
   */
  async uncertifiedOrders(): Promise<Order[]> {
    const [orders] = await Promise.all([this.storedOrders(), this.load()]);
    if ((orders.at(-1)?.sequenceNumber ?? 0n) > this.nextSequenceNumber) await this.reload();
    const certificates = await Promise.all(
      orders.map((each) => this.loadSent(each.sequenceNumber)),
    );
    return orders.filter((_, index) => certificates[index] === undefined);
  }

  /** Returns the order to complete first. */
  async uncertifiedOrder(): Promise<Order | undefined> {
    return (await this.uncertifiedOrders())[0];
  }

  /** Returns the thaw that the user has agreed to, until all of its steps are done. */
  async unfinishedThaw(): Promise<ThawOrder | undefined> {
    const bytes = await this.get('state', THAW_KEY);
    return bytes?.length ? decodeThaw(bytes) : undefined;
  }

  /** Unlike an order, a thaw does not claim its sequence number: a committee change can drop it. */
  saveThaw(thaw: ThawOrder): Promise<void> {
    return this.put('state', THAW_KEY, thaw.bytes);
  }

  async forgetThaw(thaw: ThawOrder): Promise<void> {
    const stored = await this.unfinishedThaw();
    if (stored && equalBytes(stored.digest, thaw.digest)) await this.put('state', THAW_KEY);
  }

  /** Returns a certificate that has used the sequence number. A thaw uses its own and the one before. */
  sent(sequenceNumber: bigint): AnyCertificate | undefined {
    const following = this.sentByNumber.get(sequenceNumber + 1n);
    const thaw = following?.order.kind === 'thaw' ? following : undefined;
    return this.sentByNumber.get(sequenceNumber) ?? thaw;
  }

  /** Like `sent`, but also finds a certificate that another tab has stored. */
  async loadSent(sequenceNumber: bigint): Promise<AnyCertificate | undefined> {
    const key = sentKey(sequenceNumber);
    const bytes = this.sent(sequenceNumber) ? undefined : await this.get('certificates', key);
    if (bytes !== undefined) this.index(key, bytes);
    return this.sent(sequenceNumber);
  }

  /**
   * Returns whether the order is known to be paid, or never to be. Losing its sequence number is not
   * enough, because a thaw with the next one may pay it.
   *
   * @param isInSync whether the ledger has just been compared with a quorum
   */
  async isDecided(order: Order, isInSync: boolean): Promise<boolean> {
    const { sequenceNumber } = order;
    if (!(await this.loadSent(sequenceNumber))) return false;
    const mayBeThawed = this.follower.committee.requiresEpochs && !this.sent(sequenceNumber + 1n);
    return this.has(order) || isInSync || !mayBeThawed;
  }

  /** Returns all payments, in the order in which this object learned of them. */
  payments(): Payment[] {
    return [...this.records.values()];
  }

  sentPayments(): Payment[] {
    return this.payments().filter(({ order }) => this.isSent(order));
  }

  /** Returns the payments from other accounts, newest first. */
  credits(): Payment[] {
    return this.newestFirst().filter(({ order }) => !this.isSent(order));
  }

  has(order: Order | ThawOrder): boolean {
    if (order.kind !== 'thaw') return this.recordOf(order) !== undefined;
    const known = this.sentByNumber.get(order.sequenceNumber)?.order;
    return known !== undefined && equalBytes(known.digest, order.digest);
  }

  hasAllSent(end: bigint): boolean {
    for (let number = 0n; number < end; number++) if (!this.sent(number)) return false;
    return true;
  }

  /** Returns a test for the orders that are known now, which later records do not change. */
  snapshot(): (order: Order | ThawOrder) => boolean {
    const { serials } = this;
    return (order) => (this.recordOf(order)?.serial ?? serials) < serials;
  }

  /**
   * Verifies and stores a current certificate of a payment or withdrawal from an untrusted source.
   *
   * @returns whether its order is certified and involves this account
   */
  async accept(certificate: AnyCertificate): Promise<boolean> {
    const { order } = certificate;
    if (order.kind === 'thaw' || !this.involves(certificate)) return false;
    const key = toHex(order.digest);
    if (!this.has(order)) {
      // Several authorities report the same payment at once, and one verification is enough.
      let write = this.writes.get(key);
      if (write === undefined) {
        if (!verifyCertificate(this.follower.committee, certificate)) return false;
        write = this.record(certificate).finally(() => this.writes.delete(key));
        this.writes.set(key, write);
      }
      await write;
    }
    return this.has(order);
  }

  /** Stores a certificate that is known to be final. It replaces an earlier one of its order. */
  async record(certificate: AnyCertificate): Promise<void> {
    const { order } = certificate;
    const key = this.keyOf(order);
    const recordedMicros = this.records.get(toHex(order.digest))?.recordedMicros ?? nowMicros();
    const bytes = concatBytes(new Uint8Array(RECORDED_TIME_BYTES), encodeCertificate(certificate));
    new DataView(bytes.buffer).setBigInt64(0, recordedMicros, true);
    await this.put('certificates', key, bytes);
    this.indexed.delete(key);
    this.index(key, bytes);
  }

  /** Removes a certificate that the authorities have shown to be forged. */
  async discard(order: Order): Promise<void> {
    const key = this.keyOf(order);
    await this.put('certificates', key);
    this.indexed.delete(key);
    this.records.delete(toHex(order.digest));
    if (key === sentKey(order.sequenceNumber)) this.sentByNumber.delete(order.sequenceNumber);
  }

  /** Returns the receipt of a withdrawal that has ended at a quorum. */
  receipt(sequenceNumber: bigint): Settlement | undefined {
    return this.receipts.get(sequenceNumber);
  }

  async recordReceipt(receipt: Settlement): Promise<void> {
    await this.put('receipts', receipt.sequenceNumber.toString(), encodeSettlement(receipt));
    this.indexReceipt(receipt);
  }

  /** Returns the certified withdrawals, newest first. Only the newest can be open. */
  withdrawals(): Certificate[] {
    return this.sentPayments()
      .filter(({ order }) => order.kind === 'withdrawal')
      .map(({ order, certificate }) => ({ ...certificate, order }))
      .sort((a, b) => Number(b.order.sequenceNumber - a.order.sequenceNumber));
  }

  openWithdrawal(): Certificate | undefined {
    const [newest] = this.withdrawals();
    return newest && !this.receipts.has(newest.order.sequenceNumber) ? newest : undefined;
  }

  async saveReference(orderId: string, text: string): Promise<void> {
    await this.put('notes', orderId, utf8ToBytes(text));
    this.references.set(orderId, text);
  }

  /** Stores the payout details behind `bank:HASH`. Call it before the order is released. */
  async savePayoutText(recipient: string, text: string): Promise<void> {
    if (isPayoutCommitment(recipient)) await this.saveReference(payoutKey(recipient), text);
  }

  /** Reads the store, because another tab may have started the withdrawal. */
  async loadPayoutText(recipient: string): Promise<string | undefined> {
    const bytes = await this.get('notes', payoutKey(recipient));
    return bytes && new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes);
  }

  private payoutText(recipient: string): string {
    return this.references.get(payoutKey(recipient)) ?? recipient;
  }

  history(): HistoryEntry[] {
    return this.newestFirst().map(({ order }) => this.entry(order));
  }

  summary(order: Order): OrderSummary {
    const { id, amount, timestampMicros } = order;
    const token = this.follower.committee.token(order.token);
    if (token === undefined) throw new Error(`corrupt store: unknown token ${order.token}`);
    const party: Pick<OrderSummary, 'kind' | 'counterparty'> =
      order.kind === 'withdrawal'
        ? { kind: 'withdrawal', counterparty: this.payoutText(order.externalRecipient) }
        : this.isSent(order)
          ? { kind: 'sent', counterparty: formatAddress(order.recipient) }
          : { kind: 'received', counterparty: formatAddress(order.sender) };
    const reference = this.references.get(id) ?? '';
    const key = toHex(order.digest);
    return { key, id, ...party, token, amount, timestampMicros, reference, order };
  }

  /** The ledger must have the order. */
  entry(known: Order): HistoryEntry {
    const record = this.recordOf(known);
    if (record === undefined) throw new Error(`the order ${known.id} has no certificate`);
    const { order, certificate, recordedMicros } = record;
    const entry = { ...this.summary(order), certificate, recordedMicros };
    if (order.kind === 'withdrawal') {
      return { ...entry, withdrawal: this.receipt(order.sequenceNumber)?.outcome ?? 'open' };
    }
    const payment = this.refundable.get(withoutRefundNumber(order.id));
    const number = payment && refundNumber(order, payment);
    if (payment === undefined || number === undefined) return entry;
    return { ...entry, refundOf: { key: toHex(payment.digest), number } };
  }

  involves(certificate: AnyCertificate): boolean {
    return ordersOf(certificate).some((order) => this.isSent(order) || this.isReceived(order));
  }

  isSent(order: Order | ThawOrder): boolean {
    return equalBytes(order.sender, this.account);
  }

  isReceived(order: Order): boolean {
    return order.kind !== 'withdrawal' && equalBytes(order.recipient, this.account);
  }

  /** A payer's clock may be ahead, and a restored wallet records old payments late. */
  private newestFirst(): Payment[] {
    const timeOf = ({ order, recordedMicros }: PaymentRecord): bigint => {
      // A sweep has no time, and a refund has that of its payment.
      const isRefund = this.refundable.has(withoutRefundNumber(order.id));
      if (order.timestampMicros === 0n || isRefund) return recordedMicros;
      // The time in a request's id is rounded down to a second.
      const latest = order.timestampMicros + (hasRequestTime(order.id) ? 999_999n : 0n);
      return latest < recordedMicros ? latest : recordedMicros;
    };
    return [...this.records.values()].sort(
      (a, b) => Number(timeOf(b) - timeOf(a)) || b.serial - a.serial,
    );
  }

  private recordOf(order: Order | ThawOrder): PaymentRecord | undefined {
    const digest = toHex(order.digest);
    return this.records.get(this.merged.get(digest) ?? digest);
  }

  /** Removes the records that a thaw replaces: duplicates of its payments, and a cancelled withdrawal. */
  private indexThaw(thaw: ThawOrder): void {
    for (const listed of thaw.orders) {
      const payment = paymentFor(thaw, listed);
      if (payment === listed) continue;
      this.merged.set(toHex(listed.digest), toHex(payment.digest));
      this.records.delete(toHex(listed.digest));
    }
    const before = this.isSent(thaw)
      ? this.sentByNumber.get(thaw.sequenceNumber - 1n)?.order
      : undefined;
    if (before?.kind === 'withdrawal') this.records.delete(toHex(before.digest));
  }

  private keyOf(order: Order | ThawOrder): string {
    if (!this.isSent(order)) return `received-${toHex(order.digest)}`;
    const first = this.sentByNumber.get(order.sequenceNumber)?.order ?? order;
    // After a thaw, several transfers have a certificate with one sequence number.
    return equalBytes(first.digest, order.digest)
      ? sentKey(order.sequenceNumber)
      : `thawed-${toHex(order.digest)}`;
  }

  private index(key: string, bytes: Uint8Array): void {
    if (bytes.length === 0 || this.indexed.has(key)) return;
    const certificate = decodeCertificate(bytes.subarray(RECORDED_TIME_BYTES));
    const recordedMicros = new DataView(bytes.buffer, bytes.byteOffset).getBigInt64(0, true);
    const { sequenceNumber, kind } = certificate.order;
    this.indexed.add(key);
    if (key === sentKey(sequenceNumber)) {
      this.sentByNumber.set(sequenceNumber, certificate);
      if (sequenceNumber >= this.nextSequenceNumber) this.nextSequenceNumber = sequenceNumber + 1n;
    }
    if (certificate.order.kind === 'thaw') this.indexThaw(certificate.order);
    if (kind === 'withdrawal' && this.sentByNumber.get(sequenceNumber + 1n)?.order.kind === 'thaw')
      return;
    for (const order of ordersOf(certificate)) {
      if (!this.isSent(order) && !this.isReceived(order)) continue;
      const digest = toHex(order.digest);
      if (this.merged.has(digest)) continue;
      const known = this.records.get(digest);
      if (known === undefined) {
        this.records.set(digest, { order, certificate, recordedMicros, serial: this.serials++ });
        this.refundable.set(withoutRefundNumber(refundId(order, 1)), order);
        this.announce(order);
      } else if (kind !== 'thaw') {
        this.records.set(digest, { ...known, certificate });
      }
    }
  }

  private indexReceipt(receipt: Settlement): void {
    if (this.receipts.has(receipt.sequenceNumber)) return;
    this.receipts.set(receipt.sequenceNumber, receipt);
    const withdrawal = this.sent(receipt.sequenceNumber)?.order;
    if (withdrawal?.kind === 'withdrawal' && this.has(withdrawal)) this.announce(withdrawal);
  }

  private announce(order: Order): void {
    if (!this.isLoaded) return;
    // In a microtask, so that a listener that throws cannot interrupt a payment.
    for (const listener of this.listeners) queueMicrotask(() => listener(this.entry(order)));
  }
}

function sentKey(sequenceNumber: bigint): string {
  return `sent-${sequenceNumber}`;
}

function payoutKey(recipient: string): string {
  return `payout-${recipient.slice('bank:'.length)}`;
}

function withoutRefundNumber(orderId: string): string {
  return orderId.slice(0, -2);
}

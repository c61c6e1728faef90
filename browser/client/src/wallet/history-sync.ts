import type { AccountInfo } from '../protocol/index.js';
import { isRecent } from './clock.js';
import type { Context } from './context.js';
import { confirmCredits } from './delivery.js';
import { fetchReceipt, fetchReceived, fetchSent } from './fetch.js';
import { authoritiesWith, balanceIn, type QuorumView, readAccount } from './quorum-read.js';
import { confirmSent, replayReceipt } from './replay.js';
import type { SyncResult } from './types.js';

/** How long a full scan that did not explain the balance is not repeated for that same surplus. */
const RESCAN_INTERVAL_MILLIS = 60_000;
/** Without a quorum, single authorities may still have new payments. */
const MINORITY_FETCH_MILLIS = 1_000;

/**
 * Brings the ledger in sync with the committee.
 *
 * History responses are unsigned, so a relay can omit payments from the lists of all authorities.
 * Balances are signed. The history is therefore proven only when its certificates add up to the
 * balances of a quorum, and when they do, no list needs to be fetched at all.
 */
export class HistorySync {
  private fruitlessScan: { surplus: string; atMillis: number } | undefined;

  constructor(private readonly context: Context) {}

  async run(): Promise<SyncResult> {
    const { ledger } = this.context;
    await ledger.reload();
    const sizeBefore = ledger.payments().length;
    const result = await this.attemptInOneEpoch();
    // A payment in the middle of the attempt can keep the balances from adding up.
    const wasDisturbed = result.state.status === 'known' && ledger.payments().length > sizeBefore;
    return !result.proven && wasDisturbed ? this.attemptInOneEpoch() : result;
  }

  private attemptInOneEpoch(): Promise<SyncResult> {
    return this.context.step(() => this.attempt());
  }

  private async attempt(): Promise<SyncResult> {
    const { context } = this;
    const view = await this.readWithSent();
    if (view === undefined) {
      const deadline = context.relay.deadline(MINORITY_FETCH_MILLIS);
      await fetchReceived(context, 'new', deadline).finally(() => deadline.end());
      return { complete: false, proven: false, state: { status: 'unknown' } };
    }
    let isListed = false;
    if (!this.isProven(view)) isListed = await fetchReceived(context, 'new');
    if (this.someSurplus(view, (surplus) => surplus > 0n)) isListed = await this.scan(view);
    if (this.isProven(view)) return { complete: true, proven: true, state: view.state };

    // The ledger may be ahead of the view: payments arrived meanwhile, or were never confirmed.
    let latest = view;
    for (const isRepair of [false, true]) {
      if (!this.someSurplus(latest, (surplus) => surplus < 0n)) break;
      if (isRepair) await confirmCredits(context);
      latest = (await this.readWithSent()) ?? latest;
    }
    const proven = this.isProven(latest);
    const hasSent = context.ledger.hasAllSent(latest.state.nextSequenceNumber);
    return { complete: proven || (isListed && hasSent), proven, state: latest.state };
  }

  /** Reads the account, and fetches the sent payments and receipts that the answer implies. */
  private async readWithSent(): Promise<QuorumView | undefined> {
    const { context } = this;
    const { ledger } = context;
    let view = await readAccount(context);
    const newest = ledger.sent(ledger.nextSequenceNumber - 1n);
    if (view && newest && view.state.nextSequenceNumber < ledger.nextSequenceNumber) {
      if (await confirmSent(context, view.state.nextSequenceNumber))
        view = await readAccount(context);
    }
    if (view === undefined) return undefined;
    const { nextSequenceNumber, balances } = view.state;
    await fetchSent(context, 0n, nextSequenceNumber);
    const executed = ledger
      .withdrawals()
      .filter((c) => c.order.sequenceNumber < nextSequenceNumber);
    const isNewestOpen = balances.some(({ locked }) => locked > 0n);
    const [last] = executed;
    if (last && isNewestOpen && context.committee.previous) {
      await replayReceipt(context, last.order.sequenceNumber);
    }
    for (const { order } of executed.slice(isNewestOpen ? 1 : 0)) {
      if (ledger.receipt(order.sequenceNumber)) continue;
      const receipt = await fetchReceipt(context, order);
      if (receipt !== undefined) await ledger.recordReceipt(receipt);
    }
    return view;
  }

  private async scan(view: QuorumView): Promise<boolean> {
    const surplusOf = (): string =>
      [...new Set([...view.answers.values()].map((info) => this.surpluses(info).join()))]
        .sort()
        .join(' ');
    const last = this.fruitlessScan;
    if (last?.surplus === surplusOf() && isRecent(last.atMillis, RESCAN_INTERVAL_MILLIS)) {
      return true;
    }
    const isListed = await fetchReceived(this.context, 'all');
    if (this.context.committee.requiresEpochs && !this.isProven(view))
      await fetchReceived(this.context, 'thawed');
    if (!isListed) return false;
    this.fruitlessScan = { surplus: surplusOf(), atMillis: Date.now() };
    return true;
  }

  private surpluses(info: AccountInfo): (bigint | undefined)[] {
    return this.context.committee.tokens.map(({ id }) => surplusIn(this.context, info, id));
  }

  private isProven({ answers }: QuorumView): boolean {
    return this.context.isQuorum(
      authoritiesWith(answers, (info) => this.surpluses(info).every((each) => each === 0n)),
    );
  }

  /** Whether the history is unproven, and some authority has such a surplus. */
  private someSurplus(view: QuorumView, test: (surplus: bigint) => boolean): boolean {
    const surpluses = [...view.answers.values()].flatMap((info) => this.surpluses(info));
    return !this.isProven(view) && surpluses.some((each) => each !== undefined && test(each));
  }
}

/**
 * Returns by how much an authority's balance exceeds what the ledger explains: positive if the ledger
 * lacks a credit, and negative if the authority does. Undefined if the two cannot be compared.
 */
export function surplusIn(context: Context, info: AccountInfo, token: number): bigint | undefined {
  const { ledger, openingBalances } = context;
  if (!context.ledger.hasAllSent(info.nextSequenceNumber)) return undefined;
  const { balance, locked } = balanceIn(info, token);
  let explained = openingBalances.get(token) ?? 0n;
  for (const { order } of ledger.payments()) {
    const isSent = ledger.isSent(order);
    if (order.token !== token || (isSent && order.sequenceNumber >= info.nextSequenceNumber)) {
      continue;
    }
    if (ledger.isReceived(order)) explained += order.amount;
    const isVoided = isSent && ledger.receipt(order.sequenceNumber)?.outcome === 'voided';
    if (isSent && !isVoided) explained -= order.amount;
  }
  // An authority that has missed a voiding still holds that amount as locked.
  const newest = ledger.withdrawals().find((c) => c.order.sequenceNumber < info.nextSequenceNumber);
  const isReturned = newest && ledger.receipt(newest.order.sequenceNumber)?.outcome === 'voided';
  return balance + (isReturned ? locked : 0n) - explained;
}

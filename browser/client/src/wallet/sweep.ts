// A voucher is an ordinary account. Its orders are stored under its own scope, like the wallet's.
import {
  equalBytes,
  fromHex,
  type Order,
  ReadKey,
  type SigningKey,
  toHex,
} from '../protocol/index.js';
import { holderOf, sweepId, thawClaims } from './claim.js';
import type { Context } from './context.js';
import { draftTransfer } from './drafts.js';
import { fetchSent } from './fetch.js';
import { refuse } from './refusal.js';
import { settle } from './settlement.js';
import { type Draft, refusalFor, submitDraft } from './signing.js';
import type {
  HistoryEntry,
  KnownState,
  PayResult,
  Pending,
  RefusalCode,
  Refused,
  SweepResult,
} from './types.js';
import { completeOrders } from './voting.js';

/** A sweep takes one order for the claim and one for each token, unless other wallets interfere. */
const STEPS_MAX = 256;
const THAWS_MAX = 4;
/** How often the loser of a claim looks whether the winner has swept the voucher. */
const POLL_MILLIS = 500;
/** Refusals that mean that another tab or phone was faster. */
const RETRIED: readonly RefusalCode[] = [
  'superseded',
  'insufficientFunds',
  'alreadyPaid',
  'frozen',
];

interface Progress {
  /** The voucher's next sequence number before this call signed anything. */
  firstNumber?: bigint;
}

/** Moves all of a voucher's balances to the wallet's account. */
export async function sweepVoucher(wallet: Context, key: SigningKey): Promise<SweepResult> {
  const { ledger, account } = wallet;
  if (toHex(key.publicKey) === toHex(account)) return refuse('invalidRecipient');
  const readKey = ReadKey.of(wallet.committee, key);
  const voucher = wallet.of(key.publicKey, readKey);
  await ledger.load();
  const wasKnown = ledger.snapshot();
  // First, so that `resume` finds the voucher's order after a crash. Only its read key is stored.
  await ledger.put('sweeps', toHex(key.publicKey), readKey.toBytes());

  const progress: Progress = {};
  const end = await empty(voucher, key, account, progress);
  if ('status' in end && end.status === 'pending')
    return { ...end, order: ledger.summary(end.order.order) };
  if (progress.firstNumber === undefined && 'status' in end) return end;
  const { firstNumber = 0n } = progress;
  const failure = 'status' in end ? end : undefined;
  const isLocked = !('status' in end) && end.balances.some(({ locked }) => locked > 0n);
  const unfinished = isLocked ? ({ unfinished: true } as const) : {};

  // The voucher's own history shows who has emptied it, also to a restored wallet.
  const known = voucher.ledger.nextSequenceNumber;
  const next = 'status' in end ? firstNumber : end.nextSequenceNumber;
  const isComplete = await fetchSent(voucher, 0n, known > next ? known : next);
  const payments: HistoryEntry[] = [];
  for (const { order, certificate } of voucher.ledger.sentPayments()) {
    if (!ledger.isReceived(order)) continue;
    if (!ledger.has(order)) await ledger.record(certificate);
    payments.push(ledger.entry(order));
  }
  const fresh = payments.filter(({ order }) => !wasKnown(order));
  if (fresh.length > 0) {
    const repeated = fresh.every(({ order }) => order.sequenceNumber < firstNumber);
    return { status: 'swept', payments: fresh, repeated, ...unfinished };
  }
  if (failure !== undefined) return failure;
  if (isLocked) return refuse('withdrawalOpen');
  if (payments.length > 0) return { status: 'swept', payments, repeated: true };
  return refuse(isComplete ? 'voucherEmpty' : 'historyUnavailable');
}

/** Claims and sweeps the voucher, one order at a time. Returns its last state, or why money remains. */
async function empty(
  voucher: Context,
  key: SigningKey,
  wallet: Uint8Array,
  progress: Progress,
): Promise<Omit<KnownState, 'status'> | Pending | Refused> {
  let hasCancelled = false;
  let waitedMillis = 0;
  let thaws = 0;
  for (let step = 0; step < STEPS_MAX;) {
    const view = await completeOrders(voucher);
    if ('reason' in view) {
      if (
        view.reason === 'frozen' &&
        thaws++ < THAWS_MAX &&
        (await thawClaims(voucher, key, wallet))
      )
        continue;
      const order = await voucher.ledger.uncertifiedOrder();
      const isSweep = order?.kind === 'transfer' && equalBytes(order.recipient, wallet);
      return isSweep
        ? { status: 'pending', order: voucher.ledger.summary(order), ...view }
        : refusalFor(view);
    }
    const { nextSequenceNumber: next, balances, frozen } = view.state;
    progress.firstNumber ??= next;
    if (!hasCancelled && balances.some(({ locked }) => locked > 0n)) {
      hasCancelled = true;
      await cancelWithdrawal(voucher, key, next);
      continue;
    }
    const holding = balances.find(({ spendable }) => spendable > 0n);
    if (holding === undefined) return { nextSequenceNumber: next, balances, frozen };

    const holder = await holderOf(voucher, wallet, next);
    const hasLost = holder === 'other' || (holder === 'nobody' && waitedMillis > 0);
    // A winner that has gone away must not block the voucher, so the claim lapses.
    if (hasLost && waitedMillis < voucher.timeoutMillis) {
      await voucher.relay.deadline(POLL_MILLIS).expiry();
      waitedMillis += POLL_MILLIS;
      continue;
    }
    step++;
    const { token, spendable } = holding;
    const terms =
      holder === 'us' ? { to: wallet, amount: spendable } : { to: key.publicKey, amount: 1n };
    const transfer = { ...terms, token, id: sweepId(key.publicKey, wallet, next), isLocalId: true };
    const draft = draftTransfer(voucher.committee, key, transfer, 0n);
    if ('status' in draft) return draft;
    const check: Draft['check'] = (state) =>
      state.nextSequenceNumber === next ? undefined : refuse('superseded');
    const result = await submitDraft(voucher, { ...draft, check });
    if (result.status === 'refused' && !RETRIED.includes(result.code)) return result;
    if (result.status === 'pending' && result.reason !== 'frozen')
      return holder === 'us' ? result : refuse('noQuorum');
    if (holder !== 'us') waitedMillis = 0;
  }
  return refuse('busy');
}

/** Has the open withdrawal voided, or ended if a gateway has already accepted it. */
async function cancelWithdrawal(voucher: Context, key: SigningKey, next: bigint): Promise<void> {
  await fetchSent(voucher, 0n, next);
  const open = voucher.ledger.openWithdrawal();
  if (open === undefined) return;
  await voucher.ledger.put('cancellations', toHex(open.order.digest));
  await settle(voucher, key, open);
}

/** Returns the stored voucher orders that may still credit the wallet, or that it has not recorded. */
export async function unfinishedSweeps(
  wallet: Context,
): Promise<{ voucher: Context; order: Order }[]> {
  const unfinished = [];
  for (const [publicKey, readKey] of await wallet.ledger.list('sweeps')) {
    const account = fromHex(publicKey);
    const voucher = wallet.of(account, ReadKey.fromBytes(wallet.committee, account, readKey));
    const order = await voucher.ledger.lastOrder();
    if (order === undefined || !wallet.ledger.isReceived(order) || wallet.ledger.has(order))
      continue;
    const isDecided = await voucher.ledger.loadSent(order.sequenceNumber);
    if (!isDecided || voucher.ledger.has(order)) unfinished.push({ voucher, order });
  }
  return unfinished;
}

export async function resumeSweeps(wallet: Context): Promise<PayResult[]> {
  const { ledger } = wallet;
  const results: PayResult[] = [];
  for (const { voucher, order } of await unfinishedSweeps(wallet)) {
    const view = await completeOrders(voucher);
    const payment = voucher.ledger
      .sentPayments()
      .find(
        (each) =>
          each.order.sequenceNumber === order.sequenceNumber && ledger.isReceived(each.order),
      );
    if (!voucher.ledger.sent(order.sequenceNumber)) {
      const obstacle = 'reason' in view ? view : ({ reason: 'noQuorum' } as const);
      results.push({ status: 'pending', order: ledger.summary(order), ...obstacle });
    } else if (payment !== undefined) {
      if (!ledger.has(payment.order)) await ledger.record(payment.certificate);
      const confirmed = !('reason' in view);
      results.push({
        status: 'paid',
        payment: ledger.entry(payment.order),
        confirmed,
        repeated: true,
      });
    } else {
      results.push(refuse('voucherEmpty'));
    }
  }
  return results;
}

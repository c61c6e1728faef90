// A voucher is an ordinary account. Its orders are stored under its own scope, like the wallet's.
import { fromHex, type Order, ReadKey, type SigningKey, toHex } from '../protocol/index.js';
import type { Context } from './context.js';
import { draftTransfer } from './drafts.js';
import { fetchSent } from './fetch.js';
import { refuse } from './refusal.js';
import { refusalFor, submitDraft } from './signing.js';
import type { HistoryEntry, PayResult, SweepResult } from './types.js';
import { completeOrders } from './voting.js';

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

  const view = await completeOrders(voucher);
  if ('reason' in view) {
    const order = await voucher.ledger.uncertifiedOrder();
    if (order === undefined || !ledger.isReceived(order)) return refusalFor(view);
    return { status: 'pending', order: ledger.summary(order), ...view };
  }
  let failure: PayResult | undefined;
  for (const { token, spendable: amount } of view.state.balances) {
    if (amount === 0n) continue;
    const draft = draftTransfer(wallet.committee, key, { to: account, token, amount });
    const result = 'status' in draft ? draft : await submitDraft(voucher, draft);
    if (result.status === 'pending')
      return { ...result, order: ledger.summary(result.order.order) };
    // Insufficient funds mean that another tab or phone was faster.
    if (result.status === 'refused' && result.code !== 'insufficientFunds') failure = result;
  }

  // The voucher's own history shows who has emptied it, also to a restored wallet.
  const known = voucher.ledger.nextSequenceNumber;
  const next = view.state.nextSequenceNumber;
  const isComplete = await fetchSent(voucher, 0n, known > next ? known : next);
  const payments: HistoryEntry[] = [];
  for (const { order, certificate } of voucher.ledger.sentPayments()) {
    if (!ledger.isReceived(order)) continue;
    if (!ledger.has(order)) await ledger.record(certificate);
    payments.push(ledger.entry(order));
  }
  const fresh = payments.filter(({ order }) => !wasKnown(order));
  if (fresh.length > 0) {
    const repeated = fresh.every(({ order }) => order.sequenceNumber < next);
    return { status: 'swept', payments: fresh, repeated };
  }
  if (failure?.status === 'refused') return failure;
  if (payments.length > 0) return { status: 'swept', payments, repeated: true };
  return refuse(isComplete ? 'voucherEmpty' : 'historyUnavailable');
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

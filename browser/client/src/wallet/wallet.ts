import type { Relay } from '../net/relay.js';
import {
  type Committee,
  equalBytes,
  type Order,
  type PaymentRequest,
  ReadKey,
  refundId,
  refundNumber,
  type SigningKey,
  toHex,
} from '../protocol/index.js';
import { Account } from './account.js';
import { confirm } from './delivery.js';
import { draftTransfer, draftWithdrawal, unlessInvalid } from './drafts.js';
import { fetchSent } from './fetch.js';
import { offlineState, signOffline } from './offline.js';
import { abandon, isPlaceholder } from './placeholder.js';
import { refuse } from './refusal.js';
import { probeWithdrawals, settle } from './settlement.js';
import { type Draft, refusalFor, submitDraft } from './signing.js';
import type { WalletStore } from './store.js';
import { resumeSweeps, sweepVoucher, unfinishedSweeps } from './sweep.js';
import { coalesced, TaskQueue } from './task-queue.js';
import type {
  ClientOptions,
  HistoryEntry,
  OfflineResult,
  OfflineState,
  PayResult,
  PendingWork,
  Refused,
  ResumeResult,
  SweepResult,
  Transfer,
  UnfreezePlan,
  UnfreezeResult,
  Withdrawal,
  Withdrawn,
  WithdrawResult,
} from './types.js';
import { planUnfreeze, unfreeze } from './unfreeze.js';
import { completeOrders } from './voting.js';
import type { Obstacle } from './responses.js';

const QUEUED_OPERATIONS_MAX = 1_024;

/**
 * An account with its key. Any number of wallets may share a store. If a method rejects, the store
 * has failed and the outcome is unknown: call `resume`, or repeat the call with the same id.
 *
 * ```
 * draft -sign and store-> pending -a quorum votes-> paid -a quorum acknowledges-> confirmed
 *                            +-another order takes its sequence number-> refused
 * a withdrawal with a certificate: open -a gateway's receipt-> settled or voided
 * ```
 *
 * - An order is in the store before it leaves the device, and `resume` sends the same bytes.
 * - A pending order can still be paid. Only a verified certificate makes it paid.
 * - `withdraw` signs nothing while another withdrawal is open.
 */
export class Wallet extends Account {
  private readonly queue = new TaskQueue();
  private readonly resumeOnce = coalesced(() => this.resumeAll());

  constructor(
    committee: Committee,
    relay: Relay,
    store: WalletStore,
    private readonly key: SigningKey,
    options: ClientOptions = {},
  ) {
    super(committee, relay, store, key.publicKey, {
      ...options,
      readKey: ReadKey.of(committee, key),
    });
  }

  /** Pays an account. With an id, any number of calls from any device pay at most once. */
  async pay(transfer: Transfer): Promise<PayResult> {
    await this.context.follower.load();
    const draft = draftTransfer(this.context.committee, this.key, transfer);
    if ('status' in draft) return draft;
    if (transfer.reference) await this.saveReference(draft.id, transfer.reference);
    return this.submit(draft);
  }

  /** Pays a request at most once. */
  payRequest({ payee, token, amount, orderId, reference }: PaymentRequest): Promise<PayResult> {
    return this.pay({ to: payee, token, amount, id: orderId, reference });
  }

  /**
   * Pays without a connection: returns a code, which the payee passes to `submitOrder`. The same id
   * yields the same order. It does not wait for other calls, so it can overtake a `pay` of that id.
   */
  async payOffline(transfer: Transfer): Promise<OfflineResult> {
    await this.context.follower.load();
    const draft = draftTransfer(this.context.committee, this.key, transfer);
    if ('status' in draft) return draft;
    if (transfer.reference) await this.saveReference(draft.id, transfer.reference);
    return signOffline(this.context, this.cache, draft);
  }

  /** Returns the shown orders and what `payOffline` can spend. */
  offlineState(): Promise<OfflineState> {
    return offlineState(this.context, this.cache);
  }

  /** Stops `payOffline` until the account is read again. Call it when a key returns to a store. */
  forgetLastState(): Promise<void> {
    return this.cache.clear();
  }

  /** Refunds a received payment. Each number pays once, and all together at most the payment. */
  async refund(payment: HistoryEntry, amount = payment.amount, number = 1): Promise<PayResult> {
    const { ledger } = this.context;
    const { order } = payment;
    const id = unlessInvalid(() => refundId(order, number));
    if (id === undefined) return refuse('invalidId');
    await ledger.load();
    if (!ledger.has(order)) await ledger.accept(payment.certificate);
    if (ledger.isSent(order) || !ledger.has(order)) {
      return refuse('notRefundable');
    }
    const { token } = ledger.summary(order);
    // The payment's timestamp, so that every device signs the same bytes.
    const refund = { to: order.sender, token, amount, id };
    const draft = draftTransfer(this.committee, this.key, refund, order.timestampMicros);
    if ('status' in draft) return draft;
    let confirmedEpoch = 0n;
    const check: Draft['check'] = async () => {
      // A wallet that was behind may have stored a certificate forged with retired keys.
      if (
        payment.certificate.epoch < this.committee.epoch &&
        confirmedEpoch < this.committee.epoch
      ) {
        if (!(await confirm(this.context, payment.certificate))) {
          return refuse(ledger.has(order) ? 'historyUnavailable' : 'notRefundable');
        }
        confirmedEpoch = this.committee.epoch;
        return 'reread';
      }
      const remainder = ledger
        .sentPayments()
        .filter((sent) => refundNumber(sent.order, order) !== undefined)
        .reduce((rest, sent) => rest - sent.order.amount, order.amount);
      return amount > remainder ? refuse('refundTooLarge', remainder) : undefined;
    };
    return this.submit({ ...draft, check });
  }

  /** Withdraws through a gateway. An account has one open withdrawal at a time. */
  async withdraw(withdrawal: Withdrawal): Promise<WithdrawResult> {
    await this.context.follower.load();
    const draft = draftWithdrawal(this.context.committee, this.key, withdrawal);
    if ('status' in draft) return draft;
    await this.context.ledger.savePayoutText(draft.externalRecipient, withdrawal.to);
    let isProbed = false;
    const check: Draft['check'] = async ({ balances }) => {
      if (balances.some(({ locked }) => locked > 0n)) return refuse('withdrawalOpen');
      if (isProbed) return undefined;
      const outcome = await probeWithdrawals(this.context, draft.token);
      isProbed = true;
      return outcome === 'accepted' ? 'reread' : refuse(outcome);
    };
    const result = await this.submit({ ...draft, check });
    return result.status === 'paid' ? this.endWithdrawal(result.payment) : result;
  }

  /**
   * Asks a gateway to void the open withdrawal. The result is `settled` if a gateway has already
   * accepted it. The cancellation is stored first, so `resume` completes it.
   */
  async cancelWithdrawal(): Promise<WithdrawResult> {
    const { ledger } = this.context;
    const findOrder = async (): Promise<Order | undefined> => {
      const { order, withdrawal } = await this.pending();
      return order?.kind === 'withdrawal' ? order.order : withdrawal?.order;
    };
    let order = await findOrder();
    if (order === undefined) {
      // A restored wallet learns of its withdrawal from the authorities.
      const obstacle = await this.completeOrders();
      order = await findOrder();
      if (order === undefined) return obstacle ? refusalFor(obstacle) : refuse('noWithdrawal');
    }
    await ledger.markCancelled(order);
    // Otherwise a gateway that returns now would still get the request to pay out.
    for (const attempt of [...this.context.gatewayAttempts]) attempt.end();
    const obstacle = ledger.has(order) ? undefined : await this.completeOrders();
    const result = await this.outcomeOf(order, obstacle);
    return result.status === 'paid' ? this.endWithdrawal(result.payment) : result;
  }

  /**
   * Gives up the pending order if a quorum has not voted for it, and returns whether it can now never
   * be paid. Ask the user first: errors are unsigned, so a relay that holds the order back can use
   * this to freeze the account. A shown order is never given up.
   */
  async abandon(): Promise<boolean> {
    const { context } = this;
    const { ledger } = context;
    const order = await ledger.uncertifiedOrder();
    if (order === undefined || (await ledger.isShown(order))) return false;
    const mayGiveUp = async (): Promise<boolean> => {
      if (order.kind !== 'transfer') return true;
      // Another tab may be about to show it; see `release` in offline.ts.
      await ledger.markCancelled(order);
      return !(await ledger.isShown(order));
    };
    if (!(await this.queue.run(() => abandon(context, this.key, order, mayGiveUp)))) return false;
    return (await this.outcomeOf(order, await this.completeOrders())).status === 'refused';
  }

  /** Moves a voucher's balances to this account. Repeating it is safe. */
  sweep(voucherKey: SigningKey): Promise<SweepResult> {
    return this.enqueue(() => sweepVoucher(this.context, voucherKey));
  }

  /** Finds out what unfreezing the account would pay. Show that to the user; nothing is signed. */
  planUnfreeze(): Promise<UnfreezePlan | Refused> {
    return planUnfreeze(this.context);
  }

  /** Pays everything in a plan, and so unfreezes the account. `resume` finishes it if it is interrupted. */
  unfreeze(plan: UnfreezePlan): Promise<UnfreezeResult> {
    return this.enqueue(() => unfreeze(this.context, this.key, plan));
  }

  /** Returns the unfinished work in the store. It works offline. */
  async pending(): Promise<PendingWork> {
    const { ledger } = this.context;
    await ledger.reload();
    const order = await ledger.uncertifiedOrder();
    const open = ledger.openWithdrawal();
    const withdrawal = order?.kind === 'withdrawal' ? order : open?.order;
    const sweeps = await unfinishedSweeps(this.context);
    return {
      order: order && ledger.summary(order),
      withdrawal: open && ledger.entry(open.order),
      cancelling: withdrawal !== undefined && (await ledger.isCancelled(withdrawal)),
      sweeps: sweeps.map((sweep) => ledger.summary(sweep.order)),
      unfreezing: (await ledger.unfinishedThaw()) !== undefined,
    };
  }

  /** Continues all unfinished work with the stored bytes, and returns one result for each piece. */
  resume(): Promise<ResumeResult[]> {
    return this.resumeOnce();
  }

  private async resumeAll(): Promise<ResumeResult[]> {
    const { ledger } = this.context;
    await ledger.reload();
    const orders = await ledger.uncertifiedOrders();
    const wasUnfreezing = (await ledger.unfinishedThaw()) !== undefined;
    const wasKnown = ledger.snapshot();
    const obstacle = await this.completeOrders();
    const last = await ledger.lastOrder();
    const isAdopted =
      last && !wasKnown(last) && !orders.some(({ digest }) => equalBytes(digest, last.digest));
    if (isAdopted) orders.push(last);

    const outcomes = await Promise.all(orders.map((order) => this.outcomeOf(order, obstacle)));
    const results: ResumeResult[] = outcomes
      // A certified withdrawal has further steps, and gets its result below.
      .filter((result) => result.status !== 'paid' || result.payment.kind !== 'withdrawal');
    results.push(...(await resumeSweeps(this.context)));
    const open = ledger.openWithdrawal();
    if (open !== undefined) results.push(await this.endWithdrawal(ledger.entry(open.order)));
    if (results.length > 0 || wasUnfreezing) this.refreshWatchers();
    return results;
  }

  /** Completes signed orders, and fetches the open withdrawal if the store lacks it. */
  private async completeOrders(): Promise<Obstacle | undefined> {
    const view = await this.queue.run(async () => {
      const outcome = await completeOrders(this.context);
      return 'reason' in outcome && (await this.abandonRefused(outcome))
        ? completeOrders(this.context)
        : outcome;
    });
    if ('reason' in view) return view;
    const { balances, nextSequenceNumber } = view.state;
    if (balances.every(({ locked }) => locked === 0n)) return undefined;
    const isComplete = await fetchSent(this.context, 0n, nextSequenceNumber);
    return isComplete ? undefined : { reason: 'noQuorum' };
  }

  /** Gives up a stored withdrawal if authorities have no capacity for it, or refuse it after its cancellation. */
  private async abandonRefused({ reason, error }: Obstacle): Promise<boolean> {
    const { ledger } = this.context;
    const order = reason === 'rejected' ? await ledger.uncertifiedOrder() : undefined;
    if (order?.kind !== 'withdrawal') return false;
    const isCancelled = await ledger.isCancelled(order);
    return (error === 'ACCOUNTS_FULL' || isCancelled) && abandon(this.context, this.key, order);
  }

  /** What became of a stored order after `completeOrders`. */
  private async outcomeOf(order: Order, obstacle: Obstacle | undefined): Promise<PayResult> {
    const { ledger } = this.context;
    if (!(await ledger.isDecided(order, obstacle === undefined))) {
      return { status: 'pending', order: ledger.summary(order), reason: 'noQuorum', ...obstacle };
    }
    // Another tab or device may have made the same payment with another signature.
    const payment = ledger.sentPayments().find((sent) => isSamePayment(sent.order, order));
    if (payment === undefined) {
      const winner = ledger.sent(order.sequenceNumber)?.order;
      return refuse(
        winner?.kind === 'transfer' && isPlaceholder(winner) ? 'dropped' : 'superseded',
      );
    }
    return {
      status: 'paid',
      payment: ledger.entry(payment.order),
      confirmed: !obstacle,
      repeated: true,
    };
  }

  /** Runs outside the queue, so that an unreachable gateway does not delay payments. */
  private async endWithdrawal({ order, certificate }: HistoryEntry): Promise<Withdrawn> {
    await settle(this.context, this.key, { ...certificate, order });
    this.refreshWatchers();
    const withdrawal = this.context.ledger.entry(order);
    return { status: withdrawal.withdrawal ?? 'open', withdrawal };
  }

  private submit(draft: Draft): Promise<PayResult> {
    return this.enqueue(async () => {
      const result = await submitDraft(this.context, draft);
      if (result.status !== 'pending' || !(await this.abandonRefused(result))) return result;
      const view = await completeOrders(this.context);
      return this.outcomeOf(result.order.order, 'reason' in view ? view : undefined);
    });
  }

  private async enqueue<T>(operation: () => Promise<T>): Promise<T | Refused> {
    if (this.queue.length >= QUEUED_OPERATIONS_MAX) return refuse('busy');
    const result = await this.queue.run(operation);
    this.refreshWatchers();
    return result;
  }
}

function isSamePayment(a: Order, b: Order): boolean {
  const recipientOf = (order: Order): string =>
    order.kind === 'withdrawal' ? order.externalRecipient : toHex(order.recipient);
  return (
    a.id === b.id &&
    a.kind === b.kind &&
    a.token === b.token &&
    a.amount === b.amount &&
    recipientOf(a) === recipientOf(b)
  );
}

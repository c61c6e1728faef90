// Rules 1, 3 and 4 of docs/spec/client-rules.md: what the authorities have signed about an account.
import { broadcast } from '../net/retry.js';
import {
  type AccountInfo,
  equalBytes,
  type Order,
  toHex,
  verifyOrder,
  verifySeal,
} from '../protocol/index.js';
import type { Context } from './context.js';
import type { KnownState, TokenBalance } from './types.js';

/** How long a quorum that disagrees waits for the other authorities. */
const DISAGREEMENT_GRACE_MILLIS = 100;
/** The same if the answers do not rule out a certificate with the next sequence number, or a freeze. */
const UNSETTLED_GRACE_MILLIS = 1_000;

/** Sealed answers by authority. Their pending orders have the account's valid signature. */
type Answers = ReadonlyMap<number, AccountInfo>;

export interface QuorumView {
  readonly state: KnownState;
  readonly answers: Answers;
  /**
   * Whether a quorum has executed nothing from the next sequence number on. Every certificate has a
   * vote of an honest member of that quorum, so its order would then be among the pending ones.
   */
  readonly isSettled: boolean;
  /** Whether the signed answers show that no pending order can get a quorum of votes. */
  readonly isSplit: boolean;
  /** The pending orders with the next sequence number, the one to complete first. */
  readonly pending: readonly Order[];
}

/**
 * Reads the account from a quorum, or returns undefined at the timeout.
 *
 * @param graceMillis how long to wait for the other authorities, which may know a pending order
 */
export function readAccount(context: Context, graceMillis = 0): Promise<QuorumView | undefined> {
  return context.step(() => readOnce(context, graceMillis));
}

async function readOnce(context: Context, graceMillis: number): Promise<QuorumView | undefined> {
  const { committee, account } = context;
  const deadline = context.deadline();
  const answers = new Map<number, AccountInfo>();
  let isAgreed = false;
  await broadcast(context.authorities, deadline, async (node) => {
    const response = await context.request(node, { type: 'accountInfoRequest', account }, deadline);
    if (response?.type !== 'accountInfoResponse') return false;
    const { info, seal } = response;
    const isIdle = [info, ...answers.values()].every((each) => each.pendingOrder === undefined);
    if (isAgreed && isIdle) return true;
    const isAuthentic =
      seal.authority === node &&
      info.requestId === response.requestId &&
      equalBytes(info.account, account) &&
      verifySeal(committee, info, seal);
    if (!isAuthentic) return false;
    const isOwn = info.pendingOrder !== undefined && isOwnOrder(context, info.pendingOrder);
    answers.set(node, isOwn ? info : { ...info, pendingOrder: undefined });
    if (context.isQuorum(answers.keys())) {
      isAgreed ||= context.isQuorum(
        authoritiesWith(answers, (other) => fingerprint(other) === fingerprint(info)),
      );
      const { isSettled, pending } = merge(context, answers);
      const isContested = new Set(pending.map(({ digest }) => toHex(digest))).size > 1;
      const patienceMillis =
        isSettled && !isContested ? DISAGREEMENT_GRACE_MILLIS : UNSETTLED_GRACE_MILLIS;
      const waitMillis = Math.max(graceMillis, isAgreed && !isContested ? 0 : patienceMillis);
      if (waitMillis === 0) deadline.end();
      else deadline.endAfter(waitMillis);
    }
    return true;
  });
  if (committee !== context.committee || !context.isQuorum(answers.keys())) return undefined;
  context.follower.onServing();
  return merge(context, answers);
}

/** Returns whether the account has signed the order. Such an order authenticates itself. */
export function isOwnOrder({ committee, ledger }: Context, order: Order): boolean {
  return (
    order.kind !== 'deposit' &&
    ledger.isSent(order) &&
    committee.token(order.token) !== undefined &&
    verifyOrder(committee, order)
  );
}

export function authoritiesWith<T>(
  answers: ReadonlyMap<number, T>,
  test: (answer: T) => boolean,
): number[] {
  return [...answers].filter(([, answer]) => test(answer)).map(([node]) => node);
}

export function balanceIn(info: AccountInfo, token: number): { balance: bigint; locked: bigint } {
  return info.balances.find((each) => each.token === token) ?? { balance: 0n, locked: 0n };
}

function merge(context: Context, answers: Answers): QuorumView {
  const next = vouched(context, answers, (info) => info.nextSequenceNumber);
  const pendingAt = (info: AccountInfo): Order | undefined =>
    info.pendingOrder?.sequenceNumber === next ? info.pendingOrder : undefined;
  const votersFor = (order: Order, isFor: boolean): number[] =>
    authoritiesWith(answers, (info) => {
      const voted = pendingAt(info);
      return voted !== undefined && equalBytes(voted.digest, order.digest) === isFor;
    });
  const powerFor = (order: Order): bigint => context.committee.powerOf(votersFor(order, true));
  // The authorities' own preference (docs/spec/peers.md#gossip-and-equivocation).
  const pending = [...answers.values()]
    .flatMap((info) => pendingAt(info) ?? [])
    .sort(
      (a, b) =>
        Number(powerFor(b) - powerFor(a)) ||
        Number(a.timestampMicros - b.timestampMicros) ||
        (toHex(a.digest) < toHex(b.digest) ? -1 : 1),
    );
  const [leader] = pending;
  const current = new Map([...answers].filter(([, info]) => info.nextSequenceNumber >= next));
  const balances = context.committee.tokens.map((token): TokenBalance => {
    const balance = vouched(context, current, (info) => balanceIn(info, token.id).balance);
    const locked = vouched(context, current, (info) => balanceIn(info, token.id).locked);
    const rest = balance - (leader?.token === token.id ? leader.amount : 0n);
    return { token, balance, locked, spendable: rest > 0n ? rest : 0n };
  });
  const { frozenAt } = context;
  const frozen = leader !== undefined && context.blocksQuorum(votersFor(leader, false));
  const wasRefused =
    frozenAt?.epoch === context.committee.epoch && frozenAt.sequenceNumber === next;
  return {
    state: { status: 'known', nextSequenceNumber: next, balances, frozen: frozen || wasRefused },
    isSplit: frozen,
    answers,
    isSettled: context.isQuorum(
      authoritiesWith(answers, (info) => info.nextSequenceNumber <= next),
    ),
    pending,
  };
}

/** Returns the highest value that more than f voting power has reached. */
function vouched(
  context: Context,
  answers: Answers,
  valueOf: (info: AccountInfo) => bigint,
): bigint {
  const descending = [...answers.values()].map(valueOf).sort((a, b) => Number(b - a));
  const isVouched = (value: bigint): boolean =>
    context.includesHonest(authoritiesWith(answers, (info) => valueOf(info) >= value));
  return descending.find(isVouched) ?? 0n;
}

function fingerprint({ nextSequenceNumber, balances }: AccountInfo): string {
  const amounts = balances
    .filter(({ balance, locked }) => balance !== 0n || locked !== 0n)
    .map(({ token, balance, locked }) => `${token}:${balance}:${locked}`);
  return `${nextSequenceNumber} ${amounts.join()}`;
}

// An epoch that starts from a backup lacks the later payments (docs/spec/epochs.md).
import { broadcast } from '../net/retry.js';
import { settlementDigest } from '../protocol/index.js';
import type { Context } from './context.js';
import { confirm } from './delivery.js';
import { isAcknowledgement } from './responses.js';

/** Has the account's certificates from this sequence number on executed. Returns whether all are. */
export async function confirmSent(context: Context, first: bigint): Promise<boolean> {
  const { ledger } = context;
  const last = ledger.nextSequenceNumber - 1n;
  for (let number = first; number <= last; number++) {
    const certificate = ledger.sent(number);
    if (certificate === undefined) continue;
    // Catch-up delivers the last one's predecessors, but only those of this epoch.
    if (number < last && certificate.epoch === context.committee.epoch) continue;
    if (!(await confirm(context, certificate))) return false;
    if (certificate.epoch < context.committee.epoch) await replayReceipt(context, number);
  }
  return true;
}

/** Ends an executed withdrawal again with its stored receipt, if there is one. */
export function replayReceipt(context: Context, sequenceNumber: bigint): Promise<void> {
  return context.step(async () => {
    const { committee, ledger } = context;
    const settlement = ledger.receipt(sequenceNumber);
    const certificate = ledger.sent(sequenceNumber);
    if (settlement === undefined || certificate === undefined) return;
    const digest = settlementDigest(settlement);
    const accepted = new Set<number>();
    const delivery = context.deadline();
    await broadcast(context.authorities, delivery, async (node) => {
      const response = await context.request(node, { type: 'settlement', settlement }, delivery);
      if (isAcknowledgement(context, node, digest, response)) accepted.add(node);
      if (context.isQuorum(accepted)) delivery.end();
      return response !== undefined;
    });
    // The gateway has lost it too, and would decide anew unless it finds the receipt at a quorum.
    if (!context.isQuorum(accepted)) return;
    const notice = context.deadline();
    await broadcast([committee.authorities.length + settlement.gateway], notice, async (node) => {
      const request = { type: 'confirmationRequest', certificate } as const;
      return (await context.request(node, request, notice))?.type === 'settlementResponse';
    });
  });
}

// What has become of the wallet's withdrawals, which only a site's gateway knows
// (docs/spec/withdrawals.md, "Payouts at a site").
import {
  type HistoryEntry,
  type SigningKey,
  formatAddress,
  toHex,
  utf8ToBytes,
} from '@meshpay/client';
import { sha256 } from '@noble/hashes/sha2.js';
import { useEffect, useRef, useState } from 'preact/hooks';
import { isCashRecipient } from '../common/cash-pickup.js';
import type { WithdrawalRequest } from '../common/contract.js';
import { isCorrectionRecipient } from '../common/correction.js';
import { DONATION_RECIPIENT } from '../common/donation.js';
import { defineText, keyValues, useResume, useSite, useVisible } from '../common/index.js';
import { requestProgress } from './visitor-api.js';

const PREFIX = 'wallet/collected/';
/** As in `WithdrawalRequest.java`. */
const NUMBERS_MAX = 50;
/** While a pickup code is shown, the desk may pay at any moment. */
const PICKUP_POLL_MILLIS = 3_000;
const POLL_MILLIS = 60_000;

export type Progress = WithdrawalRequest.Progress;

export const useStageText = defineText(
  'payoutStage',
  {
    waiting: 'Waiting',
    paid: 'Paid out',
    returned: 'Returned',
    voided: 'Cancelled',
    unknown: 'Status unknown',
    returnedHint:
      'Your account could not be paid. Your money is safe. Enter another account, or ask the organiser.',
    redirect: 'Enter another account',
  },
  {
    waiting: 'Wartet',
    paid: 'Ausgezahlt',
    returned: 'Zurück\u00adgekommen',
    voided: 'Storniert',
    unknown: 'Stand unbekannt',
    returnedHint:
      'Die Zahlung auf Ihr Konto war nicht möglich. Ihr Geld ist sicher. Geben Sie ein anderes Konto an oder fragen Sie den Veranstalter.',
    redirect: 'Anderes Konto angeben',
  },
);

export interface Payouts {
  /** The progress of every accepted withdrawal, by its key. */
  readonly payouts: ReadonlyMap<string, Progress>;
  /** The cash that waits at the desk, or that may, unless the user has marked it as collected. */
  readonly uncollected: readonly HistoryEntry[];
  readonly markCollected: (orderKey: string) => Promise<void>;
  readonly reloadPayouts: () => Promise<void>;
}

/** Returns what a wallet signs for the fields of a request. */
export const subjectOf = (fields: readonly (string | number)[]): Uint8Array =>
  sha256(utf8ToBytes(fields.join(' ')));

/** Asks the gateway while the page is visible. Without its latest answer, a payout is unknown. */
export function usePayouts(
  signingKey: SigningKey,
  entries: readonly HistoryEntry[],
  shownOrderKey: string | undefined,
): Payouts {
  const { committee } = useSite();
  const isVisible = useVisible();
  const [answer, setAnswer] = useState<readonly Progress[]>([]);
  const [collected, setCollected] = useState<ReadonlySet<string>>();
  const lastRequest = useRef(0);

  const accepted = entries.filter(
    (each) =>
      each.withdrawal === 'settled' &&
      !isCorrectionRecipient(each.counterparty) &&
      each.counterparty !== DONATION_RECIPIENT,
  );
  const payouts = new Map<string, Progress>();
  for (const { key, order } of accepted) {
    const number = Number(order.sequenceNumber);
    const known = answer.find((each) => each.number === number);
    payouts.set(key, known ?? { number, stage: 'unknown', redirected: false });
  }
  const stageOf = (key: string): Progress['stage'] | undefined => payouts.get(key)?.stage;
  const cash = accepted.filter(({ counterparty }) => isCashRecipient(counterparty));
  const isUnmarked = (key: string): boolean => collected?.has(key) === false;
  const uncollected = cash.filter(
    ({ key }) => stageOf(key) === 'waiting' || (stageOf(key) === 'unknown' && isUnmarked(key)),
  );

  const loadCollected = async (): Promise<void> => {
    const records = await keyValues.entries(PREFIX).catch(() => []);
    setCollected(new Set(records.map(([key]) => key.slice(PREFIX.length))));
  };
  const markCollected = (orderKey: string): Promise<void> =>
    keyValues.put(PREFIX + orderKey, true).then(loadCollected);
  // Cash that the desk has paid must not be listed again when the phone is offline.
  const newlyPaid = cash.find(({ key }) => stageOf(key) === 'paid' && isUnmarked(key))?.key;
  useEffect(() => {
    if (newlyPaid) markCollected(newlyPaid).catch(console.warn);
  }, [newlyPaid]);

  const numbers = [...payouts.values()].slice(0, NUMBERS_MAX).map(({ number }) => number);
  const reloadPayouts = async (): Promise<void> => {
    if (numbers.length === 0) return;
    const request = ++lastRequest.current;
    const reply = await requestProgress({
      account: formatAddress(signingKey.publicKey),
      numbers,
      signature: toHex(signingKey.sign(committee.signedMessage('progress', subjectOf(numbers)))),
    });
    if (request !== lastRequest.current) return;
    if (reply.kind === 'ok') setAnswer(reply.value.withdrawals);
    else setAnswer((earlier) => earlier.map((each) => ({ ...each, stage: 'unknown' })));
  };
  useResume(() => Promise.all([loadCollected(), reloadPayouts()]));
  const shownPayout = payouts.get(shownOrderKey ?? '')?.number;
  useEffect(() => void reloadPayouts(), [numbers.join(), shownPayout]);
  const isAtDesk = uncollected.some(({ key }) => key === shownOrderKey);
  // Each answer starts the next pause, so requests do not pile up on a slow network.
  useEffect(() => {
    if (!isVisible) return undefined;
    const pause = isAtDesk ? PICKUP_POLL_MILLIS : POLL_MILLIS;
    const timer = setTimeout(() => void reloadPayouts(), pause);
    return () => clearTimeout(timer);
  }, [answer, numbers.join(), isVisible, isAtDesk]);

  return { payouts, uncollected, markCollected, reloadPayouts };
}

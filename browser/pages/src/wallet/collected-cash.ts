import type { HistoryEntry } from '@meshpay/client';
import { useState } from 'preact/hooks';
import { isCashRecipient } from '../common/cash-pickup.js';
import { keyValues, useResume } from '../common/index.js';

const PREFIX = 'wallet/collected/';

export interface CashPickups {
  /** The accepted cash withdrawals that the user has not marked as collected. */
  readonly uncollected: readonly HistoryEntry[];
  readonly markCollected: (orderKey: string) => Promise<void>;
}

/** Only the desk knows that cash was handed out, so the wallet reminds the user until they say so. */
export function useCashPickups(entries: readonly HistoryEntry[]): CashPickups {
  const [collected, setCollected] = useState<ReadonlySet<string>>();
  const load = async (): Promise<void> => {
    const records = await keyValues.entries(PREFIX).catch(() => []);
    setCollected(new Set(records.map(([key]) => key.slice(PREFIX.length))));
  };
  useResume(load);
  return {
    uncollected: entries.filter(
      ({ key, withdrawal, counterparty }) =>
        withdrawal === 'settled' && isCashRecipient(counterparty) && collected?.has(key) === false,
    ),
    markCollected: (orderKey) => keyValues.put(PREFIX + orderKey, true).then(load),
  };
}

import {
  type AccountEvent,
  type HistoryEntry,
  type OfflineResult,
  type OfflineState,
  type PendingWork,
  type ResumeResult,
  type SigningKey,
  type SweepResult,
  type UnfreezeResult,
  Wallet,
} from '@meshpay/client';
import { useCallback, useEffect, useRef, useState } from 'preact/hooks';
import { useAccount, useResume, useVisible, walletStore } from '../common/index.js';
import { type AccountView, useAccountView } from './account-view.js';
import { type BackupState, useBackupState } from './backup-state.js';
import { type Payouts, usePayouts } from './payout-progress.js';

/** The pause between attempts to finish a payment or withdrawal. */
const RESUME_INTERVAL_MILLIS = 3_000;

type Outcome = OfflineResult | ResumeResult | SweepResult | UnfreezeResult;

/** What the store holds. It is available offline. */
interface Stored {
  /** Newest first. */
  readonly entries: readonly HistoryEntry[];
  readonly pending: PendingWork;
  readonly offline: OfflineState;
  readonly storage: 'loading' | 'ready' | 'failed';
}

/** A wallet with everything that the screens show about it. */
export interface WalletView extends AccountView, Stored, Payouts {
  readonly wallet: Wallet;
  readonly signingKey: SigningKey;
  readonly backup: BackupState;
  /** Whether `entries` has been complete since the page opened, so that additions are news. */
  readonly isInSync: boolean;
  /** Whether the wallet has never had a payment, so that a top-up comes next. */
  readonly isNew: boolean;
  /** A final payment that a quorum may not have executed, so that the payee may not see it. */
  readonly undelivered: HistoryEntry | undefined;
  /** Reads the store again. */
  readonly reload: () => Promise<void>;
  /** Runs a wallet operation and then reads the store. Yields undefined if the store failed. */
  readonly run: <R extends Outcome>(operation: Promise<R>) => Promise<R | undefined>;
}

/** Follows a wallet while the page is visible, and finishes whatever was interrupted. */
export function useWalletView(
  signingKey: SigningKey,
  expectsPayment: boolean,
  shownOrderKey?: string,
): WalletView {
  const wallet = useAccount(
    (committee, relay) => new Wallet(committee, relay, walletStore, signingKey),
    signingKey,
  );
  const isVisible = useVisible();
  const [stored, reload] = useStored(wallet);
  const [account, onState] = useAccountView(wallet);
  const payouts = usePayouts(signingKey, stored.entries, shownOrderKey);
  const backup = useBackupState(signingKey);
  const [isInSync, setInSync] = useState(false);
  const [unconfirmedKey, setUnconfirmedKey] = useState<string>();
  const [resumptions, setResumptions] = useState(0);

  const noteDelivery = (result: Outcome | undefined): void => {
    if (result?.status === 'paid' && !result.confirmed) setUnconfirmedKey(result.payment.key);
  };
  const run: WalletView['run'] = async (operation) => {
    const result = await operation.catch(() => undefined);
    noteDelivery(result);
    await reload();
    return result;
  };
  const resume = async (): Promise<void> => {
    // Another tab may have changed the store, and the network must not delay showing that.
    void reload();
    (await wallet.resume().catch(() => [])).forEach(noteDelivery);
    await reload();
    setResumptions((count) => count + 1);
  };
  useResume(resume);

  const undelivered = stored.entries.find(
    ({ kind, key, order }) =>
      kind === 'sent' &&
      order.sequenceNumber >= (account.state?.nextSequenceNumber ?? 0n) &&
      (key === unconfirmedKey || account.freshness === 'stale'),
  );
  const { order, withdrawal, sweeps, unfreezing } = stored.pending;
  const isUnfinished =
    (order ?? withdrawal ?? sweeps[0] ?? undelivered) !== undefined ||
    unfreezing ||
    account.freshness === 'stale' ||
    stored.storage === 'failed';
  useEffect(() => {
    if (!isUnfinished || !isVisible) return undefined;
    const timer = setTimeout(() => {
      void resume().then(() => wallet.syncHistory().catch(console.warn));
    }, RESUME_INTERVAL_MILLIS);
    return () => clearTimeout(timer);
  }, [isUnfinished, isVisible, resumptions]);

  const isNew = isInSync && stored.entries.length === 0;
  const isWaiting = expectsPayment || isNew;
  useEffect(() => {
    if (!isVisible) return undefined;
    const onEvent = async (event: AccountEvent): Promise<void> => {
      if (event.type !== 'state') return reload();
      onState(event.state);
      if (event.state.status === 'unknown') return;
      await reload();
      if (event.complete) setInSync(true);
    };
    return wallet.watch((event) => void onEvent(event), {
      mode: isWaiting ? 'active' : 'idle',
    });
  }, [wallet, isVisible, isWaiting]);

  // Only the store knows the payments shown at a till, so a balance without it may be too high.
  const balance: AccountView =
    stored.storage === 'loading'
      ? { state: undefined, freshness: 'loading' }
      : { ...account, state: withoutUndelivered(account.state, stored.offline) };
  const progress = { isInSync, isNew, undelivered, backup };
  return { wallet, signingKey, ...balance, ...stored, ...payouts, ...progress, reload, run };
}

/** Takes the orders that no quorum has reported yet off what can be spent. */
function withoutUndelivered(
  state: AccountView['state'],
  { undelivered, spendable }: OfflineState,
): AccountView['state'] {
  if (state === undefined || undelivered.length === 0) return state;
  const balances = state.balances.map((each) => {
    const rest = spendable.get(each.token.id) ?? each.spendable;
    return rest < each.spendable ? { ...each, spendable: rest } : each;
  });
  return { ...state, balances };
}

/** Reads the store. Calls that arrive during a read share the next one. */
function useStored(wallet: Wallet): [Stored, () => Promise<void>] {
  const [stored, setStored] = useState<Stored>({
    entries: [],
    pending: { cancelling: false, sweeps: [], unfreezing: false },
    offline: { shown: [], undelivered: [], spendable: new Map(), isSynced: false },
    storage: 'loading',
  });
  const reads = useRef<{ last: Promise<void>; isQueued: boolean }>({
    last: Promise.resolve(),
    isQueued: false,
  }).current;
  const reload = useCallback(() => {
    if (reads.isQueued) return reads.last;
    reads.isQueued = true;
    reads.last = reads.last.then(async () => {
      reads.isQueued = false;
      try {
        // In this order, an order that is certified between the reads appears in the last.
        const pending = await wallet.pending();
        const offline = await wallet.offlineState();
        setStored({ pending, offline, entries: await wallet.history(), storage: 'ready' });
      } catch {
        setStored((previous) => ({ ...previous, storage: 'failed' }));
      }
    });
    return reads.last;
  }, [wallet, reads]);
  return [stored, reload];
}

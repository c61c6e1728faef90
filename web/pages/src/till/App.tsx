import { Account, type SigningKey, Wallet, formatAddress, parseAddress } from '@meshpay/client';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { BackupScreen, WalletGate, keyValues, useAccount, walletStore } from '../common/index.js';
import { LoadingScreen, Till } from './Till.js';
import { WatchOffer, WatchSetup } from './WatchSetup.js';

const WATCHED_ADDRESS_KEY = 'till/watch';

type Mode =
  | { readonly kind: 'loading' | 'failed' | 'key' | 'watchSetup' }
  | { readonly kind: 'watch'; readonly address: string };

/** Decides whether this terminal holds the stall's key or only watches its address. */
export function App(): VNode {
  const [mode, setMode] = useState<Mode>({ kind: 'loading' });

  async function load(): Promise<void> {
    try {
      const address = await keyValues.get(WATCHED_ADDRESS_KEY);
      setMode(typeof address === 'string' ? { kind: 'watch', address } : { kind: 'key' });
    } catch {
      setMode({ kind: 'failed' });
    }
  }
  useEffect(() => void load(), []);

  async function watch(stall: Uint8Array): Promise<void> {
    await keyValues.put(WATCHED_ADDRESS_KEY, formatAddress(stall));
    await load();
  }

  async function stopWatching(): Promise<void> {
    await keyValues.delete(WATCHED_ADDRESS_KEY);
    await load();
  }

  switch (mode.kind) {
    case 'loading':
    case 'failed':
      return <LoadingScreen hasFailed={mode.kind === 'failed'} onRetry={load} />;
    case 'watchSetup':
      return <WatchSetup onConfirm={watch} onBack={() => setMode({ kind: 'key' })} />;
    case 'watch':
      return <WatchOnlyTill address={mode.address} onStopWatching={stopWatching} />;
    case 'key':
      // Only a terminal without a key offers watching, so no link can redirect a stall's takings.
      return (
        <WalletGate
          role="till"
          extra={<WatchOffer onAccept={() => setMode({ kind: 'watchSetup' })} />}
        >
          {(key: SigningKey) => <KeyTill signingKey={key} />}
        </WalletGate>
      );
  }
}

function KeyTill({ signingKey }: { signingKey: SigningKey }): VNode {
  const wallet = useAccount(
    (committee, relay) => new Wallet(committee, relay, walletStore, signingKey),
    signingKey,
  );
  return (
    <Till
      account={wallet}
      backupScreen={(onBack) => (
        <BackupScreen role="till" signingKey={signingKey} onBack={onBack} />
      )}
    />
  );
}

function WatchOnlyTill(props: { address: string; onStopWatching: () => Promise<void> }): VNode {
  const account = useAccount(
    (committee, relay) => new Account(committee, relay, walletStore, parseAddress(props.address)),
    props.address,
  );
  return <Till account={account} onStopWatching={props.onStopWatching} />;
}

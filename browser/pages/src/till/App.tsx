import {
  Account,
  ReadKey,
  type SigningKey,
  Wallet,
  formatAddress,
  parseAddress,
  toHex,
} from '@meshpay/client';
import type { VNode } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import {
  WalletGate,
  keyValues,
  useAccount,
  useLink,
  useSite,
  walletStore,
} from '../common/index.js';
import { database } from '../common/storage/index.js';
import { KeyStore } from '../common/storage/key-store.js';
import { LoginSetup } from './LoginSetup.js';
import { LoginTill } from './LoginTill.js';
import { LoadingScreen, Till } from './Till.js';
import { type WatchCode, WatchOffer, WatchRenewal, WatchSetup } from './WatchSetup.js';
import { type Login, storedLogin } from './session.js';

const WATCHED_ADDRESS_KEY = 'till/watch';
const READ_KEY_KEY = 'till/readKey';
const LOGIN_LINK = 'login=';

type Mode =
  | { readonly kind: 'loading' | 'failed' | 'key' | 'watchSetup' }
  | { readonly kind: 'login'; readonly login: Login }
  | { readonly kind: 'watch'; readonly address: string; readonly readKey: unknown };

/** A login hides a watched address, which hides a key. Leaving one brings back the next. */
async function storedMode(): Promise<Mode> {
  const login = await storedLogin.load();
  if (login) return { kind: 'login', login };
  const address = await keyValues.get(WATCHED_ADDRESS_KEY);
  const readKey = await keyValues.get(READ_KEY_KEY);
  return typeof address === 'string' ? { kind: 'watch', address, readKey } : { kind: 'key' };
}

/** Returns the address for which this device takes payments, if it is set up as a till. */
async function storedStall(): Promise<string | undefined> {
  const mode = await storedMode();
  if (mode.kind === 'login') return mode.login.stall.address;
  if (mode.kind === 'watch') return mode.address;
  const key = await new KeyStore(database, 'till').load();
  return key && formatAddress(key.publicKey);
}

/** Decides whether this terminal has a login, holds the stall's key, or only watches its address. */
export function App(): VNode {
  const [mode, setMode] = useState<Mode>({ kind: 'loading' });
  const [link, clearLink] = useLink();

  async function load(): Promise<void> {
    try {
      setMode(await storedMode());
    } catch {
      setMode({ kind: 'failed' });
    }
  }
  useEffect(() => void load(), []);

  async function watch({ address, readKey }: WatchCode): Promise<void> {
    if (readKey) await keyValues.put(READ_KEY_KEY, readKey.toBytes());
    await keyValues.put(WATCHED_ADDRESS_KEY, formatAddress(address));
    await load();
  }

  async function stopWatching(): Promise<void> {
    await keyValues.delete(READ_KEY_KEY);
    await keyValues.delete(WATCHED_ADDRESS_KEY);
    await load();
  }

  async function logIn(login: Login): Promise<void> {
    await storedLogin.save(login);
    await load();
    clearLink();
  }

  async function logOut(): Promise<void> {
    await storedLogin.remove();
    clearLink();
    await load();
  }

  if (link?.startsWith(LOGIN_LINK) && mode.kind !== 'loading' && mode.kind !== 'failed') {
    return (
      <LoginSetup
        key={link}
        code={link.slice(LOGIN_LINK.length)}
        readCurrentStall={storedStall}
        onLogin={logIn}
        onCancel={clearLink}
      />
    );
  }
  switch (mode.kind) {
    case 'login':
      return <LoginTill login={mode.login} onLogOut={logOut} />;
    case 'loading':
    case 'failed':
      return <LoadingScreen hasFailed={mode.kind === 'failed'} onRetry={load} />;
    case 'watchSetup':
      return <WatchSetup onConfirm={watch} onBack={() => setMode({ kind: 'key' })} />;
    case 'watch':
      return (
        <Terminal
          address={mode.address}
          storedReadKey={mode.readKey}
          onRenew={watch}
          onStopWatching={stopWatching}
        />
      );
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
  return <Till account={wallet} signingKey={signingKey} />;
}

/** A terminal without a read key would never see a payment on a site with private reads. */
function Terminal(props: {
  address: string;
  storedReadKey: unknown;
  onRenew: (code: WatchCode) => Promise<void>;
  onStopWatching: () => Promise<void>;
}): VNode {
  const { address, storedReadKey, onRenew, onStopWatching } = props;
  const { committee, privateReads } = useSite();
  const code = useMemo((): WatchCode => {
    const stall = parseAddress(address);
    const bytes = storedReadKey instanceof Uint8Array ? storedReadKey : new Uint8Array();
    return { address: stall, readKey: ReadKey.fromBytes(committee, stall, bytes) };
  }, [address, storedReadKey, toHex(committee.genesis.id)]);
  return privateReads && code.readKey === undefined ? (
    <WatchRenewal stall={code.address} onRenew={onRenew} onStopWatching={onStopWatching} />
  ) : (
    <WatchOnlyTill code={code} onStopWatching={onStopWatching} />
  );
}

function WatchOnlyTill(props: { code: WatchCode; onStopWatching: () => Promise<void> }): VNode {
  const { address, readKey } = props.code;
  const account = useAccount(
    (committee, relay) => new Account(committee, relay, walletStore, address, { readKey }),
    props.code,
  );
  return <Till account={account} onStopWatching={props.onStopWatching} />;
}

import { Account, ReadKey, fromHex, parseAddress, toHex } from '@meshpay/client';
import type { VNode } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import {
  Button,
  Notice,
  Scanner,
  Screen,
  openLink,
  useAccount,
  useResume,
  useSite,
  useVisible,
  walletStore,
} from '../common/index.js';
import { Till } from './Till.js';
import { useLoginText } from './login-text.js';
import { type Login, TillSession } from './session.js';

/** How soon a till notices a revocation, the end of sales, or that the gateway is down. */
const CHECK_INTERVAL_MILLIS = 10_000;

/** A till of a custodial stall, whose key the gateway keeps. It watches the account with a read key. */
export function LoginTill(props: { login: Login; onLogOut: () => Promise<void> }): VNode {
  const { committee } = useSite();
  const [, setRevision] = useState(0);
  const session = useMemo(
    () => new TillSession(props.login, () => setRevision((old) => old + 1)),
    [props.login],
  );
  useResume(() => Promise.all([session.load(), session.check()]));
  const isVisible = useVisible();
  useEffect(() => {
    if (!isVisible) return undefined;
    const timer = setInterval(() => void session.check(), CHECK_INTERVAL_MILLIS);
    return () => clearInterval(timer);
  }, [session, isVisible]);

  const { stall, readKey: hex, isRevoked } = session.login;
  // The grant does not verify if the site has become another network.
  const readKey = useMemo(
    () =>
      ReadKey.fromBytes(committee, parseAddress(stall.address), fromHex(hex) ?? new Uint8Array()),
    [stall.address, hex, toHex(committee.genesis.id)],
  );
  return isRevoked || readKey === undefined ? (
    <RevokedScreen onLogOut={props.onLogOut} />
  ) : (
    <WatchingTill session={session} readKey={readKey} onLogOut={props.onLogOut} />
  );
}

function WatchingTill(props: {
  session: TillSession;
  readKey: ReadKey;
  onLogOut: () => Promise<void>;
}): VNode {
  const { readKey } = props;
  const account = useAccount(
    (committee, relay) => new Account(committee, relay, walletStore, readKey.account, { readKey }),
    readKey,
  );
  return <Till account={account} session={props.session} onStopWatching={props.onLogOut} />;
}

function RevokedScreen({ onLogOut }: { onLogOut: () => Promise<void> }): VNode {
  const t = useLoginText();
  const [isScanning, setScanning] = useState(false);
  const actions = (
    <>
      {!isScanning && (
        <Button icon="scan" onClick={() => setScanning(true)}>
          {t.scanNew}
        </Button>
      )}
      <Button kind="quiet" onClick={onLogOut}>
        {t.logOut}
      </Button>
    </>
  );
  return (
    <Screen title={t.revoked} actions={actions}>
      <Notice kind="error">{t.revokedHelp}</Notice>
      {isScanning && <Scanner onScan={openLink} />}
    </Screen>
  );
}

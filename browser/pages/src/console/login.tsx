import { toHex } from '@meshpay/client';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import {
  keyValues,
  Notice,
  openLink,
  Scanner,
  Screen,
  Spinner,
  useLink,
  useSite,
} from '../common/index.js';
import { ConsoleApi } from './api.js';
import { Console } from './console.js';
import { useText } from './text/frame.js';

interface Login {
  readonly code: string;
  readonly organiser: string;
  readonly readOnly?: boolean;
}

type Failure = 'notALogin' | 'unauthorized' | 'unreachable' | 'storageFailed';

/** The fragment of a login link, or the code alone, as typed from paper. */
const LOGIN = /^(?:login=)?([\w.~-]{1,256})$/;

/** Shows the console once this browser has a login. A link replaces it only if the node accepts it. */
export function LoginGate(): VNode {
  const t = useText();
  const { committee, desk, refundsOnly } = useSite();
  // The refund host has the console, although its cash desk is closed.
  const isServed = desk || refundsOnly;
  const [link, clearLink] = useLink();
  const [login, setLogin] = useState<Login | 'loading' | undefined>('loading');
  const [failure, setFailure] = useState<Failure>();
  const networkId = toHex(committee.genesis.id);
  const storageKey = `console/login/${networkId}`;

  async function accept(fragment: string): Promise<Failure | undefined> {
    const code = LOGIN.exec(fragment.replace(/\s/g, ''))?.[1];
    if (code === undefined) return 'notALogin';
    const api = new ConsoleApi(code);
    const reply = await api.query('login');
    if (reply.kind !== 'ok') return api.isRevoked.value ? 'unauthorized' : 'unreachable';
    await keyValues.put(storageKey, { code, ...reply.value });
    return undefined;
  }

  async function load(): Promise<void> {
    try {
      if (link !== undefined && isServed) setFailure(await accept(link));
      setLogin((await keyValues.get(storageKey)) as Login | undefined);
    } catch {
      setFailure('storageFailed');
      setLogin(undefined);
    }
    if (link !== undefined && isServed) clearLink();
  }
  useEffect(() => void load(), [storageKey, link, isServed]);

  async function logOut(reason?: Failure): Promise<void> {
    await keyValues.delete(storageKey);
    setFailure(reason);
    setLogin(undefined);
  }

  if (isServed && typeof login === 'object') {
    return (
      <Console
        key={login.code}
        {...login}
        networkId={networkId}
        warning={failure && t.linkIgnored(login.organiser)}
        onLogOut={() => logOut()}
        onRevoked={() => logOut('unauthorized')}
      />
    );
  }
  return (
    <Screen title={t.console}>
      {!isServed ? (
        <Notice>{t.noConsole}</Notice>
      ) : login === 'loading' ? (
        <Spinner />
      ) : (
        <>
          {failure && <Notice kind="error">{t[failure]}</Notice>}
          <p>{t.logInHint}</p>
          <Scanner onScan={openLink} />
        </>
      )}
    </Screen>
  );
}

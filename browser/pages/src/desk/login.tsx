import { type Code, toHex } from '@meshpay/client';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { parsePickup } from '../common/cash-pickup.js';
import { keyValues, Notice, Screen, Spinner, useLink, useSite } from '../common/index.js';
import { DeskApi } from './api.js';
import { codeOf, CodeScanner } from './code-scanner.js';
import { Desk } from './desk.js';
import { Outbox } from './outbox.js';
import { QueryScreen, useQuery } from './query.js';
import { useText } from './text.js';

/** A login that the node has accepted. `token` is the symbol of the cashier's currency. */
interface Login {
  readonly code: string;
  readonly cashier: string;
  readonly token: string;
}

const loginCode = (link?: Code): string | undefined =>
  link?.kind === 'login' ? link.code : undefined;

/** Shows the desk once this browser has a login. A new link replaces it only if the node accepts it. */
export function LoginGate(): VNode {
  const t = useText();
  const { committee, desk } = useSite();
  const [link, clearLink] = useLink();
  const [login, setLogin] = useState<Login | 'loading' | 'failed' | undefined>('loading');
  const [offered, setOffered] = useState<string>();
  const networkId = toHex(committee.genesis.id);
  const storageKey = `desk/login/${networkId}`;

  useEffect(() => {
    keyValues.get(storageKey).then(
      (stored) => setLogin(stored as Login | undefined),
      () => setLogin('failed'),
    );
  }, [storageKey]);
  useEffect(() => {
    // The desk itself handles pickup links.
    if (link === undefined || parsePickup(link)) return;
    setOffered(loginCode(codeOf(link, committee)));
    clearLink();
  }, [link]);

  function accept(accepted: Login): void {
    keyValues.put(storageKey, accepted).then(
      () => {
        setLogin(accepted);
        setOffered(undefined);
      },
      () => setLogin('failed'),
    );
  }

  async function logOut(): Promise<void> {
    await keyValues.delete(storageKey);
    setLogin(undefined);
  }

  if (!desk || login === 'failed') {
    return (
      <Screen title={t.desk}>
        <Notice kind="error">{desk ? t.storageFailed : t.noDesk}</Notice>
      </Screen>
    );
  }
  if (login === 'loading')
    return (
      <Screen title={t.desk}>
        <Spinner />
      </Screen>
    );
  if (offered !== undefined) {
    return (
      <LoginCheck
        key={offered}
        code={offered}
        onAccept={accept}
        onBack={() => setOffered(undefined)}
      />
    );
  }
  const token = committee.tokens.find(({ symbol }) => symbol === login?.token);
  if (!login || !token) {
    return (
      <Screen title={t.desk}>
        <p>{t.logInHint}</p>
        <CodeScanner
          pick={(text) => loginCode(codeOf(text, committee))}
          onPick={setOffered}
          wrongCode={t.notALogin}
        />
      </Screen>
    );
  }
  const { code, cashier } = login;
  const api = new DeskApi(code);
  const outbox = new Outbox(keyValues, api, `${networkId}/${cashier}`);
  return <Desk key={code} session={{ cashier, token, api, outbox, logOut }} />;
}

function LoginCheck(props: {
  code: string;
  onAccept: (login: Login) => void;
  onBack: () => void;
}): VNode {
  const { code, onAccept, onBack } = props;
  const t = useText();
  const query = useQuery(() => new DeskApi(code).login());
  const accepted = query.reply?.kind === 'ok' ? query.reply.value : undefined;
  useEffect(() => {
    if (accepted) onAccept({ code, cashier: accepted.cashier, token: accepted.token });
  }, [accepted]);
  return (
    <QueryScreen
      title={t.desk}
      query={accepted ? { ...query, reply: undefined } : query}
      onBack={onBack}
    />
  );
}

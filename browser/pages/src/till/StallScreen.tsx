import { type ReadKey, formatAddress, formatLink } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import {
  Button,
  Card,
  CopyButton,
  List,
  Party,
  QrCode,
  Row,
  Screen,
  useStallName,
} from '../common/index.js';
import { PayeeScreen, usePayeeText } from './PayeeScreen.js';
import { LinkActions } from './SaleScreen.js';
import { useLoginText } from './login-text.js';
import type { Login } from './session.js';
import { useText } from './text.js';

/** The stall's address, its sticker, and the code that adds a watch-only terminal. */
export function StallScreen(props: {
  stall: Uint8Array;
  readKey: ReadKey | undefined;
  login: Login | undefined;
  initialPage: 'sticker' | undefined;
  onBackup: (() => void) | undefined;
  onRemoveKey: (() => void) | undefined;
  onStopWatching: (() => Promise<void>) | undefined;
  onBack: () => void;
}): VNode {
  const { stall, readKey, login, onBackup, onStopWatching } = props;
  const t = { ...useText(), ...useLoginText(), ...usePayeeText() };
  const leave = login ? t.logOut : t.stopWatching;
  const name = useStallName()(stall);
  const [page, setPage] = useState<'sticker' | 'terminal' | 'payee' | 'stop' | undefined>(
    props.initialPage,
  );
  const back = (): void => setPage(undefined);

  switch (page) {
    case 'sticker':
      return (
        <Screen
          title={t.sticker}
          onBack={back}
          actions={
            <Button icon="print" onClick={() => print()}>
              {t.print}
            </Button>
          }
        >
          <div class="stack center till-sticker">
            <h2>{name ?? t.scanToPay}</h2>
            <QrCode
              text={formatLink(location.origin, { kind: 'address', address: stall })}
              label={t.sticker}
            />
            <p class="mono small">{formatAddress(stall)}</p>
          </div>
          <p class="muted no-print">{t.stickerHelp}</p>
        </Screen>
      );
    case 'terminal': {
      const link = formatLink(location.origin, { kind: 'watch', address: stall, readKey });
      return (
        <Screen title={t.addTerminal} onBack={back}>
          <p>{t.addTerminalHelp}</p>
          <QrCode text={link} label={t.addTerminal} />
          <LinkActions link={link} />
        </Screen>
      );
    }
    case 'payee':
      return <PayeeScreen code={login?.code ?? ''} onBack={back} />;
    case 'stop':
      return (
        <Screen
          title={leave}
          onBack={back}
          actions={
            <Button kind="danger" onClick={onStopWatching}>
              {leave}
            </Button>
          }
        >
          <p>{login ? t.logOutHelp : t.stopWatchingHelp}</p>
        </Screen>
      );
    case undefined:
      return (
        <Screen title={t.stall} onBack={props.onBack}>
          <Card>
            <Party address={stall} />
            {name === undefined && !login && <p class="muted small center">{t.unverifiedHelp}</p>}
            <CopyButton text={formatAddress(stall)} label={t.copyAddress} />
          </Card>
          <List>
            <Row icon="print" title={t.sticker} onClick={() => setPage('sticker')} />
            {login && <Row icon="bank" title={t.payoutAccount} onClick={() => setPage('payee')} />}
            {/* The organiser could not revoke such a terminal. */}
            {!login && (
              <Row icon="plus" title={t.addTerminal} onClick={() => setPage('terminal')} />
            )}
            {onBackup && <Row icon="key" title={t.backup} onClick={onBackup} />}
            {props.onRemoveKey && (
              <Row icon="close" title={t.removeKey} onClick={props.onRemoveKey} />
            )}
            {onStopWatching && (
              <Row
                icon="close"
                title={leave}
                detail={login?.terminal.name ?? t.watchOnly}
                onClick={() => setPage('stop')}
              />
            )}
          </List>
        </Screen>
      );
  }
}

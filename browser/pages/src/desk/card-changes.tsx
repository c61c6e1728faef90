// The screens that prepare a change of a card. None of them moves cash.
import { formatAddress } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Button, Card, Notice, Party, Screen, TextField, useSite } from '../common/index.js';
import { type CardChange, newKey, successorSerial } from './api.js';
import { digitsOf, PIN } from './card-holder.js';
import { useCardText } from './card-text.js';
import { cardOf, CodeScanner, walletOf } from './code-scanner.js';
import { CardName, formatSerial } from './confirm.js';
import { useText } from './text.js';

type Details = Pick<CardChange, 'newPin' | 'newCard' | 'address'>;

export function CardChangeScreen(props: {
  kind: CardChange['kind'];
  serial: string;
  hasPin: boolean;
  onConfirm: (change: Omit<CardChange, 'holder'>) => Promise<void>;
  onBack: () => void;
}): VNode {
  const { kind, serial, onBack } = props;
  const t = { ...useText(), ...useCardText() };
  const { committee } = useSite();
  const [key] = useState(newKey);
  const [wallet, setWallet] = useState<Uint8Array>();
  const [newCard, setNewCard] = useState<{ digits: string; serial: string }>();
  const [newPin, setNewPin] = useState('');
  const [repeatedPin, setRepeatedPin] = useState('');

  const confirm = (details: Details) => () => props.onConfirm({ kind, key, serial, ...details });
  const screen = (title: string, content: VNode, actions?: VNode): VNode => (
    <Screen title={title} onBack={onBack} actions={actions}>
      <p class="center muted">
        <CardName serial={serial} />
      </p>
      {content}
    </Screen>
  );
  const scan = <T,>(hint: string, scanner: Parameters<typeof CodeScanner<T>>[0]): VNode => (
    <>
      <p class="center">{hint}</p>
      <CodeScanner {...scanner} />
    </>
  );

  switch (kind) {
    case 'CARD_BLOCK':
    case 'CARD_UNBLOCK': {
      const [title, hint] =
        kind === 'CARD_BLOCK' ? [t.block, t.blockHint] : [t.unblock, t.unblockHint];
      return screen(title, <Notice>{hint}</Notice>, <Button onClick={confirm({})}>{title}</Button>);
    }
    case 'CARD_REPLACE': {
      const pick = (text: string): typeof newCard => {
        const scanned = cardOf(text, committee);
        return scanned?.serial.endsWith(serial) ? undefined : scanned;
      };
      if (!newCard) {
        const scanner = { pick, onPick: setNewCard, wrongCode: t.notANewCard };
        return screen(t.replace, scan(t.replaceHint, scanner));
      }
      return screen(
        t.replace,
        <Notice kind="warning">
          {t.replaceWarning(formatSerial(successorSerial(newCard.digits, serial)))}
        </Notice>,
        <Button onClick={confirm({ newCard: newCard.digits })}>{t.replace}</Button>,
      );
    }
    case 'CARD_MOVE': {
      const pick = (text: string): Uint8Array | undefined => walletOf(text, committee);
      if (!wallet)
        return screen(t.move, scan(t.moveHint, { pick, onPick: setWallet, wrongCode: t.moveHint }));
      return screen(
        t.move,
        <>
          <Card>
            <Party address={wallet} plain />
          </Card>
          <Notice kind="warning">{t.moveWarning}</Notice>
        </>,
        <Button onClick={confirm({ address: formatAddress(wallet) })}>{t.moveButton}</Button>,
      );
    }
    case 'CARD_PIN': {
      const field = { type: 'password', inputMode: 'numeric', verbatim: true } as const;
      return screen(
        props.hasPin ? t.changePin : t.setPin,
        <>
          <TextField
            {...field}
            label={t.newPin}
            hint={t.newPinHint}
            value={newPin}
            onInput={(typed) => setNewPin(digitsOf(typed))}
          />
          <TextField
            {...field}
            label={t.repeatPin}
            error={newPin.startsWith(repeatedPin) ? undefined : t.pinsDiffer}
            value={repeatedPin}
            onInput={(typed) => setRepeatedPin(digitsOf(typed))}
          />
        </>,
        <>
          <Button
            disabled={!PIN.test(newPin) || newPin !== repeatedPin}
            onClick={confirm({ newPin })}
          >
            {t.savePin}
          </Button>
          {props.hasPin && (
            <Button kind="quiet" onClick={confirm({ newPin: '' })}>
              {t.removePin}
            </Button>
          )}
        </>,
      );
    }
  }
}

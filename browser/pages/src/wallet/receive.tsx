import { formatAddress, formatLink } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import {
  Address,
  Button,
  CopyButton,
  Notice,
  QrCode,
  Screen,
  defineText,
  useFormat,
  useSite,
} from '../common/index.js';
import { BackupReminder } from './backup.js';
import { ConditionNotice } from './failure.js';
import { HOME, type ScreenProps } from './navigation.js';

const ARRIVALS_SHOWN_MAX = 3;

const useText = defineText(
  'receive',
  {
    title: 'Top up or receive',
    hint: 'Show this code at the desk to top up, or to someone who wants to pay you.',
    hintWithoutDesk: 'Show this code to someone who wants to pay you.',
    code: 'Your wallet’s code',
    received: (amount: string) => `Received ${amount}`,
    voucher: 'Redeem a voucher',
    pay: 'Scan to pay',
    done: 'Done',
  },
  {
    title: 'Aufladen oder empfangen',
    hint: 'Zeigen Sie diesen Code zum Aufladen am Schalter oder jemandem, der Ihnen Geld senden will.',
    hintWithoutDesk: 'Zeigen Sie diesen Code jemandem, der Ihnen Geld senden will.',
    code: 'Code Ihres Wallets',
    received: (amount) => `${amount} erhalten`,
    voucher: 'Gutschein einlösen',
    pay: 'Scannen und zahlen',
    done: 'Fertig',
  },
);

export function TopUpCode({ view }: Pick<ScreenProps, 'view'>): VNode {
  const t = useText();
  const link = formatLink(location.origin, { kind: 'address', address: view.wallet.publicKey });
  return (
    <>
      <QrCode text={link} label={t.code} />
      <p class="center">{useSite().desk ? t.hint : t.hintWithoutDesk}</p>
    </>
  );
}

/** The actions after a top-up. */
export function ReadyToPay({ navigate }: Pick<ScreenProps, 'navigate'>): VNode {
  const t = useText();
  return (
    <>
      <Button icon="scan" onClick={() => navigate({ screen: 'scan' })}>
        {t.pay}
      </Button>
      <Button kind="secondary" onClick={() => navigate(HOME)}>
        {t.done}
      </Button>
    </>
  );
}

export function ReceiveScreen({ view, navigate }: ScreenProps): VNode {
  const t = useText();
  const format = useFormat();
  const { committee } = useSite();
  // Until the history is in sync, a payment that is new to this phone may be an old one.
  const [known, setKnown] = useState<ReadonlySet<string>>();
  if (known === undefined && view.isInSync) setKnown(new Set(view.entries.map(({ key }) => key)));
  const arrivals = view.entries
    .filter(({ kind, key }) => kind === 'received' && known?.has(key) === false)
    .slice(0, ARRIVALS_SHOWN_MAX);
  return (
    <Screen
      title={t.title}
      onBack={() => navigate(HOME)}
      actions={
        arrivals.length > 0 ? (
          <ReadyToPay navigate={navigate} />
        ) : (
          <Button
            kind="secondary"
            icon="scan"
            onClick={() => navigate({ screen: 'scan', isForVoucher: true })}
          >
            {t.voucher}
          </Button>
        )
      }
    >
      {view.state?.frozen && !committee.requiresEpochs && <ConditionNotice failure="frozen" />}
      {arrivals.map(({ key, amount, token }) => (
        <Notice key={key} kind="success">
          <strong>{t.received(format.money(amount, token))}</strong>
        </Notice>
      ))}
      {arrivals.length > 0 && <BackupReminder view={view} navigate={navigate} />}
      <TopUpCode view={view} />
      <p class="center">
        <Address address={view.wallet.publicKey} />
      </p>
      <CopyButton text={formatAddress(view.wallet.publicKey)} />
    </Screen>
  );
}

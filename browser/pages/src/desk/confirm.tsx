import { parseAddress, type Token } from '@meshpay/client';
import type { VNode } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { Address, Button, Card, Money, Notice, Party, Screen, useFormat } from '../common/index.js';
import { type Account, type Payable, reversedKey, type Transaction } from './api.js';
import { useCardText } from './card-text.js';
import type { Start } from './session.js';
import { useTextFor } from './text.js';

/** Groups a serial as it is printed on the card. */
export const formatSerial = (serial: string): string => serial.replace(/\d{4}(?=\d)/g, '$& ');

export function CardName({ serial }: { serial: string }): VNode {
  return (
    <span>
      {useCardText().card} <span class="mono">{formatSerial(serial)}</span>
    </span>
  );
}

/** Names a card by its serial, and a wallet by its address. */
export function AccountName({ account }: { account: Account }): VNode {
  return account.serial === undefined ? (
    <Address address={parseAddress(account.address)} short />
  ) : (
    <CardName serial={account.serial} />
  );
}

/** The last step of a transaction. Its key exists already, so every tap names the same one. */
export function ConfirmScreen(props: {
  draft: Transaction;
  token: Token;
  /** What a cash-out can be paid with. */
  payable?: Payable;
  start: Start;
  onBack: () => void;
}): VNode {
  const { draft } = props;
  useEffect(() => void props.start.check(draft).catch(console.error), [draft.key]);
  const t = useTextFor(undefined, draft.onTerminal, reversedKey(draft) !== undefined);
  const [title, hint, button] = {
    TOP_UP: [t.confirmTopUp, t.confirmTopUpHint, t.confirmTopUpButton] as const,
    CASH_OUT: [t.confirmCashOut, t.confirmCashOutHint, t.confirmCashOutButton] as const,
    CORRECTION: [t.confirmCorrection, t.confirmCorrectionHint, t.confirmCorrectionButton] as const,
  }[draft.kind];
  const format = useFormat();
  const payable = draft.kind === 'CASH_OUT' ? props.payable : undefined;
  const isDrawerShort = payable !== undefined && draft.units > payable.drawerUnits;
  const terminalUnits = payable?.terminalUnits ?? 0n;
  const canRefund = draft.units <= terminalUnits;
  // The outbox keeps one operation for each key, so a tap on the other button must not replace it.
  const chosen = useRef<Transaction | undefined>(undefined);
  const confirm = (choice: Transaction) => (): Promise<void> =>
    props.start.run((chosen.current ??= choice), true);
  const actions = (
    <>
      {canRefund && (
        <Button onClick={confirm({ ...draft, onTerminal: true })}>{t.refundOnTerminal}</Button>
      )}
      <Button kind={canRefund || isDrawerShort ? 'secondary' : 'primary'} onClick={confirm(draft)}>
        {button}
      </Button>
    </>
  );
  const amount = draft.kind === 'CORRECTION' ? -draft.units : draft.units;
  return (
    <Screen title={title} onBack={props.onBack} actions={actions}>
      <p class="center">
        <Money amount={amount} token={props.token} size="large" />
      </p>
      <Card>
        {draft.serial === undefined ? (
          <Party address={parseAddress(draft.address)} plain />
        ) : (
          <p class="center">
            <CardName serial={draft.serial} />
          </p>
        )}
      </Card>
      {isDrawerShort && <Notice kind="warning">{t.drawerShort}</Notice>}
      <Notice>
        {terminalUnits > 0n && `${t.paidByBankCard(format.money(terminalUnits, props.token))} `}
        {hint}
      </Notice>
    </Screen>
  );
}

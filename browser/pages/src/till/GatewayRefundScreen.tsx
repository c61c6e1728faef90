import { refundNumber } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import {
  Address,
  AmountField,
  Button,
  Facts,
  Money,
  Notice,
  Outcome,
  Screen,
  useFormat,
} from '../common/index.js';
import { PIN_DIGITS_MIN, PinField } from './PinField.js';
import type { Payment } from './ledger.js';
import { useLoginText } from './login-text.js';
import type { RefundResult, TillSession } from './session.js';
import { useText } from './text.js';
import type { TillModel } from './till-model.js';

/** A refund that the gateway signs, after it has checked the PIN and the stall's limit. */
export function GatewayRefundScreen(props: {
  model: TillModel;
  session: TillSession;
  payment: Payment;
  onBack: () => void;
}): VNode {
  const { model, session, payment, onBack } = props;
  const t = { ...useText(), ...useLoginText() };
  const f = useFormat();
  const { token, order } = payment.entry;
  const unconfirmed = session.unconfirmedRefundOf(payment);
  // Fixed for the life of this screen, so that a retry or a second terminal cannot pay again.
  const [number] = useState(unconfirmed?.number ?? payment.nextRefundNumber);
  const [amount, setAmount] = useState<bigint | undefined>(
    unconfirmed?.amount ?? payment.refundable,
  );
  /** Whether this till has sent a request that may have paid the refund. */
  const [isOwn, setOwn] = useState(unconfirmed !== undefined);
  const [isSending, setSending] = useState(false);
  const [pin, setPin] = useState('');
  const [result, setResult] = useState<RefundResult>();
  const remaining = BigInt(session.login.refundRemainingUnits);

  async function refund(): Promise<void> {
    if (amount === undefined) return;
    setResult(undefined);
    setSending(true);
    try {
      const next = await session.refund(payment.entry, { number, amount }, pin);
      if (next.kind === 'unknown' || (next.kind === 'ok' && !next.value.repeated)) setOwn(true);
      setResult(next);
      void model.refresh();
    } finally {
      setSending(false);
      setPin('');
    }
  }

  const made = payment.refunds.find(({ entry }) => refundNumber(entry.order, order) === number);
  const paid = made?.entry.amount ?? (result?.kind === 'ok' ? amount : undefined);
  if (paid !== undefined && !isSending) {
    return (
      <Screen title={t.refunded} actions={<Button onClick={onBack}>{t.done}</Button>}>
        <Outcome kind="success">
          <Money amount={paid} token={token} size="large" />
          <p>{isOwn && paid === amount ? t.refundedHelp : t.refundedElsewhere}</p>
        </Outcome>
      </Screen>
    );
  }

  const limitText = remaining === 0n ? t.limitReached : t.limitTooLow(f.money(remaining, token));
  function explain(code: string, message: string): string {
    switch (code) {
      case 'WRONG_PIN':
        return t.wrongPin;
      case 'PIN_LOCKED':
        return t.pinLocked;
      case 'REFUND_LIMIT':
        return limitText;
      case 'MORE_THAN_PAID':
      case 'OTHER_REFUND':
        return t.otherRefund;
      case 'INSUFFICIENT_BALANCE':
        return t.paidOut;
      case 'RESTORE_UNCONFIRMED':
        return t.paused;
      default:
        return t.refundRefused(message);
    }
  }

  const isTooLarge = amount !== undefined && amount > payment.refundable;
  const isOverLimit = amount !== undefined && amount > remaining;
  // An earlier attempt may itself have used up the limit.
  const isAllowed =
    unconfirmed !== undefined || (amount !== undefined && !isTooLarge && !isOverLimit);
  const label = amount === undefined ? t.enterAmount : t.refundAmount(f.money(amount, token));
  return (
    <Screen
      title={unconfirmed ? t.unconfirmed : t.refundNoun}
      onBack={onBack}
      actions={
        <Button disabled={!isAllowed || pin.length < PIN_DIGITS_MIN} onClick={refund}>
          {unconfirmed ? t.retry : label}
        </Button>
      }
    >
      {result?.kind === 'refused' && (
        <Notice kind="error">{explain(result.code, result.message)}</Notice>
      )}
      {result?.kind === 'notSent' && (
        <Notice kind="error">{unconfirmed ? t.gatewayDown : t.notSent}</Notice>
      )}
      {unconfirmed ? (
        <Outcome kind="unknown">
          <Money amount={unconfirmed.amount} token={token} size="large" />
          <p>{t.unconfirmedHelp}</p>
        </Outcome>
      ) : (
        <>
          <AmountField
            label={t.amountToRefund}
            token={token}
            initial={amount}
            onChange={setAmount}
          />
          <Notice kind={isTooLarge || isOverLimit ? 'warning' : 'info'}>
            {isOverLimit && !isTooLarge
              ? limitText
              : t.refundAtMost(f.money(payment.refundable, token))}
          </Notice>
        </>
      )}
      <PinField label={t.pin} hint={t.pinHint} value={pin} onInput={setPin} />
      <Facts rows={[[t.customer, <Address address={order.sender} short />]]} />
    </Screen>
  );
}

import type { PaymentRequest } from '@meshpay/client';
import type { VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { Button, Notice, useFormat } from '../common/index.js';
import { PIN_DIGITS_MIN, PinField } from './PinField.js';
import type { Checkout, Step } from './checkout.js';
import { useSaleText } from './sale-text.js';
import { useText } from './text.js';

/** Returns the text for a refusal that concerns the card itself, whatever was asked of it. */
export function cardProblem(t: ReturnType<typeof useSaleText>, code: string): string | undefined {
  if (code === 'CARD_MISREAD') return t.cardMisread;
  if (code === 'UNKNOWN_CARD') return t.unknownCard;
  return code === 'CARD_BLOCKED' ? t.cardBlocked : undefined;
}

/** Says why a code has not paid the sale, and asks for what is missing. */
export function StepNotice(props: {
  step: Step;
  request: PaymentRequest;
  checkout: Checkout;
  onPayment: (key: string) => void;
}): VNode {
  const { step, checkout } = props;
  const { orderId, token } = props.request;
  const t = { ...useText(), ...useSaleText() };
  const f = useFormat();

  function explain({ code, message, available }: Step & { kind: 'cardRefused' }): string {
    const withAmount = (text: string, detail: (amount: string) => string): string =>
      available === undefined ? text : `${text} ${detail(f.money(available, token))}`;
    switch (code) {
      case 'INSUFFICIENT_BALANCE':
        return withAmount(t.lowBalance, t.leftOnCard);
      case 'SALE_LIMIT':
        return withAmount(t.saleLimit, t.limitIs);
      case 'DAY_LIMIT':
        return t.dayLimit;
      case 'CREW_TIP':
        return t.crewTip;
      case 'PIN_LOCKED':
        return t.cardPinLocked;
      case 'SALES_ENDED':
        return t.cardSalesEnded;
      case 'RESTORE_UNCONFIRMED':
        return t.cardsAwaitRestore;
      default:
        return cardProblem(t, code) ?? t.cardRefused(message);
    }
  }

  switch (step.kind) {
    case 'otherPaid':
      return (
        <div class="stack">
          <Notice kind="warning">
            {t.otherPaid(f.money(step.payment.amount, step.payment.token))}
          </Notice>
          <Button kind="secondary" onClick={() => props.onPayment(step.key)}>
            {t.viewOrRefund}
          </Button>
        </div>
      );
    case 'sameCard':
    case 'cardBesideOrder':
      return (
        <div class="stack">
          <Notice kind="warning">
            {step.kind === 'sameCard' ? t.sameCard(step.card.serial.slice(-4)) : t.cardBesideOrder}
          </Notice>
          <Button onClick={() => checkout.chargeCard(orderId, step.card)}>{t.chargeCard}</Button>
        </div>
      );
    case 'pin':
      return (
        <div class="stack">
          {step.isWrong && <Notice kind="error">{t.wrongCardPin}</Notice>}
          <PinForm onPin={(pin) => void checkout.chargeCard(orderId, step.card, pin, step.part)} />
          <Button kind="quiet" onClick={() => checkout.dismiss(orderId)}>
            {t.payOtherwise}
          </Button>
        </div>
      );
    case 'cardTooLow': {
      const balance = f.money(step.balance, token);
      return (
        <div class="stack">
          <Notice kind="error">{`${t.lowBalance} ${t.leftOnCard(balance)}`}</Notice>
          <Button onClick={() => checkout.chargeCard(orderId, step.card, undefined, step.balance)}>
            {t.takeRest(balance)}
          </Button>
        </div>
      );
    }
    case 'cardRefused':
      return <Notice kind="error">{explain(step)}</Notice>;
    case 'orderRefused':
      return <Notice kind="error">{t[step.code]}</Notice>;
    case 'earlierDelivered':
      return <Notice kind="info">{t.earlierDelivered}</Notice>;
    default:
      return <Notice kind="error">{t[step.kind]}</Notice>;
  }
}

function PinForm({ onPin }: { onPin: (pin: string) => void }): VNode {
  const t = useSaleText();
  const [pin, setPin] = useState('');
  const form = useRef<HTMLFormElement>(null);
  useLayoutEffect(() => form.current?.querySelector('input')?.focus(), []);
  return (
    <form
      class="stack"
      ref={form}
      onSubmit={(event) => {
        event.preventDefault();
        onPin(pin);
      }}
    >
      <PinField label={t.cardPin} hint={t.cardPinHint} value={pin} onInput={setPin} />
      <Button submit disabled={pin.length < PIN_DIGITS_MIN}>
        {t.pay}
      </Button>
    </form>
  );
}

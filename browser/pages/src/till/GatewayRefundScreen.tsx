import { type Token, refundNumber } from '@meshpay/client';
import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { toAsciiDigits } from '../common/amounts.js';
import {
  Address,
  AmountField,
  Button,
  Facts,
  List,
  Money,
  Notice,
  Outcome,
  Row,
  Screen,
  Spinner,
  useFormat,
} from '../common/index.js';
import { PIN_DIGITS_MIN, PinField } from './PinField.js';
import { requestTill } from './api.js';
import type { Payment } from './ledger.js';
import { useLoginText } from './login-text.js';
import {
  type RefundChoice,
  type SoldLine,
  chooseAll,
  chooseItems,
  hasDeposit,
  priceOf,
  unitPrice,
} from './refund-choice.js';
import { useRefundText } from './refund-text.js';
import { useSaleText } from './sale-text.js';
import type { RefundResult, TillSession } from './session.js';
import { useText } from './text.js';
import type { TillModel } from './till-model.js';

/** Asks the gateway, which also knows the other tills' baskets. Undefined until it has answered. */
function useSoldLines(session: TillSession, { entry }: Payment): SoldLine[] | undefined {
  const [lines, setLines] = useState<SoldLine[] | undefined>(
    session.isGatewayDown ? [] : undefined,
  );
  useEffect(() => {
    if (lines) return;
    const payment = { orderId: entry.id, units: String(entry.amount) };
    void requestTill('refundable-items', session.login.code, payment).then((reply) =>
      setLines(reply.kind === 'ok' ? reply.value.lines : []),
    );
  }, []);
  return lines;
}

function ItemPicker(props: {
  sold: readonly SoldLine[];
  counts: readonly number[];
  token: Token;
  onChange: (counts: number[]) => void;
  onAll: () => void;
}): VNode {
  const { sold } = props;
  const t = { ...useSaleText(), ...useRefundText() };
  const f = useFormat();
  const count = (index: number): number => props.counts[index] ?? 0;
  const add = (index: number, step: number) => (): void =>
    props.onChange(sold.map((_, i) => count(i) + (i === index ? step : 0)));
  return (
    <>
      <div class="till-tools">
        <p class="muted">{t.chooseItems}</p>
        <button type="button" onClick={props.onAll}>
          {t.chooseAll}
        </button>
      </div>
      <List>
        {sold.map((line, i) => (
          <Row
            key={i}
            title={<bdi>{line.name}</bdi>}
            detail={(hasDeposit([line]) ? t.soldWithDeposit : t.sold)(
              line.quantity,
              f.money(unitPrice(line), props.token),
            )}
            end={
              <span class="till-stepper">
                <button
                  type="button"
                  aria-label={t.oneLess(line.name)}
                  disabled={count(i) === 0}
                  onClick={add(i, -1)}
                >
                  −
                </button>
                <output>{count(i)}</output>
                <button
                  type="button"
                  aria-label={t.oneMore(line.name)}
                  disabled={count(i) === line.quantity}
                  onClick={add(i, 1)}
                >
                  +
                </button>
              </span>
            }
          />
        ))}
      </List>
    </>
  );
}

/** A refund that the gateway signs, after it has checked the PIN and the stall's limit. */
export function GatewayRefundScreen(props: {
  model: TillModel;
  session: TillSession;
  payment: Payment;
  onBack: () => void;
}): VNode {
  const { model, session, payment, onBack } = props;
  const t = { ...useText(), ...useLoginText(), ...useRefundText() };
  const f = useFormat();
  const { token, order } = payment.entry;
  const unconfirmed = session.unconfirmedRefundOf(payment);
  // Fixed for the life of this screen, so that a retry or a second terminal cannot pay again.
  const [number] = useState(unconfirmed?.number ?? payment.nextRefundNumber);
  const sold = useSoldLines(session, payment);
  const [choice, setChoice] = useState<RefundChoice | undefined>(
    unconfirmed && { amount: unconfirmed.amount, counts: [], lines: unconfirmed.lines },
  );
  const [whole] = useState(payment.refundable);
  // A seller who has yet to choose an item must not be one tap from refunding the whole round.
  const initial: RefundChoice = { amount: sold?.length ? undefined : whole, counts: [] };
  const { amount, counts, lines } = choice ?? initial;
  // The amount field keeps its own text, so a choice of items replaces the field.
  const [fieldKey, setFieldKey] = useState(0);
  /** Whether this till has sent a request that may have paid the refund. */
  const [isOwn, setOwn] = useState(unconfirmed !== undefined);
  const [isSending, setSending] = useState(false);
  const [pin, setPin] = useState('');
  const pinField = useRef<HTMLDivElement>(null);
  const [result, setResult] = useState<RefundResult>();
  const remaining = BigInt(session.login.refundRemainingUnits);

  function choose(next: RefundChoice): void {
    setChoice(next);
    setResult(undefined);
  }

  function pick(next: RefundChoice): void {
    choose(next);
    setFieldKey(fieldKey + 1);
  }

  async function refund(): Promise<void> {
    if (amount === undefined) return;
    // A busy browser can deliver the tap before the last digits have reached the state.
    const input = pinField.current?.querySelector('input');
    const typedPin = toAsciiDigits(input?.value ?? '');
    // A long basket pushes the field out of view.
    if (typedPin.length < PIN_DIGITS_MIN) return input?.focus();
    setResult(undefined);
    setSending(true);
    try {
      const next = await session.refund(payment.entry, { number, amount, lines }, typedPin);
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

  // Items that appeared later would move the fields under a finger.
  if (!sold && !unconfirmed)
    return (
      <Screen title={t.refundNoun} onBack={onBack}>
        <Spinner />
      </Screen>
    );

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
      case 'NOT_IN_SALE':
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
  const atMost = t.refundAtMost(f.money(payment.refundable, token));
  /** It stays beside the button, because a long basket pushes any other place out of view. */
  function obstacle(): VNode | undefined {
    if (result?.kind === 'refused')
      return <Notice kind="error">{explain(result.code, result.message)}</Notice>;
    if (result?.kind === 'notSent')
      return <Notice kind="error">{unconfirmed ? t.gatewayDown : t.notSent}</Notice>;
    if (isAllowed || amount === undefined) return undefined;
    return <Notice kind="warning">{isTooLarge ? atMost : limitText}</Notice>;
  }
  function advice(): ['info' | 'warning', string] {
    if (lines || amount === undefined) return ['info', hasDeposit(lines) ? t.takeCups : atMost];
    if (amount === payment.refundable)
      return counts.length > 0 && priceOf(sold ?? []) > amount
        ? ['warning', t.cupsSetOff]
        : ['info', t.wholeSale];
    if (hasDeposit(sold)) return ['warning', t.amountOnly];
    const mayHaveDeposit = sold?.length === 0 && Boolean(session.login.deposits?.length);
    return mayHaveDeposit ? ['warning', t.amountWithoutItems] : ['info', atMost];
  }
  const [adviceKind, adviceText] = advice();
  const prompt = sold?.length ? t.chooseRefund : t.enterAmount;
  const label = amount === undefined ? prompt : t.refundAmount(f.money(amount, token));
  return (
    <Screen
      title={unconfirmed ? t.unconfirmed : t.refundNoun}
      onBack={onBack}
      actions={
        <>
          {obstacle()}
          <Button disabled={!isAllowed} onClick={refund}>
            {unconfirmed ? t.retry : label}
          </Button>
        </>
      }
    >
      {unconfirmed ? (
        <Outcome kind="unknown">
          <Money amount={unconfirmed.amount} token={token} size="large" />
          <p>{t.unconfirmedHelp}</p>
        </Outcome>
      ) : (
        <>
          {sold && sold.length > 0 && (
            <ItemPicker
              {...{ sold, counts, token }}
              onChange={(next) => pick(chooseItems(sold, next, payment.refundable))}
              onAll={() => pick(chooseAll(sold, payment.refundable))}
            />
          )}
          <AmountField
            key={fieldKey}
            label={t.amountToRefund}
            token={token}
            initial={amount}
            onChange={(typed) => {
              if (typed !== amount) choose({ amount: typed, counts: [] });
            }}
          />
          {!isTooLarge && !isOverLimit && <Notice kind={adviceKind}>{adviceText}</Notice>}
        </>
      )}
      <div ref={pinField}>
        <PinField label={t.pin} hint={t.pinHint} value={pin} onInput={setPin} />
      </div>
      <Facts rows={[[t.customer, <Address address={order.sender} short />]]} />
    </Screen>
  );
}

import { type Refused, refundNumber } from '@meshpay/client';
import type { ComponentChildren, VNode } from 'preact';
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
import { GatewayRefundScreen } from './GatewayRefundScreen.js';
import { Round } from './Round.js';
import type { Payment } from './ledger.js';
import { useSaleText } from './sale-text.js';
import { useLoginText } from './login-text.js';
import type { TillSession } from './session.js';
import { useText } from './text.js';
import type { TillModel } from './till-model.js';

interface PaymentProps {
  model: TillModel;
  payment: Payment;
  onBack: () => void;
}

/** The details of one payment, from which it can be refunded. */
export function PaymentScreen(props: PaymentProps & { session: TillSession | undefined }): VNode {
  const { model, session, payment, onBack } = props;
  const t = { ...useText(), ...useLoginText(), ...useSaleText() };
  const f = useFormat();
  const [isRefunding, setRefunding] = useState(session?.unconfirmedRefundOf(payment) !== undefined);
  if (isRefunding) {
    const common = { model, payment, onBack: () => setRefunding(false) };
    return session ? (
      <GatewayRefundScreen {...common} session={session} />
    ) : (
      <RefundScreen {...common} />
    );
  }

  const { entry, sale, refunds, refundable } = payment;
  const rows: [string, ComponentChildren][] = [
    [t.time, f.dateTime(payment.millis)],
    [t.customer, <Address address={entry.order.sender} short />],
    [t.orderId, <span class="mono">{entry.id.slice(0, 8)}</span>],
  ];
  if (sale?.request.reference && !sale.basket)
    rows.unshift([t.description, sale.request.reference]);
  for (const [index, refund] of refunds.entries()) {
    const label = `${t.refundNoun} ${index + 1} (${f.time(refund.millis)})`;
    rows.push([label, <Money amount={-refund.entry.amount} token={refund.entry.token} />]);
  }
  const canRefund = model.canRefund || session !== undefined;
  const refundButton = canRefund && refundable > 0n && !payment.isBeingRefunded && (
    <Button
      kind="secondary"
      icon="refund"
      disabled={model.pendingOrder !== undefined || model.isFrozen}
      onClick={() => setRefunding(true)}
    >
      {t.refundVerb}
    </Button>
  );
  return (
    <Screen title={t.payment} onBack={onBack} actions={refundButton}>
      <Money amount={entry.amount} token={entry.token} size="large" />
      {sale?.basket && <Round sale={sale} />}
      <Facts rows={rows} />
      {refundable === 0n && <Notice kind="info">{t.fullyRefunded}</Notice>}
      {payment.isBeingRefunded && (
        <Notice kind="info">{t.automaticRefund(f.money(refundable, entry.token))}</Notice>
      )}
      {refundable > 0n && !canRefund && <Notice kind="info">{t.watchCannotRefund}</Notice>}
      {session?.unconfirmedRefundOf(payment) && (
        <Notice kind="warning">{t.unconfirmedBanner}</Notice>
      )}
      {refundable > 0n && session?.isGatewayDown && <Notice kind="warning">{t.gatewayDown}</Notice>}
      {model.pendingOrder && !model.isFrozen && (
        <Notice kind="warning">{t.refundPendingHelp}</Notice>
      )}
    </Screen>
  );
}

function RefundScreen({ model, payment, onBack }: PaymentProps): VNode {
  const t = useText();
  const f = useFormat();
  const { token, order } = payment.entry;
  // Fixed for the life of this screen, so that a retry or a second terminal cannot pay again.
  const [number] = useState(payment.nextRefundNumber);
  const [amount, setAmount] = useState<bigint | undefined>(payment.refundable);
  const [refusal, setRefusal] = useState<Refused>();
  const made = payment.refunds.find(
    ({ entry }) => refundNumber(entry.order, order) === number,
  )?.entry;
  const pending = model.pendingOrder;
  const done = <Button onClick={onBack}>{t.done}</Button>;

  if (made !== undefined) {
    return (
      <Screen title={t.refunded} actions={done}>
        <Outcome kind="success">
          <Money amount={made.amount} token={token} size="large" />
          <p>{made.amount === amount ? t.refundedHelp : t.refundedElsewhere}</p>
        </Outcome>
      </Screen>
    );
  }
  if (pending !== undefined && refundNumber(pending.order, order) === number) {
    return (
      <Screen title={model.isFrozen ? t.refundBlocked : t.refundPending} actions={done}>
        <Outcome kind="pending">
          <Money amount={pending.amount} token={token} size="large" />
          <p>{model.isFrozen ? t.refundBlockedHelp : t.refundPendingHelp}</p>
        </Outcome>
      </Screen>
    );
  }

  const isTooLarge = amount !== undefined && amount > payment.refundable;
  async function refund(): Promise<void> {
    if (amount === undefined) return;
    setRefusal(undefined);
    const result = await model.refund(payment, amount, number);
    if (result.status === 'refused') setRefusal(result);
  }

  function explain({ code, message, available }: Refused): string {
    switch (code) {
      case 'refundTooLarge':
        return t.refundAtMost(f.money(available ?? payment.refundable, token));
      case 'noQuorum':
      case 'historyUnavailable':
        return t.refundNoQuorum;
      case 'insufficientFunds':
        return t.refundNoFunds;
      case 'earlierOrderPending':
        return t.refundPendingHelp;
      case 'alreadyPaid':
        return t.refundedElsewhere;
      case 'frozen':
        return t.refundFrozen;
      default:
        return t.refundRefused(message);
    }
  }

  return (
    <Screen
      title={t.refundNoun}
      onBack={onBack}
      actions={
        <Button disabled={amount === undefined || isTooLarge} onClick={refund}>
          {amount === undefined ? t.enterAmount : t.refundAmount(f.money(amount, token))}
        </Button>
      }
    >
      <AmountField
        label={t.amountToRefund}
        token={token}
        initial={payment.refundable}
        onChange={setAmount}
      />
      <Notice kind={isTooLarge ? 'warning' : 'info'}>
        {t.refundAtMost(f.money(payment.refundable, token))}
      </Notice>
      <Facts rows={[[t.customer, <Address address={order.sender} short />]]} />
      {refusal && <Notice kind="error">{explain(refusal)}</Notice>}
    </Screen>
  );
}

import { type HistoryEntry, type OrderSummary, equalBytes, parseAddress } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { isCashRecipient } from '../common/cash-pickup.js';
import { isCorrectionRecipient } from '../common/correction.js';
import { DONATION_RECIPIENT } from '../common/donation.js';
import {
  Button,
  List,
  Money,
  Row,
  Screen,
  defineText,
  useFormat,
  useSite,
  useStallName,
} from '../common/index.js';
import { useDonationText } from './donation-text.js';
import { HOME, type ScreenProps } from './navigation.js';
import { type Payouts, useStageText } from './payout-progress.js';
import { Reference } from './reference.js';

const ENTRIES_PER_PAGE = 50;

const useText = defineText(
  'history',
  {
    title: 'History',
    empty: 'No payments yet.',
    more: 'Show older payments',
    topUp: 'Top-up',
    correction: 'Correction of a top-up',
    cash: 'Cash withdrawal',
    bank: 'Bank withdrawal',
    to: (name: string) => `To ${name}`,
    from: (name: string) => `From ${name}`,
    refund: (name: string) => `Refund from ${name}`,
    pending: 'Pending',
    shown: 'Shown',
    uncollected: 'To collect',
    voided: 'Cancelled',
  },
  {
    title: 'Verlauf',
    empty: 'Noch keine Zahlungen.',
    more: 'Ältere Zahlungen anzeigen',
    topUp: 'Aufladung',
    correction: 'Korrektur',
    cash: 'Bar\u00adauszahlung',
    bank: 'Überweisung',
    to: (name) => `An ${name}`,
    from: (name) => `Von ${name}`,
    refund: (name) => `Erstattung von ${name}`,
    pending: 'Ausstehend',
    shown: 'Gezeigt',
    uncollected: 'Abzuholen',
    voided: 'Storniert',
  },
);

/** A certified order, or a signed one that has no certificate yet. */
export type ListedOrder = OrderSummary & Partial<HistoryEntry>;

export function HistoryScreen({ view, navigate }: ScreenProps): VNode {
  const t = useText();
  const [count, setCount] = useState(ENTRIES_PER_PAGE);
  return (
    <Screen title={t.title} onBack={() => navigate(HOME)}>
      {view.storage === 'ready' && view.entries.length === 0 && <p class="muted">{t.empty}</p>}
      <OrderList
        orders={view.entries.slice(0, count)}
        payouts={view.payouts}
        onOpen={(orderKey) => navigate({ screen: 'order', orderKey, origin: 'history' })}
      />
      {view.entries.length > count && (
        <Button kind="secondary" onClick={() => setCount(count + ENTRIES_PER_PAGE)}>
          {t.more}
        </Button>
      )}
    </Screen>
  );
}

export function OrderList(props: {
  orders: readonly ListedOrder[];
  payouts?: Payouts['payouts'];
  /** Whether the money of these withdrawals is still to be had, so that it has no sign. */
  isOwed?: boolean;
  /** Whether the orders were shown as codes. */
  isShown?: boolean;
  onOpen: (orderKey: string) => void;
}): VNode | null {
  const t = useText();
  const format = useFormat();
  const stages = useStageText();
  const titleOf = useOrderTitle();
  if (props.orders.length === 0) return null;
  const waiting = props.isShown ? t.shown : t.pending;
  return (
    <List>
      {props.orders.map((order) => {
        const isPending = order.certificate === undefined || order.withdrawal === 'open';
        const isVoided = order.withdrawal === 'voided';
        const stage = props.payouts?.get(order.key)?.stage;
        const isUncollected = stage === 'waiting' && isCashRecipient(order.counterparty);
        const millis = orderMillis(order);
        const isToday = new Date(millis).toDateString() === new Date().toDateString();
        const detail = (
          <>
            {order.reference !== '' && (
              <span class="row-reference">
                <Reference text={order.reference} />
              </span>
            )}{' '}
            {(isPending || isVoided) && <strong>{isPending ? waiting : t.voided} · </strong>}
            {stage && <strong>{isUncollected ? t.uncollected : stages[stage]} · </strong>}
            {isToday ? format.time(millis) : format.dateTime(millis)}
          </>
        );
        const amount = order.kind === 'received' || props.isOwed ? order.amount : -order.amount;
        const money = <Money amount={amount} token={order.token} signed={!props.isOwed} />;
        return (
          <Row
            key={order.key}
            title={titleOf(order)}
            detail={detail}
            end={isVoided ? <s>{money}</s> : money}
            onClick={() => props.onOpen(order.key)}
          />
        );
      })}
    </List>
  );
}

/** Names an order by verified facts only. A reference is the payee's text, and could pose as a name. */
export function useOrderTitle(): (
  order: Pick<ListedOrder, 'kind' | 'counterparty' | 'refundOf'>,
) => string {
  const t = useText();
  const { committee } = useSite();
  const stallName = useStallName();
  const { donation } = useDonationText();
  return ({ kind, counterparty, refundOf }) => {
    if (isCorrectionRecipient(counterparty)) return t.correction;
    if (counterparty === DONATION_RECIPIENT) return donation;
    if (kind === 'withdrawal') return isCashRecipient(counterparty) ? t.cash : t.bank;
    const account = parseAddress(counterparty);
    const name = stallName(account) ?? `${counterparty.slice(0, 7)}…${counterparty.slice(-4)}`;
    if (kind === 'sent') return t.to(name);
    if (committee.gateways.some(({ key }) => equalBytes(key, account))) return t.topUp;
    return refundOf ? t.refund(name) : t.from(name);
  };
}

/**
 * The payer's clock sets an order's time, so it is capped by when this phone first saw the order.
 * A refund carries the time of the payment that it refunds.
 */
export function orderMillis({ timestampMicros, recordedMicros, refundOf }: ListedOrder): number {
  const latest = recordedMicros ?? BigInt(Date.now()) * 1000n;
  const isPlausible = !refundOf && timestampMicros > 0n && timestampMicros <= latest;
  return Number((isPlausible ? timestampMicros : latest) / 1000n);
}

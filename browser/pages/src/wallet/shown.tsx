import { type OrderSummary, formatAddress, formatOrderCode } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import {
  Button,
  Money,
  Notice,
  QrCode,
  Screen,
  defineText,
  useFormat,
  useSite,
} from '../common/index.js';
import { isSaleOf } from '../common/sale-id.js';
import { useWakeLock } from '../till/wake-lock.js';
import { OrderList, useOrderTitle } from './history.js';
import type { WalletView } from './wallet-view.js';

const useText = defineText(
  'shown',
  {
    title: 'Show this code at the till',
    code: 'Payment code',
    hint: 'Do not pay again. The till tells you whether it has worked. If it cannot read the code, turn up the brightness.',
    final: 'You pay even if no till scans this code. Only the payee can refund it.',
    number: 'Payment number',
    showEarlier: 'Show earlier codes',
    earlierTitle: (position: number, count: number) => `Earlier code ${position} of ${count}`,
    earlierHint:
      'Let the till scan each code in turn. This passes on your earlier payments, and none is paid twice.',
    next: 'Next code',
    done: 'Done',
    list: 'Shown at a till',
    listHint:
      'These are already taken off your balance. The wallet confirms them when it is back on the Wi-Fi. If a sale did not take place and no refund follows, ask the stall.',
    unfunded: (amount: string) =>
      `Another device has spent money from this wallet. Top up at least ${amount}, so that these payments can finish and you can pay again.`,
  },
  {
    title: 'Code an der Kasse zeigen',
    code: 'Zahlungscode',
    hint: 'Zahlen Sie nicht noch einmal. Die Kasse sagt Ihnen, ob es geklappt hat. Wird der Code nicht erkannt, stellen Sie den Bildschirm heller.',
    final: 'Sie zahlen auch, wenn keine Kasse den Code scannt. Nur der Empfänger kann erstatten.',
    number: 'Zahlungsnummer',
    showEarlier: 'Frühere Codes zeigen',
    earlierTitle: (position, count) => `Früherer Code ${position} von ${count}`,
    earlierHint:
      'Lassen Sie die Codes der Reihe nach scannen. So werden Ihre früheren Zahlungen weitergegeben, und keine wird doppelt bezahlt.',
    next: 'Nächster Code',
    done: 'Fertig',
    list: 'An einer Kasse gezeigt',
    listHint:
      'Diese Beträge sind schon vom Guthaben abgezogen. Das Wallet bestätigt sie, sobald es wieder im WLAN ist. Kam ein Kauf nicht zustande und folgt keine Erstattung, fragen Sie am Stand.',
    unfunded: (amount) =>
      `Ein anderes Gerät hat Geld aus diesem Wallet ausgegeben. Laden Sie mindestens ${amount} auf, damit diese Zahlungen abgeschlossen werden und Sie wieder zahlen können.`,
  },
);

/** Shows an order's code and, if the till asks for them, the undelivered ones before it. */
export function CodeScreen(props: {
  view: WalletView;
  order: OrderSummary;
  onClose: () => void;
}): VNode | null {
  const { view, order, onClose } = props;
  const t = useText();
  const titleOf = useOrderTitle();
  const { committee, stalls } = useSite();
  useWakeLock();
  const earlier = view.offline.undelivered.filter(
    ({ sequenceNumber }) => sequenceNumber < order.order.sequenceNumber,
  );
  // A sequence number and not an index, because the list shrinks when the connection returns.
  const [from, setFrom] = useState<bigint>();
  const index = earlier.findIndex((each) => from !== undefined && each.sequenceNumber >= from);
  const current = earlier[index];
  if (current !== undefined) {
    const token = committee.tokens.find(({ id }) => id === current.token);
    return (
      <Screen
        title={t.earlierTitle(index + 1, earlier.length)}
        onBack={() => setFrom(undefined)}
        actions={<Button onClick={() => setFrom(current.sequenceNumber + 1n)}>{t.next}</Button>}
      >
        <QrCode text={formatOrderCode(current)} label={t.code} />
        <p class="order-code-caption">
          <strong>{token && <Money amount={current.amount} token={token} />}</strong> ·{' '}
          {titleOf({ kind: 'sent', counterparty: formatAddress(current.recipient) })}
        </p>
        <p class="center muted small">{t.earlierHint}</p>
      </Screen>
    );
  }
  if (order.order.kind !== 'transfer') return null;
  // The gateway refunds such a sale by itself if the till has cancelled it.
  const isCompensated =
    stalls.nameOf(order.order.recipient) !== undefined && isSaleOf(order.id, order.amount);
  return (
    <Screen title={t.title} actions={<Button onClick={onClose}>{t.done}</Button>}>
      <QrCode text={formatOrderCode(order.order)} label={t.code} />
      <p class="order-code-caption">
        <strong>
          <Money amount={order.amount} token={order.token} />
        </strong>{' '}
        · {titleOf(order)}
      </p>
      <p class="center muted small">{t.hint}</p>
      {earlier.length > 0 && (
        <Button kind="secondary" onClick={() => setFrom(0n)}>
          {t.showEarlier}
        </Button>
      )}
      {!isCompensated && <p class="center small">{t.final}</p>}
      <p class="center muted small">
        {t.number} <span class="mono">{order.id.slice(0, 8)}</span>
      </p>
    </Screen>
  );
}

/** The shown orders that have no certificate yet, newest first. */
export function ShownList(props: {
  view: WalletView;
  onOpen: (orderKey: string) => void;
}): VNode | null {
  const { offline, state, freshness } = props.view;
  const t = useText();
  const format = useFormat();
  if (offline.shown.length === 0) return null;
  const shortfalls = (freshness === 'current' && state ? state.balances : []).flatMap(
    ({ token, balance }) => {
      const owed = offline.shown
        .filter((each) => each.token.id === token.id)
        .filter(({ order }) => order.sequenceNumber >= (state?.nextSequenceNumber ?? 0n))
        .reduce((sum, { amount }) => sum + amount, 0n);
      return owed > balance ? format.money(owed - balance, token) : [];
    },
  );
  return (
    <section class="stack" aria-label={t.list}>
      <h2 class="section-title">{t.list}</h2>
      {shortfalls.map((amount) => (
        <Notice key={amount} kind="warning">
          {t.unfunded(amount)}
        </Notice>
      ))}
      <OrderList orders={[...offline.shown].reverse()} isShown onOpen={props.onOpen} />
      <p class="muted small">{t.listHint}</p>
    </section>
  );
}

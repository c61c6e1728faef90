import type { VNode } from 'preact';
import { Button, List, Money, Row, Screen, useFormat } from '../common/index.js';
import { type SaleState, restOf } from './ledger.js';
import { useSaleText } from './sale-text.js';
import { useText } from './text.js';
import type { Completeness } from './till-model.js';

export function OpenSalesScreen(props: {
  open: readonly SaleState[];
  completeness: Completeness;
  onSale: (orderId: string) => void;
  onBack: () => void;
}): VNode {
  const t = { ...useText(), ...useSaleText() };
  const f = useFormat();

  function summary(state: SaleState): [string, 'check' | 'alert' | 'refund' | 'clock' | 'help'] {
    const { sale, status, surplus } = state;
    switch (status) {
      case 'paid':
        return surplus.length > 0 ? [t.paidRepeatedly, 'alert'] : [t.paid, 'check'];
      case 'wrongAmount':
        return [restOf(state) ? t.partlyPaid : t.wrongAmount, 'alert'];
      case 'cancelled':
        return [sale.cancellation === 'accepted' ? t.beingRefunded : t.saleCancelled, 'refund'];
      case 'refunded':
        return [t.refunded, 'refund'];
      case 'waiting':
        if (sale.attempt ?? sale.waitingCode) return [t.notConfirmed, 'help'];
        if (props.completeness === 'unknown') return [t.unknown, 'help'];
        return [props.completeness === 'checking' ? t.checking : t.waiting, 'clock'];
    }
  }

  return (
    <Screen
      title={t.openSales}
      onBack={props.onBack}
      actions={<Button onClick={props.onBack}>{t.newSale}</Button>}
    >
      {props.open.length === 0 && <p class="muted">{t.noOpenSales}</p>}
      <List>
        {props.open.map((state) => {
          const { request, createdMillis } = state.sale;
          const [title, icon] = summary(state);
          return (
            <Row
              key={request.orderId}
              icon={icon}
              title={title}
              detail={[f.time(createdMillis), request.reference].filter(Boolean).join(' · ')}
              end={<Money amount={request.amount} token={request.token} />}
              onClick={() => props.onSale(request.orderId)}
            />
          );
        })}
      </List>
    </Screen>
  );
}

import { formatLink } from '@meshpay/client';
import type { VNode } from 'preact';
import {
  Button,
  CopyButton,
  List,
  Money,
  Notice,
  Outcome,
  QrCode,
  Row,
  Screen,
  Spinner,
  useFormat,
  useSite,
} from '../common/index.js';
import type { SaleState } from './ledger.js';
import { useText } from './text.js';
import type { Completeness } from './till-model.js';

interface SaleProps {
  state: SaleState;
  completeness: Completeness;
  onClose: (shown: SaleState) => Promise<void>;
  onPayment: (key: string) => void;
  onKeepOpen: () => void;
  onBack: () => void;
}

/** One sale: its QR code until a verified certificate names it, and then the result. */
export function SaleScreen(props: SaleProps): VNode {
  const { state, onBack } = props;
  const t = useText();
  const f = useFormat();
  const { request, createdMillis, closedWith } = state.sale;
  const close = (): Promise<void> => props.onClose(state);
  const amount = <Money amount={request.amount} token={request.token} size="large" />;
  const description = request.reference !== '' && (
    <p class="center till-description">{request.reference}</p>
  );
  const surplus = (
    <List>
      {state.surplus.map(({ entry, millis }) => (
        <Row
          key={entry.key}
          icon="refund"
          title={t.viewOrRefund}
          detail={f.time(millis)}
          end={<Money amount={entry.amount} token={entry.token} />}
          onClick={() => props.onPayment(entry.key)}
        />
      ))}
    </List>
  );
  const closeButton = (
    <Button kind="secondary" onClick={close}>
      {t.closeSale}
    </Button>
  );

  switch (state.status) {
    case 'paid': {
      const hasSurplus = state.surplus.length > 0;
      const wasCancelled =
        closedWith !== undefined &&
        !state.payments.some(
          ({ entry }) => closedWith.includes(entry.key) && request.isPaidBy(entry.order),
        );
      return (
        <Screen
          title={t.paid}
          tone="success"
          actions={<Button onClick={close}>{t.nextSale}</Button>}
        >
          <Outcome kind="success">
            {amount}
            {description}
            <p class="muted">{t.saleAt(f.time(createdMillis))}</p>
          </Outcome>
          {hasSurplus && <Notice kind="warning">{t.paidRepeatedlyHelp}</Notice>}
          {wasCancelled && <Notice kind="warning">{t.paidLate}</Notice>}
          {surplus}
        </Screen>
      );
    }
    case 'wrongAmount': {
      const received = state.surplus.map(({ entry }) => f.money(entry.amount, entry.token));
      return (
        <Screen title={t.wrongAmount} onBack={onBack} actions={closeButton}>
          <Outcome kind="error">
            <p>{t.wrongAmountHelp(received.join(' + '), f.money(request.amount, request.token))}</p>
            {description}
          </Outcome>
          {surplus}
        </Screen>
      );
    }
    case 'refunded':
      return (
        <Screen title={t.refunded} onBack={onBack} actions={closeButton}>
          {amount}
          {description}
          <Notice kind="info">{t.saleRefunded}</Notice>
        </Screen>
      );
    case 'waiting': {
      const link = formatLink(location.origin, { kind: 'request', request });
      return (
        <Screen
          title={t.scanToPay}
          onBack={onBack}
          actions={
            <div class="cluster till-sale-actions">
              <Button kind="quiet" onClick={props.onKeepOpen}>
                {t.keepOpen}
              </Button>
              <Button kind="quiet" onClick={close}>
                {t.cancelSale}
              </Button>
            </div>
          }
        >
          {amount}
          {description}
          <QrCode text={link} label={t.paymentCode} />
          {props.completeness === 'unknown' ? (
            <Notice kind="warning">
              <strong>{t.unknown}.</strong> {t.unknownHelp}
            </Notice>
          ) : (
            <Spinner label={props.completeness === 'checking' ? t.checking : t.waiting} />
          )}
          <LinkActions link={link} />
        </Screen>
      );
    }
  }
}

/** The content of a QR code as a link, for trying the demo on one computer. */
export function LinkActions({ link }: { link: string }): VNode | null {
  const t = useText();
  if (!useSite().demo) return null;
  return (
    <div class="cluster till-link no-print">
      <a class="button button-secondary" href={link} target="_blank" rel="noopener">
        {t.openLink}
      </a>
      <CopyButton text={link} label={t.copyLink} />
    </div>
  );
}

import { formatLink } from '@meshpay/client';
import type { VNode } from 'preact';
import { useLayoutEffect, useState } from 'preact/hooks';
import {
  Button,
  CodeReader,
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
import { Round, useSaleDescription } from './Round.js';
import { StepNotice } from './StepNotice.js';
import type { Checkout } from './checkout.js';
import { type Payment, type Sale, type SaleState, restOf } from './ledger.js';
import { useSaleText } from './sale-text.js';
import { useText } from './text.js';
import type { Completeness } from './till-model.js';

interface SaleProps {
  state: SaleState;
  checkout: Checkout;
  completeness: Completeness;
  areCardsPaused: boolean;
  onClose: (shown: SaleState) => Promise<void>;
  onPayment: (key: string) => void;
  onKeepOpen: () => void;
  onBack: () => void;
}

/** One sale: its QR code until a verified certificate names it, and then the result. */
export function SaleScreen(props: SaleProps): VNode {
  const { state, onBack } = props;
  const t = { ...useText(), ...useSaleText() };
  const f = useFormat();
  const { request, createdMillis } = state.sale;
  const close = (): Promise<void> => props.onClose(state);
  const amount = <Money amount={request.amount} token={request.token} size="large" />;
  const description = state.sale.basket ? <Round sale={state.sale} /> : <Items sale={state.sale} />;
  const surplus = (
    <List>
      {state.surplus.map(({ entry, millis, isBeingRefunded }) => (
        <Row
          key={entry.key}
          icon="refund"
          title={isBeingRefunded ? t.beingRefunded : t.viewOrRefund}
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

  const rest = restOf(state);
  if (rest !== undefined) {
    const accept = (): Promise<void> => props.checkout.acceptPart(state).then(close);
    const [received, due] = [request.amount - rest, request.amount];
    return (
      <Screen
        title={t.partlyPaid}
        onBack={onBack}
        actions={<Button onClick={accept}>{t.restPaid}</Button>}
      >
        <p class="center muted">{t.stillToPay}</p>
        <Money amount={rest} token={request.token} size="large" />
        {description}
        <Notice kind="warning">
          {t.partlyPaidHelp(f.money(received, request.token), f.money(due, request.token))}
        </Notice>
        {surplus}
      </Screen>
    );
  }

  switch (state.status) {
    case 'paid': {
      const needsRefund = state.surplus.some(({ isBeingRefunded }) => !isBeingRefunded);
      return (
        <Screen
          title={t.paid}
          tone="success"
          actions={<Button onClick={close}>{t.nextSale}</Button>}
        >
          <Outcome kind="success">
            {amount}
            {description}
            <CardBalance checkout={props.checkout} sale={state.sale} />
            <p class="muted">{t.saleAt(f.time(createdMillis))}</p>
          </Outcome>
          <OtherPayments
            payments={props.checkout.collectedFor(request.orderId)}
            lead={t.collected}
            onPayment={props.onPayment}
          />
          {state.surplus.length > 0 && (
            <Notice kind="warning">
              {needsRefund ? t.paidRepeatedlyHelp : t.duplicateRefunded}
            </Notice>
          )}
          {isPaidLate(state) && <Notice kind="warning">{t.paidLate}</Notice>}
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
    case 'cancelled':
      return (
        <Screen title={t.saleCancelled} onBack={onBack} actions={closeButton}>
          {amount}
          {description}
          <Notice kind="warning">
            {state.sale.cancellation === 'accepted' ? t.cancelledRefunded : t.cancelledUnanswered}
          </Notice>
          {surplus}
        </Screen>
      );
    case 'refunded':
      return (
        <Screen title={t.refunded} onBack={onBack} actions={closeButton}>
          {amount}
          {description}
          <Notice kind="info">{t.saleRefunded}</Notice>
        </Screen>
      );
    case 'waiting':
      return <WaitingScreen {...props} key={request.orderId} />;
  }
}

/** Shows the request to phones, and reads order codes and cards at the same time. */
function WaitingScreen(props: SaleProps): VNode {
  const { state, checkout, completeness } = props;
  const t = { ...useText(), ...useSaleText() };
  const { request, attempt, waitingCode } = state.sale;
  const [isCancelling, setCancelling] = useState(false);
  const id = request.orderId;
  useLayoutEffect(() => checkout.show(id), [checkout]);
  const link = formatLink(location.origin, { kind: 'request', request });
  const step = checkout.stepOf(id);
  const isWorking = checkout.isWorking(id);
  // Money may be on its way. Offering the sale's code would invite a second payment.
  const isCommitted = isWorking || attempt !== undefined;
  const isCompensated = checkout.isCompensated(state.sale);
  const canCancel = isCompensated ? !isWorking : !isCommitted;
  const hasCode = !attempt && step?.kind !== 'pin';

  function status(): VNode {
    if (isWorking) return <Spinner label={t.working} />;
    if (attempt) {
      return (
        <Outcome kind="unknown">
          <strong>{attempt.kind === 'card' ? t.cardUnknown : t.orderUnknown}.</strong>
          <p>{t.attemptHelp}</p>
        </Outcome>
      );
    }
    if (step)
      return (
        <StepNotice step={step} request={request} checkout={checkout} onPayment={props.onPayment} />
      );
    if (completeness === 'unknown') {
      return (
        <Notice kind="warning">
          <strong>{t.unknown}.</strong> {t.unknownHelp}
        </Notice>
      );
    }
    return <Spinner label={completeness === 'checking' ? t.checking : t.waiting} />;
  }

  return (
    <Screen
      title={t.scanToPay}
      onBack={isCommitted || waitingCode ? props.onKeepOpen : props.onBack}
      actions={
        <div class="cluster till-sale-actions">
          <Button kind="quiet" onClick={props.onKeepOpen}>
            {t.keepOpen}
          </Button>
          <Button
            kind="quiet"
            disabled={!canCancel}
            onClick={() => ((attempt ?? waitingCode) ? setCancelling(true) : props.onClose(state))}
          >
            {t.cancelSale}
          </Button>
        </div>
      }
    >
      <Money amount={request.amount} token={request.token} size="large" />
      <Items sale={state.sale} />
      {isCancelling && canCancel && (
        <div class="stack">
          <Notice kind="warning">{isCompensated ? t.cancelUnconfirmed : t.orderWaiting}</Notice>
          <Button onClick={() => props.onClose(state)}>{t.cancelAnyway}</Button>
        </div>
      )}
      {/* A refusal comes first, so that it is in view on a small screen. */}
      {step && status()}
      {step?.kind !== 'otherPaid' && (
        <OtherPayments
          payments={checkout.collectedFor(id)}
          lead={t.collected}
          onPayment={props.onPayment}
        />
      )}
      <OtherPayments
        payments={checkout.cancelledBefore(id)}
        lead={t.paidCancelled}
        onPayment={props.onPayment}
      />
      {hasCode && <QrCode text={link} label={t.paymentCode} />}
      {!step && status()}
      <CodeReader
        compact
        onCode={(text) => checkout.present(id, text)}
        onStillPresented={(text) => checkout.present(id, text, true)}
        onGone={(text) => checkout.withdraw(id, text)}
      />
      {props.areCardsPaused && !step && !attempt && <Notice kind="warning">{t.cardsPaused}</Notice>}
      <LinkActions link={link} />
    </Screen>
  );
}

/** Says what becomes of a payment that does not pay the sale on display. */
export function useOutcomeText(): (payment: Payment) => string {
  const t = useSaleText();
  return ({ sale, refundable, isBeingRefunded }) => {
    if (refundable === 0n) return t.collectedRefunded;
    if (isBeingRefunded) return t.collectedBeingRefunded;
    if (sale?.cancellation === 'unanswered') return t.collectedUnanswered;
    return sale?.closedWith ? t.collectedCancelled : t.collectedKept;
  };
}

/** Names each amount that this customer has paid beside the sale, and what becomes of it. */
function OtherPayments(props: {
  payments: readonly Payment[];
  lead: (amount: string) => string;
  onPayment: (key: string) => void;
}): VNode {
  const t = useText();
  const f = useFormat();
  const outcomeOf = useOutcomeText();
  return (
    <>
      {props.payments.map((payment) => {
        const { entry, refundable, isBeingRefunded } = payment;
        return (
          <div class="stack" key={entry.key}>
            <Notice kind="warning">
              <strong>{props.lead(f.money(entry.amount, entry.token))}</strong> {outcomeOf(payment)}
            </Notice>
            {refundable > 0n && !isBeingRefunded && (
              <Button kind="secondary" onClick={() => props.onPayment(entry.key)}>
                {t.viewOrRefund}
              </Button>
            )}
          </div>
        );
      })}
    </>
  );
}

function Items({ sale }: { sale: Sale }): VNode | null {
  const text = useSaleDescription()(sale);
  return text === '' ? null : <p class="center till-description">{text}</p>;
}

export function CardBalance(props: { checkout: Checkout; sale: Sale }): VNode | null {
  const t = useSaleText();
  const f = useFormat();
  const { orderId, token } = props.sale.request;
  const balance = props.checkout.cardBalanceOf(orderId);
  return balance === undefined ? null : <p>{t.leftOnCard(f.money(balance, token))}</p>;
}

/** Whether the sale's payment arrived after the sale was closed without it. */
export function isPaidLate({ sale: { request, closedWith }, payments }: SaleState): boolean {
  return (
    closedWith !== undefined &&
    !payments.some(({ entry }) => closedWith.includes(entry.key) && request.isPaidBy(entry.order))
  );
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

import {
  hasRequestTime,
  isPayoutCommitment,
  parseAddress,
  payoutCode,
  type SigningKey,
} from '@meshpay/client';
import type { ComponentProps, VNode } from 'preact';
import { useState } from 'preact/hooks';
import { isCashRecipient, pickupLink } from '../common/cash-pickup.js';
import { isCorrectionRecipient } from '../common/correction.js';
import { DONATION_RECIPIENT } from '../common/donation.js';
import {
  Button,
  Card,
  Facts,
  Money,
  Notice,
  Outcome,
  Party,
  QrCode,
  Screen,
  defineText,
  useFormat,
  useSite,
} from '../common/index.js';
import { useDonationText } from './donation-text.js';
import { useText as useCommonText } from '../common/text.js';
import { type Failure, FailureNotice } from './failure.js';
import { FrozenNotice } from './frozen.js';
import { type ListedOrder, orderMillis, useOrderTitle } from './history.js';
import { Lazy } from './lazy.js';
import { HOME, type OrderOrigin, type ScreenProps } from './navigation.js';
import { type Progress, useStageText } from './payout-progress.js';
import { Reference } from './reference.js';
import { CodeScreen } from './shown.js';

const useText = defineText(
  'order',
  {
    paid: 'Paid',
    repeated: 'Already paid',
    repeatedHint: 'You paid this code earlier. You were not charged again.',
    sent: 'Earlier payment',
    refunded: 'Money returned',
    refundedHint:
      'This payment has come back to your balance, for example because the stall cancelled the sale. If you still want to buy, scan the stall’s new code.',
    refund: 'Returned to you',
    received: 'Received',
    pending: 'Payment pending',
    pendingHint:
      'Do not pay again. The payment is saved on this phone, and finishes when the network answers. Stay on the Wi-Fi with this page open.',
    undeliveredHint:
      'The payment is final, but the payee may not see it yet. Keep this page open, and do not pay again.',
    open: 'Withdrawal pending',
    openHint:
      'The withdrawal has not been accepted yet. The wallet keeps trying while this page is open.',
    cancelling: 'Cancelling withdrawal',
    cancellingHint:
      'The money returns to your balance when the network answers, unless the withdrawal was accepted first.',
    cash: 'Collect your cash',
    cashHint: 'Show this code only to the cashier. It pays out once, to anyone who has it.',
    cashAfterHint:
      'Send a screenshot of this code only to the organiser. It pays out once, to anyone who has it.',
    pickupCode: 'Pickup code',
    collected: 'I have received the cash',
    corrected: 'Top-up corrected',
    correctedHint:
      'The amount has gone back to the cash desk. Stay until the cashier sees that too.',
    bank: 'Withdrawal accepted',
    bankHint: 'The organiser will transfer the money to your account. This can take a few days.',
    paidOut: 'Paid out',
    paidOutHint: 'The organiser has paid this money. If it does not reach you, ask the organiser.',
    returned: 'Transfer returned',
    redirected: 'You have entered another account for this money.',
    payoutUnknown: 'The wallet cannot tell right now whether this has been paid out.',
    voided: 'Withdrawal cancelled',
    voidedHint: 'The money is back in your balance.',
    tooLate: 'It was too late to cancel: the withdrawal had already been accepted.',
    unknown: 'Result unknown',
    unknownHint:
      'This phone has no result for the payment. Check your history before you pay again.',
    time: 'Time',
    reference: 'For',
    number: 'Payment number',
    payoutCode: 'Payout code',
    cancel: 'Cancel withdrawal',
    showCode: 'Show the code at the till',
    notShown:
      'You tried to cancel this payment, so it has no code. Join the site’s Wi-Fi to finish it.',
    giveUp: 'Cancel payment',
    notGivenUp: 'The payment cannot be cancelled at the moment, and may still be made.',
    dropped: 'Cancelled',
    droppedHint: 'No money was moved, and you can pay again.',
    done: 'Done',
  },
  {
    paid: 'Bezahlt',
    repeated: 'Schon bezahlt',
    repeatedHint: 'Sie haben diesen Code bereits bezahlt. Es wurde nichts erneut abgebucht.',
    sent: 'Frühere Zahlung',
    refunded: 'Geld zurück',
    refundedHint:
      'Diese Zahlung ist wieder in Ihrem Guthaben, etwa weil der Stand den Verkauf abgebrochen hat. Wenn Sie noch kaufen möchten, scannen Sie den neuen Code des Stands.',
    refund: 'Zurückerhalten',
    received: 'Erhalten',
    pending: 'Zahlung ausstehend',
    pendingHint:
      'Zahlen Sie nicht noch einmal. Die Zahlung ist auf diesem Handy gespeichert und wird abgeschlossen, sobald das Netz antwortet. Bleiben Sie im WLAN und lassen Sie die Seite offen.',
    undeliveredHint:
      'Die Zahlung ist endgültig, aber der Empfänger sieht sie vielleicht noch nicht. Lassen Sie die Seite offen und zahlen Sie nicht noch einmal.',
    open: 'Auszahlung ausstehend',
    openHint:
      'Die Auszahlung wurde noch nicht angenommen. Das Wallet versucht es weiter, solange die Seite offen ist.',
    cancelling: 'Stornierung läuft',
    cancellingHint:
      'Das Geld kommt zurück, sobald das Netz antwortet, sofern die Auszahlung nicht vorher angenommen wurde.',
    cash: 'Bargeld abholen',
    cashHint: 'Zeigen Sie den Code nur am Schalter. Wer ihn hat, kann das Geld einmal abholen.',
    cashAfterHint:
      'Schicken Sie ein Bildschirmfoto dieses Codes nur dem Veranstalter. Wer ihn hat, kann das Geld einmal erhalten.',
    pickupCode: 'Abholcode',
    collected: 'Ich habe das Geld erhalten',
    corrected: 'Korrigiert',
    correctedHint:
      'Der Betrag ist an den Schalter zurückgegangen. Bleiben Sie, bis man das dort auch sieht.',
    bank: 'Auszahlung angenommen',
    bankHint: 'Der Veranstalter überweist das Geld auf Ihr Konto. Das kann einige Tage dauern.',
    paidOut: 'Ausgezahlt',
    paidOutHint: 'Der Veranstalter hat dieses Geld ausgezahlt. Kommt es nicht an, fragen Sie ihn.',
    returned: 'Überweisung kam zurück',
    redirected: 'Sie haben für dieses Geld ein anderes Konto angegeben.',
    payoutUnknown: 'Das Wallet weiß gerade nicht, ob dieses Geld schon ausgezahlt wurde.',
    voided: 'Auszahlung storniert',
    voidedHint: 'Das Geld ist wieder in Ihrem Guthaben.',
    tooLate: 'Zum Stornieren war es zu spät: Die Auszahlung war schon angenommen.',
    unknown: 'Ergebnis unbekannt',
    unknownHint:
      'Dieses Handy kennt das Ergebnis der Zahlung nicht. Prüfen Sie den Verlauf, bevor Sie erneut zahlen.',
    time: 'Zeit',
    reference: 'Für',
    number: 'Zahlungsnummer',
    payoutCode: 'Auszahlungscode',
    cancel: 'Auszahlung stornieren',
    showCode: 'Code an der Kasse zeigen',
    notShown:
      'Sie wollten diese Zahlung abbrechen, daher hat sie keinen Code. Gehen Sie ins WLAN vor Ort, um sie abzuschließen.',
    giveUp: 'Zahlung abbrechen',
    notGivenUp: 'Die Zahlung lässt sich gerade nicht abbrechen und kann noch ausgeführt werden.',
    dropped: 'Abgebrochen',
    droppedHint: 'Es wurde kein Geld bewegt, und Sie können wieder zahlen.',
    done: 'Fertig',
  },
);

const ICONS = {
  paid: 'success',
  repeated: undefined,
  sent: undefined,
  refunded: undefined,
  received: undefined,
  pending: 'pending',
  open: 'pending',
  cancelling: 'pending',
  cash: undefined,
  corrected: 'success',
  donated: 'success',
  bank: undefined,
  paidOut: undefined,
  returned: undefined,
  voided: undefined,
  dropped: undefined,
  unknown: 'unknown',
} satisfies Record<string, ComponentProps<typeof Outcome>['kind'] | undefined>;

type Status = keyof typeof ICONS;

/** Only a payment that was just made and still stands says "Paid", so that no other passes for one. */
function statusOf(
  order: ListedOrder | undefined,
  origin: OrderOrigin,
  cancelling: boolean,
  payout: Progress | undefined,
  refunded: bigint,
): Status {
  if (order === undefined) return 'unknown';
  if (order.kind === 'withdrawal') {
    if (order.withdrawal === 'settled') {
      if (isCorrectionRecipient(order.counterparty)) return 'corrected';
      if (order.counterparty === DONATION_RECIPIENT) return 'donated';
      if (payout?.stage === 'paid') return 'paidOut';
      if (payout?.stage === 'returned') return 'returned';
      if (payout?.stage === 'voided') return 'voided';
      return isCashRecipient(order.counterparty) ? 'cash' : 'bank';
    }
    if (order.withdrawal === 'voided') return 'voided';
    return cancelling ? 'cancelling' : 'open';
  }
  if (order.certificate === undefined) return 'pending';
  if (order.kind === 'received') return 'received';
  if (refunded >= order.amount) return 'refunded';
  return origin === 'placed' ? 'paid' : origin === 'repeated' ? 'repeated' : 'sent';
}

/** Shows a payment or withdrawal as the store has it, and so follows it from pending to final. */
export function OrderScreen(props: ScreenProps & { orderKey: string; origin: OrderOrigin }): VNode {
  const { view, navigate, orderKey } = props;
  const t = { ...useDonationText(), ...useText() };
  const { entries, pending, offline } = view;
  const order: ListedOrder | undefined = [
    ...entries,
    ...offline.shown,
    pending.order,
    ...pending.sweeps,
  ].find((each) => each?.key === orderKey);
  const [origin] = useState(order?.certificate ? props.origin : 'placed');
  const [wantsCancel, setWantsCancel] = useState(false);
  const [failure, setFailure] = useState<Failure>();
  const [isDropped, setDropped] = useState<boolean>();
  const [codeRequest, setCodeRequest] = useState<'granted' | 'refused'>();
  // The payout as it was when the user chose to redirect it; later replies must not end that.
  const [redirecting, setRedirecting] = useState<Progress>();
  const stages = useStageText();
  const { failed } = useCommonText();
  const payout = view.payouts.get(orderKey);
  const isPayoutUnknown = payout?.stage === 'unknown';
  const refunded = entries
    .filter(({ refundOf }) => refundOf?.key === orderKey)
    .reduce((sum, { amount }) => sum + amount, 0n);
  const status = isDropped
    ? 'dropped'
    : statusOf(order, origin, pending.cancelling || wantsCancel, payout, refunded);
  const icon = ICONS[status];
  const hints: Partial<Record<`${Status}Hint`, string>> = t;
  const isFrozen = view.state?.frozen === true && orderKey === pending.order?.key;
  const isDeskGone = useSite().refundsOnly && status === 'cash';
  const hasNoHint = isFrozen || (status === 'bank' && isPayoutUnknown);
  const hint = hasNoHint ? undefined : isDeskGone ? t.cashAfterHint : hints[`${status}Hint`];

  const cancel = async (): Promise<void> => {
    setWantsCancel(true);
    setFailure(undefined);
    const result = await view.run(view.wallet.cancelWithdrawal());
    if (result?.status === 'refused' && result.code === 'dropped') return setDropped(true);
    if (result === undefined || (result.status === 'refused' && result.code !== 'noWithdrawal')) {
      setWantsCancel(false);
      setFailure(result?.code ?? 'storage');
    }
  };
  const giveUp = async (): Promise<void> => {
    setDropped(await view.wallet.abandon().catch(() => false));
  };
  const showCode = async ({ counterparty: to, token, amount, id }: ListedOrder): Promise<void> => {
    const result = await view.run(view.wallet.payOffline({ to, token, amount, id }));
    if (result === undefined) setFailure('storage');
    else if (result.status === 'refused') setFailure(result.code);
    else setCodeRequest(result.status === 'pending' ? 'refused' : 'granted');
  };
  // Without its sign, the amount of a correction would read as the corrected top-up.
  const sign = status === 'corrected' ? -1n : 1n;
  const money = order && <Money amount={sign * order.amount} token={order.token} size="large" />;
  const close = (): void => navigate(props.origin === 'history' ? { screen: 'history' } : HOME);
  // A certificate that the authorities lack is of no use to the till either.
  const isUndelivered = view.undelivered?.key === orderKey;
  const isShown =
    status === 'pending'
      ? offline.shown.some(({ key }) => key === orderKey)
      : isUndelivered && codeRequest === 'granted';
  if (order && isShown && !isFrozen)
    return <CodeScreen view={view} order={order} onClose={close} />;
  if (order && redirecting) {
    const back = (): void => setRedirecting(undefined);
    return (
      <Lazy load={() => import('./redirect.js')} title={t.returned} failure={failed} onBack={back}>
        {({ RedirectScreen }) => (
          <RedirectScreen
            view={view}
            returned={redirecting}
            amount={order.amount}
            token={order.token}
            onBack={back}
          />
        )}
      </Lazy>
    );
  }
  const isUnsent = status === 'pending' && order?.kind === 'sent' && !isFrozen;
  return (
    <Screen
      title={t[status]}
      tone={status === 'paid' ? 'success' : undefined}
      actions={
        <>
          {status === 'returned' && (
            <Button icon="bank" onClick={() => setRedirecting(payout)}>
              {stages.redirect}
            </Button>
          )}
          <Button kind={status === 'returned' ? 'quiet' : 'primary'} onClick={close}>
            {t.done}
          </Button>
          {status === 'open' && (
            <Button kind="secondary" onClick={cancel}>
              {t.cancel}
            </Button>
          )}
          {isUnsent && (
            <Button kind="secondary" onClick={giveUp}>
              {t.giveUp}
            </Button>
          )}
        </>
      }
    >
      <FailureNotice failure={failure} />
      {isDropped === false && status === 'pending' && (
        <Notice kind="warning">{t.notGivenUp}</Notice>
      )}
      {wantsCancel && order?.withdrawal === 'settled' && (
        <Notice kind="warning">{t.tooLate}</Notice>
      )}
      {icon ? <Outcome kind={icon}>{money}</Outcome> : <p class="center">{money}</p>}
      {status === 'cash' && order && (
        <QrCode
          text={pickupLink(location.origin, view.signingKey, order.id)}
          label={t.pickupCode}
        />
      )}
      {isFrozen && <FrozenNotice view={view} navigate={navigate} />}
      {hint && <Notice kind={icon === 'pending' ? 'warning' : 'info'}>{hint}</Notice>}
      {status === 'returned' && <Notice kind="warning">{stages.returnedHint}</Notice>}
      {isPayoutUnknown && <Notice kind="info">{t.payoutUnknown}</Notice>}
      {isUndelivered && <Notice kind="warning">{t.undeliveredHint}</Notice>}
      {codeRequest === 'refused' && isUnsent && <Notice kind="warning">{t.notShown}</Notice>}
      {/* No till waits for a sticker payment, whose id is not a request's. */}
      {order &&
        hasRequestTime(order.id) &&
        (isUnsent || isUndelivered) &&
        codeRequest !== 'refused' && (
          <Button kind="secondary" icon="scan" onClick={() => showCode(order)}>
            {t.showCode}
          </Button>
        )}
      {isPayoutUnknown && view.uncollected.some(({ key }) => key === orderKey) && (
        <Button kind="secondary" onClick={() => view.markCollected(orderKey).then(close)}>
          {t.collected}
        </Button>
      )}
      {order && <OrderFacts {...{ order, payout, refunded }} signingKey={view.signingKey} />}
    </Screen>
  );
}

function OrderFacts(props: {
  order: ListedOrder;
  signingKey: SigningKey;
  payout?: Progress;
  refunded: bigint;
}): VNode {
  const { order, signingKey, payout, refunded } = props;
  const t = useText();
  const format = useFormat();
  const title = useOrderTitle()(order);
  const rows: [string, VNode | string][] = [
    [t.time, format.dateTime(orderMillis(order))],
    [t.number, <span class="mono">{order.id.slice(0, 8)}</span>],
  ];
  if (order.reference !== '') rows.unshift([t.reference, <Reference text={order.reference} />]);
  if (refunded > 0n) rows.unshift([t.refund, <Money amount={refunded} token={order.token} />]);
  const signed = order.order;
  if (signed.kind === 'withdrawal' && isPayoutCommitment(signed.externalRecipient)) {
    const groups = payoutCode(signingKey, order.id).replace(/.{4}(?!$)/g, '$& ');
    rows.push([t.payoutCode, <span class="mono">{groups}</span>]);
  }
  return (
    <Card>
      {order.kind === 'sent' ? (
        <Party address={parseAddress(order.counterparty)} plain />
      ) : (
        <strong>{title}</strong>
      )}
      {payout?.redirected && <p>{t.redirected}</p>}
      {order.kind === 'withdrawal' &&
        !payout?.redirected &&
        !isCashRecipient(order.counterparty) &&
        !isCorrectionRecipient(order.counterparty) &&
        order.counterparty !== DONATION_RECIPIENT &&
        !isPayoutCommitment(order.counterparty) && <p class="user-text">{order.counterparty}</p>}
      <Facts rows={rows} />
    </Card>
  );
}

import {
  type OrderSummary,
  formatAddress,
  randomOrderId,
  REFERENCE_CHARACTERS_MAX,
} from '@meshpay/client';
import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import {
  AmountField,
  Button,
  Card,
  Money,
  Notice,
  Party,
  Screen,
  Spinner,
  TextField,
  TokenPicker,
  defineText,
  useFormat,
  useStallName,
} from '../common/index.js';
import { useConnectionState } from '../common/connection.js';
import { isSaleOf } from '../common/sale-id.js';
import { ConditionNotice, type Failure, FailureNotice } from './failure.js';
import { orderMillis } from './history.js';
import { HOME, type Payment, type ScreenProps, useNavigateWhileShown } from './navigation.js';
import { OrderScreen } from './order.js';
import { ITEM_SEPARATOR } from './reference.js';
import { ClosedStallScreen, useIsClosedStall } from './sales-ended.js';
import { useTokenChoice } from './token-choice.js';
import { currentBalance, lastBalance } from './account-view.js';

/** For this long, the same amount to the same payee may be an accidental repetition. */
const REPETITION_WINDOW_MILLIS = 5 * 60_000;
/** How long a payment waits for a network that seems to be there, before the till takes it over. */
const ONLINE_PATIENCE_MILLIS = 3_000;

const useText = defineText(
  'pay',
  {
    amountTitle: 'Enter the amount',
    amount: 'Amount',
    note: 'Note for your history (optional)',
    next: 'Continue',
    confirmTitle: 'Confirm payment',
    to: 'To',
    reference: (text: string) => `For: ${text}`,
    pay: (amount: string) => `Pay ${amount}`,
    paying: 'Paying…',
    balance: (amount: string) => `Your balance: ${amount}`,
    tooLow: (amount: string) => `Your balance is only ${amount}.`,
    payPart: (amount: string) => `Pay only ${amount}`,
    rest: (amount: string) =>
      `You then still owe ${amount}. Ask the stall first how you can pay that.`,
    topUp: 'Top up',
    items: 'Items',
    final: 'Confirming is final. Only the payee can refund a payment.',
    finalSale:
      'Confirming is final. If the network does not answer, you show a code. Even if no till scans it, you pay later, and only the payee can refund it.',
    offline:
      'You are offline, so you show a code next. Confirming is final: even if no till scans it, you pay later, and only the stall can refund it.',
    compensated: 'If the stall cancels this sale, you get your money back.',
    offlineCompensated: 'You are offline, so you show a code next.',
    topUpUnseen: 'If you have just topped up, join the site’s Wi-Fi so that the wallet sees it.',
    needsSale:
      'Without a connection, you cannot pay this code, because it has no amount. Ask the stall to enter the sale at its till, or join the site’s Wi-Fi.',
    unverified:
      'The organiser has not verified this payee. At a stall, the code may have been swapped: ask the staff before you pay. You cannot undo a payment.',
    repetition: (time: string) => `You paid this payee the same amount at ${time}.`,
  },
  {
    amountTitle: 'Betrag eingeben',
    amount: 'Betrag',
    note: 'Notiz für Ihren Verlauf (optional)',
    next: 'Weiter',
    confirmTitle: 'Zahlung bestätigen',
    to: 'An',
    reference: (text) => `Für: ${text}`,
    pay: (amount) => `${amount} zahlen`,
    paying: 'Zahlung läuft…',
    balance: (amount) => `Ihr Guthaben: ${amount}`,
    tooLow: (amount) => `Ihr Guthaben beträgt nur ${amount}.`,
    payPart: (amount) => `Nur ${amount} zahlen`,
    rest: (amount) =>
      `Danach fehlen noch ${amount}. Fragen Sie vorher am Stand, wie Sie das zahlen können.`,
    topUp: 'Aufladen',
    items: 'Artikel',
    final: 'Die Bestätigung ist endgültig. Nur der Empfänger kann eine Zahlung erstatten.',
    finalSale:
      'Die Bestätigung ist endgültig. Antwortet das Netz nicht, zeigen Sie einen Code. Auch wenn ihn keine Kasse scannt, zahlen Sie später, und nur der Empfänger kann erstatten.',
    offline:
      'Sie sind offline und zeigen gleich einen Code. Die Bestätigung ist endgültig: Auch wenn ihn keine Kasse scannt, zahlen Sie später, und nur der Stand kann erstatten.',
    compensated: 'Bricht der Stand diesen Verkauf ab, erhalten Sie Ihr Geld zurück.',
    offlineCompensated: 'Sie sind offline und zeigen gleich einen Code.',
    topUpUnseen:
      'Falls Sie gerade aufgeladen haben: Gehen Sie ins WLAN vor Ort, damit das Wallet es sieht.',
    needsSale:
      'Ohne Verbindung können Sie diesen Code nicht bezahlen, weil er keinen Betrag enthält. Bitten Sie den Stand, den Kauf an der Kasse einzugeben, oder gehen Sie ins WLAN vor Ort.',
    unverified:
      'Der Veranstalter hat diesen Empfänger nicht geprüft. An einem Stand könnte der Code vertauscht sein: Fragen Sie nach, bevor Sie zahlen. Zahlungen sind endgültig.',
    repetition: (time) => `Sie haben diesem Empfänger um ${time} denselben Betrag gezahlt.`,
  },
);

/** Asks for the amount when the code holds only an address. */
export function AmountScreen(props: ScreenProps & { payee: Uint8Array }): VNode {
  const { view, navigate, payee } = props;
  const t = useText();
  const { tokens, token, setToken, amount, setAmount } = useTokenChoice(view);
  const [note, setNote] = useState('');
  const isOffline = useConnectionState() === 'offline';
  if (useIsClosedStall(payee)) return <ClosedStallScreen navigate={navigate} />;
  const review = (): void => {
    if (amount === undefined) return;
    const payment = { payee, token, amount, orderId: randomOrderId(), reference: note.trim() };
    navigate({ screen: 'confirm', payment: { ...payment, isLocalId: true } });
  };
  return (
    <Screen
      title={t.amountTitle}
      onBack={() => navigate(HOME)}
      actions={
        <Button disabled={amount === undefined || isOffline} onClick={review}>
          {t.next}
        </Button>
      }
    >
      {isOffline && <Notice kind="warning">{t.needsSale}</Notice>}
      <Card>
        <Party address={payee} />
      </Card>
      <TokenPicker tokens={tokens} value={token} onChange={setToken} />
      <AmountField key={token.id} label={t.amount} token={token} onChange={setAmount} />
      <TextField
        label={t.note}
        value={note}
        onInput={setNote}
        maxLength={REFERENCE_CHARACTERS_MAX}
      />
    </Screen>
  );
}

/** The only screen that pays. It always shows the payee and the amount. */
export function ConfirmScreen(props: ScreenProps & { payment: Payment }): VNode {
  const { view, payment } = props;
  const navigate = useNavigateWhileShown(props.navigate);
  const { payee, token, amount, orderId, reference, saleAmount = amount } = payment;
  const t = useText();
  const format = useFormat();
  const isVerified = useStallName()(payee) !== undefined;
  const isClosed = useIsClosedStall(payee);
  const [step, setStep] = useState<'unconfirmed' | 'paying' | 'placed' | Failure>('unconfirmed');
  const isOffline = useConnectionState() === 'offline';
  const lastPlaced = useRef<OrderSummary>(undefined);
  // No till waits for a payment whose id this page has made up.
  const hasSale = !payment.isLocalId;
  const balance = (isOffline ? lastBalance : currentBalance)(view, token);
  const isTooLow = step !== 'paying' && balance !== undefined && balance < amount;
  useEffect(() => {
    // A top-up that the page has not noticed yet must not stand in the way.
    if (isTooLow) view.wallet.syncHistory().catch(console.warn);
  }, [isTooLow]);

  const { wallet } = view;
  const transfer = { to: payee, token, amount, id: orderId, isLocalId: !hasSale, reference };
  /**
   * Returns whether the payment has a stored order, which it signs offline if the network has not
   * answered at all. An order that is already on its way is not shown unasked, and so can be cancelled.
   */
  const takeOver = async (): Promise<boolean> => {
    if ((await wallet.pending()).order?.id !== orderId) {
      return (await view.run(wallet.payOffline(transfer)))?.status === 'shown';
    }
    await view.reload();
    return true;
  };
  const pay = async (): Promise<void> => {
    setStep('paying');
    const attempt = view.run(isOffline ? wallet.payOffline(transfer) : wallet.pay(transfer));
    const patienceMillis = view.freshness === 'stale' ? 0 : ONLINE_PATIENCE_MILLIS;
    const isSlow = hasSale && !isOffline && !(await endsWithin(attempt, patienceMillis));
    // Both ways sign the same order, and the order's screen follows it in the store.
    const isTakenOver = isSlow && (await takeOver().catch(() => false));
    if (isTakenOver) setStep('placed');
    const result = await attempt;
    if (result === undefined) return setStep('storage');
    if (result.status === 'refused') return setStep(result.code);
    if (isTakenOver) return;
    const orderKey = result.status === 'paid' ? result.payment.key : result.order.key;
    const origin = result.status === 'paid' && result.repeated ? 'repeated' : 'placed';
    navigate({ screen: 'order', orderKey, origin });
  };

  const address = formatAddress(payee);
  const sameTerms = [view.entries, view.offline.shown, view.pending.order ?? []]
    .flat()
    .filter(
      (entry) =>
        entry.kind === 'sent' &&
        entry.counterparty === address &&
        entry.token.id === token.id &&
        entry.amount === amount,
    );
  // The order's screen stays when the order is cancelled or superseded, and says so.
  const stored = sameTerms.find(({ id }) => id === orderId);
  const placed = stored ?? (step === 'placed' ? lastPlaced.current : undefined);
  lastPlaced.current = placed;
  if (placed && step !== 'paying') {
    const origin = step === 'unconfirmed' ? 'repeated' : 'placed';
    return <OrderScreen view={view} navigate={navigate} orderKey={placed.key} origin={origin} />;
  }
  if (isClosed && step !== 'paying') return <ClosedStallScreen navigate={navigate} />;

  const recent = sameTerms.find((entry) => entry.id !== orderId && isRecent(entry));
  const items = reference.split(ITEM_SEPARATOR);
  const isUnsynced = isOffline && view.storage === 'ready' && !view.offline.isSynced;
  const showsCode = isOffline && hasSale && !isUnsynced && !isTooLow;
  const mayShowCode =
    showsCode || (!isOffline && view.freshness === 'stale' && hasSale && !isTooLow);
  // A stall with its own key has no gateway that refunds for it, and uses other ids.
  const isCompensated = isVerified && hasSale && isSaleOf(orderId, saleAmount);
  const action =
    step === 'paying' ? (
      <Spinner label={t.paying} />
    ) : isTooLow ? (
      <>
        <Button key="topUp" icon="plus" onClick={() => navigate({ screen: 'receive' })}>
          {t.topUp}
        </Button>
        {isCompensated && balance > 0n && (
          <Button
            kind="secondary"
            onClick={() =>
              navigate({ screen: 'confirm', payment: { ...payment, amount: balance, saleAmount } })
            }
          >
            {t.payPart(format.money(balance, token))}
          </Button>
        )}
      </>
    ) : (
      <Button disabled={isUnsynced || (isOffline && !hasSale)} onClick={pay}>
        {t.pay(format.money(amount, token))}
      </Button>
    );
  return (
    <Screen
      title={t.confirmTitle}
      onBack={step === 'paying' ? undefined : () => navigate(HOME)}
      actions={action}
    >
      {step !== 'unconfirmed' && step !== 'paying' && step !== 'placed' && (
        <FailureNotice failure={step} />
      )}
      {isTooLow && (
        <Notice kind="error">
          {t.tooLow(format.money(balance, token))} {isOffline && t.topUpUnseen}
        </Notice>
      )}
      {amount < saleAmount && (
        <Notice kind="warning">{t.rest(format.money(saleAmount - amount, token))}</Notice>
      )}
      {isOffline && !hasSale && <Notice kind="warning">{t.needsSale}</Notice>}
      {isUnsynced && hasSale && <ConditionNotice failure="notSynced" />}
      {showsCode && (
        <Notice>
          <span class="explains-offline">{isCompensated ? t.offlineCompensated : t.offline}</span>
        </Notice>
      )}
      {recent && <Notice kind="warning">{t.repetition(format.time(orderMillis(recent)))}</Notice>}
      <p class="center">
        <Money amount={amount} token={token} size="large" />
      </p>
      <Card>
        <p class="center muted small">{t.to}</p>
        <Party address={payee} />
      </Card>
      {mayShowCode && isCompensated && <p class="center muted small">{t.compensated}</p>}
      {mayShowCode && !showsCode && !isCompensated && <p class="center small">{t.finalSale}</p>}
      {!isVerified && <Notice kind="warning">{t.unverified}</Notice>}
      {isVerified && !hasSale && <p class="center muted small">{t.final}</p>}
      {items.length > 1 ? (
        <ul class="items user-text" aria-label={t.items}>
          {items.map((item, index) => (
            <li key={index}>
              <bdi>{item}</bdi>
            </li>
          ))}
        </ul>
      ) : (
        reference !== '' && <p class="center user-text">{t.reference(reference)}</p>
      )}
      {balance !== undefined && !isTooLow && (
        <p class="center muted">{t.balance(format.money(balance, token))}</p>
      )}
    </Screen>
  );
}

function endsWithin(operation: Promise<unknown>, millis: number): Promise<boolean> {
  const timeout = new Promise<boolean>((resolve) => setTimeout(resolve, millis, false));
  return Promise.race([operation.then(() => true), timeout]);
}

function isRecent(order: OrderSummary): boolean {
  return Date.now() - orderMillis(order) < REPETITION_WINDOW_MILLIS;
}

import {
  type OrderSummary,
  formatAddress,
  randomOrderId,
  REFERENCE_CHARACTERS_MAX,
} from '@meshpay/client';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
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
import { type Failure, FailureNotice } from './failure.js';
import { orderMillis } from './history.js';
import { HOME, type Payment, type ScreenProps, useNavigateWhileShown } from './navigation.js';
import { OrderScreen } from './order.js';
import { ClosedStallScreen, useIsClosedStall } from './sales-ended.js';
import { useTokenChoice } from './token-choice.js';
import { currentBalance } from './account-view.js';

/** For this long, the same amount to the same payee may be an accidental repetition. */
const REPETITION_WINDOW_MILLIS = 5 * 60_000;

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
    topUp: 'Top up',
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
    topUp: 'Aufladen',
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
        <Button disabled={amount === undefined} onClick={review}>
          {t.next}
        </Button>
      }
    >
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
  const { payee, token, amount, orderId, reference } = payment;
  const t = useText();
  const format = useFormat();
  const isVerified = useStallName()(payee) !== undefined;
  const isClosed = useIsClosedStall(payee);
  const [step, setStep] = useState<'unconfirmed' | 'paying' | Failure>('unconfirmed');
  const balance = currentBalance(view, token);
  const isTooLow = step !== 'paying' && balance !== undefined && balance < amount;
  useEffect(() => {
    // A top-up that the page has not noticed yet must not stand in the way.
    if (isTooLow) view.wallet.syncHistory().catch(console.warn);
  }, [isTooLow]);

  const pay = async (): Promise<void> => {
    setStep('paying');
    const result = await view.run(
      view.wallet.pay({
        to: payee,
        token,
        amount,
        id: orderId,
        isLocalId: payment.isLocalId,
        reference,
      }),
    );
    if (result === undefined) return setStep('storage');
    if (result.status === 'refused') return setStep(result.code);
    const orderKey = result.status === 'paid' ? result.payment.key : result.order.key;
    const origin = result.status === 'paid' && result.repeated ? 'repeated' : 'placed';
    navigate({ screen: 'order', orderKey, origin });
  };

  const address = formatAddress(payee);
  const sameTerms = [view.pending.order ?? [], view.entries]
    .flat()
    .filter(
      (entry) =>
        entry.kind === 'sent' &&
        entry.counterparty === address &&
        entry.token.id === token.id &&
        entry.amount === amount,
    );
  const placed = sameTerms.find(({ id }) => id === orderId);
  if (placed && step !== 'paying') {
    const origin = step === 'unconfirmed' ? 'repeated' : 'placed';
    return <OrderScreen view={view} navigate={navigate} orderKey={placed.key} origin={origin} />;
  }
  if (isClosed && step !== 'paying') return <ClosedStallScreen navigate={navigate} />;

  const recent = sameTerms.find((entry) => entry.id !== orderId && isRecent(entry));
  const action =
    step === 'paying' ? (
      <Spinner label={t.paying} />
    ) : isTooLow ? (
      <Button key="topUp" icon="plus" onClick={() => navigate({ screen: 'receive' })}>
        {t.topUp}
      </Button>
    ) : (
      <Button onClick={pay}>{t.pay(format.money(amount, token))}</Button>
    );
  return (
    <Screen
      title={t.confirmTitle}
      onBack={step === 'paying' ? undefined : () => navigate(HOME)}
      actions={action}
    >
      {step !== 'unconfirmed' && step !== 'paying' && <FailureNotice failure={step} />}
      {isTooLow && <Notice kind="error">{t.tooLow(format.money(balance, token))}</Notice>}
      {recent && <Notice kind="warning">{t.repetition(format.time(orderMillis(recent)))}</Notice>}
      <p class="center">
        <Money amount={amount} token={token} size="large" />
      </p>
      <Card>
        <p class="center muted small">{t.to}</p>
        <Party address={payee} />
      </Card>
      {!isVerified && <Notice kind="warning">{t.unverified}</Notice>}
      {reference !== '' && <p class="center user-text">{t.reference(reference)}</p>}
      {balance !== undefined && !isTooLow && (
        <p class="center muted">{t.balance(format.money(balance, token))}</p>
      )}
    </Screen>
  );
}

function isRecent(order: OrderSummary): boolean {
  return Date.now() - orderMillis(order) < REPETITION_WINDOW_MILLIS;
}

import { type Token, randomOrderId } from '@meshpay/client';
import type { ComponentChildren, VNode } from 'preact';
import { useState } from 'preact/hooks';
import { cashRecipient, isCashRecipient } from '../common/cash-pickup.js';
import { isCorrectionRecipient } from '../common/correction.js';
import { DONATION_RECIPIENT } from '../common/donation.js';
import {
  AmountField,
  Button,
  Card,
  Checkbox,
  List,
  Money,
  Notice,
  Row,
  Screen,
  Spinner,
  TokenPicker,
  defineText,
  useFormat,
  useSite,
} from '../common/index.js';
import { useDonationText } from './donation-text.js';
import { type Failure, FailureNotice } from './failure.js';
import { HOME, type ScreenProps, useNavigateWhileShown } from './navigation.js';
import { useEnding } from './sales-ended.js';
import { useTokenChoice } from './token-choice.js';
import { currentBalance } from './account-view.js';
import { useBankFields } from './bank-fields.js';
import { RefundTerms } from './refund-terms.js';

const useText = defineText(
  'withdraw',
  {
    title: 'Withdraw',
    cash: 'Cash at the desk',
    cashDetail: 'With a pickup code',
    bank: 'Bank transfer',
    bankDetail: 'To an IBAN, after a few days',
    amount: 'Amount',
    all: (amount: string) => `Everything (${amount})`,
    tooMuch: (amount: string) => `Your balance is only ${amount}.`,
    next: 'Continue',
    confirmTitle: 'Confirm withdrawal',
    to: 'To',
    cashWarning:
      'You get a code for collecting the cash. You cannot cancel a withdrawal once it has been accepted.',
    bankWarning: 'Check the IBAN. You cannot cancel a withdrawal once it has been accepted.',
    withdraw: (amount: string) => `Withdraw ${amount}`,
    withdrawing: 'Withdrawing…',
    correctionTitle: 'Correct a top-up',
    desk: 'The cash desk',
    correctionWarning:
      'The cashier topped up too much, and asks for this amount back. Confirm only if you are at the desk and agree. If you paid it in cash, you get the cash back.',
    giveBack: (amount: string) => `Give back ${amount}`,
  },
  {
    title: 'Auszahlen',
    cash: 'Bargeld am Schalter',
    cashDetail: 'Mit einem Abholcode',
    bank: 'Überweisung',
    bankDetail: 'Auf eine IBAN, nach einigen Tagen',
    amount: 'Betrag',
    all: (amount) => `Alles (${amount})`,
    tooMuch: (amount) => `Ihr Guthaben beträgt nur ${amount}.`,
    next: 'Weiter',
    confirmTitle: 'Auszahlung bestätigen',
    to: 'An',
    cashWarning:
      'Sie erhalten einen Abholcode. Eine angenommene Auszahlung können Sie nicht stornieren.',
    bankWarning: 'Prüfen Sie die IBAN. Eine angenommene Auszahlung können Sie nicht stornieren.',
    withdraw: (amount) => `${amount} auszahlen`,
    withdrawing: 'Auszahlung läuft…',
    correctionTitle: 'Korrektur',
    desk: 'Den Schalter',
    correctionWarning:
      'Der Schalter hat zu viel aufgeladen und bittet um diesen Betrag zurück. Bestätigen Sie nur, wenn Sie am Schalter stehen und einverstanden sind. Haben Sie ihn bar bezahlt, bekommen Sie das Geld zurück.',
    giveBack: (amount) => `${amount} zurückgeben`,
  },
);

type Method = 'cash' | 'bank' | 'donation';

interface Draft {
  readonly to: string;
  readonly token: Token;
  readonly amount: bigint;
  /** The idempotency key. */
  readonly id: string;
}

export function WithdrawScreen(props: ScreenProps): VNode {
  const t = useText();
  const { desk, cashOnly, refundsOnly, donations } = useSite();
  const donation = useDonationText();
  const ending = useEnding();
  const [method, setMethod] = useState<Method>();
  const goHome = (): void => props.navigate(HOME);
  const choose = (chosen?: Method) => () => setMethod(chosen);
  if (method) return <WithdrawalForm {...props} key={method} method={method} onBack={choose()} />;
  const donate = donations && (
    <Row
      icon="send"
      title={donation.donate}
      detail={donation.detail}
      onClick={choose('donation')}
    />
  );
  if (cashOnly && refundsOnly)
    return (
      <Screen title={t.title} onBack={goHome}>
        <Notice kind="warning">{ending?.help}</Notice>
        <RefundTerms />
        {donate && <List>{donate}</List>}
      </Screen>
    );
  if (!desk && !cashOnly)
    return (
      <WithdrawalForm {...props} method="bank" onBack={goHome}>
        {donate && <List>{donate}</List>}
      </WithdrawalForm>
    );
  return (
    <Screen title={t.title} onBack={goHome}>
      <List>
        <Row icon="receive" title={t.cash} detail={t.cashDetail} onClick={choose('cash')} />
        {!cashOnly && (
          <Row icon="bank" title={t.bank} detail={t.bankDetail} onClick={choose('bank')} />
        )}
        {donate}
      </List>
    </Screen>
  );
}

function WithdrawalForm(
  props: ScreenProps & { method: Method; onBack: () => void; children?: ComponentChildren },
): VNode {
  const { view, method, onBack } = props;
  const t = useText();
  const format = useFormat();
  const { tokens, token, setToken, amount: typed, setAmount } = useTokenChoice(view);
  const { donate } = useDonationText();
  const [takesAll, setTakesAll] = useState(false);
  const bank = useBankFields();
  const [draft, setDraft] = useState<Draft>();
  if (draft)
    return <ConfirmWithdrawal {...props} draft={draft} onBack={() => setDraft(undefined)} />;

  const balance = currentBalance(view, token);
  const everything = balance !== undefined && balance > 0n ? balance : undefined;
  const isEverything = takesAll && everything !== undefined;
  const amount = isEverything ? everything : typed;
  const isTooMuch = amount !== undefined && balance !== undefined && amount > balance;
  const review = (): void => {
    const id = randomOrderId();
    const to =
      method === 'bank'
        ? bank.check()
        : method === 'cash'
          ? cashRecipient(view.signingKey, id)
          : DONATION_RECIPIENT;
    if (amount !== undefined && to !== undefined) setDraft({ to, token, amount, id });
  };
  return (
    <Screen
      title={method === 'donation' ? donate : t[method]}
      onBack={onBack}
      actions={
        <Button disabled={amount === undefined || isTooMuch} onClick={review}>
          {t.next}
        </Button>
      }
    >
      <TokenPicker tokens={tokens} value={token} onChange={setToken} />
      {everything !== undefined && (
        <Checkbox
          label={t.all(format.money(everything, token))}
          checked={takesAll}
          onChange={setTakesAll}
        />
      )}
      {!isEverything && (
        <AmountField
          key={token.id}
          label={t.amount}
          token={token}
          initial={typed}
          onChange={setAmount}
        />
      )}
      {isTooMuch && <Notice kind="error">{t.tooMuch(format.money(balance, token))}</Notice>}
      {method === 'bank' && bank.fields}
      {props.children}
    </Screen>
  );
}

/** Also confirms the correction of a top-up, whose draft comes from the desk's code. */
export function ConfirmWithdrawal(
  props: ScreenProps & { draft: Draft; onBack: () => void },
): VNode {
  const { view, draft, onBack } = props;
  const navigate = useNavigateWhileShown(props.navigate);
  const t = useText();
  const format = useFormat();
  const donation = useDonationText();
  const [isRunning, setRunning] = useState(false);
  const [failure, setFailure] = useState<Failure>();
  const isCorrection = isCorrectionRecipient(draft.to);
  const withdraw = async (): Promise<void> => {
    setRunning(true);
    setFailure(undefined);
    const result = await view.run(view.wallet.withdraw({ ...draft, isLocalId: !isCorrection }));
    if (result === undefined || result.status === 'refused') {
      setRunning(false);
      return setFailure(result?.code ?? 'storage');
    }
    const { key } = result.status === 'pending' ? result.order : result.withdrawal;
    navigate({ screen: 'order', orderKey: key, origin: 'placed' });
  };
  const amount = format.money(draft.amount, draft.token);
  const wording = (): [title: string, to: string, warning: string, button: string] => {
    if (isCorrection) return [t.correctionTitle, t.desk, t.correctionWarning, t.giveBack(amount)];
    if (draft.to === DONATION_RECIPIENT)
      return [donation.donation, donation.organiser, donation.warning, donation.confirm(amount)];
    return isCashRecipient(draft.to)
      ? [t.confirmTitle, t.cash, t.cashWarning, t.withdraw(amount)]
      : [t.confirmTitle, draft.to, t.bankWarning, t.withdraw(amount)];
  };
  const [title, to, warning, button] = wording();
  return (
    <Screen
      title={title}
      onBack={isRunning ? undefined : onBack}
      actions={
        isRunning ? <Spinner label={t.withdrawing} /> : <Button onClick={withdraw}>{button}</Button>
      }
    >
      <FailureNotice failure={failure} />
      <p class="center">
        <Money amount={draft.amount} token={draft.token} size="large" />
      </p>
      <Card>
        <p class="center muted small">{t.to}</p>
        <p class="center user-text">
          <strong>{to}</strong>
        </p>
      </Card>
      <Notice kind="info">{warning}</Notice>
    </Screen>
  );
}

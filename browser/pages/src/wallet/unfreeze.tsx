import { type OrderSummary, type UnfreezePlan, parseAddress } from '@meshpay/client';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import {
  Button,
  Card,
  Facts,
  Money,
  Notice,
  Outcome,
  Party,
  Screen,
  Spinner,
  defineText,
  useFormat,
} from '../common/index.js';
import { type Failure, FailureNotice } from './failure.js';
import { orderMillis } from './history.js';
import { HOME, type ScreenProps } from './navigation.js';
import { Reference } from './reference.js';

const useText = defineText(
  'unfreeze',
  {
    title: 'Unfreeze wallet',
    checking: 'Looking for the conflicting payments…',
    explanation:
      'Each of these payees may already hold proof of payment. To unfreeze the wallet, you therefore pay all of them. If you did not want a payment, ask its payee for a refund.',
    time: 'Time',
    amount: 'Amount',
    reference: 'For',
    total: 'You pay',
    shortfall: 'Top up first',
    shortfallHint: 'Your balance does not cover these payments. Top up, and then return here.',
    topUp: 'Top up',
    confirm: 'Pay all and unfreeze',
    retry: 'Try again',
    planChanged: 'The list of payments has changed, so nothing was paid. Check it again.',
    notFrozen: 'This wallet is not frozen.',
    notUnfreezable:
      'A withdrawal or many payments are involved, so the organiser must first renew the payment network. Your money is safe. Ask the organiser for a “committee change”, and try again afterwards.',
    cancelled: 'This withdrawal is cancelled, and its amount stays in your wallet:',
    superseded:
      'You have shown a code for this payment, but unfreezing cancels it. Do not show that code again. If you still owe the amount, pay it again afterwards.',
    unfreezing: 'Unfreezing',
    unfreezingHint:
      'Do not pay again. Your consent is saved on this phone, and the wallet finishes when the network answers. Keep this page open.',
    rejectedHint:
      'The network has not accepted this yet. The wallet keeps trying. If it stays frozen, ask the organiser.',
    unfrozen: 'Wallet unfrozen',
    unfrozenHint:
      'These payments were made, and you can pay again. Use the wallet on one device at a time.',
    done: 'Done',
  },
  {
    title: 'Wallet entsperren',
    checking: 'Die betroffenen Zahlungen werden gesucht…',
    explanation:
      'Jeder dieser Empfänger kann schon einen Zahlungsnachweis haben. Zum Entsperren bezahlen Sie deshalb alle. Wenn Sie eine Zahlung nicht wollten, bitten Sie den Empfänger um eine Erstattung.',
    time: 'Zeit',
    amount: 'Betrag',
    reference: 'Für',
    total: 'Sie zahlen',
    shortfall: 'Vorher aufladen',
    shortfallHint:
      'Ihr Guthaben reicht für diese Zahlungen nicht. Laden Sie es auf und kommen Sie dann zurück.',
    topUp: 'Aufladen',
    confirm: 'Alle zahlen, entsperren',
    retry: 'Erneut versuchen',
    planChanged:
      'Die Liste der Zahlungen hat sich geändert, daher wurde nichts bezahlt. Prüfen Sie sie erneut.',
    notFrozen: 'Dieses Wallet ist nicht gesperrt.',
    notUnfreezable:
      'Eine Auszahlung oder viele Zahlungen sind betroffen, daher muss der Veranstalter zuerst das Zahlungsnetz erneuern. Ihr Geld ist sicher. Bitten Sie ihn um einen „Komiteewechsel“ und versuchen Sie es danach erneut.',
    cancelled: 'Diese Auszahlung wird storniert, und ihr Betrag bleibt in Ihrem Wallet:',
    superseded:
      'Für diese Zahlung haben Sie einen Code gezeigt, aber das Entsperren storniert sie. Zeigen Sie den Code nicht mehr. Wenn Sie den Betrag noch schulden, zahlen Sie ihn danach erneut.',
    unfreezing: 'Entsperren läuft',
    unfreezingHint:
      'Zahlen Sie nicht noch einmal. Ihre Zustimmung ist auf diesem Handy gespeichert, und das Wallet schließt den Vorgang ab, sobald das Netz antwortet. Lassen Sie die Seite offen.',
    rejectedHint:
      'Das Netz hat den Vorgang noch nicht angenommen. Das Wallet versucht es weiter. Wenn es gesperrt bleibt, fragen Sie den Veranstalter.',
    unfrozen: 'Wallet entsperrt',
    unfrozenHint:
      'Diese Zahlungen wurden ausgeführt, und Sie können wieder zahlen. Verwenden Sie das Wallet nicht auf zwei Geräten gleichzeitig.',
    done: 'Fertig',
  },
);

/** Shows what unfreezing pays, asks for consent, and follows it to its end. */
export function UnfreezeScreen({ view, navigate }: ScreenProps): VNode {
  const t = useText();
  const [plan, setPlan] = useState<UnfreezePlan | Failure>();
  const [failure, setFailure] = useState<Failure>();
  const [progress, setProgress] = useState<'unfreezingHint' | 'rejectedHint'>();
  const home = (): void => navigate(HOME);

  const load = async (): Promise<void> => {
    const found = await view.wallet.planUnfreeze().catch(() => undefined);
    setPlan(found?.status === 'planned' ? found : (found?.code ?? 'storage'));
  };
  useEffect(() => void load(), []);

  if (typeof plan !== 'object') {
    const isKnown = plan === 'notFrozen' || plan === 'notUnfreezable';
    const retry = plan && plan !== 'notFrozen' && <Button onClick={load}>{t.retry}</Button>;
    return (
      <Screen title={t.title} onBack={home} actions={retry}>
        {plan === undefined && <Spinner label={t.checking} />}
        {isKnown ? (
          <Notice kind={plan === 'notFrozen' ? 'info' : 'error'}>{t[plan]}</Notice>
        ) : (
          <FailureNotice failure={plan} />
        )}
      </Screen>
    );
  }

  const payments = plan.payments.map((payment) => (
    <PaymentCard key={payment.key} payment={payment} />
  ));
  // The store decides, because the wallet also finishes in the background.
  const isPaid =
    plan.payments.length === 0
      ? view.state?.frozen === false
      : plan.payments.every(({ key }) => view.entries.some((entry) => entry.key === key));
  if (progress !== undefined) {
    return (
      <Screen
        title={isPaid ? t.unfrozen : t.unfreezing}
        actions={<Button onClick={home}>{t.done}</Button>}
      >
        <Outcome kind={isPaid ? 'success' : 'pending'} />
        <Notice kind={isPaid ? 'info' : 'warning'}>{isPaid ? t.unfrozenHint : t[progress]}</Notice>
        {payments}
      </Screen>
    );
  }

  const confirm = async (): Promise<void> => {
    setFailure(undefined);
    const result = await view.run(view.wallet.unfreeze(plan));
    if (result === undefined || result.status === 'refused') {
      setFailure(result?.code ?? 'storage');
      return load();
    }
    const isRejected = result.status === 'unfreezing' && result.reason !== 'noQuorum';
    setProgress(isRejected ? 'rejectedHint' : 'unfreezingHint');
  };
  const sums = (amountOf: 'total' | 'shortfall'): VNode[] =>
    plan.totals
      .filter((each) => each[amountOf] > 0n)
      .map((each) => (
        <div key={each.token.id}>
          <Money amount={each[amountOf]} token={each.token} />
        </div>
      ));
  const isShort = sums('shortfall').length > 0;
  const rows: [string, VNode[]][] = [[t.total, sums('total')]];
  if (isShort) rows.push([t.shortfall, sums('shortfall')]);
  return (
    <Screen
      title={t.title}
      onBack={home}
      actions={
        isShort ? (
          <Button onClick={() => navigate({ screen: 'receive' })}>{t.topUp}</Button>
        ) : (
          <Button onClick={confirm}>{payments.length > 0 ? t.confirm : t.title}</Button>
        )
      }
    >
      {failure === 'planChanged' ? (
        <Notice kind="warning">{t.planChanged}</Notice>
      ) : (
        <FailureNotice failure={failure} />
      )}
      {isShort && <Notice kind="warning">{t.shortfallHint}</Notice>}
      {plan.cancelled?.map(({ key, amount, token }) => (
        <Notice key={key} kind="info">
          {t.cancelled} <Money amount={amount} token={token} />
        </Notice>
      ))}
      {payments.length > 0 && (
        <>
          <p>{t.explanation}</p>
          <Card>
            <Facts rows={rows} />
          </Card>
        </>
      )}
      {payments}
      {plan.superseded && (
        <>
          <Notice kind="warning">{t.superseded}</Notice>
          <PaymentCard payment={plan.superseded} />
        </>
      )}
    </Screen>
  );
}

function PaymentCard({ payment }: { payment: OrderSummary }): VNode {
  const t = useText();
  const format = useFormat();
  const rows: [string, VNode | string][] = [
    [t.amount, <Money amount={payment.amount} token={payment.token} />],
    [t.time, format.dateTime(orderMillis(payment))],
  ];
  if (payment.reference !== '') rows.push([t.reference, <Reference text={payment.reference} />]);
  return (
    <Card>
      <Party address={parseAddress(payment.counterparty)} plain />
      <Facts rows={rows} />
    </Card>
  );
}

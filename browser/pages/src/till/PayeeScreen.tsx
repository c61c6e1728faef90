import { formatIban, randomBytes, toHex } from '@meshpay/client';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import type { PayeeRequest } from '../common/contract.js';
import { Button, Facts, Notice, Screen, Spinner, defineText } from '../common/index.js';
import { PIN_DIGITS_MIN, PinField } from './PinField.js';
import { requestTill } from './api.js';
import { useLoginText } from './login-text.js';

const KEY_BYTES = 16;

export const usePayeeText = defineText(
  {
    payoutAccount: 'Payout account',
    current: 'Your takings go to',
    requested: 'New',
    cash: 'You, in cash',
    question: (who: string) =>
      `${who} has entered a new payee. Confirm it only if you have asked for it, and compare every digit.`,
    confirm: 'Confirm the new payee',
    unavailable: 'The organiser’s server did not answer. Go back and open this screen again.',
    WRONG_PIN: 'The PIN is wrong.',
    PIN_LOCKED: 'After too many wrong PINs, you must wait up to 15 minutes.',
    SAME_PERSON: 'The same organiser has set up this till. Another till or organiser must confirm.',
    PAYEE_CHANGED: 'The payee has just changed. Check it again.',
  },
  {
    payoutAccount: 'Auszahlungskonto',
    current: 'Ihre Einnahmen gehen an',
    requested: 'Neu',
    cash: 'Sie, in bar',
    question: (who) =>
      `${who} hat einen neuen Empfänger eingetragen. Bestätigen Sie nur, wenn Sie darum gebeten haben, und vergleichen Sie jede Ziffer.`,
    confirm: 'Neuen Empfänger bestätigen',
    unavailable:
      'Der Server des Veranstalters hat nicht geantwortet. Gehen Sie zurück und öffnen Sie diese Seite erneut.',
    WRONG_PIN: 'Die PIN ist falsch.',
    PIN_LOCKED: 'Nach zu vielen falschen PINs müssen Sie bis zu 15 Minuten warten.',
    SAME_PERSON:
      'Dieselbe Person hat diese Kasse eingerichtet. Eine andere Kasse oder ein anderer Veranstalter muss bestätigen.',
    PAYEE_CHANGED: 'Der Empfänger hat sich gerade geändert. Prüfen Sie ihn erneut.',
  },
);

const REFUSALS = ['WRONG_PIN', 'PIN_LOCKED', 'SAME_PERSON', 'PAYEE_CHANGED'] as const;

/** Shows where the stall's money goes, and confirms a new payee as the second person. */
export function PayeeScreen({ code, onBack }: { code: string; onBack: () => void }): VNode {
  const t = { ...useLoginText(), ...usePayeeText() };
  const [payee, setPayee] = useState<PayeeRequest.StallPayee>();
  const [pin, setPin] = useState('');
  const [failure, setFailure] = useState<(typeof REFUSALS)[number] | 'unavailable'>();
  const pending = payee?.pendingPayee;

  async function load(): Promise<void> {
    const reply = await requestTill('payee', code, {});
    if (reply.kind === 'ok') setPayee(reply.value);
    else setFailure('unavailable');
  }
  useEffect(() => void load(), [code]);

  async function confirm({ payeeName, iban }: PayeeRequest.StallPayee): Promise<void> {
    const key = toHex(randomBytes(KEY_BYTES));
    const reply = await requestTill('confirm-payee', code, { key, payeeName, iban, pin });
    const refusal = REFUSALS.find((each) => reply.kind === 'refused' && reply.code === each);
    setFailure(reply.kind === 'ok' ? undefined : (refusal ?? 'unavailable'));
    setPin('');
    await load();
  }

  const describe = ({ payeeName, iban }: PayeeRequest.StallPayee): string =>
    iban ? `${payeeName}, ${formatIban(iban)}` : t.cash;
  const action = pending && (
    <Button disabled={pin.length < PIN_DIGITS_MIN} onClick={() => confirm(pending)}>
      {t.confirm}
    </Button>
  );
  return (
    <Screen title={t.payoutAccount} onBack={onBack} actions={action}>
      {failure && <Notice kind="error">{t[failure]}</Notice>}
      {payee ? <Facts rows={[[t.current, describe(payee)]]} /> : !failure && <Spinner />}
      {pending && (
        <>
          <Notice kind="warning">{t.question(pending.requestedBy)}</Notice>
          <Facts rows={[[t.requested, describe(pending)]]} />
          <PinField label={t.pin} hint={t.pinHint} value={pin} onInput={setPin} />
        </>
      )}
    </Screen>
  );
}

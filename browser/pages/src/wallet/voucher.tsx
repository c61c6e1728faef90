import {
  type AccountState,
  MemoryStore,
  type SigningKey,
  type SweepResult,
  Wallet,
  formatAddress,
} from '@meshpay/client';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import {
  Button,
  Money,
  Notice,
  Outcome,
  Screen,
  Spinner,
  defineText,
  useRelay,
  useResume,
  useSite,
} from '../common/index.js';
import type { Holding } from './account-view.js';
import { BackupReminder } from './backup.js';
import { ConditionNotice, FailureNotice } from './failure.js';
import { HOME, type ScreenProps } from './navigation.js';
import { ReadyToPay } from './receive.js';
import { useEnding } from './sales-ended.js';
import { useSweepText } from './sweep-text.js';

const useText = defineText(
  'voucher',
  {
    title: 'Redeem voucher',
    checking: 'Checking the voucher…',
    unknown: 'The voucher’s value is unknown, because the payment network does not answer.',
    hint: 'The whole value moves to your wallet. Afterwards, the voucher is empty.',
    redeem: 'Add to my wallet',
    redeeming: 'Redeeming…',
    unfinished: 'The voucher has not been fully redeemed yet. Keep it, and try again.',
    taken: 'This voucher is empty: another phone has just redeemed it and got its value.',
    frozen:
      'Two phones used this code at the same time, and that has blocked it. Its money is not lost. Show it to the organiser, and then try again.',
    locked:
      'Some of this money is held for a withdrawal that could not be cancelled yet. Keep the code, and try again later.',
    reference: 'Voucher',
    redeemed: 'Voucher redeemed',
    repeated: 'Already redeemed',
    repeatedHint: 'You added this voucher to your wallet earlier.',
    done: 'Done',
  },
  {
    title: 'Gutschein einlösen',
    checking: 'Gutschein wird geprüft…',
    unknown: 'Der Wert des Gutscheins ist unbekannt, weil das Zahlungsnetz nicht antwortet.',
    hint: 'Der ganze Wert geht in Ihr Wallet. Danach ist der Gutschein leer.',
    redeem: 'Einlösen',
    redeeming: 'Wird eingelöst…',
    unfinished:
      'Der Gutschein ist noch nicht ganz eingelöst. Behalten Sie ihn und versuchen Sie es erneut.',
    taken:
      'Dieser Gutschein ist leer: Ein anderes Handy hat ihn gerade eingelöst und den Wert erhalten.',
    frozen:
      'Zwei Handys haben diesen Code gleichzeitig verwendet, und das hat ihn gesperrt. Sein Geld ist nicht verloren. Zeigen Sie ihn dem Veranstalter und versuchen Sie es dann erneut.',
    locked:
      'Ein Teil des Geldes ist für eine Auszahlung reserviert, die noch nicht storniert werden konnte. Behalten Sie den Code und versuchen Sie es später erneut.',
    reference: 'Gutschein',
    redeemed: 'Gutschein eingelöst',
    repeated: 'Schon eingelöst',
    repeatedHint: 'Sie haben diesen Gutschein bereits Ihrem Wallet gutgeschrieben.',
    done: 'Fertig',
  },
);

/** Shows a voucher's value, and moves it to the wallet when the user confirms or has asked for that. */
export function VoucherScreen(
  props: ScreenProps & { voucher: SigningKey; isBackup?: boolean; isConfirmed?: boolean },
): VNode {
  const { view, navigate, voucher } = props;
  const [voucherText, sweepText] = [useText(), useSweepText()];
  const t = props.isBackup ? { ...voucherText, ...sweepText } : voucherText;
  const { committee } = useSite();
  const relay = useRelay();
  const hasEnded = useEnding() !== undefined;
  const [state, setState] = useState<AccountState>();
  const [result, setResult] = useState<SweepResult | { status: 'running' | 'storageFailed' }>();
  useResume(() => {
    void new Wallet(committee, relay, new MemoryStore(), voucher).state().then(setState);
  });
  const redeem = async (): Promise<void> => {
    setResult({ status: 'running' });
    const sweep = async (): Promise<SweepResult> => {
      const swept = await view.wallet.sweep(voucher);
      for (const { id } of swept.status === 'swept' ? swept.payments : []) {
        await view.wallet.saveReference(id, t.reference);
      }
      return swept;
    };
    setResult((await view.run(sweep())) ?? { status: 'storageFailed' });
  };
  useEffect(() => {
    if (props.isConfirmed) void redeem();
  }, []);
  const done = (
    <Button key="done" onClick={() => navigate(HOME)}>
      {t.done}
    </Button>
  );

  const value =
    state?.status === 'known'
      ? state.balances.flatMap(({ token, balance, locked }) =>
          balance + locked > 0n ? { token, amount: balance + locked } : [],
        )
      : undefined;
  // Another wallet may have redeemed the voucher since its value was read.
  const wasEmptied = result?.status === 'refused' && result.code === 'voucherEmpty';
  const isEmpty = wasEmptied || (value?.length === 0 && result?.status !== 'running');
  const address = formatAddress(voucher.publicKey);
  const earlier = view.entries.filter((e) => e.kind === 'received' && e.counterparty === address);
  // A voucher with several tokens takes one payment for each, and any of them can fail.
  const isFrozen =
    result?.status === 'pending'
      ? result.reason === 'frozen'
      : result?.status === 'refused' && result.code === 'frozen';
  const isLocked =
    result?.status === 'swept'
      ? result.unfinished === true
      : result?.status === 'refused' && result.code === 'withdrawalOpen';
  const condition = isFrozen ? t.frozen : isLocked ? t.locked : undefined;
  const isUnfinished =
    isLocked ||
    result?.status === 'pending' ||
    (result?.status === 'swept' &&
      value?.some(({ token }) => !earlier.some((each) => each.token.id === token.id)) === true);
  if (result?.status === 'swept' ? !isUnfinished : isEmpty && earlier.length > 0) {
    const isNew = result?.status === 'swept' && !result.repeated;
    const amounts = <Amounts amounts={result?.status === 'swept' ? result.payments : earlier} />;
    return (
      <Screen
        title={isNew ? t.redeemed : t.repeated}
        actions={isNew && !hasEnded ? <ReadyToPay navigate={navigate} /> : done}
      >
        {isNew ? <Outcome kind="success">{amounts}</Outcome> : amounts}
        {!isNew && <Notice kind="info">{t.repeatedHint}</Notice>}
        <BackupReminder view={view} navigate={navigate} hasOldCard={props.isBackup} />
      </Screen>
    );
  }
  if (isEmpty) {
    return (
      <Screen title={t.title} actions={done}>
        {value?.length ? (
          <Notice kind="error">{t.taken}</Notice>
        ) : (
          <ConditionNotice failure="voucherEmpty" />
        )}
      </Screen>
    );
  }
  return (
    <Screen
      title={t.title}
      onBack={result?.status === 'running' ? undefined : () => navigate(HOME)}
      actions={
        result?.status === 'running' ? (
          <Spinner label={t.redeeming} />
        ) : (
          state && <Button onClick={redeem}>{t.redeem}</Button>
        )
      }
    >
      {result?.status === 'refused' && !condition && <FailureNotice failure={result.code} />}
      {result?.status === 'storageFailed' && <FailureNotice failure="storage" />}
      {(isFrozen || isUnfinished) && <Notice kind="warning">{condition ?? t.unfinished}</Notice>}
      {state === undefined && <Spinner label={t.checking} />}
      {state?.status === 'unknown' && <Notice kind="warning">{t.unknown}</Notice>}
      {value && <Amounts amounts={value} />}
      <p class="center">{t.hint}</p>
    </Screen>
  );
}

function Amounts(props: { amounts: readonly Holding[] }): VNode {
  return (
    <>
      {props.amounts.map(({ token, amount }) => (
        <p class="center">
          <Money amount={amount} token={token} size="large" />
        </p>
      ))}
    </>
  );
}

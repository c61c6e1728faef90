import { formatAddress, type Token } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Button, Keypad, List, Money, Notice, Row, Screen, useFormat } from '../common/index.js';
import { newKey, type Transaction, type Withdrawal } from './api.js';
import { AccountName, ConfirmScreen } from './confirm.js';
import { correctableUnits } from './correction.js';
import { QueryScreen, useQuery } from './query.js';
import type { Session, Start } from './session.js';
import { useText, useTextFor } from './text.js';

/** A scanned code: an address, a pickup code with its secret, or a card with its serial. */
export interface VisitorCode {
  readonly address: Uint8Array;
  readonly secret?: string;
  readonly serial?: string;
}

/** Within this time, a second top-up of a wallet may be the first one entered again. */
const REPEAT_MILLIS = 10n * 60_000n;

const STATUSES = ['payable', 'pending', 'paid', 'voided'] as const;

/** Lists cash withdrawals. A tap on a payable one pays it. */
export function WithdrawalList(props: {
  withdrawals: readonly Withdrawal[];
  token: Token;
  onPay: (units: bigint, sequenceNumber: bigint) => void;
}): VNode {
  const t = useText();
  const format = useFormat();
  function describe({ status, paidBy, paidAtMillis }: Withdrawal): string {
    const time = paidAtMillis === undefined ? undefined : format.dateTime(paidAtMillis);
    const text = t[STATUSES.find((each) => each === status) ?? 'blocked'];
    return [text, time, paidBy && t.paidBy(paidBy)].filter(Boolean).join(' · ');
  }
  return (
    <List>
      {props.withdrawals.map((withdrawal) => {
        const { sequenceNumber, units, status } = withdrawal;
        return (
          <Row
            key={String(sequenceNumber)}
            icon={status === 'payable' ? 'bank' : status === 'pending' ? 'clock' : 'alert'}
            title={<Money amount={units} token={props.token} />}
            detail={describe(withdrawal)}
            onClick={status === 'payable' ? () => props.onPay(units, sequenceNumber) : undefined}
          />
        );
      })}
    </List>
  );
}

/** Offers a cash-out for a pickup code, and a top-up for an address. */
export function VisitorScreen(props: {
  session: Session;
  code: VisitorCode;
  start: Start;
  onCorrect: (address: string, topUp?: string) => void;
  onBack: () => void;
}): VNode {
  const { session, start, onBack } = props;
  const { address, secret, serial } = props.code;
  const { token } = session;
  const t = useTextFor(serial);
  const format = useFormat();
  const query = useQuery(() => session.api.visitor(formatAddress(address), secret));

  const [amount, setAmount] = useState<bigint>();
  const [draft, setDraft] = useState<Transaction>();
  const [question, setQuestion] = useState<{ onTerminal: boolean }>();

  const account = { address: formatAddress(address), serial };
  const prepare = (
    kind: Transaction['kind'],
    units: bigint,
    sequenceNumber = 0n,
    onTerminal = false,
  ): void =>
    setDraft({
      kind,
      key: newKey(),
      ...account,
      units,
      sequenceNumber,
      secret,
      ...(onTerminal && { onTerminal }),
    });

  if (draft) {
    const cancel = (): void => setDraft(undefined);
    const payable = query.reply?.kind === 'ok' ? query.reply.value.payable : undefined;
    return (
      <ConfirmScreen draft={draft} payable={payable} token={token} start={start} onBack={cancel} />
    );
  }
  if (query.reply?.kind !== 'ok')
    return <QueryScreen title={t.visitor} query={query} onBack={onBack} />;
  const {
    withdrawals,
    remainingUnits,
    roomUnits,
    largeUnits,
    salesEnded,
    hasTerminal,
    topUps = [],
  } = query.reply.value;
  const visitor = (
    <p class="center muted">
      {serial === undefined && t.visitor} <AccountName account={account} />
    </p>
  );

  if (secret !== undefined) {
    const actions = (
      <Button kind="secondary" onClick={query.reload}>
        {t.checkAgain}
      </Button>
    );
    return (
      <Screen title={t.cashOut} onBack={onBack} actions={actions}>
        {visitor}
        {withdrawals.length === 0 && <Notice kind="warning">{t.noWithdrawal}</Notice>}
        <WithdrawalList
          withdrawals={withdrawals}
          token={token}
          onPay={(units, sequenceNumber) => prepare('CASH_OUT', units, sequenceNumber)}
        />
      </Screen>
    );
  }

  const own = topUps.filter((each) => correctableUnits(each, session.cashier) > 0n);
  const confirmed = topUps.find((each) => each.confirmed);
  const corrections = (
    <>
      {confirmed && <Notice kind="warning">{t.correctionWaits(confirmed.cashier)}</Notice>}
      {own.length > 0 && (
        <Button
          kind="quiet"
          onClick={() =>
            props.onCorrect(formatAddress(address), own.find((each) => each.confirmed)?.key)
          }
        >
          {t.correctOne}
        </Button>
      )}
    </>
  );
  if (salesEnded) {
    return (
      <Screen title={t.topUp} onBack={onBack} actions={corrections}>
        {visitor}
        <Notice kind="warning">{t.salesEnded}</Notice>
      </Screen>
    );
  }

  const money = (units: bigint): string => format.money(units, token);
  const isLarge = amount !== undefined && largeUnits !== undefined && amount >= largeUnits;
  const repeated = topUps.find(
    (each) => each.units === amount && each.correctedUnits === 0n && each.ageMillis < REPEAT_MILLIS,
  );
  if (question && amount !== undefined) {
    const accept = (): void => {
      setQuestion(undefined);
      prepare('TOP_UP', amount, 0n, question.onTerminal);
    };
    // A habitual tap lands where "Continue" was, so the button there goes back.
    const answers = (
      <>
        <Button kind="secondary" onClick={accept}>
          {t.isRight(money(amount))}
        </Button>
        <Button onClick={() => setQuestion(undefined)}>{t.notRight}</Button>
      </>
    );
    return (
      <Screen title={t.askTitle} onBack={() => setQuestion(undefined)} actions={answers}>
        <p class="center">
          <Money amount={amount} token={token} size="large" />
        </p>
        {isLarge && <Notice kind="warning">{t.askLarge}</Notice>}
        {repeated && (
          <Notice kind="warning">
            {t.askRepeated(repeated.cashier, format.time(repeated.atMillis))}
          </Notice>
        )}
      </Screen>
    );
  }

  let refusal: string | undefined;
  if (amount !== undefined && amount > remainingUnits) refusal = t.overLimit(money(remainingUnits));
  // The lower bound is the one to name.
  if (
    amount !== undefined &&
    roomUnits !== undefined &&
    amount > roomUnits &&
    roomUnits < remainingUnits
  )
    refusal = t.overCap(money(roomUnits));
  const proceed = (label: string, onTerminal: boolean): VNode => (
    <Button
      disabled={amount === undefined || refusal !== undefined}
      onClick={() => {
        if (isLarge || repeated) setQuestion({ onTerminal });
        else if (amount) prepare('TOP_UP', amount, 0n, onTerminal);
      }}
    >
      {label}
    </Button>
  );
  const actions = (
    <>
      {amount === undefined && corrections}
      {refusal && <Notice kind="error">{refusal}</Notice>}
      {hasTerminal ? (
        <div class="button-pair">
          {proceed(t.inCash, false)}
          {proceed(t.byBankCard, true)}
        </div>
      ) : (
        proceed(t.continue, false)
      )}
    </>
  );
  return (
    <Screen title={t.topUp} onBack={onBack} actions={actions}>
      {visitor}
      <Keypad token={token} initial={amount} onChange={setAmount} />
    </Screen>
  );
}

import { formatAddress } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import {
  Address,
  Button,
  Card,
  Keypad,
  List,
  Money,
  Notice,
  Party,
  Row,
  Screen,
  useFormat,
} from '../common/index.js';
import { newKey, type Transaction, type Withdrawal } from './api.js';
import { QueryScreen, useQuery } from './query.js';
import type { Session, Start } from './session.js';
import { useText } from './text.js';

/** A scanned code: an address, or a pickup code with its secret. */
export interface VisitorCode {
  readonly address: Uint8Array;
  readonly secret?: string;
}

const STATUSES = ['payable', 'pending', 'paid', 'voided'] as const;

/** Offers a cash-out for a pickup code, and a top-up for an address. */
export function VisitorScreen(props: {
  session: Session;
  code: VisitorCode;
  start: Start;
  onBack: () => void;
}): VNode {
  const { session, start, onBack } = props;
  const { address, secret } = props.code;
  const { token } = session;
  const t = useText();
  const format = useFormat();
  const query = useQuery(() => session.api.visitor(formatAddress(address), secret));

  const [amount, setAmount] = useState<bigint>();
  const [draft, setDraft] = useState<Transaction>();

  // The key exists before the confirmation, so every tap on it names the same transaction.
  const prepare = (kind: Transaction['kind'], units: bigint, sequenceNumber = 0n): void =>
    setDraft({
      kind,
      key: newKey(),
      address: formatAddress(address),
      units,
      sequenceNumber,
      secret,
    });

  function describe({ status, paidBy, paidAtMillis }: Withdrawal): string {
    const time = paidAtMillis === undefined ? undefined : format.dateTime(paidAtMillis);
    const text = t[STATUSES.find((each) => each === status) ?? 'blocked'];
    return [text, time, paidBy && t.paidBy(paidBy)].filter(Boolean).join(' · ');
  }

  if (draft) {
    const isTopUp = draft.kind === 'TOP_UP';
    return (
      <Screen
        title={isTopUp ? t.confirmTopUp : t.confirmCashOut}
        onBack={() => setDraft(undefined)}
        actions={
          <Button onClick={() => start(draft, true)}>
            {isTopUp ? t.confirmTopUpButton : t.confirmCashOutButton}
          </Button>
        }
      >
        <p class="center">
          <Money amount={draft.units} token={token} size="large" />
        </p>
        <Card>
          <Party address={address} plain />
        </Card>
        <Notice>{isTopUp ? t.confirmTopUpHint : t.confirmCashOutHint}</Notice>
      </Screen>
    );
  }
  if (query.reply?.kind !== 'ok')
    return <QueryScreen title={t.visitor} query={query} onBack={onBack} />;
  const { withdrawals, remainingUnits } = query.reply.value;
  const visitor = (
    <p class="center muted">
      {t.visitor} <Address address={address} short />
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
        <List>
          {withdrawals.map((withdrawal) => {
            const { sequenceNumber, units, status } = withdrawal;
            return (
              <Row
                key={String(sequenceNumber)}
                icon={status === 'payable' ? 'bank' : status === 'pending' ? 'clock' : 'alert'}
                title={<Money amount={units} token={token} />}
                detail={describe(withdrawal)}
                onClick={
                  status === 'payable'
                    ? () => prepare('CASH_OUT', units, sequenceNumber)
                    : undefined
                }
              />
            );
          })}
        </List>
      </Screen>
    );
  }

  const isOverLimit = amount !== undefined && amount > remainingUnits;
  const actions = (
    <>
      {isOverLimit && (
        <Notice kind="error">{t.overLimit(format.money(remainingUnits, token))}</Notice>
      )}
      <Button
        disabled={amount === undefined || isOverLimit}
        onClick={() => amount && prepare('TOP_UP', amount)}
      >
        {t.continue}
      </Button>
    </>
  );
  return (
    <Screen title={t.topUp} onBack={onBack} actions={actions}>
      {visitor}
      <Keypad token={token} initial={amount} onChange={setAmount} />
    </Screen>
  );
}

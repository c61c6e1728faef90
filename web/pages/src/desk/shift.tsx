import { parseAddress, type Token } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import {
  Address,
  Button,
  Card,
  Facts,
  List,
  Money,
  Notice,
  Row,
  Screen,
  useFormat,
} from '../common/index.js';
import { newKey, type Entry, type Shift, type Totals, type Transaction } from './api.js';
import { QueryScreen, useQuery } from './query.js';
import type { Session, Start } from './session.js';
import { useText } from './text.js';

export function ShiftTotals({ totals, token }: { totals: Totals; token: Token }): VNode {
  const t = useText();
  return (
    <div class="stack">
      <p class="center muted">{t.net}</p>
      <p class="center">
        <Money amount={totals.topUpUnits - totals.cashOutUnits} token={token} size="large" />
      </p>
      <Facts
        rows={[
          [t.topUps(totals.topUps), <Money amount={totals.topUpUnits} token={token} />],
          [t.cashOuts(totals.cashOuts), <Money amount={totals.cashOutUnits} token={token} />],
        ]}
      />
    </div>
  );
}

function Cash({ transaction, token }: { transaction: Transaction; token: Token }): VNode {
  const { kind, units } = transaction;
  return <Money amount={kind === 'TOP_UP' ? units : -units} token={token} signed />;
}

export function EntryRow({ entry, token }: { entry: Entry; token: Token }): VNode {
  const t = useText();
  const format = useFormat();
  return (
    <Row
      title={entry.kind === 'TOP_UP' ? t.topUp : t.cashOut}
      detail={
        <>
          {format.time(entry.atMillis)}
          <br />
          <Address address={parseAddress(entry.address)} short />
        </>
      }
      end={<Cash transaction={entry} token={token} />}
    />
  );
}

/** Lists the top-ups whose money has not reached the visitor. */
export function NotArrived({ shift, token }: { shift: Shift; token: Token }): VNode | null {
  const t = useText();
  if (!shift.notArrived?.length) return null;
  return (
    <>
      <Notice kind="warning">{t.notArrivedList}</Notice>
      <List>
        {shift.notArrived.map((each) => (
          <EntryRow key={each.key} entry={each} token={token} />
        ))}
      </List>
    </>
  );
}

/** The open shift: its totals, its latest entries, and closing it. */
export function ShiftScreen({
  session,
  start,
  onBack,
}: {
  session: Session;
  start: Start;
  onBack: () => void;
}): VNode {
  const { token } = session;
  const t = useText();
  const format = useFormat();
  const query = useQuery(() => session.api.shift());
  const [closingKey, setClosingKey] = useState<string>();
  if (query.reply?.kind !== 'ok')
    return <QueryScreen title={t.shift} query={query} onBack={onBack} />;
  const { totals, unresolved, recent, unjournaledUnits } = query.reply.value;

  const summary = (
    <>
      <Card>
        <ShiftTotals totals={totals} token={token} />
      </Card>
      {unjournaledUnits > 0n && (
        <Notice kind="warning">{t.unjournaled(format.money(unjournaledUnits, token))}</Notice>
      )}
    </>
  );
  if (closingKey !== undefined) {
    const close = (): Promise<void> => start({ kind: 'CLOSE_SHIFT', key: closingKey }, true);
    return (
      <Screen
        title={t.closeTitle}
        onBack={() => setClosingKey(undefined)}
        actions={<Button onClick={close}>{t.closeButton}</Button>}
      >
        {summary}
        <Notice>{t.closeHint}</Notice>
      </Screen>
    );
  }

  return (
    <Screen
      title={t.shift}
      onBack={onBack}
      actions={
        <Button disabled={unresolved.length > 0} onClick={() => setClosingKey(newKey())}>
          {t.closeShift}
        </Button>
      }
    >
      {unresolved.length > 0 && (
        <List>
          {unresolved.map((each) => (
            <Row
              key={each.key}
              icon="help"
              title={each.kind === 'TOP_UP' ? t.topUp : t.cashOut}
              detail={t.tapToCheck}
              end={<Cash transaction={each} token={token} />}
              onClick={() => void start(each, false)}
            />
          ))}
        </List>
      )}
      <NotArrived shift={query.reply.value} token={token} />
      {summary}
      {recent.length > 0 && (
        <>
          <h2>{t.recent}</h2>
          <List>
            {recent.map((each) => (
              <EntryRow key={each.key} entry={each} token={token} />
            ))}
          </List>
        </>
      )}
    </Screen>
  );
}

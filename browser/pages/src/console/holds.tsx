import { parseAddress } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Address, Checkbox, Facts, Notice, useFormat } from '../common/index.js';
import { CommandForm } from './command.js';
import type { HeldWithdrawal } from './responses.js';
import { useFigures } from './session.js';
import { useText } from './text/holds.js';
import { OpensForm, Panel, Table } from './ui.js';

/** A visitor's withdrawal at the desk does not show whether it was for cash or the card terminal. */
const isAtDesk = ({ method, stallName }: HeldWithdrawal): boolean =>
  method === 'cash' && !stallName;

/** The withdrawals that a restore has put on hold, because they may have been paid. */
export function HoldsPanel(props: {
  held: readonly HeldWithdrawal[];
  hasTerminal: boolean;
}): VNode {
  const { held, hasTerminal } = props;
  const t = useText();
  const { money } = useFigures();
  const nameOf = ({ withdrawal, stallName, method, to }: HeldWithdrawal): string =>
    `#${withdrawal} ${stallName || (method === 'cash' ? t.visitor : to)}`;
  return (
    <Panel title={t.onHold}>
      <p>{t.onHoldHelp}</p>
      <Table
        columns={[t.recipient, t.amount, t.method, '']}
        rowKeys={held.map(({ account, number }) => `${account}/${number}`)}
        rows={held.map((each) => [
          <>
            {nameOf(each)}
            <Origin held={each} />
          </>,
          money(each.units),
          isAtDesk(each) ? t.atDesk : each.method && t[each.method],
          <span class="inline">
            {(['hold-paid', 'hold-release'] as const).map((operation) => (
              <OpensForm
                key={operation}
                label={t[operation]}
                subject={nameOf(each)}
                screen={<Resolve held={each} name={nameOf(each)} {...{ operation, hasTerminal }} />}
              />
            ))}
          </span>,
        ])}
      />
    </Panel>
  );
}

/** The desk shows the same address, and the time tells a lost withdrawal from a new one. */
function Origin({ held }: { held: HeldWithdrawal }): VNode {
  const { dateTime } = useFormat();
  return (
    <div class="muted small">
      {held.signedMillis !== undefined && `${dateTime(held.signedMillis)} · `}
      <Address address={parseAddress(held.account)} short />
    </div>
  );
}

function Resolve(props: {
  held: HeldWithdrawal;
  name: string;
  operation: 'hold-paid' | 'hold-release';
  hasTerminal: boolean;
}): VNode {
  const { held, name, operation } = props;
  const { account, number, units, method, stallName, to } = held;
  const t = useText();
  const { money } = useFigures();
  const isRelease = operation === 'hold-release';
  const [onTerminal, setOnTerminal] = useState(false);
  function payment(): string {
    if (method === 'bank') return to;
    if (onTerminal) return t.terminal;
    return isAtDesk(held) ? t.atDesk : t.cash;
  }
  return (
    <CommandForm
      title={isRelease ? t.releaseQuestion : t.paidQuestion}
      label={t[operation]}
      isDangerous={isRelease}
      command={{
        operation,
        body: { account, number, ...(onTerminal && { onTerminal }) },
        subject: name,
        units,
      }}
    >
      <Facts
        rows={[
          [name, money(units)],
          [t.method, payment()],
        ]}
      />
      <Origin held={held} />
      <p>{method === 'bank' ? t.checkBank : stallName ? t.checkSafe : t.checkDesk}</p>
      {props.hasTerminal && !isRelease && isAtDesk(held) && (
        <Checkbox label={t.onTerminal} checked={onTerminal} onChange={setOnTerminal} />
      )}
      <Notice kind="warning">{isRelease ? t.releaseWarning : t.paidWarning}</Notice>
    </CommandForm>
  );
}

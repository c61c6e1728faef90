import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Facts, Notice, TextField, useFormat } from '../common/index.js';
import { CommandForm } from './command.js';
import { useLive } from './live.js';
import type { Command } from './outbox.js';
import type { Cashier, DrawerShift } from './responses.js';
import { useFigures, useSession } from './session.js';
import { useText } from './text/cashiers.js';
import { Choice, useAmount } from './ui.js';

const NAME = /^[\p{L}\p{N}][\p{L}\p{N}._-]{0,31}$/u;
const LOG_POLL_MILLIS = 2000;
const LOG_ENTRIES = 200;
const DIRECTIONS = ['toSafe', 'float', 'fromSafe'] as const;

function limitCommand(
  operation: `${'add' | 'limit'}-cashier`,
  name: string,
  units?: bigint,
): Command | undefined {
  if (!units || !NAME.test(name)) return undefined;
  return { operation, body: { name, limitUnits: units }, subject: name, units };
}

/** Adds a cashier, or gives a revoked one a new login. */
export function AddCashier({ former }: { former?: Cashier }): VNode {
  const t = useText();
  const [typed, setTyped] = useState(former?.name ?? '');
  const [limit, limitField] = useAmount(t.limit, former?.limitUnits, t.limitHint);
  const name = typed.trim();
  const title = former ? t.newLogin : t.addCashier;
  const error = name && !NAME.test(name) ? t.nameRule : undefined;
  return (
    <CommandForm title={title} label={title} command={limitCommand('add-cashier', name, limit)}>
      <TextField label={t.name} value={typed} onInput={setTyped} error={error} verbatim />
      {limitField}
    </CommandForm>
  );
}

export function LimitCashier({ cashier: { name, limitUnits } }: { cashier: Cashier }): VNode {
  const t = useText();
  const [limit, limitField] = useAmount(t.limit, limitUnits, t.limitHint);
  return (
    <CommandForm
      title={`${t.changeLimit}: ${name}`}
      command={limitCommand('limit-cashier', name, limit)}
    >
      {limitField}
    </CommandForm>
  );
}

export function RevokeCashier({ name }: { name: string }): VNode {
  const t = useText();
  return (
    <CommandForm
      title={t.revoke}
      label={t.revoke}
      isDangerous
      command={{ operation: 'revoke-cashier', body: { name }, subject: name }}
    >
      <p>{t.revokeHelp(name)}</p>
    </CommandForm>
  );
}

/** Records cash that has moved in the open shift, or in a `closed` one. */
export function MoveCash({ cashier, closed }: { cashier: string; closed?: DrawerShift }): VNode {
  const t = useText();
  const { money } = useFigures();
  const { dateTime } = useFormat();
  const [direction, setDirection] = useState<(typeof DIRECTIONS)[number]>();
  const [units, amountField] = useAmount(t.amount);
  // Two organisers at one drawer may both record what they have seen.
  const log = useLive(useSession().api, 'actions', LOG_POLL_MILLIS, { limit: LOG_ENTRIES });
  const last = log.value?.actions.find(
    ({ action, subject, details }) =>
      action === 'move-cash' && subject === cashier && details === direction,
  );
  const twin = last?.units === units ? last : undefined;
  const late = closed && <Notice>{t.inClosedShift(dateTime(closed.closedMillis ?? NaN))}</Notice>;
  return (
    <CommandForm
      title={`${t.moveCash}: ${cashier}`}
      label={twin && t.recordAgain}
      isDangerous={twin !== undefined}
      command={
        direction && units
          ? {
              operation: 'move-cash',
              body: { cashier, direction, units, shift: closed?.shift },
              subject: cashier,
              units,
            }
          : undefined
      }
      review={
        <>
          <Facts
            rows={[
              [t.cashier, cashier],
              [direction ? t[direction] : '', money(units ?? 0n)],
            ]}
          />
          {late}
          {twin && (
            <Notice kind="warning">{t.resembles(twin.caller, dateTime(twin.atMillis))}</Notice>
          )}
        </>
      }
    >
      {late}
      <Choice
        label={t.direction}
        options={DIRECTIONS}
        names={t}
        value={direction}
        onChange={setDirection}
      />
      {amountField}
    </CommandForm>
  );
}

export function CountDrawer({ cashier, shift }: { cashier: string; shift: DrawerShift }): VNode {
  const t = useText();
  const { money } = useFigures();
  const [units, amountField] = useAmount(t.counted, undefined, t.countHint);

  // The gateway keeps the total of an earlier count unless one of these is entered.
  const hasRefunds = shift.terminal?.refundUnits !== undefined;
  const [terminalUnits, terminalField] = useAmount(
    hasRefunds ? t.terminalPayments : t.terminalTotal,
    hasRefunds ? undefined : shift.terminal?.countedUnits,
    t.terminalHint,
  );
  const [terminalRefundUnits, refundField] = useAmount(t.terminalRefunds);
  const warning = shift.closedMillis === undefined && <Notice>{t.countCloses}</Notice>;
  return (
    <CommandForm
      title={`${t.count}: ${cashier}`}
      command={
        units === undefined
          ? undefined
          : {
              operation: 'count-drawer',
              body: {
                cashier,
                shift: shift.shift,
                countedUnits: units,
                terminalUnits,
                terminalRefundUnits,
              },
              subject: cashier,
              units,
            }
      }
      review={
        <>
          <Facts
            rows={[
              [t.cashier, cashier],
              [t.counted, money(units ?? 0n)],
              ...((terminalUnits ?? terminalRefundUnits) === undefined
                ? []
                : [
                    [
                      t.terminalTotal,
                      money((terminalUnits ?? 0n) - (terminalRefundUnits ?? 0n)),
                    ] as const,
                  ]),
            ]}
          />
          {warning}
        </>
      }
    >
      {amountField}
      {shift.terminal && terminalField}
      {hasRefunds && refundField}
      {warning}
    </CommandForm>
  );
}

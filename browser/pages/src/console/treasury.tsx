// The forms that concern the organiser's own bank account.
import { formatIban } from '@meshpay/client';
import { base64 } from '@scure/base';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Facts, Icon, Notice, TextField, useFormat } from '../common/index.js';
import { CommandForm } from './command.js';
import { useLive } from './live.js';
import type { Payouts } from './responses.js';
import { useFigures, useSession } from './session.js';
import { useText as useCashierText } from './text/cashiers.js';
import { useText as useStallText } from './text/stalls.js';
import { useText } from './text/treasury.js';
import { readIban, useAmount } from './ui.js';

/** As `PayoutRequest.ImportStatement.BYTES_MAX` in the gateway. */
const STATEMENT_MIB_MAX = 4;
const LOG_POLL_MILLIS = 2000;
const LOG_ENTRIES = 200;
const MOVES = {
  safeToBank: { source: 'safe', reversed: false },
  bankToSafe: { source: 'safe', reversed: true },
  terminalToBank: { source: 'terminal', reversed: false },
  bankToTerminal: { source: 'terminal', reversed: true },
} as const;
type Move = keyof typeof MOVES;

export function ImportStatement(): VNode {
  const t = useText();
  const [chosen, setChosen] = useState<{ name: string; file?: string; error?: string }>();

  async function choose(picked?: File): Promise<void> {
    if (!picked) return;
    const { name, size } = picked;
    if (size > STATEMENT_MIB_MAX * 2 ** 20)
      return setChosen({ name, error: t.tooLarge(STATEMENT_MIB_MAX) });
    try {
      setChosen({ name, file: base64.encode(new Uint8Array(await picked.arrayBuffer())) });
    } catch {
      setChosen({ name, error: t.unreadable });
    }
  }

  return (
    <CommandForm
      title={t.importStatement}
      label={t.import}
      command={
        chosen?.file === undefined
          ? undefined
          : { operation: 'import-statement', body: { file: chosen.file }, subject: chosen.name }
      }
    >
      <p>{t.importHelp}</p>
      <label class="button button-secondary file-button">
        <Icon name="bank" />
        <span>{t.chooseFile}</span>
        <input type="file" onChange={(event) => void choose(event.currentTarget.files?.[0])} />
      </label>
      {chosen && <p class="center user-text">{chosen.name}</p>}
      {chosen?.error && <Notice kind="error">{chosen.error}</Notice>}
    </CommandForm>
  );
}

/** Records money that has moved between the bank account and the safe or the card terminal. */
export function MoveToBank(): VNode {
  const t = { ...useCashierText(), ...useText() };
  const { money } = useFigures();
  const { dateTime } = useFormat();
  const { api } = useSession();
  const [move, setMove] = useState<Move>();
  const [units, amountField] = useAmount(t.amount);
  const held = useLive(api, 'money', LOG_POLL_MILLIS).value?.held;
  const hasTerminal = Boolean(held?.terminal.inUnits);
  const moves = (Object.keys(MOVES) as Move[]).filter(
    (each) => hasTerminal || MOVES[each].source === 'safe',
  );
  const body = move && units ? { ...MOVES[move], units } : undefined;
  // Two organisers may both record the same deposit slip, or one may have booked it from a statement.
  const twin = useLive(api, 'actions', LOG_POLL_MILLIS, { limit: LOG_ENTRIES }).value?.actions.find(
    (each) =>
      body !== undefined &&
      each.units === body.units &&
      (each.action === 'book-entries'
        ? each.details === `${body.source}-deposit`
        : each.details === body.source &&
          each.action === (body.reversed ? 'move-from-bank' : 'move-to-bank')),
  );
  return (
    <CommandForm
      title={t.moveToBank}
      label={twin && t.recordAgain}
      isDangerous={twin !== undefined}
      command={body && { operation: 'move-to-bank', body, subject: move && t[move], units }}
      review={
        <>
          <Facts rows={[[move ? t[move] : '', money(units ?? 0n)]]} />
          {move === 'safeToBank' && held && (units ?? 0n) > held.cash.netUnits && (
            <Notice kind="warning">{t.exceedsCash(money(held.cash.netUnits))}</Notice>
          )}
          {twin && (
            <Notice kind="warning">{t.resembles(twin.caller, dateTime(twin.atMillis))}</Notice>
          )}
        </>
      }
    >
      <div class="card choices" role="radiogroup" aria-label={t.direction}>
        {moves.map((each) => (
          <label key={each}>
            <input
              type="radio"
              name="move"
              checked={each === move}
              onChange={() => setMove(each)}
            />
            <span>{t[each]}</span>
          </label>
        ))}
      </div>
      {amountField}
      <p class="muted">{move && MOVES[move].source === 'terminal' ? t.terminalHelp : t.moveHelp}</p>
    </CommandForm>
  );
}

export function BankAccountForm({ account }: { account: Payouts['account'] }): VNode {
  const t = useText();
  const { invalidIban } = useStallText();
  const [typed, setTyped] = useState({ ...account, iban: formatIban(account.iban) });
  const field = (name: keyof typeof typed) => ({
    label: t[name],
    value: typed[name],
    onInput: (value: string) => setTyped((old) => ({ ...old, [name]: value })),
  });
  const iban = readIban(typed.iban);
  return (
    <CommandForm
      title={t.bankAccount}
      command={
        iban && typed.name.trim()
          ? { operation: 'set-bank-account', body: { account: { ...typed, iban } } }
          : undefined
      }
    >
      <p>{t.accountHelp}</p>
      <TextField {...field('name')} maxLength={70} />
      <TextField
        {...field('iban')}
        error={iban === undefined ? invalidIban : undefined}
        maxLength={50}
        verbatim
      />
      <p class="muted">{t.detailsHelp}</p>
      <TextField {...field('bic')} maxLength={14} verbatim />
      <TextField {...field('street')} maxLength={70} />
      <TextField {...field('postcode')} maxLength={16} />
      <TextField {...field('town')} maxLength={35} />
    </CommandForm>
  );
}

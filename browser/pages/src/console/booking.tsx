// The forms that book a statement entry, and undo that.
import { formatAddress, formatAmount, formatIban, InputError, parseAddress } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Button, Checkbox, Facts, Notice, TextField, useFormat } from '../common/index.js';
import { CommandForm } from './command.js';
import type { BankEntry, Queries, Transfer } from './responses.js';
import { lookUp, useFigures, useSession } from './session.js';
import { useBookingHelp, useBookingName, useText, useWaitReason } from './text/reconcile.js';
import { chargeOf, TransferChoice } from './transfers.js';
import { NumberField, parseNumber, useAmount } from './ui.js';

type Kind = keyof ReturnType<typeof useBookingName>;

/** As `EntryParts.PARTS_MAX` in the gateway. */
const PARTS_MAX = 100;
const UNPOSTED: readonly Kind[] = ['recorded', 'not-ours'];
const EITHER_WAY: readonly Kind[] = [
  'safe-deposit',
  'terminal-deposit',
  'charge',
  'overpayment',
  ...UNPOSTED,
];

function kindsFor({ units, part, address }: BankEntry, canSplit: boolean): readonly Kind[] {
  if (units === undefined) return UNPOSTED;
  const own: Kind[] = units > 0n ? ['top-up', 'failed-payout'] : ['payout'];
  const split: Kind[] = canSplit && !part && !address ? ['split'] : [];
  return [...own, ...EITHER_WAY, ...split];
}

/** Returns the parts of a split, if they are valid, and their fields. The last part is the rest. */
function useParts(totalUnits: bigint): [bigint[] | undefined, VNode] {
  const t = useText();
  const { money } = useFigures();
  const { decimals } = useSession().token;
  const [typed, setTyped] = useState(['']);
  // An empty field is no part, so one that was added by mistake needs no button to remove it.
  const given = typed
    .filter((each) => each.trim())
    .map((each) => parseNumber(each, decimals) ?? 0n);
  const rest = given.reduce((left, each) => left - each, totalUnits);
  const parts = rest === 0n ? given : [...given, rest];
  return [
    parts.length > 1 && parts.every((each) => each > 0n) ? parts : undefined,
    <>
      {typed.map((value, index) => (
        <NumberField
          key={index}
          label={t.part(index + 1)}
          value={value}
          onInput={(next) => setTyped(typed.map((each, at) => (at === index ? next : each)))}
        />
      ))}
      <Notice kind={rest < 0n ? 'error' : 'info'}>
        {rest < 0n ? t.partsTooLarge(money(-rest)) : t.lastPart(money(rest))}
      </Notice>
      {typed.length < PARTS_MAX - 1 && (
        <Button kind="secondary" onClick={() => setTyped([...typed, ''])}>
          {t.addPart}
        </Button>
      )}
    </>,
  ];
}

function usePartName(): (entry: BankEntry) => string | undefined {
  const t = useText();
  const { signed } = useFigures();
  return ({ part }) => part && t.partOf(part.number, signed(part.wholeUnits));
}

function readAddress(typed: string): string | undefined {
  try {
    return formatAddress(parseAddress(typed.replace(/\s/g, '')));
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

export function useEntryAmount(): (entry: BankEntry) => string {
  const { signed } = useFigures();
  return ({ units, amount, currency }) =>
    units === undefined ? `${amount} ${currency}` : signed(units);
}

export function EntryName({ entry }: { entry: BankEntry }): VNode {
  const { day } = useFormat();
  const part = usePartName()(entry);
  const name = [entry.day && day(entry.day), entry.party, part].filter(Boolean).join(' · ');
  return (
    <>
      <bdi>{name || entry.entry}</bdi>
      <small class="muted">{entry.text || entry.reference}</small>
    </>
  );
}

function EntryFacts(props: { entry: BankEntry; more?: [string, string | undefined][] }): VNode {
  const { entry, more = [] } = props;
  const t = useText();
  const { day, dateTime } = useFormat();
  const { money } = useFigures();
  const { order } = entry;
  const rows: [string, string | undefined][] = [
    [t.amount, useEntryAmount()(entry)],
    [t.entry, usePartName()(entry)],
    [t.day, entry.day && day(entry.day)],
    [t.otherAccount, entry.otherAccount ? formatIban(entry.account) : ''],
    [t.party, `${entry.party} ${formatIban(entry.partyAccount)}`.trim()],
    [t.text, entry.text],
    [t.reference, [...new Set([entry.reference, entry.endToEndId])].join(' ').trim()],
    [
      t.order,
      order && t.orderFacts(dateTime(order.createdMillis), order.payments, money(order.units)),
    ],
    ...more,
  ];
  return <Facts rows={rows.filter(([, value]) => value)} />;
}

function KindChoice(props: {
  kinds: readonly Kind[];
  value: Kind | undefined;
  onChange: (kind: Kind) => void;
}): VNode {
  const t = useText();
  const names = useBookingName();
  const help = useBookingHelp();
  return (
    <div class="card choices" role="radiogroup" aria-label={t.what}>
      <strong>{t.what}</strong>
      {props.kinds.map((each) => (
        <label key={each}>
          <input
            type="radio"
            name="kind"
            checked={each === props.value}
            onChange={() => props.onChange(each)}
          />
          <span>
            {names[each]}
            {each === props.value && <small class="muted">{help[each]}</small>}
          </span>
        </label>
      ))}
    </div>
  );
}

/** Nothing is chosen at first, because the entry waits only if the gateway cannot tell. */
export function BookEntry(props: {
  entry: BankEntry;
  deposits: Queries['bank-entries']['deposits'];
  canSplit: boolean;
}): VNode {
  const { entry } = props;
  const { units = 0n } = entry;
  const t = useText();
  const names = useBookingName();
  const reason = lookUp(useWaitReason(), entry.reason ?? '');
  const help = useBookingHelp();
  const { money } = useFigures();
  const [kind, setKind] = useState<Kind>();
  const [typed, setTyped] = useState(entry.address);
  const [chosen, setChosen] = useState<Transfer>();
  const [typedCharge, chargeField] = useAmount(t.charge, 0n);
  const [confirmedKind, setConfirmedKind] = useState<Kind>();
  const [typedParts, partFields] = useParts(units < 0n ? -units : units);
  const { token } = useSession();

  const isSplit = kind === 'split';
  const parts = isSplit ? typedParts : undefined;
  const isTopUp = kind === 'top-up';
  const isTransfer = kind === 'payout' || kind === 'failed-payout';
  const isDeposit = kind === 'safe-deposit' || kind === 'terminal-deposit';
  const address = isTopUp ? readAddress(typed) : undefined;
  const transfer = isTransfer ? chosen : undefined;
  const chargeUnits = isDeposit ? typedCharge : transfer && chargeOf(transfer, units);
  const recorded = props.deposits.filter(({ source }) => kind === `${source}-deposit`);
  const isLinked = recorded.some((each) => each.units === units + (chargeUnits ?? 0n));
  const isOrderTotal = kind === 'recorded' && entry.order !== undefined && units < 0n;
  const isNamedTopUp = isTopUp && ['UNKNOWN_CREDIT', 'INTERRUPTED'].includes(entry.reason ?? '');
  const isFitting = isTransfer || isSplit || isOrderTotal || isNamedTopUp;
  const ignoresPayout = entry.needsOwnBooking && kind !== undefined && !isFitting;
  const isRisky =
    ignoresPayout ||
    (isDeposit
      ? recorded.length > 0 && !isLinked
      : entry.risky && (isTopUp || kind === 'failed-payout'));
  const confirmed = kind === confirmedKind;
  const isComplete = isTopUp
    ? address !== undefined
    : isSplit
      ? parts !== undefined
      : !(isTransfer || isDeposit) || chargeUnits !== undefined;
  const body = {
    entries: [entry.entry],
    address,
    transfer: transfer?.transfer,
    chargeUnits,
    confirmed,
    parts: parts?.map((each) => formatAmount(each, { ...token, id: 0 })),
  };
  const confirmation = (
    <Checkbox
      label={ignoresPayout ? t.confirmIgnored : t.confirmRisk}
      checked={confirmed}
      onChange={(isOn) => setConfirmedKind(isOn ? kind : undefined)}
    />
  );
  return (
    <CommandForm
      title={t.bookEntry}
      label={t.book}
      command={
        kind && isComplete && (confirmed || !isRisky)
          ? {
              operation: 'book-entries',
              body: { ...body, as: kind },
              subject: names[kind],
              units: entry.units,
            }
          : undefined
      }
      review={
        <>
          <EntryFacts
            entry={entry}
            more={[
              [t.bookAs, kind && names[kind]],
              [t.parts, parts?.map((each) => money(each)).join(' + ')],
              [t.recipient, address ?? transfer?.to],
              [t.charge, chargeUnits ? money(chargeUnits) : ''],
            ]}
          />
          {kind && <Notice>{isLinked ? t.linked : help[kind]}</Notice>}
        </>
      }
    >
      <EntryFacts entry={entry} />
      <Notice kind={entry.risky ? 'warning' : 'info'}>
        {entry.order && units < 0n && !entry.part && !entry.risky ? t.namesOrder : reason}
      </Notice>
      <KindChoice kinds={kindsFor(entry, props.canSplit)} value={kind} onChange={setKind} />
      {isTopUp && (
        <TextField
          label={t.address}
          value={typed}
          onInput={setTyped}
          error={typed && !address ? t.invalidAddress : undefined}
          maxLength={100}
          verbatim
        />
      )}
      {isTransfer && <TransferChoice entry={entry} value={chosen} onChange={setChosen} />}
      {isDeposit && chargeField}
      {isSplit && partFields}
      {isLinked ? (
        <Notice>{t.linked}</Notice>
      ) : (
        recorded.map((each, index) => (
          <Notice key={index} kind="warning">
            {t.recordedDeposit(money(each.units))}{' '}
            {each.units > units && t.chargeIfSame(money(each.units - units))}
          </Notice>
        ))
      )}
      {ignoresPayout && <Notice kind="warning">{t.ignoresPayout}</Notice>}
      {isRisky && confirmation}
      {(isTopUp || isTransfer) && !isRisky && (
        <details>
          <summary>{t.afterWarning}</summary>
          {confirmation}
        </details>
      )}
    </CommandForm>
  );
}

/** Clears the entries of an account that the event shares with other business. */
export function BookSeveral(props: { entries: readonly BankEntry[] }): VNode {
  const entries = props.entries.filter((each) => !each.needsOwnBooking);
  const t = useText();
  const names = useBookingName();
  const amountOf = useEntryAmount();
  const [kind, setKind] = useState<Kind>();
  const [chosen, setChosen] = useState<string[]>([]);
  const isAll = chosen.length === entries.length;
  const toggle = (id: string): void =>
    setChosen(chosen.includes(id) ? chosen.filter((each) => each !== id) : [...chosen, id]);
  return (
    <CommandForm
      title={t.bookSeveral}
      label={t.book}
      command={
        kind && chosen.length > 0
          ? { operation: 'book-entries', body: { entries: chosen, as: kind }, subject: names[kind] }
          : undefined
      }
    >
      <KindChoice kinds={['charge', ...UNPOSTED]} value={kind} onChange={setKind} />
      {entries.length < props.entries.length && <Notice>{t.payoutsLeftOut}</Notice>}
      <div class="card choices">
        <label>
          <input
            type="checkbox"
            checked={isAll}
            onChange={() => setChosen(isAll ? [] : entries.map(({ entry }) => entry))}
          />
          <strong>{t.all}</strong>
        </label>
        {entries.map((each) => (
          <label key={each.entry}>
            <input
              type="checkbox"
              checked={chosen.includes(each.entry)}
              onChange={() => toggle(each.entry)}
            />
            <span>
              {amountOf(each)} · <EntryName entry={each} />
            </span>
          </label>
        ))}
      </div>
    </CommandForm>
  );
}

export function UndoBooking(props: {
  entry: BankEntry;
  booking: NonNullable<BankEntry['booking']>;
}): VNode {
  const { entry, booking } = props;
  const t = useText();
  const { money } = useFigures();
  const name = lookUp(useBookingName(), booking.as);
  const warning = lookUp({ 'top-up': t.undoTopUp, 'failed-payout': t.paidHelp }, booking.as);
  return (
    <CommandForm
      title={t.undoBooking}
      label={t.undo}
      isDangerous={warning !== undefined}
      command={{
        operation: 'undo-booking',
        body: { entry: entry.entry, number: booking.number },
        subject: name,
        units: entry.units,
      }}
    >
      <EntryFacts
        entry={entry}
        more={[
          [t.bookedAs, name],
          [
            lookUp({ 'top-up': t.recipient, split: t.parts }, booking.as) ?? t.transfer,
            booking.subject,
          ],
          [t.charge, booking.chargeUnits ? money(booking.chargeUnits) : ''],
        ]}
      />
      <p>{booking.as === 'split' ? t.undoSplitHelp : t.undoHelp}</p>
      {warning && <Notice kind="warning">{warning}</Notice>}
    </CommandForm>
  );
}

// The statement entries that wait for the treasurer, and how the bank compares with the ledger.
import { formatIban } from '@meshpay/client';
import type { VNode } from 'preact';
import { Facts, Notice, Screen, useFormat } from '../common/index.js';
import { BookEntry, BookSeveral, EntryName, UndoBooking, useEntryAmount } from './booking.js';
import { ImportProgress } from './import-progress.js';
import { Loaded, useLive } from './live.js';
import type { BankBalance } from './responses.js';
import { useSearch } from './search.js';
import { lookUp, useFigures, useSession } from './session.js';
import { useBookingName, useText, useWaitReason } from './text/reconcile.js';
import { useText as useTreasuryText } from './text/treasury.js';
import { ImportStatement } from './treasury.js';
import { OpensForm, Panel, Table } from './ui.js';

const POLL_MILLIS = 15_000;
/** Fewer entries than this need no search field. */
const SEARCH_FROM = 10;

export function BankComparison({ balance }: { balance: BankBalance }): VNode {
  const { status, statements, ledgerUnits } = balance;
  const t = useText();
  const { money } = useFigures();
  const { day } = useFormat();
  const { AGREES, DIFFERS, INCOMPLETE, UNKNOWN } = t;
  const texts = { AGREES, DIFFERS, INCOMPLETE, UNKNOWN, WAITING: t.waitingCount(balance.waiting) };
  const tones = { AGREES: 'success', UNKNOWN: 'info' } as const;
  const rows: [string, string][] = statements
    ? [
        [t.closing(day(statements.lastDay)), money(statements.closingUnits)],
        [t.opening, money(statements.openingUnits)],
        [t.others, money(statements.otherUnits)],
        [
          t.byStatements,
          money(statements.closingUnits - statements.openingUnits - statements.otherUnits),
        ],
      ]
    : [[t.byStatements, t.unknown]];
  return (
    <>
      <Notice kind={lookUp(tones, status) ?? 'warning'}>
        {lookUp(texts, status) ?? balance.text}
      </Notice>
      <Facts rows={[...rows, [t.byLedger, money(ledgerUnits)]]} />
    </>
  );
}

export function ReconcileScreen(): VNode {
  const t = useText();
  const { importStatement } = useTreasuryText();
  const reasons = useWaitReason();
  const names = useBookingName();
  const amountOf = useEntryAmount();
  const { money } = useFigures();
  const { dateTime } = useFormat();
  const { api, back } = useSession();
  const [search, searchField] = useSearch();
  const live = useLive(api, 'bank-entries', POLL_MILLIS, { search });
  return (
    <Screen title={t.reconcile} onBack={back}>
      <div class="toolbar">
        <OpensForm label={importStatement} screen={<ImportStatement />} />
      </div>
      <ImportProgress />
      <Loaded live={live}>
        {({ canBook, canSplit, waitingCount, waiting, booked, deposits, balance }) => (
          <>
            {!canBook && <Notice kind="warning">{t.notFinalized}</Notice>}
            <Panel title={t.comparison}>
              <BankComparison balance={balance} />
              {deposits.map((each, index) => (
                <p key={index} class="muted">
                  {t.openDeposit(money(each.units), dateTime(each.atMillis))}
                </p>
              ))}
            </Panel>
            {(search !== '' || waiting.length + booked.length >= SEARCH_FROM) && searchField}
            <Panel
              title={t.waiting}
              aside={
                canBook &&
                waiting.length > 1 && (
                  <OpensForm label={t.bookSeveral} screen={<BookSeveral entries={waiting} />} />
                )
              }
            >
              <Table
                isText
                columns={[t.entry, t.amount, t.why, '']}
                rowKeys={waiting.map(({ entry }) => entry)}
                rows={waiting.map((each) => [
                  <EntryName entry={each} />,
                  amountOf(each),
                  <span>
                    {lookUp(reasons, each.reason ?? '')}
                    {each.otherAccount && <small>{formatIban(each.account)}</small>}
                  </span>,
                  canBook && (
                    <OpensForm
                      label={t.book}
                      subject={amountOf(each)}
                      screen={<BookEntry entry={each} deposits={deposits} canSplit={canSplit} />}
                    />
                  ),
                ])}
              />
              {waiting.length < waitingCount && (
                <p class="muted">{t.shown(waiting.length, waitingCount)}</p>
              )}
            </Panel>
            {booked.length > 0 && (
              <Panel title={t.booked}>
                <Table
                  isText
                  columns={[t.entry, t.amount, t.bookedAs, '']}
                  rowKeys={booked.map(({ entry }) => entry)}
                  rows={booked.map(({ booking, ...each }) => [
                    <EntryName entry={each} />,
                    amountOf(each),
                    booking && (
                      <span>
                        {lookUp(names, booking.as)}
                        <small>
                          {booking.caller}, {dateTime(booking.atMillis)}
                        </small>
                      </span>
                    ),
                    booking && (
                      <OpensForm
                        label={t.undo}
                        subject={amountOf(each)}
                        screen={<UndoBooking entry={each} booking={booking} />}
                      />
                    ),
                  ])}
                />
              </Panel>
            )}
          </>
        )}
      </Loaded>
    </Screen>
  );
}

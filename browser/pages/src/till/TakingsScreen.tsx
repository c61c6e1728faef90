import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import {
  Button,
  Card,
  Facts,
  List,
  Money,
  Notice,
  Row,
  Screen,
  Spinner,
  download,
  useFormat,
  useLocale,
  useSite,
} from '../common/index.js';
import { Workbook } from '../common/workbook.js';
import { useSaleDescription } from './Round.js';
import { SearchField } from './SearchField.js';
import type { Sale } from './ledger.js';
import { type Search, searchPayments } from './search.js';
import type { TillSession } from './session.js';
import { useTakingsText } from './takings-text.js';
import {
  type Line,
  depositPayouts,
  linesByDay,
  linesByTill,
  reconcile,
  toCells,
  toCsv,
  totals,
} from './takings.js';
import { useText } from './text.js';
import type { Completeness, TillModel } from './till-model.js';

const ROWS_PER_PAGE = 50;
const NO_LINES: Line[] = [];
const SOURCES = { others: 'noTill', deposits: 'depositsPaidOut' } as const;
const TITLES = { payment: 'payment', refund: 'refundNoun', deposit: 'depositPayout' } as const;

/** One business day's takings at all terminals of the stall. */
export function TakingsScreen(props: {
  model: TillModel;
  session: TillSession | undefined;
  completeness: Completeness;
  /** Today if absent. */
  day: string | undefined;
  search: Search | undefined;
  isForRefund: boolean;
  onDay: (day: string) => void;
  onSearch: (search: Search | undefined) => void;
  onPayment: (key: string) => void;
  onBack: () => void;
}): VNode {
  const { completeness, isForRefund } = props;
  // An empty search lists the newest payments without the totals above them.
  const search = props.search ?? (isForRefund ? { text: '' } : undefined);
  const { payments, others } = props.model.ledger;
  const dayOf = props.model.days;
  const accounting = props.session?.login.accounting;
  const t = { ...useText(), ...useTakingsText() };
  const f = useFormat();
  const locale = useLocale();
  const { tokens } = useSite().committee;
  const [rowsShown, setRowsShown] = useState(ROWS_PER_PAGE);
  const byDay = useMemo(
    () => linesByDay(payments, accounting && depositPayouts(others, accounting.feeAccount), dayOf),
    [payments, others, accounting],
  );
  const today = dayOf(Date.now());
  const day = props.day ?? today;
  const lines = byDay.get(day) ?? NO_LINES;
  const byTill = useMemo(
    () =>
      accounting && accounting.terminals.length > 1 ? linesByTill(lines, accounting.terminals) : [],
    [lines, accounting],
  );
  const listed = search ? [...linesByDay(searchPayments(payments, search)).values()].flat() : lines;
  const allLines = [...byDay.values()].flat();
  const backdated = allLines.filter(
    ({ millis, seenMillis }) => dayOf(seenMillis) === day && dayOf(millis) !== day,
  );
  const undated = lines.filter(({ source }) => source === 'undated');
  const sumOf = (some: typeof lines): string =>
    totals(some, tokens)
      .map(({ token, received, refunded, paidOut }) =>
        f.money(received - refunded - paidOut, token),
      )
      .join(', ');
  const days = [...new Set([today, day, ...byDay.keys()])].sort();
  const [earlier, later] = [-1, 1].map((step) => days[days.indexOf(day) + step]);
  const date = new Date(`${day}T12:00`).toLocaleDateString(locale, { dateStyle: 'medium' });

  const describe = useSaleDescription();
  const fileName = `takings-${day}${completeness === 'complete' ? '' : '-incomplete'}`;
  const exportXlsx = (): Promise<void> =>
    new Workbook().add(toCells(lines, describe)).save(fileName);
  const exportCsv = (): void =>
    download(`${fileName}.csv`, toCsv(lines, describe), 'text/csv;charset=utf-8');

  // A refund may cover only some of its sale's items.
  function itemsOf(kind: Line['kind'], sale: Sale | undefined): string | undefined {
    const items = sale?.request.reference;
    return items && kind === 'refund' ? t.fromSale(items) : items;
  }

  const dayButton = (label: string, target: string | undefined): VNode => (
    <Button kind="quiet" disabled={!target} onClick={() => target && props.onDay(target)}>
      {label}
    </Button>
  );
  return (
    <Screen
      title={isForRefund ? t.refundSale : day === today ? t.takingsToday : t.takingsOn(date)}
      onBack={props.onBack}
    >
      {completeness === 'checking' && <Spinner label={t.checking} />}
      {completeness === 'unknown' && (
        <Notice kind="warning">
          <strong>{t.incomplete}.</strong> {t.incompleteHelp}
        </Notice>
      )}
      <SearchField {...props} />
      {search ? (
        listed.length === 0 && <p class="muted">{t.nothingFound}</p>
      ) : (
        <>
          {totals(lines, tokens).map(({ token, payments, received, refunded, paidOut }) => (
            <Card key={token.id}>
              <Money amount={received - refunded - paidOut} token={token} size="large" />
              <Facts
                rows={[
                  [t.paymentCount(payments), <Money amount={received} token={token} />],
                  [t.refunds, <Money amount={-refunded} token={token} />],
                  ...(paidOut === 0n
                    ? []
                    : [[t.depositsPaidOut, <Money amount={-paidOut} token={token} />] as const]),
                ]}
              />
            </Card>
          ))}
          {byTill.length > 0 && (
            <section aria-label={t.byTill}>
              <Facts
                rows={byTill.map(({ source, lines }) => [
                  typeof source === 'string' ? t[SOURCES[source]] : source.name,
                  sumOf(lines),
                ])}
              />
            </section>
          )}
          {backdated.length > 0 && <Notice kind="warning">{t.backdated(sumOf(backdated))}</Notice>}
          {undated.length > 0 && <Notice kind="warning">{t.undated(sumOf(undated))}</Notice>}
          {tokens.map((token) => {
            const { otherDays, topUps, deposits, spent, balance } = reconcile(
              byDay,
              others,
              day,
              token,
            );
            const rows = (
              [
                [t.otherDays, otherDays],
                [t.topUps, topUps],
                [t.depositsSettled, -deposits],
                [t.spent, -spent],
              ] as const
            ).filter(([, amount]) => amount !== 0n);
            if (rows.length === 0 && balance === 0n && token !== tokens[0]) return null;
            return (
              <Facts
                key={token.id}
                rows={[...rows, [t.balance, balance] as const].map(([label, amount]) => [
                  label,
                  <Money amount={amount} token={token} />,
                ])}
              />
            );
          })}
          {days.length > 1 && (
            <div class="cluster">
              {dayButton(t.earlierDay, earlier)}
              {dayButton(t.laterDay, later)}
            </div>
          )}
          <Button
            kind="secondary"
            icon="download"
            disabled={lines.length === 0}
            onClick={exportXlsx}
          >
            {t.exportXlsx}
          </Button>
          <Button kind="quiet" disabled={lines.length === 0} onClick={exportCsv}>
            {t.exportCsv}
          </Button>
        </>
      )}
      <List>
        {listed.slice(0, rowsShown).map(({ kind, millis, amount, entry, payment }) => (
          <Row
            key={entry.key}
            title={t[TITLES[kind]]}
            detail={[(search ? f.dateTime : f.time)(millis), itemsOf(kind, payment?.sale)]
              .filter(Boolean)
              .join(' · ')}
            end={<Money amount={amount} token={entry.token} signed />}
            onClick={payment && (() => props.onPayment(payment.entry.key))}
          />
        ))}
      </List>
      {listed.length > rowsShown && (
        <Button kind="quiet" onClick={() => setRowsShown(rowsShown + ROWS_PER_PAGE)}>
          {t.showMore}
        </Button>
      )}
    </Screen>
  );
}

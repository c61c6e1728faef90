// The printable statement of a stall, and the final report.
import { formatAmount } from '@meshpay/client';
import type { ComponentChildren, VNode } from 'preact';
import { Button, Facts, Notice, Screen, useFormat } from '../common/index.js';
import { Workbook } from '../common/workbook.js';
import { Checks, CountSafe, WriteOffsScreen } from './checks.js';
import { Loaded, useLive } from './live.js';
import { StatementExtras } from './product-sales.js';
import { BankComparison } from './reconcile.js';
import type { FinalReport, Period, Statement, Takings } from './responses.js';
import { save } from './results.js';
import { lookUp, sum, useFigures, useSession } from './session.js';
import { useText as useCheckText } from './text/checks.js';
import { useReportLabel, useText } from './text/payouts.js';
import { Badge, Opens, OpensForm, PrintButton, Table } from './ui.js';
import { LateClaims } from './unclaimed.js';

const POLL_MILLIS = 60_000;
const TAKINGS = ['sales', 'refunds', 'deposits', 'fee', 'payout'] as const;
const TONES = {
  open: 'info',
  pending: 'warning',
  payable: 'info',
  ordered: 'info',
  paid: 'success',
  held: 'warning',
  contradicted: 'error',
  voided: 'info',
} as const;

const hasTakings = (period: Period): boolean =>
  TAKINGS.some((name) => period[`${name}Units`] !== 0n);

/** The columns of every table of takings. `cells` adds up its arguments. */
export function useTakingsColumns(): { names: string[]; cells: (...all: Takings[]) => string[] } {
  const t = useText();
  const { amount } = useFigures();
  return {
    names: TAKINGS.map((name) => t[name]),
    cells: (...all) => TAKINGS.map((name) => amount(sum(all.map((each) => each[`${name}Units`])))),
  };
}

export function PeriodStatus({ period: { status, method } }: { period: Period }): VNode {
  const t = useText();
  return (
    <Badge tone={TONES[status]}>
      {t[status === 'payable' || status === 'paid' ? (`${status}-${method}` as const) : status]}
    </Badge>
  );
}

function UnsettledDeposits({ statement }: { statement: Statement }): VNode | null {
  const t = useText();
  const { money } = useFigures();
  const { name, unsettledDepositsUnits: units } = statement;
  if (units === 0n) return null;
  return (
    <Notice kind="warning">
      {units > 0n ? t.depositsOwed(name, money(units)) : t.overReturnLimit(name, money(-units))}
    </Notice>
  );
}

/** The report lists accounts as they are, whereas the overview anticipates the settlement. */
function DepositsDue({ units }: { units: bigint }): VNode | null {
  const t = useText();
  const { money } = useFigures();
  if (units === 0n) return null;
  return (
    <Notice kind="warning">
      {units > 0n ? t.depositsAtStalls(money(units)) : t.depositsDueToStalls(money(-units))}
    </Notice>
  );
}

function Document(props: {
  title: string;
  issuer: string;
  atMillis: number;
  children: ComponentChildren;
}): VNode {
  const t = useText();
  const { dateTime } = useFormat();
  return (
    <article class="card document">
      <div>
        <p class="muted">{props.issuer}</p>
        <h2>{props.title}</h2>
        <p class="muted small">{t.asOf(dateTime(props.atMillis), useSession().token.symbol)}</p>
      </div>
      {props.children}
      <p class="muted small">{t.disclaimer}</p>
    </article>
  );
}

export function StatementScreen({ stall }: { stall: string }): VNode {
  const t = useText();
  const { money, percent } = useFigures();
  const { dateTime } = useFormat();
  const takings = useTakingsColumns();
  const { api, back } = useSession();
  return (
    <Screen title={t.statement} onBack={back}>
      <Loaded live={useLive(api, 'statement', POLL_MILLIS, { stall })}>
        {(statement) => (
          <>
            <div class="toolbar">
              <PrintButton />
            </div>
            <Document
              title={t.statementOf(statement.name)}
              issuer={[statement.event, statement.organiser].filter(Boolean).join(' · ')}
              atMillis={statement.atMillis}
            >
              <Facts
                rows={[
                  [t.sales, money(statement.salesUnits)],
                  [t.refundsAndDeposits, money(-statement.refundsUnits)],
                  ...(statement.depositsUnits === 0n
                    ? []
                    : [[t.depositsSettled, money(-statement.depositsUnits)] as const]),
                  [t.feesCharged(percent(statement.feeBasisPoints)), money(-statement.feeUnits)],
                  [t.settledPayouts, money(-statement.payoutUnits)],
                  [t.balance, <strong class="emphasis">{money(statement.balanceUnits)}</strong>],
                ]}
              />
              <Table
                columns={[t.settledOn, ...takings.names, t.status]}
                rows={[...statement.periods, statement.next].filter(hasTakings).map((period) => [
                  <>
                    {period.settledMillis ? dateTime(period.settledMillis) : t.notYet}
                    <small>{period.payee || t.cash}</small>
                  </>,
                  ...takings.cells(period),
                  <PeriodStatus period={period} />,
                ])}
              />
              <UnsettledDeposits statement={statement} />
              <StatementExtras totals={statement.items} />
            </Document>
          </>
        )}
      </Loaded>
    </Screen>
  );
}

const unclaimed = ({ sections }: FinalReport, row: string): bigint =>
  sections.find(({ id }) => id === 'unclaimed')?.rows.find(({ id }) => id === row)?.units ?? 0n;

/** It is green only if every check has fresh evidence. */
function Verdict({ report, isStale }: { report: FinalReport; isStale: boolean }): VNode {
  const t = useText();
  if (report.problems.length > 0) return <Notice kind="error">{t.doesNotAddUp}</Notice>;
  const isChecked = report.checks.every(({ result }) => result === 'agrees');
  return (
    <Notice kind={isChecked && !isStale ? 'success' : 'info'}>
      {t.addsUp} {!isChecked && t.someUnchecked}
    </Notice>
  );
}

export function FinalReportScreen(): VNode {
  const t = useText();
  const { countSafe, writeOffs } = useCheckText();
  const labels = useReportLabel();
  const { amount } = useFigures();
  const takings = useTakingsColumns();
  const { api, back, stalls, token } = useSession();
  const live = useLive(api, 'final-report', POLL_MILLIS);
  const section = ({ id, label, units, rows }: FinalReport['sections'][number]): VNode => (
    <Table
      key={id}
      columns={[lookUp(labels, id) ?? label, token.symbol]}
      rows={rows.map((row) => [lookUp(labels, `${id}.${row.id}`) ?? row.label, amount(row.units)])}
      total={[t.total, amount(units)]}
    />
  );
  /** The rows of the CSV file, in the console's language. */
  function saveXlsx(report: FinalReport): Promise<void> {
    const row = (group: string, item: string, units: bigint): string[] => [
      group,
      item,
      formatAmount(units, { ...token, id: 0 }),
      token.symbol,
    ];
    const rowsOf = ({ id, label, units, rows }: FinalReport['sections'][number]): string[][] => {
      const group = lookUp(labels, id) ?? label;
      return [
        ...rows.map((each) =>
          row(group, lookUp(labels, `${id}.${each.id}`) ?? each.label, each.units),
        ),
        row(group, t.total, units),
      ];
    };
    const rows = [
      ...report.sections.flatMap(rowsOf),
      ...report.stalls.flatMap((each) =>
        ([...TAKINGS, 'balance'] as const).map((name) =>
          row(`${t.stall} ${each.name}`, t[name], each[`${name}Units`]),
        ),
      ),
      ...report.closing.flatMap(rowsOf),
      ...report.problems.map((text) => ['Problem', text]),
      ...report.notes.map((text) => ['Note', text]),
    ];
    const titles = ['section', 'item', 'amount', 'currency'];
    return new Workbook()
      .add({ titles, types: ['text', 'text', 'number', 'text'], rows })
      .save('final-report');
  }
  return (
    <Screen title={t.finalReport} onBack={back}>
      <Loaded live={live}>
        {(report) => (
          <>
            <div class="toolbar">
              <Button kind="secondary" icon="download" onClick={() => saveXlsx(report)}>
                {t.saveXlsx}
              </Button>
              <Button kind="secondary" icon="download" onClick={() => save(report.file)}>
                {t.saveCsv}
              </Button>
              <PrintButton />
            </div>
            <Document title={t.finalReport} issuer={report.event} atMillis={report.atMillis}>
              {!stalls.value?.salesEnded && <Notice>{t.provisional}</Notice>}
              <Verdict report={report} isStale={live.isStale} />
              <Checks checks={report.checks} />
              <div class="inline">
                <OpensForm label={countSafe} screen={<CountSafe />} />
                <Opens label={writeOffs} screen={<WriteOffsScreen />} />
              </div>
              <BankComparison balance={report.bank} />
              {report.sections.map(section)}
              <DepositsDue units={report.stallDepositsUnits} />
              <LateClaims
                units={unclaimed(report, 'visitors')}
                bookedUnits={-unclaimed(report, 'booked')}
              />
              <Table
                columns={[t.stall, ...takings.names, t.balance]}
                rows={report.stalls.map((each) => [
                  each.name,
                  ...takings.cells(each),
                  amount(each.balanceUnits),
                ])}
                total={[
                  t.total,
                  ...takings.cells(...report.stalls),
                  amount(sum(report.stalls.map((each) => each.balanceUnits))),
                ]}
              />
              {report.stalls.map((each) => (
                <UnsettledDeposits key={each.stall} statement={each} />
              ))}
              {report.closing.map(section)}
              <p class="muted small">{t.holdingsHelp}</p>
            </Document>
          </>
        )}
      </Loaded>
    </Screen>
  );
}

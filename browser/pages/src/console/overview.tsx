import type { VNode } from 'preact';
import { Notice, Screen, useLocale } from '../common/index.js';
import { Observable, useObservable } from '../common/observable.js';
import { Bar, ColumnChart, largest } from './charts.js';
import { ExportScreen } from './export.js';
import { HealthSummary } from './health.js';
import { Loaded, useLive } from './live.js';
import { MoneyVerdict, OwedPanel, useMoney } from './money.js';
import { ProductSalesScreen } from './product-sales.js';
import type { Sales, SalesFigures } from './responses.js';
import { useFigures, useSession } from './session.js';
import { StallForm } from './stall-form.js';
import { useText } from './text/sales.js';
import { Opens, OpensForm, Panel, Table, Tiles } from './ui.js';

const POLL_MILLIS = 2000;
const HOUR_MILLIS = 3_600_000;
/** Keeps the first hours of a day from filling the whole chart. */
const HOURS_MIN = 6;
const HOURS_MAX = 168;
const RETURN_WARNING_PERCENT = 80n;
const NOTHING: SalesFigures = {
  sales: 0,
  saleUnits: 0n,
  refunds: 0,
  refundUnits: 0n,
  netUnits: 0n,
};

/** Outlasts a visit to another screen. Undefined means today. */
const chosenDay = new Observable<string | undefined>(undefined);

/** Returns consecutive hours, including those without a sale. */
function fillHours(hours: Sales['hours']): Sales['hours'] {
  const lastMillis = hours.at(-1)?.startMillis ?? 0;
  const age = (startMillis: number): number => Math.round((lastMillis - startMillis) / HOUR_MILLIS);
  if (!hours[0]) return [];
  const length = Math.min(Math.max(age(hours[0].startMillis) + 1, HOURS_MIN), HOURS_MAX);
  return Array.from({ length }, (_, index) => length - 1 - index).map(
    (back) =>
      hours.find(({ startMillis }) => age(startMillis) === back) ?? {
        ...NOTHING,
        startMillis: lastMillis - back * HOUR_MILLIS,
      },
  );
}

/** A business day is a calendar date, which no time zone may shift. */
function useDayName(): (day: string) => string {
  const format = new Intl.DateTimeFormat(useLocale(), {
    weekday: 'short',
    day: 'numeric',
    month: 'short',
    timeZone: 'UTC',
  });
  return (day) => format.format(new Date(day));
}

export function OverviewTab(): VNode {
  const t = useText();
  const day = useObservable(chosenDay);
  const sales = useLive(useSession().api, 'sales', POLL_MILLIS, { day });
  const money = useMoney();
  return (
    <Screen title={t.overview}>
      <ReturnLimitWarnings />
      <Loaded live={sales}>
        {(value) => (
          <>
            <DayPicker sales={value} />
            <KeyFigures sales={value} />
            <div class="dashboard">
              <SalesOverTime sales={value} />
              <SalesByStall sales={value} />
            </div>
          </>
        )}
      </Loaded>
      <Loaded live={money}>
        {(value) => (
          <OwedPanel money={value}>
            <MoneyVerdict money={value} />
          </OwedPanel>
        )}
      </Loaded>
    </Screen>
  );
}

/** Names the stalls that have used most of today's limit for returned cups. */
function ReturnLimitWarnings(): VNode | null {
  const t = useText();
  const { money } = useFigures();
  const site = useSession().stalls.value;
  if (!site || site.returnsEnded) return null;
  const stalls = site.stalls.filter(
    ({ status, returnLimitUnits: limit, returnRemainingUnits: left }) =>
      status === 'open' && limit > 0n && (limit - left) * 100n >= limit * RETURN_WARNING_PERCENT,
  );
  return (
    <>
      {stalls.map((stall) => (
        <Notice key={stall.id} kind="warning">
          <p>
            {stall.returnRemainingUnits === 0n
              ? t.returnLimitReached(stall.name)
              : t.returnLimitNear(stall.name, money(stall.returnRemainingUnits))}
          </p>
          <OpensForm
            label={t.raiseLimit}
            subject={stall.name}
            screen={<StallForm stall={stall} />}
          />
        </Notice>
      ))}
    </>
  );
}

/** Shows the day of the figures on display. Choosing today follows the gateway into the next day. */
function DayPicker({ sales }: { sales: Sales }): VNode {
  const t = useText();
  const dayName = useDayName();
  const label = sales.day === 'all' ? t.wholeEvent : dayName(sales.day);
  return (
    <div class="toolbar">
      <select
        aria-label={t.businessDay}
        value={sales.day}
        onChange={({ currentTarget: { value } }) =>
          chosenDay.set(value === sales.today ? undefined : value)
        }
      >
        {sales.days.map(({ day }) => (
          <option key={day} value={day}>
            {day === sales.today ? t.today(dayName(day)) : dayName(day)}
          </option>
        ))}
        <option value="all">{t.wholeEvent}</option>
      </select>
      <Opens label={t.byProduct} screen={<ProductSalesScreen day={sales.day} label={label} />} />
      <Opens label={t.export} screen={<ExportScreen day={sales.day} label={label} />} />
    </div>
  );
}

function KeyFigures({ sales }: { sales: Sales }): VNode {
  const t = useText();
  const { money, count } = useFigures();
  const { total, stalls, incompleteStalls } = sales;
  const incomplete = stalls
    .filter(({ id }) => incompleteStalls.includes(id))
    .map(({ name }) => name);
  return (
    <>
      {incomplete.length > 0 && (
        <Notice kind="warning">{t.incomplete(incomplete.join(', '))}</Notice>
      )}
      <Tiles
        tiles={[
          [t.takings, money(total.netUnits), t.afterRefunds],
          [t.sales, count(total.sales), t.atStalls(stalls.filter((each) => each.sales > 0).length)],
          [t.refunds, money(total.refundUnits), t.byTills],
          [t.health, <HealthSummary />],
        ]}
      />
    </>
  );
}

function SalesOverTime({ sales }: { sales: Sales }): VNode {
  const t = useText();
  const { amount, count } = useFigures();
  const dayName = useDayName();
  const hour = new Intl.DateTimeFormat(useLocale(), { hour: 'numeric', timeZone: sales.timeZone });
  const isByDay = sales.day === 'all';
  const title = isByDay ? t.byDay : t.byHour;
  const periods = isByDay
    ? sales.days.map((each) => ({ ...each, label: dayName(each.day) }))
    : fillHours(sales.hours).map((each) => ({ ...each, label: hour.format(each.startMillis) }));
  return (
    <Panel title={title} aside={<span class="muted small">{t.dayStart(sales.dayStart)}</span>}>
      {periods.length === 0 ? (
        <p class="muted">{t.noSales}</p>
      ) : (
        <>
          <ColumnChart
            label={title}
            columns={periods.map(({ label, netUnits }) => ({ label, units: netUnits }))}
          />
          <details>
            <summary>{t.asTable}</summary>
            <Table
              columns={[isByDay ? t.businessDay : t.hour, t.sales, t.takings]}
              rows={periods.map((each) => [each.label, count(each.sales), amount(each.netUnits)])}
            />
          </details>
        </>
      )}
    </Panel>
  );
}

function SalesByStall({ sales }: { sales: Sales }): VNode {
  const t = useText();
  const { amount, count } = useFigures();
  const stalls = [...sales.stalls].sort((a, b) => Number(b.netUnits - a.netUnits));
  const best = largest(stalls.map(({ netUnits }) => netUnits));
  return (
    <Panel title={t.byStall}>
      <Table
        columns={[t.stall, t.sales, t.takings]}
        rows={stalls.map((stall) => [
          <>
            {stall.name}
            <Bar parts={[stall.netUnits]} whole={best} />
          </>,
          count(stall.sales),
          amount(stall.netUnits),
        ])}
        total={[t.total, count(sales.total.sales), amount(sales.total.netUnits)]}
      />
    </Panel>
  );
}

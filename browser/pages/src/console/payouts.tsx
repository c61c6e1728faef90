import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Button, Checkbox, Facts, Notice, Screen, useSite } from '../common/index.js';
import { BankPanel } from './bank.js';
import { CommandForm } from './command.js';
import { CrewScreen } from './crew.js';
import {
  FinalReportScreen,
  PeriodStatus,
  StatementScreen,
  useTakingsColumns,
} from './documents.js';
import { HoldsPanel } from './holds.js';
import { Loaded, useLive } from './live.js';
import { ManualPanel } from './manual.js';
import type { Period, Statement } from './responses.js';
import { sum, useFigures, useSession } from './session.js';
import { useText as useLeftoverText } from './text/leftovers.js';
import { useText } from './text/payouts.js';
import { Changes, Opens, OpensForm, Panel, StallProblems, Table } from './ui.js';
import { UnclaimedScreen } from './unclaimed.js';

const POLL_MILLIS = 10_000;

const isDue = ({ next, periods, balanceUnits }: Statement): boolean =>
  balanceUnits > 0n ||
  next.payoutUnits > 0n ||
  next.feeUnits > 0n ||
  periods.some(({ status }) => status === 'pending');

const awaitedTills = (stalls: readonly Statement[]): string =>
  stalls.flatMap((each) => each.awaitedTills ?? []).join('; ');

export function PayoutsTab(): VNode {
  const t = useText();
  const { api, stalls } = useSession();
  const { refundsOnly } = useSite();
  const { crewCards, unclaimed } = useLeftoverText();
  const ended = !stalls.value?.salesEnded;
  const label = ended ? t.endSales : t.resumeSales;
  const endSales = (
    <CommandForm
      title={label}
      label={label}
      isDangerous={ended}
      command={{ operation: 'end-sales', body: { ended } }}
    >
      <p>{ended ? t.endSalesHelp : t.resumeSalesHelp}</p>
    </CommandForm>
  );
  const endsReturns = !stalls.value?.returnsEnded;
  const returnsLabel = endsReturns ? t.endReturns : t.resumeReturns;
  const endReturns = (
    <CommandForm
      title={returnsLabel}
      label={returnsLabel}
      isDangerous={endsReturns}
      command={{ operation: 'end-returns', body: { ended: endsReturns } }}
    >
      <p>{endsReturns ? t.endReturnsHelp : t.resumeReturnsHelp}</p>
    </CommandForm>
  );
  return (
    <Screen title={t.payouts}>
      <div class="toolbar">
        {!refundsOnly && <OpensForm label={label} screen={endSales} />}
        {!refundsOnly && !(ended && endsReturns) && (
          <OpensForm label={returnsLabel} screen={endReturns} />
        )}
        <Opens label={crewCards} screen={<CrewScreen />} />
        <Opens label={unclaimed} screen={<UnclaimedScreen />} />
        <Opens label={t.finalReport} screen={<FinalReportScreen />} />
      </div>
      <Loaded live={useLive(api, 'payouts', POLL_MILLIS)}>
        {(payouts) => (
          <>
            <StallProblems stalls={payouts.unreadable} />
            {payouts.held.length > 0 && (
              <HoldsPanel held={payouts.held} hasTerminal={payouts.hasTerminal === true} />
            )}
            <Preview stalls={payouts.stalls} />
            <Unpaid stalls={payouts.stalls} />
            <BankPanel payouts={payouts} />
            {payouts.manual.length > 0 && <ManualPanel payments={payouts.manual} />}
          </>
        )}
      </Loaded>
    </Screen>
  );
}

function Preview({ stalls }: { stalls: readonly Statement[] }): VNode {
  const t = useText();
  const { open } = useSession();
  const takings = useTakingsColumns();
  const due = stalls.filter(isDue);
  const awaited = awaitedTills(due);
  return (
    <Panel title={t.preview}>
      <Table
        columns={[t.stall, ...takings.names, '']}
        rowKeys={stalls.map(({ stall }) => stall)}
        rows={stalls.map((each) => [
          each.name,
          ...takings.cells(each.next),
          <span class="inline">
            {isDue(each) && (
              <OpensForm
                label={t.settle}
                subject={each.name}
                screen={<Settle stalls={[each]} only={each} />}
              />
            )}
            <Opens
              label={t.statement}
              subject={each.name}
              screen={<StatementScreen stall={each.stall} />}
            />
          </span>,
        ])}
        total={[t.total, ...takings.cells(...stalls.map(({ next }) => next)), undefined]}
      />
      {stalls.some((each) => !isDue(each) && each.next.depositsUnits < 0n) && (
        <p class="muted small">{t.returnsNeedNoSettling}</p>
      )}
      {awaited && <Notice kind="warning">{t.tillsAwaited(awaited)}</Notice>}
      <div class="inline">
        <Changes>
          <Button disabled={due.length === 0} onClick={() => open(<Settle stalls={due} />)}>
            {t.settleAll}
          </Button>
        </Changes>
      </div>
    </Panel>
  );
}

function Settle({ stalls, only }: { stalls: readonly Statement[]; only?: Statement }): VNode {
  const t = useText();
  const { money } = useFigures();
  const total = (name: 'feeUnits' | 'payoutUnits'): string =>
    money(sum(stalls.map(({ next }) => next[name])));
  const awaited = awaitedTills(stalls);
  const [withoutReports, setWithoutReports] = useState(false);
  const body = { stall: only?.stall, withoutReports: withoutReports || undefined };
  return (
    <CommandForm
      title={only ? t.settle : t.settleAll}
      label={t.settleNow}
      command={{ operation: 'settle', body, subject: only?.name }}
    >
      <Facts
        rows={stalls.map(({ name, next }) => [
          `${name} (${next.payee || t.cash})`,
          money(next.payoutUnits),
        ])}
      />
      <Facts
        rows={[
          [t.payout, total('payoutUnits')],
          [t.fee, total('feeUnits')],
        ]}
      />
      <Notice kind="warning">{t.settleHelp}</Notice>
      {awaited && (
        <>
          <Notice kind="warning">{t.tillsAwaited(awaited)}</Notice>
          <Checkbox
            label={t.withoutReports}
            checked={withoutReports}
            onChange={setWithoutReports}
          />
        </>
      )}
    </CommandForm>
  );
}

/** The periods that are settled, but not yet known to be paid. Statements list the paid ones. */
function Unpaid({ stalls }: { stalls: readonly Statement[] }): VNode {
  const t = useText();
  const { money } = useFigures();
  const unpaid = stalls.flatMap((stall) =>
    stall.periods.filter(({ status }) => status !== 'paid').map((period) => ({ stall, period })),
  );
  return (
    <Panel title={t.unpaid}>
      <Table
        columns={[t.stall, t.payout, t.status, '']}
        rowKeys={unpaid.map(({ stall, period }) => `${stall.stall}/${period.period}`)}
        rows={unpaid.map(({ stall, period }) => [
          stall.name,
          money(period.payoutUnits),
          <PeriodStatus period={period} />,
          period.status === 'payable' && (
            <OpensForm
              label={t.payCash}
              subject={stall.name}
              screen={<PayCash stall={stall} period={period} />}
            />
          ),
        ])}
      />
    </Panel>
  );
}

function PayCash({ stall: { stall, name }, period }: { stall: Statement; period: Period }): VNode {
  const t = useText();
  const { money } = useFigures();
  const units = period.payoutUnits;
  const body = { stall, period: period.period };
  return (
    <CommandForm title={t.payCash} command={{ operation: 'pay-cash', body, subject: name, units }}>
      <Facts rows={[[name, money(units)]]} />
      <Notice kind="warning">{t.payCashHelp}</Notice>
    </CommandForm>
  );
}

import type { VNode } from 'preact';
import { Button, Facts, Screen, useFormat } from '../common/index.js';
import { AddCashier, CountDrawer, LimitCashier, MoveCash, RevokeCashier } from './cashier-forms.js';
import { Loaded, useLive } from './live.js';
import type { Cashier, Drawer, DrawerShift } from './responses.js';
import { useFigures, useSession } from './session.js';
import { useText } from './text/cashiers.js';
import { Badge, Changes, OpensForm, Panel, Table, Tiles } from './ui.js';

const POLL_MILLIS = 3000;

export function CashiersTab(): VNode {
  const t = useText();
  const { money, signed } = useFigures();
  const { api, open } = useSession();
  const cashiers = useLive(api, 'cashiers', POLL_MILLIS).value?.cashiers;
  const drawers = useLive(api, 'drawers', POLL_MILLIS);
  return (
    <Screen title={t.cashiers}>
      <div class="toolbar">
        <Changes>
          <Button icon="plus" onClick={() => open(<AddCashier />)}>
            {t.addCashier}
          </Button>
        </Changes>
      </div>
      <Loaded live={drawers}>
        {(all) => (
          <>
            <Tiles
              tiles={[
                [t.taken, money(all.takenUnits), t.takenNote],
                [t.inDrawers, money(all.inDrawersUnits), t.inDrawersNote],
                [
                  t.inSafe,
                  money(all.inSafeUnits),
                  all.leftInSafeUnits === all.inSafeUnits
                    ? t.inSafeNote
                    : t.leftInSafe(money(all.leftInSafeUnits)),
                ],
                [t.difference, signed(all.differenceUnits), t.differenceNote],
              ]}
            />
            <div class="columns">
              {all.drawers.map((drawer) => (
                <DrawerPanel
                  key={drawer.cashier}
                  drawer={drawer}
                  login={cashiers?.find(({ name }) => name === drawer.cashier)}
                />
              ))}
            </div>
            <ClosedShifts drawers={all.drawers} />
          </>
        )}
      </Loaded>
    </Screen>
  );
}

function DrawerPanel({
  drawer: { cashier, open: shift },
  login,
}: {
  drawer: Drawer;
  login?: Cashier;
}): VNode {
  const t = useText();
  const { money, signed } = useFigures();
  const opens = (label: string, screen: VNode): VNode => (
    <OpensForm label={label} subject={cashier} screen={screen} />
  );
  const standing = login?.revoked ? (
    <Badge tone="info">{t.revoked}</Badge>
  ) : (
    login && (
      <span class="muted small">
        {t.remaining(money(login.remainingUnits), money(login.limitUnits))}
      </span>
    )
  );
  return (
    <Panel title={cashier} aside={standing}>
      <Facts
        rows={[
          [t.float, money(shift.floatUnits)],
          [t.topUps, signed(shift.topUpUnits)],
          [t.cashOuts, signed(-shift.cashOutUnits - shift.correctionUnits)],
          [t.fromSafe, signed(shift.fromSafeUnits)],
          [t.toSafe, signed(-shift.toSafeUnits)],
          [t.expected, <strong class="emphasis">{money(shift.expectedUnits)}</strong>],
          ...(shift.terminal ? [[t.terminal, money(shift.terminal.expectedUnits)] as const] : []),
        ]}
      />
      <div class="inline">
        {opens(t.moveCash, <MoveCash cashier={cashier} />)}
        {opens(t.count, <CountDrawer cashier={cashier} shift={shift} />)}
        {login?.revoked && opens(t.newLogin, <AddCashier former={login} />)}
        {login && !login.revoked && (
          <>
            {opens(t.changeLimit, <LimitCashier cashier={login} />)}
            {opens(t.revoke, <RevokeCashier name={cashier} />)}
          </>
        )}
      </div>
    </Panel>
  );
}

function ClosedShifts({ drawers }: { drawers: readonly Drawer[] }): VNode {
  const t = useText();
  const { money, signed } = useFigures();
  const { dateTime } = useFormat();
  const shifts = drawers
    .flatMap(({ cashier, closed }) => closed.map((shift) => ({ ...shift, cashier })))
    .sort((a, b) => (b.closedMillis ?? 0) - (a.closedMillis ?? 0));
  const difference = (units?: bigint): VNode | false =>
    units !== undefined && (
      <Badge tone={units === 0n ? 'success' : 'warning'}>{signed(units)}</Badge>
    );
  const hasTerminal = shifts.some(({ terminal }) => terminal);
  const terminalCell = ({ terminal }: DrawerShift): VNode | undefined =>
    terminal && (
      <span>
        {money(terminal.expectedUnits)} {difference(terminal.differenceUnits)}
      </span>
    );
  return (
    <Panel title={t.closedShifts}>
      <Table
        columns={[
          t.cashier,
          t.closed,
          t.expected,
          t.counted,
          t.difference,
          ...(hasTerminal ? [t.terminal] : []),
          '',
        ]}
        rowKeys={shifts.map(({ cashier, shift }) => `${cashier}/${shift}`)}
        rows={shifts.map(({ cashier, ...shift }) => [
          cashier,
          dateTime(shift.closedMillis ?? NaN),
          money(shift.expectedUnits),
          shift.countedUnits === undefined ? t.notCounted : money(shift.countedUnits),
          difference(shift.differenceUnits),
          ...(hasTerminal ? [terminalCell(shift)] : []),
          <span class="inline">
            <OpensForm
              label={t.recount}
              subject={cashier}
              screen={<CountDrawer cashier={cashier} shift={shift} />}
            />
            <OpensForm
              label={t.addMovement}
              subject={cashier}
              screen={<MoveCash cashier={cashier} closed={shift} />}
            />
          </span>,
        ])}
      />
    </Panel>
  );
}

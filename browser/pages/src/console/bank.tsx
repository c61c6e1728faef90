import type { VNode } from 'preact';
import { Button, Facts, Notice, useFormat } from '../common/index.js';
import { CommandForm } from './command.js';
import type { BankOrder, CommandName, Payouts } from './responses.js';
import { useFigures, useSession } from './session.js';
import { useText } from './text/payouts.js';
import { Badge, Opens, Panel, Problems, Table } from './ui.js';

/** The bank files, which pay stalls and visitors alike. */
export function BankPanel({
  payouts: { forBank, bankOrders, manual },
}: {
  payouts: Payouts;
}): VNode {
  const t = useText();
  const { money } = useFigures();
  const { dateTime } = useFormat();
  const { open } = useSession();
  const create = (
    <CommandForm
      title={t.createFile}
      label={t.createFile}
      command={{ operation: 'bank-file', body: {} }}
    >
      <p>{t.forBank(forBank.payments, money(forBank.units))}</p>
      <Notice>{t.createFileHelp}</Notice>
    </CommandForm>
  );
  return (
    <Panel title={t.bankFiles}>
      <p>{t.forBank(forBank.payments, money(forBank.units))}</p>
      {manual.length > 0 && <p>{t.manual}</p>}
      <Problems
        messages={manual.map(
          ({ withdrawal, to, units, reason }) =>
            `#${withdrawal}, ${to}, ${money(units)}: ${reason}`,
        )}
      />
      <div class="inline">
        <Button disabled={forBank.payments === 0} onClick={() => open(create)}>
          {t.createFile}
        </Button>
      </div>
      {bankOrders.length > 0 && (
        <Table
          columns={[t.created, t.transfers, t.total, '']}
          rowKeys={bankOrders.map(({ order }) => order)}
          rows={bankOrders.map((order) => [
            dateTime(order.createdMillis),
            order.payments,
            money(order.units),
            order.openPayments === 0 ? (
              <Badge tone="info">{t.fileClosed}</Badge>
            ) : (
              <OrderActions order={order} />
            ),
          ])}
        />
      )}
    </Panel>
  );
}

function OrderActions({
  order: { order, units, createdMillis, payments, openPayments },
}: {
  order: BankOrder;
}): VNode {
  const t = useText();
  const { money } = useFigures();
  const created = useFormat().dateTime(createdMillis);
  const opens = (label: string, help: string, operation: CommandName, body: object): VNode => (
    <Opens
      label={label}
      subject={created}
      screen={
        <CommandForm title={label} isDangerous={'again' in body} command={{ operation, body }}>
          <Facts rows={[[created, money(units)]]} />
          <Notice kind="warning">{help}</Notice>
        </CommandForm>
      }
    />
  );
  return (
    <span class="inline">
      {opens(t.executed, t.executedHelp, 'bank-paid', { order })}
      {openPayments === payments && opens(t.saveAgain, t.saveAgainHelp, 'bank-file', { order })}
      {opens(t.rejected, t.rejectedHelp, 'bank-file', { again: order })}
    </span>
  );
}

import { formatIban } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Button, Facts, Notice, useFormat } from '../common/index.js';
import { CommandForm } from './command.js';
import { ImportProgress } from './import-progress.js';
import { Loaded, useLive } from './live.js';
import { ReconcileScreen } from './reconcile.js';
import type { BankOrder, Payouts } from './responses.js';
import { useFigures, useSession } from './session.js';
import { useText } from './text/payouts.js';
import { useText as useReconcileText } from './text/reconcile.js';
import { useText as useTreasuryText } from './text/treasury.js';
import { TransfersScreen } from './transfers.js';
import { BankAccountForm, ImportStatement } from './treasury.js';
import { Badge, Changes, Opens, OpensForm, Panel, Table } from './ui.js';

const POLL_MILLIS = 10_000;
const ENTRIES_POLL_MILLIS = 60_000;
/** So many withdrawal numbers fit into a request. */
const CHOSEN_MAX = 300;

/** Making a longer file would hold up the tills for seconds. */
const PAYMENTS_MAX_DURING_SALES = 1_000;

function usePaymentsMax(): number | undefined {
  return useSession().stalls.value?.salesEnded ? undefined : PAYMENTS_MAX_DURING_SALES;
}

/** The bank files, which pay stalls and visitors alike. */
export function BankPanel({
  payouts: { forBank, bankOrders, account },
}: {
  payouts: Payouts;
}): VNode {
  const t = useText();
  const { money } = useFigures();
  const { dateTime } = useFormat();
  const treasury = useTreasuryText();
  const reconcile = useReconcileText();
  const { api, open } = useSession();
  const waiting = useLive(api, 'bank-entries', ENTRIES_POLL_MILLIS).value?.waitingCount ?? 0;
  const paymentsMax = usePaymentsMax();
  const reminder = waiting > 0 && <Notice kind="warning">{reconcile.waitingCount(waiting)}</Notice>;
  const create = (
    <CommandForm
      title={t.createFile}
      label={t.createFile}
      command={{ operation: 'bank-file', body: { paymentsMax } }}
    >
      <p>{t.forBank(forBank.payments, money(forBank.units))}</p>
      <Notice>{t.createFileHelp}</Notice>
      {paymentsMax && forBank.payments > paymentsMax && <Notice>{t.shortFile(paymentsMax)}</Notice>}
      {reminder}
    </CommandForm>
  );
  return (
    <Panel title={t.bankFiles}>
      <p>{t.forBank(forBank.payments, money(forBank.units))}</p>
      <p class="muted">
        {account.iban ? treasury.paidFrom(formatIban(account.iban)) : treasury.noAccount}
      </p>
      {reminder}
      <ImportProgress />
      <div class="inline">
        <Changes>
          <Button disabled={forBank.payments === 0} onClick={() => open(create)}>
            {t.createFile}
          </Button>
        </Changes>
        <OpensForm label={treasury.importStatement} screen={<ImportStatement />} />
        <Opens label={reconcile.reconcile} screen={<ReconcileScreen />} />
        <Opens label={reconcile.transfers} screen={<TransfersScreen />} />
        <OpensForm label={treasury.bankAccount} screen={<BankAccountForm account={account} />} />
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
  const opens = (label: string, help: string, operation: 'bank-paid' | 'bank-file'): VNode => (
    <OpensForm
      label={label}
      subject={created}
      screen={
        <CommandForm title={label} command={{ operation, body: { order } }}>
          <Facts rows={[[created, money(units)]]} />
          <Notice kind="warning">{help}</Notice>
        </CommandForm>
      }
    />
  );
  return (
    <span class="inline">
      {opens(t.executed, t.executedHelp, 'bank-paid')}
      {openPayments === payments && opens(t.saveAgain, t.saveAgainHelp, 'bank-file')}
      <OpensForm label={t.rejected} subject={created} screen={<ReplaceTransfers order={order} />} />
    </span>
  );
}

/** Replaces the transfers that the bank has rejected. None is chosen at first, because each is paid again. */
function ReplaceTransfers({ order }: { order: string }): VNode {
  const t = useText();
  const { money } = useFigures();
  const open = useLive(useSession().api, 'bank-transfers', POLL_MILLIS, { order });
  const [chosen, setChosen] = useState<readonly string[] | 'all'>([]);
  const [isLater, setLater] = useState(false);
  const paymentsMax = usePaymentsMax();
  const numbers = open.value?.transfers.map(({ withdrawal }) => withdrawal) ?? [];
  const withdrawals = numbers.filter((each) => chosen === 'all' || chosen.includes(each));
  const isAll = withdrawals.length === numbers.length;
  const isValid = withdrawals.length > 0 && (isAll || withdrawals.length <= CHOSEN_MAX);
  const toggle = (number: string): void =>
    setChosen(
      withdrawals.includes(number)
        ? withdrawals.filter((each) => each !== number)
        : [...withdrawals, number],
    );
  const body = {
    again: order,
    withdrawals: isAll ? undefined : withdrawals,
    later: isLater || undefined,
    paymentsMax,
  };
  return (
    <CommandForm
      title={t.rejected}
      isDangerous
      command={isValid ? { operation: 'bank-file', body } : undefined}
    >
      <Notice kind="warning">{t.rejectedHelp}</Notice>
      <Loaded live={open}>
        {({ transfers }) => (
          <div class="card choices">
            <label>
              <input
                type="checkbox"
                checked={isAll}
                onChange={() => setChosen(isAll ? [] : 'all')}
              />
              <strong>{t.allTransfers}</strong>
            </label>
            {transfers.map(({ withdrawal, to, units, endToEndId }) => (
              <label key={withdrawal}>
                <input
                  type="checkbox"
                  checked={withdrawals.includes(withdrawal)}
                  onChange={() => toggle(withdrawal)}
                />
                <span>
                  {money(units)} · {to} <small class="muted mono">{endToEndId}</small>
                </span>
              </label>
            ))}
          </div>
        )}
      </Loaded>
      <div class="card choices">
        <label>
          <input type="checkbox" checked={isLater} onChange={() => setLater(!isLater)} />
          <span>{t.orderLater}</span>
        </label>
      </div>
      {withdrawals.length > 0 && !isValid && <Notice>{t.chooseFewer(CHOSEN_MAX)}</Notice>}
    </CommandForm>
  );
}

import { formatIban } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { TillRequest } from '../common/contract.js';
import { Button, Screen, useFormat } from '../common/index.js';
import { Loaded, useLive } from './live.js';
import { LoginsScreen } from './logins.js';
import { usePayee } from './payee.js';
import { usePriceChanges } from './price-list.js';
import type { Action, StallSettings } from './responses.js';
import { lookUp, useFigures, useSession } from './session.js';
import { useText as useCashierText } from './text/cashiers.js';
import { useActionName, useText } from './text/frame.js';
import { useBookingName } from './text/reconcile.js';
import { useText as useStallText } from './text/stalls.js';
import { useText as useTreasuryText } from './text/treasury.js';
import { Opens, Table } from './ui.js';

const POLL_MILLIS = 5000;

/** Writes a card's serial as it is printed. */
const grouped = (serial: string): string => serial.replace(/\d{4}(?=\d)/g, '$& ');

/** Puts what an entry has changed into words. */
function useDetails(): (entry: Action) => string {
  const t = useText();
  const { float, toSafe, fromSafe } = useCashierText();
  const { safe, terminal, cash, bank } = useTreasuryText();
  const bookings = useBookingName();
  const labels = useStallText();
  const { money, percent } = useFigures();
  const { dateTime } = useFormat();
  const describePrices = usePriceChanges();
  const describePayee = usePayee();
  const fields: [string, (settings: StallSettings) => string][] = [
    [labels.name, ({ name }) => name],
    [labels.fee, ({ feeBasisPoints }) => percent(feeBasisPoints)],
    [labels.payeeName, ({ payeeName, iban }) => (iban ? '' : payeeName)],
    [labels.payout, describePayee],
    [labels.refundLimit, ({ refundLimitUnits }) => money(refundLimitUnits)],
    [labels.returnLimit, ({ returnLimitUnits }) => money(returnLimitUnits)],
    [labels.town, ({ town }) => town],
  ];

  return ({ action, details, settings, products }) => {
    if (products) return describePrices(products);
    if (settings) {
      return fields
        .map(([label, format]) => [label, format(settings.before), format(settings.after)])
        .filter(([, before, after]) => before !== after)
        .map(([label, before, after]) => `${label}: ${before || '–'} → ${after || '–'}`)
        .join('; ');
    }
    switch (action) {
      case 'end-sales':
      case 'settle-shares':
      case 'count-safe':
        return '';
      case 'write-off':
        return details.split(' ').slice(2).join(' ');
      case 'move-cash':
        return lookUp({ float, toSafe, fromSafe }, details) ?? details;
      case 'move-to-bank':
      case 'move-from-bank':
        return lookUp({ safe, terminal }, details) ?? details;
      case 'book-entries':
      case 'undo-booking':
        return lookUp(bookings, details) ?? details;
      case 'pay-withdrawal':
        return lookUp({ cash, bank }, details) ?? details;
      case 'set-bank-account':
        return formatIban((JSON.parse(details) as { iban: string }).iban);
      case 'sold-out':
        return details.replaceAll('\n', '; ') || '–';
      case 'refund-items':
        return (JSON.parse(details) as TillRequest.RefundableLines).lines
          .map(({ name, quantity }) => `${quantity}× ${name}`)
          .join(', ');
      case 'set-clock':
        return `→ ${dateTime(Number(details))}`;
      case 'refund':
        return details === 'deposits' ? t.deposits : details;
      case 'replace-card':
        return t.replacedBy(grouped(details));
      case 'issue-card':
        return t.replaces(grouped(details));
      default:
        return details;
    }
  };
}

/** The log of who did what, one page at a time. */
export function ActionsTab(): VNode {
  const t = useText();
  const names = useActionName();
  const describe = useDetails();
  const { dateTime } = useFormat();
  const { money } = useFigures();
  const [cursors, setCursors] = useState<readonly string[]>([]);
  const page = useLive(useSession().api, 'actions', POLL_MILLIS, { before: cursors.at(-1) ?? '' });
  return (
    <Screen title={t.log}>
      <div class="toolbar">
        <Opens label={t.logins} screen={<LoginsScreen />} />
      </div>
      <Loaded live={page}>
        {({ actions, next }) => (
          <>
            <div class="card">
              <Table
                isText
                columns={[t.what, t.concerning, t.who, t.when]}
                rows={actions.map((entry) => [
                  lookUp(names, entry.action) ?? entry.action,
                  [
                    entry.card ? t.card(grouped(entry.card)) : entry.subject,
                    describe(entry),
                    entry.units !== 0n && money(entry.units),
                  ]
                    .filter(Boolean)
                    .join(' · '),
                  entry.card && entry.caller === 'holder' ? t.holder : entry.caller,
                  dateTime(entry.atMillis),
                ])}
              />
            </div>
            <div class="inline">
              {cursors.length > 0 && (
                <Button kind="secondary" onClick={() => setCursors(cursors.slice(0, -1))}>
                  {t.newer}
                </Button>
              )}
              {next && !cursors.includes(next) && (
                <Button kind="secondary" onClick={() => setCursors([...cursors, next])}>
                  {t.older}
                </Button>
              )}
            </div>
          </>
        )}
      </Loaded>
    </Screen>
  );
}

import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Button, Notice, Screen, useFormat } from '../common/index.js';
import { Loaded, useLive } from './live.js';
import { usePriceChanges } from './price-list.js';
import { lookUp, useFigures, useSession } from './session.js';
import { useText as useCashierText } from './text/cashiers.js';
import { useActionName, useText } from './text/frame.js';
import { useText as useStallText } from './text/stalls.js';
import { Table } from './ui.js';

const POLL_MILLIS = 5000;

const concernsCard = (action: string): boolean => /-(card|stub)\b/.test(action);
/** Writes a card's serial as it is printed. */
const grouped = (serial: string): string => serial.replace(/\d{4}(?=\d)/g, '$& ');

/** Puts an entry's language-neutral details, such as "feeBasisPoints: 250 -> 300", into words. */
function useDetails(): (action: string, details: string) => string {
  const t = useText();
  const { float, toSafe, fromSafe } = useCashierText();
  const { fee, refundLimit, name, payeeName, iban } = useStallText();
  const { money, percent } = useFigures();
  const describePrices = usePriceChanges();

  function describeChange(change: string): string {
    const [, field = '', ...values] = /^(\w+): (.*) -> (.*)$/.exec(change) ?? [];
    const words = (label: string, format: (value: string) => string): string =>
      `${label}: ${values.map(format).join(' → ')}`;
    const isNumeric = values.every((value) => /^\d+$/.test(value));
    if (isNumeric && field === 'feeBasisPoints')
      return words(fee, (value) => percent(Number(value)));
    if (isNumeric && field === 'refundLimitUnits')
      return words(refundLimit, (value) => money(BigInt(value)));
    const label = lookUp({ name, payeeName, iban }, field);
    return label ? words(label, (value) => value || '–') : change;
  }

  return (action, details) => {
    switch (action) {
      case 'edit-stall':
        return details.split('; ').map(describeChange).join('; ');
      case 'edit-prices':
        return describePrices(details);
      case 'move-cash':
        return lookUp({ float, toSafe, fromSafe }, details) ?? details;
      case 'refund':
        return details === 'deposits' ? t.deposits : details;
      case 'replace-card':
        return t.replacedBy(grouped(details));
      case 'register-card':
        return '';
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
      <Loaded live={page}>
        {({ actions, complete, next }) => (
          <>
            {!complete && <Notice kind="warning">{t.logIncomplete}</Notice>}
            <div class="card">
              <Table
                isText
                columns={[t.what, t.concerning, t.who, t.when]}
                rows={actions.map(({ action, subject, details, units, caller, atMillis }) => [
                  lookUp(names, action) ?? action,
                  [
                    concernsCard(action) ? t.card(grouped(subject)) : subject,
                    describe(action, details),
                    units !== 0n && money(units),
                  ]
                    .filter(Boolean)
                    .join(' · '),
                  concernsCard(action) && caller === 'holder' ? t.holder : caller,
                  dateTime(atMillis),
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

// The bank transfers that pay stalls and visitors, one by one.
import type { VNode } from 'preact';
import { Facts, Notice, Screen } from '../common/index.js';
import { CommandForm } from './command.js';
import { Loaded, useLive } from './live.js';
import type { BankEntry, Transfer } from './responses.js';
import { useSearch } from './search.js';
import { lookUp, useFigures, useSession } from './session.js';
import { useText, useTransferState } from './text/reconcile.js';
import { Badge, OpensForm, Table } from './ui.js';

const POLL_MILLIS = 30_000;
/** As `BankRequest.LISTED_MAX` in the gateway. */
const LISTED_MAX = 200;
const OFFERED_MAX = 8;
const TONES = { DONE: 'success', FAILED: 'warning' } as const;

/** What the bank has kept, if an entry of this signed amount is the transfer's return or debit. */
export const chargeOf = (transfer: Transfer, entryUnits: bigint): bigint =>
  (entryUnits > 0n ? transfer.units : -transfer.units) - entryUnits;

export function TransfersScreen(): VNode {
  const t = useText();
  const states = useTransferState();
  const { money } = useFigures();
  const { api, back } = useSession();
  const [search, searchField] = useSearch();
  const live = useLive(api, 'transfers', POLL_MILLIS, { search });
  return (
    <Screen title={t.transfers} onBack={back}>
      {searchField}
      <Loaded live={live}>
        {({ transfers }) => (
          <div class="card">
            <Table
              columns={[t.recipient, t.amount, t.state, '']}
              rowKeys={transfers.map(({ transfer }) => transfer)}
              rows={transfers.map((each) => [
                <>
                  {each.to}
                  <small class="mono">{each.transfer}</small>
                </>,
                money(each.units),
                <Badge tone={lookUp(TONES, each.state) ?? 'info'}>
                  {lookUp(states, each.state)}
                </Badge>,
                <OpensForm
                  label={each.state === 'FAILED' ? t.markPaid : t.markFailed}
                  subject={each.transfer}
                  screen={<MarkTransfer {...each} />}
                />,
              ])}
            />
            {transfers.length === LISTED_MAX && <p class="muted">{t.searchMore}</p>}
          </div>
        )}
      </Loaded>
    </Screen>
  );
}

function MarkTransfer({ transfer, to, units, state }: Transfer): VNode {
  const t = useText();
  const { money } = useFigures();
  const failed = state !== 'FAILED';
  return (
    <CommandForm
      title={failed ? t.markFailed : t.markPaid}
      isDangerous
      command={{ operation: 'mark-transfer', body: { transfer, failed }, subject: to, units }}
    >
      <Facts
        rows={[
          [t.recipient, to],
          [t.amount, money(units)],
          [t.reference, transfer],
        ]}
      />
      <Notice kind="warning">{failed ? t.failedHelp : t.paidHelp}</Notice>
      {failed && <p>{t.afterFailure}</p>}
    </CommandForm>
  );
}

/** Offers the transfer that an entry names, or else those nearest to its amount. */
export function TransferChoice(props: {
  entry: BankEntry;
  value: Transfer | undefined;
  onChange: (transfer: Transfer) => void;
}): VNode {
  const { units = 0n, endToEndId, text, order } = props.entry;
  const t = useText();
  const states = useTransferState();
  const { money } = useFigures();
  const [search, searchField] = useSearch(
    /MP-\d+-[\dA-F]{12}/i.exec(`${endToEndId} ${text}`)?.[0] ?? order?.order ?? '',
  );
  const live = useLive(useSession().api, 'transfers', POLL_MILLIS, {
    search,
    nearUnits: units < 0n ? -units : units,
  });
  const fitting = live.value?.transfers.filter((each) => chargeOf(each, units) >= 0n) ?? [];
  return (
    <>
      {searchField}
      <Loaded live={live}>
        {() => (
          <div class="card choices" role="radiogroup" aria-label={t.whichTransfer}>
            <strong>{fitting.length > 0 ? t.whichTransfer : t.noTransfer}</strong>
            {fitting.slice(0, OFFERED_MAX).map((each) => (
              <label key={each.transfer}>
                <input
                  type="radio"
                  name="transfer"
                  checked={each.transfer === props.value?.transfer}
                  onChange={() => props.onChange(each)}
                />
                <span>
                  {money(each.units)} · {each.to}
                  <small class="muted">
                    {lookUp(states, each.state)} · {t.charge}: {money(chargeOf(each, units))}
                  </small>
                  <small class="muted mono">{each.transfer}</small>
                </span>
              </label>
            ))}
            {fitting.length > OFFERED_MAX && <p class="muted">{t.searchMore}</p>}
          </div>
        )}
      </Loaded>
    </>
  );
}

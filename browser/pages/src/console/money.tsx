import type { ComponentChildren, VNode } from 'preact';
import { Notice, Screen } from '../common/index.js';
import { Bar } from './charts.js';
import { Loaded, useLive, type Live } from './live.js';
import { CREDITORS, SOURCES, type Money } from './responses.js';
import { lookUp, useFigures, useSession } from './session.js';
import { useText as useLeftoverText } from './text/leftovers.js';
import { useCreditor, useReason, useSource, useText } from './text/money.js';
import { useText as useTreasuryText } from './text/treasury.js';
import { MoveToBank } from './treasury.js';
import { OpensForm, Panel, Table, Tiles } from './ui.js';

const POLL_MILLIS = 3000;
const AGE_MAX_MILLIS = 20_000;
const TONES = {
  balanced: 'success',
  checking: 'info',
  unbalanced: 'error',
  unknown: 'warning',
} as const;

/** The gateway answers from its last reading, which can itself be stale. */
export function useMoney(): Live<Money> {
  const { value, loadedMillis, isStale } = useLive(useSession().api, 'money', POLL_MILLIS);
  const ageMillis = value?.ageMillis ?? 0;
  const isOld = isStale || ageMillis > AGE_MAX_MILLIS;
  return {
    value: isOld && value?.status === 'balanced' ? { ...value, status: 'unknown' } : value,
    loadedMillis: loadedMillis - ageMillis,
    isStale: isOld,
  };
}

/** The site issues money for returned cups, which nobody has paid in. */
const advancedUnits = ({ signedUnits, donatedUnits, owed }: Money): bigint =>
  (signedUnits ?? 0n) + donatedUnits + owed.withdrawalsUnits - owed.totalUnits;

export function MoneyTab(): VNode {
  const t = useText();
  const { money: withSymbol } = useFigures();
  const { donations } = useLeftoverText();
  return (
    <Screen title={t.money}>
      <div class="toolbar">
        <OpensForm label={useTreasuryText().moveToBank} screen={<MoveToBank />} />
      </div>
      <Loaded live={useMoney()}>
        {(money) => (
          <>
            <MoneyVerdict money={money} />
            <Tiles
              tiles={[
                [t.owed, withSymbol(money.owed.totalUnits)],
                [t.funds, withSymbol(money.held.totalUnits)],
                [
                  t.signed,
                  money.signedUnits === null ? '–' : withSymbol(money.signedUnits),
                  money.owed.withdrawalsUnits > 0n
                    ? t.withoutWithdrawals(withSymbol(money.owed.withdrawalsUnits))
                    : undefined,
                ],
              ]}
            />

            {money.status === 'balanced' && advancedUnits(money) > 0n && (
              <p class="muted small">{t.advanced(withSymbol(advancedUnits(money)))}</p>
            )}
            {money.donatedUnits > 0n && (
              <p class="muted small">{donations(withSymbol(money.donatedUnits))}</p>
            )}
            <OwedPanel money={money} />
            <FundsPanel money={money} />
          </>
        )}
      </Loaded>
    </Screen>
  );
}

/** Says whether the figures add up to what a quorum has signed, or why not. */
export function MoneyVerdict({ money }: { money: Money }): VNode {
  const t = useText();
  const reasons = useReason();
  const { money: withSymbol, signed } = useFigures();
  const { status, differenceUnits } = money;
  const isWarning = status === 'balanced' && money.reasons.length > 0;
  return (
    <Notice kind={isWarning ? 'warning' : TONES[status]}>
      <p>
        {t[status]}{' '}
        {status === 'unbalanced' && differenceUnits !== 0n && t.difference(signed(differenceUnits))}
      </p>
      {money.reasons.map(({ code, units, stallName }, index) => (
        <p key={index}>{lookUp(reasons, code)?.(withSymbol(units), stallName ?? '') ?? code}</p>
      ))}
    </Notice>
  );
}

export function OwedPanel({
  money: { owed: accounts, stallDepositsUnits },
  children,
}: {
  money: Money;
  children?: ComponentChildren;
}): VNode {
  const t = useText();
  // Deposits are the organiser's, also while they are in a stall's account.
  const owed = {
    ...accounts,
    stallsUnits: accounts.stallsUnits - stallDepositsUnits,
    feesUnits: accounts.feesUnits + stallDepositsUnits,
  };
  const names = useCreditor();
  const { money } = useFigures();
  return (
    <Panel title={t.whoIsOwed} aside={<strong>{money(owed.totalUnits)}</strong>}>
      <Bar parts={CREDITORS.map((name) => owed[`${name}Units`])} />
      <dl class="legend">
        {CREDITORS.map((name, index) => (
          <div key={name} class={`series-${index}`}>
            <dt>{names[name]}</dt>
            <dd>{money(owed[`${name}Units`])}</dd>
          </div>
        ))}
      </dl>
      {children}
    </Panel>
  );
}

function FundsPanel({ money: { held: funds } }: { money: Money }): VNode {
  const t = useText();
  const names = useSource();
  const { amount } = useFigures();
  return (
    <Panel title={t.whereItIs}>
      <Table
        columns={[t.place, t.in, t.out, t.balance]}
        rows={SOURCES.map((name) => {
          const { inUnits, outUnits, netUnits } = funds[name];
          return [names[name], ...[inUnits, outUnits, netUnits].map(amount)];
        })}
        total={[t.total, undefined, undefined, amount(funds.totalUnits)]}
      />
      <p class="muted small">{t.fundsHelp}</p>
    </Panel>
  );
}

import type { VNode } from 'preact';
import { Notice, Screen, useFormat, useLocale } from '../common/index.js';
import { ClockNotice, clocksDiffer, OpensClock, TIME_UNITS } from './clock.js';
import { CommandForm } from './command.js';
import { Loaded } from './live.js';
import type { Health, Problem } from './responses.js';
import { lookUp, useSession } from './session.js';
import { useProblemText, useRoleName, useText } from './text/health.js';
import { Badge, OpensForm, Panel, ServerMessage, Table, Tiles } from './ui.js';

const TONES = {
  ok: 'success',
  warning: 'warning',
  error: 'error',
  impaired: 'warning',
  down: 'error',
  unknown: 'info',
} as const;

/** Words a distance in time, such as "in 40 days" or "5 minutes ago". */
function relativeTime(millis: number, locale: string): string {
  const [unit, unitMillis] =
    TIME_UNITS.find(([, each]) => Math.abs(millis) >= 2 * each) ?? TIME_UNITS[2];
  return new Intl.RelativeTimeFormat(locale).format(Math.trunc(millis / unitMillis), unit);
}

function useTolerance(): (health: Health) => string {
  const t = useText();
  return ({ canPay, faultTolerant, failuresTolerated }) =>
    !canPay ? t.paymentsStopped : faultTolerant ? t.mayFail(failuresTolerated) : t.notFaultTolerant;
}

/** The state of the site in two lines, for the overview. */
export function HealthSummary(): VNode {
  const t = useText();
  const tolerance = useTolerance();
  const { health } = useSession();
  const { value, isStale } = health;
  if (!value || isStale) return <span>{isStale ? t.unknown : '–'}</span>;
  const status = value.status === 'ok' && clocksDiffer(health) ? 'warning' : value.status;
  return (
    <>
      <span class={`toned tone-${TONES[status]}`}>{t[status]}</span>
      <small>{tolerance(value)}</small>
    </>
  );
}

export function HealthTab(): VNode {
  const t = useText();
  const { dateTime } = useFormat();
  const live = useSession().health;
  // The last report says nothing about a machine that has stopped answering.
  return (
    <Screen title={t.health}>
      {live.isStale ? (
        <Notice kind="error">
          <p>{t.noContact}</p>
          {live.value && <p>{t.lastContact(dateTime(live.loadedMillis))}</p>}
        </Notice>
      ) : (
        <Loaded live={live}>{(health) => <HealthReport health={health} />}</Loaded>
      )}
    </Screen>
  );
}

function HealthReport({ health }: { health: Health }): VNode {
  const t = useText();
  const roles = useRoleName();
  const tolerance = useTolerance();
  const locale = useLocale();
  const { dateTime } = useFormat();
  const { certificateExpiryMillis: expiry, backup, machines, problems } = health;
  // The node's clock, because the browser's may be wrong.
  const relative = (millis: number): string => relativeTime(millis - health.nowMillis, locale);
  const isClockOff = clocksDiffer(useSession().health);
  const lastBackup = backup?.lastSuccessMillis;
  const copies: [string, string, string][] =
    health.ledgerCopies === undefined ? [] : [[t.copies, `${health.ledgerCopies}`, t.copiesNote]];
  return (
    <>
      {problems.length === 0 && !isClockOff && <Notice kind="success">{t.allWell}</Notice>}
      {isClockOff && <ClockNotice />}
      {problems.map((problem) => (
        <ProblemNotice
          key={[problem.code, problem.machine, problem.role].join()}
          problem={problem}
        />
      ))}
      <Tiles
        tiles={[
          [t.payments, health.canPay ? t.working : t.stopped, tolerance(health)],
          ...copies,
          [
            t.certificate,
            expiry ? relative(expiry) : '–',
            expiry ? dateTime(expiry) : t.noCertificate,
          ],
          [
            t.backup,
            lastBackup ? relative(lastBackup) : t.never,
            backup ? backup.place : t.noBackups,
          ],
        ]}
      />
      <Panel title={t.machines}>
        <Table
          isText
          columns={[t.machine, t.services]}
          rows={machines.map(({ name, up, services }) => [
            name,
            <span class="inline">
              {!up && <Badge tone="error">{t.machineDown}</Badge>}
              {up &&
                services.map(({ name, role, state }) => (
                  <Badge key={name} tone={TONES[state]}>
                    {roles[role]}: {t[`service-${state}`]}
                  </Badge>
                ))}
            </span>,
          ])}
        />
      </Panel>
    </>
  );
}

function ProblemNotice({ problem }: { problem: Problem }): VNode {
  const t = useText();
  const { code, machine = '', role, figure = 0 } = problem;
  const roles = useRoleName();
  const words = lookUp(
    useProblemText(),
    code,
  )?.({ machine, service: role ? roles[role] : '', figure });
  const replay = (
    <CommandForm title={t.replay} command={{ operation: 'replay-desk', body: {} }}>
      <p>{t.replayHelp}</p>
    </CommandForm>
  );
  return (
    <Notice kind={problem.severity}>
      <p>{words ?? code}</p>
      {['DESK_NOT_IN_LEDGER', 'WITHDRAWALS_HELD'].includes(code) && (
        <OpensForm label={t.replay} screen={replay} />
      )}
      {code === 'CLOCK_WRONG' && <OpensClock />}
      <details>
        <summary>{t.forTechnician}</summary>
        <p>
          <ServerMessage text={problem.detail} />
        </p>
      </details>
    </Notice>
  );
}

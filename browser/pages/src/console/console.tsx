import { Fragment, type VNode } from 'preact';
import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import { Banner, keyValues, useSite } from '../common/index.js';
import { useObservable } from '../common/observable.js';
import { readPreference, writePreference } from '../common/storage/preferences.js';
import { ActionsTab } from './actions.js';
import { ConsoleApi } from './api.js';
import { CashiersTab } from './cashiers.js';
import { CommandForm, CommandScreen } from './command.js';
import { HealthTab } from './health.js';
import { useLive } from './live.js';
import { MoneyTab } from './money.js';
import { Outbox, type StoredCommand } from './outbox.js';
import { OverviewTab } from './overview.js';
import { PayoutsTab } from './payouts.js';
import { SessionContext, type Session } from './session.js';
import { StallScreen, StallsTab } from './stalls.js';
import { useActionName, useText } from './text/frame.js';

const POLL_MILLIS = 5000;
const LOGIN_POLL_MILLIS = 60_000;

/** Each tab's screen and the path of its icon. */
const TABS = {
  overview: [OverviewTab, 'M5 20v-7M12 20V4M19 20V9'],
  money: [MoneyTab, 'M3 6h18v12H3zM12 9.5a2.5 2.5 0 1 0 0 5 2.5 2.5 0 0 0 0-5z'],
  stalls: [StallsTab, 'M3 10l2-6h14l2 6zM5 10v10h14V10M10 20v-5h4v5'],
  cashiers: [CashiersTab, 'M12 4a4 4 0 1 0 0 8 4 4 0 0 0 0-8zM4 21c1-7 15-7 16 0'],
  payouts: [PayoutsTab, 'M3 9l9-5 9 5zM6 12v5M12 12v5M18 12v5M3 20h18'],
  health: [HealthTab, 'M2 12h5l3-7 4 14 3-7h5'],
  log: [ActionsTab, 'M4 6h16M4 12h16M4 18h10'],
} as const;

type Tab = keyof typeof TABS;
const TAB_NAMES = Object.keys(TABS) as Tab[];

/** The frame of a logged-in console: navigation, lasting warnings and the current screen. */
export function Console(props: {
  code: string;
  organiser: string;
  readOnly?: boolean;
  networkId: string;
  warning?: string;
  onLogOut: () => Promise<void>;
  onRevoked: () => Promise<void>;
}): VNode {
  const { code, organiser, networkId } = props;
  const t = useText();
  const actionName = useActionName();
  const { tokens } = useSite().committee;
  const api = useMemo(() => new ConsoleApi(code), [code]);
  const outbox = new Outbox(keyValues, `${networkId}/${encodeURIComponent(organiser)}`);
  const stalls = useLive(api, 'stalls', POLL_MILLIS);
  const health = useLive(api, 'health', POLL_MILLIS);
  // A new plan can change what a login may do.
  const isReadOnly =
    useLive(api, 'login', LOGIN_POLL_MILLIS).value?.readOnly ?? props.readOnly ?? false;
  const [tab, setTab] = useState(
    () => TAB_NAMES.find((name) => name === readPreference('console.tab')) ?? 'overview',
  );
  const [stack, setStack] = useState<readonly VNode[]>([]);
  const opened = useRef(0);
  const [unfinished, setUnfinished] = useState<StoredCommand[]>([]);
  useEffect(() => void outbox.unfinished().then(setUnfinished), [stack, stalls]);
  const isRevoked = useObservable(api.isRevoked);
  useEffect(() => void (isRevoked && props.onRevoked()), [isRevoked]);

  const token = tokens.find(({ symbol }) => symbol === stalls.value?.token) ?? tokens[0];
  if (!token) throw new Error('the committee has no token');
  const session: Session = {
    ...{ api, outbox, organiser, isReadOnly, token, stalls, health },
    open: (screen) => {
      const keyed = <Fragment key={++opened.current}>{screen}</Fragment>;
      setStack((old) => [...old, keyed]);
    },
    back: () => setStack((old) => old.slice(0, -1)),
  };

  function select(name: Tab): void {
    writePreference('console.tab', name);
    setTab(name);
    setStack([]);
  }

  const resume = (command: StoredCommand): void =>
    session.open(<CommandScreen command={command} isRepeat onClose={session.back} />);
  const pending = stalls.value?.stalls.filter(({ pendingPayee }) => pendingPayee) ?? [];
  const banners = (
    <>
      {props.warning && <p class="banner">{props.warning}</p>}
      {stalls.value?.salesEnded && <p class="banner">{t.salesEnded}</p>}
      {pending.map(({ id, name }) => (
        <Banner key={id} action={t.check} onClick={() => session.open(<StallScreen id={id} />)}>
          {t.payeePending(name)}
        </Banner>
      ))}
      {stalls.value?.restoreUnconfirmed && isReadOnly && <p class="banner">{t.restored}</p>}
      {stalls.value?.restoreUnconfirmed && !isReadOnly && (
        <Banner action={t.confirm} onClick={() => session.open(<ConfirmRestore />)}>
          {t.restored}
        </Banner>
      )}
      {unfinished.map((command) => (
        <Banner key={command.key} action={t.repeatNow} onClick={() => resume(command)}>
          {t.unfinished(actionName[command.operation])}
        </Banner>
      ))}
    </>
  );
  const [Current] = TABS[tab];
  const alarm = health.isStale ? 'warning' : health.value?.status;
  return (
    <SessionContext.Provider value={session}>
      <div class="console">
        <nav class="tabs" aria-label={t.console}>
          {TAB_NAMES.map((name) => (
            <button
              key={name}
              type="button"
              aria-current={name === tab && 'page'}
              onClick={() => select(name)}
            >
              <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
                <path d={TABS[name][1]} />
              </svg>
              {t[name]}
              {name === 'health' && alarm && alarm !== 'ok' && (
                <span class={`dot tone-${alarm}`} role="img" aria-label={t.needsAttention} />
              )}
            </button>
          ))}
          <p class="organiser">{isReadOnly ? `${organiser} (${t.readOnly})` : organiser}</p>
          <button type="button" onClick={() => void props.onLogOut()}>
            <svg class="icon" viewBox="0 0 24 24" aria-hidden="true">
              <path d="M10 4H4v16h6M10 12h11M17 8l4 4-4 4" />
            </svg>
            {t.logOut}
          </button>
        </nav>
        <div class="workspace">
          {stack.length === 0 && banners}
          {stack.at(-1) ?? <Current />}
        </div>
      </div>
    </SessionContext.Provider>
  );
}

function ConfirmRestore(): VNode {
  const t = useText();
  return (
    <CommandForm title={t.restoredTitle} command={{ operation: 'confirm-restore', body: {} }}>
      <p>{t.restoredHelp}</p>
    </CommandForm>
  );
}

import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Button, Notice, Screen, useFormat } from '../common/index.js';
import { Loaded, useLive } from './live.js';
import { lookUp, useFigures, useSession } from './session.js';
import { useText as useCashierText } from './text/cashiers.js';
import { useActionName, useText } from './text/frame.js';
import { Table } from './ui.js';

const POLL_MILLIS = 5000;

/** The log of who did what, one page at a time. */
export function ActionsTab(): VNode {
  const t = useText();
  const names = useActionName();
  const { float, toSafe, fromSafe } = useCashierText();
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
                    subject,
                    action === 'move-cash' ? lookUp({ float, toSafe, fromSafe }, details) : details,
                    units !== 0n && money(units),
                  ]
                    .filter(Boolean)
                    .join(' · '),
                  caller,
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

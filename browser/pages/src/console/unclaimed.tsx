import type { VNode } from 'preact';
import { Card, Facts, Notice, Screen, useFormat, useSite } from '../common/index.js';
import { CommandForm } from './command.js';
import { Loaded, useLive } from './live.js';
import { useFigures, useSession, lookUp } from './session.js';
import { useRefusalReason } from './text/frame.js';
import { useText } from './text/leftovers.js';
import { OpensForm } from './ui.js';

const POLL_MILLIS = 10_000;

export function UnclaimedScreen(): VNode {
  const t = useText();
  const reasons = useRefusalReason();
  const { money } = useFigures();
  const { day } = useFormat();
  const { deadline } = useSite().refunds;
  const { api, back } = useSession();
  const booking = (label: string, units: bigint): VNode => (
    <OpensForm
      label={label}
      screen={
        <CommandForm
          title={label}
          command={{ operation: 'book-unclaimed', body: { units }, units }}
        >
          <Facts rows={[[t.booked, money(units)]]} />
        </CommandForm>
      }
    />
  );
  return (
    <Screen title={t.unclaimed} onBack={back}>
      <Loaded live={useLive(api, 'unclaimed', POLL_MILLIS)}>
        {({ units, bookedUnits, obstacle }) => (
          <>
            <Card>
              <Facts
                rows={[
                  [t.deadline, deadline ? day(deadline) : t.none],
                  [t.left, money(units)],
                  [t.booked, money(bookedUnits)],
                ]}
              />
            </Card>
            {obstacle && <Notice kind="warning">{lookUp(reasons, obstacle)}</Notice>}
            <LateClaims units={units} bookedUnits={bookedUnits} />
            <div class="toolbar">
              {!obstacle &&
                units !== bookedUnits &&
                booking(bookedUnits ? t.update : t.book, units)}
              {bookedUnits > 0n && booking(t.undo, 0n)}
            </div>
            <p class="muted">{t.bookHelp}</p>
          </>
        )}
      </Loaded>
    </Screen>
  );
}

/** Warns if more is booked as income than is left in wallets and on cards. */
export function LateClaims(props: { units: bigint; bookedUnits: bigint }): VNode | null {
  const { units, bookedUnits } = props;
  const t = useText();
  const { money } = useFigures();
  if (bookedUnits === 0n || bookedUnits <= units) return null;
  return <Notice kind="warning">{t.late(money(bookedUnits - units))}</Notice>;
}

import type { VNode } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { useFormat } from '../common/index.js';
import { playChime } from './chime.js';
import type { Payment } from './ledger.js';
import { useText } from './text.js';

const SHOWN_MILLIS = 20_000;

/**
 * Announces payments to the sticker. The till cannot tell who made one, so the notice is not green,
 * and has the number that the payer's wallet shows. It waits while a sale is on screen.
 */
export function Arrivals(props: { payments: readonly Payment[]; isPaused: boolean }): VNode {
  const { payments, isPaused } = props;
  const t = useText();
  const f = useFormat();
  const announcedCount = useRef(0);
  const [shown, setShown] = useState<readonly Payment[]>([]);
  useEffect(() => {
    if (isPaused) return setShown([]);
    const fresh = payments.slice(announcedCount.current);
    announcedCount.current = payments.length;
    if (fresh.length === 0) return;
    playChime();
    setShown((old) => [...old, ...fresh]);
  }, [payments.length, isPaused]);
  useEffect(() => {
    if (shown.length === 0) return undefined;
    const timer = setTimeout(setShown, SHOWN_MILLIS, []);
    return () => clearTimeout(timer);
  }, [shown]);

  const latest = isPaused ? undefined : shown.at(-1);
  return (
    <div role="status" class="no-print">
      {latest && (
        <p class="till-arrival">
          <strong>{t.arrived(f.money(latest.entry.amount, latest.entry.token))}</strong>{' '}
          {t.arrivedCheck} <b class="mono">{latest.entry.id.slice(0, 8)}</b>
          {shown.length > 1 && ` · ${t.arrivedMore(shown.length - 1)}`}
        </p>
      )}
    </div>
  );
}

// Compares the site's clock with that of the organiser's device, and sets it.
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import {
  Button,
  Checkbox,
  Facts,
  Notice,
  Outcome,
  Screen,
  Spinner,
  useLocale,
} from '../common/index.js';
import type { Reply } from './api.js';
import { type Live, Loaded } from './live.js';
import type { Health, Results } from './responses.js';
import { lookUp, useSession } from './session.js';
import { useRefusal, useText } from './text/clock.js';
import { useText as useFrameText } from './text/frame.js';
import { OpensForm, ServerMessage } from './ui.js';

/** The smallest difference that `ClockSetter` in the web node corrects. */
const TOLERANCE_MILLIS = 60_000;

export const TIME_UNITS = [
  ['day', 86_400_000],
  ['hour', 3_600_000],
  ['minute', 60_000],
] as const;

export function clocksDiffer({ value, loadedMillis }: Live<Health>): boolean {
  return value !== undefined && Math.abs(value.nowMillis - loadedMillis) >= TOLERANCE_MILLIS;
}

export function OpensClock(): VNode {
  return <OpensForm label={useText().compare} screen={<ClockScreen />} />;
}

export function ClockNotice(): VNode {
  const t = useText();
  return (
    <Notice kind="warning">
      <p>{t.differs}</p>
      <OpensClock />
    </Notice>
  );
}

function inWords(millis: number, locale: string): string {
  const [unit, unitMillis] = TIME_UNITS.find(([, each]) => millis >= 2 * each) ?? TIME_UNITS[2];
  const format = new Intl.NumberFormat(locale, { style: 'unit', unit, unitDisplay: 'long' });
  return format.format(Math.round(millis / unitMillis));
}

/** In its own zone, a phone that was set by hand in the wrong zone would look right. */
function Comparison({ timeZone }: { timeZone: string }): VNode {
  const t = useText();
  const locale = useLocale();
  const { health } = useSession();
  if (!health.value) return <Spinner />;
  const format = new Intl.DateTimeFormat(locale, {
    dateStyle: 'medium',
    timeStyle: 'short',
    timeZone,
  });
  const stepMillis = health.loadedMillis - health.value.nowMillis;
  return (
    <>
      <Facts
        rows={[
          [t.siteClock, format.format(health.value.nowMillis)],
          [t.deviceClock, format.format(health.loadedMillis)],
        ]}
      />
      <p>{t.clockHelp}</p>
      {clocksDiffer(health) && (
        <Notice kind="warning">
          {t[stepMillis > 0 ? 'forward' : 'backward'](inWords(Math.abs(stepMillis), locale))}
        </Notice>
      )}
    </>
  );
}

/** It bypasses the outbox, because a stored time would be wrong when it is sent again. */
function ClockScreen(): VNode {
  const t = { ...useFrameText(), ...useText() };
  const refusals = useRefusal();
  const { api, back, stalls } = useSession();
  const [isChecked, setChecked] = useState(false);
  const [reply, setReply] = useState<Reply<Results['set-clock']>>();

  async function setClock(): Promise<void> {
    const reading = await api.query('health');
    if (reading.kind !== 'ok') return setReply(reading);
    const body = { siteMillis: reading.value.nowMillis, deviceMillis: Date.now() };
    setReply(await api.command('set-clock', body));
  }

  if (reply?.kind === 'ok') {
    const { unreached, untilBoot } = reply.value;
    return (
      <Screen title={t.clock} onBack={back} actions={<Button onClick={back}>{t.done}</Button>}>
        <Outcome kind="success" title={t.isSet} />
        {untilBoot && <Notice kind="warning">{t.untilBoot}</Notice>}
        {unreached.length > 0 && (
          <Notice kind="warning">{t.unreached(unreached.join(', '))}</Notice>
        )}
      </Screen>
    );
  }
  const action = (
    <Button disabled={!isChecked} onClick={setClock}>
      {t.set}
    </Button>
  );
  return (
    <Screen title={t.clock} onBack={back} actions={action}>
      <Loaded live={stalls}>{({ timeZone }) => <Comparison timeZone={timeZone} />}</Loaded>
      {stalls.value && <Checkbox label={t.isChecked} checked={isChecked} onChange={setChecked} />}
      {stalls.isStale && <p>{t.needsGateway}</p>}
      {reply && (
        <Notice kind="error">
          {reply.kind === 'refused'
            ? (lookUp(refusals, reply.code) ?? <ServerMessage text={reply.message} />)
            : t.noAnswer}
        </Notice>
      )}
    </Screen>
  );
}

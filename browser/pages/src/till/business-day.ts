// The site's business days, by the rule of the gateway's `BusinessDays`. Pure functions without I/O.
import type { TillRequest } from '../common/contract.js';
import { type DayOf, dayOf } from './booking.js';

const DAY_MILLIS = 86_400_000;

type Rule = Pick<TillRequest.Accounting, 'timeZone' | 'dayStart'>;

const known = new Map<string, DayOf>();

/** A till without a login has no rule, and uses its device's calendar days. */
export function businessDays(rule: Rule | undefined): DayOf {
  if (!rule) return dayOf;
  const key = `${rule.timeZone} ${rule.dayStart}`;
  const days = known.get(key) ?? divide(rule);
  known.set(key, days);
  return days;
}

function divide({ timeZone, dayStart }: Rule): DayOf {
  const offsetAt = offsetsIn(timeZone);
  const startMillis = Date.parse(`1970-01-01T${dayStart}Z`);
  // A till dates all its payments after each sale, and Intl is slow.
  const starts = new Map<number, number>();
  function startOf(day: number): number {
    let start = starts.get(day);
    if (start === undefined) {
      // A time that a clock change repeats or skips has the offset from before the change.
      const local = day * DAY_MILLIS + startMillis;
      const [before, after] = [offsetAt(local - DAY_MILLIS), offsetAt(local + DAY_MILLIS)];
      start = local - ([before, after].find((each) => offsetAt(local - each) === each) ?? before);
      starts.set(day, start);
    }
    return start;
  }
  return (millis) => {
    let day = Math.floor(millis / DAY_MILLIS) + 1;
    while (millis < startOf(day)) day--;
    return new Date(day * DAY_MILLIS).toISOString().slice(0, 10);
  };
}

/** Returns a zone's offset from UTC at a whole second, in milliseconds. */
function offsetsIn(timeZone: string): (millis: number) => number {
  let format: Intl.DateTimeFormat;
  try {
    format = new Intl.DateTimeFormat('en-US', {
      timeZone,
      hourCycle: 'h23',
      year: 'numeric',
      month: 'numeric',
      day: 'numeric',
      hour: 'numeric',
      minute: 'numeric',
      second: 'numeric',
    });
  } catch {
    // An old phone may not know the zone's name, and must still sell.
    return (millis) => -new Date(millis).getTimezoneOffset() * 60_000;
  }
  return (millis) => {
    const parts = format.formatToParts(millis);
    const part = (name: string): number => Number(parts.find(({ type }) => type === name)?.value);
    return (
      Date.UTC(
        part('year'),
        part('month') - 1,
        part('day'),
        part('hour'),
        part('minute'),
        part('second'),
      ) - millis
    );
  };
}

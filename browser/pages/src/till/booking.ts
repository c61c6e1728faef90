// Decides on which day a till counts a payment. Pure functions without I/O.
//
// An order's timestamp comes from the payer's clock, and authorities record no time. A terminal
// therefore uses the time at which it first saw the payment. Only for what it finds on its first check
// of a day does it need a claimed time, and it accepts one only if it fits between two of its checks.

/** The first and the last check of one day that found this terminal's history complete. */
export interface WatchedDay {
  readonly firstMillis: number;
  readonly lastMillis: number;
}

export interface Booking {
  readonly millis: number;
  /** When this terminal first saw the payment. */
  readonly seenMillis: number;
  /**
   * `seen`: the terminal was watching that day. `claimed`: the time of the sale or of the payer's
   * clock. `undated`: the claimed time is impossible, so the payment counts when it was first seen.
   */
  readonly source: 'seen' | 'claimed' | 'undated';
}

/** Returns the day on which an instant counts, such as `2026-08-14`. */
export type DayOf = (millis: number) => string;

/** Earlier timestamps are placeholders, or come from a clock that was never set. */
const CLAIM_MIN_MILLIS = Date.UTC(2020, 0, 1);

/** Returns the date and time in this device's time zone, such as `2026-08-14 12:00:00`. */
export function localTime(millis: number): string {
  const shifted = new Date(millis - new Date(millis).getTimezoneOffset() * 60_000);
  return shifted.toISOString().slice(0, 19).replace('T', ' ');
}

/** Returns the date in this device's time zone, such as `2026-08-14`. */
export function dayOf(millis: number): string {
  return localTime(millis).slice(0, 10);
}

/** `watched` is in ascending order. */
export function book(
  seenMillis: number,
  claimedMillis: number,
  watched: readonly WatchedDay[],
  days: DayOf,
): Booking {
  const before = watched.filter(({ firstMillis }) => firstMillis < seenMillis).at(-1);
  if (before && days(before.firstMillis) === days(seenMillis)) {
    return { millis: seenMillis, seenMillis, source: 'seen' };
  }
  const earliestMillis = before?.lastMillis ?? CLAIM_MIN_MILLIS;
  return earliestMillis <= claimedMillis && claimedMillis <= seenMillis
    ? { millis: claimedMillis, seenMillis, source: 'claimed' }
    : { millis: seenMillis, seenMillis, source: 'undated' };
}

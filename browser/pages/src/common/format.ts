import { useMemo } from 'preact/hooks';
import { formatMoney, type Denomination } from './amounts.js';
import { useLocale, useTranslation } from './i18n.js';
import { isolate } from './translation.js';

export interface Format {
  readonly money: (amount: bigint, token: Denomination) => string;
  readonly time: (millis: bigint | number) => string;
  readonly dateTime: (millis: bigint | number) => string;
  /** Spells out a calendar date such as `2027-08-31`, which no time zone may shift. */
  readonly day: (isoDate: string) => string;
}

function dateFormatter(locale: string, options: Intl.DateTimeFormatOptions): Format['time'] {
  let format: Intl.DateTimeFormat | undefined;
  return (millis) => {
    // A payer chooses an order's timestamp, and Intl throws on one that Date cannot represent.
    const date = new Date(Number(millis));
    format ??= new Intl.DateTimeFormat(locale, { ...options, numberingSystem: 'latn' });
    return Number.isNaN(date.getTime()) ? '–' : format.format(date);
  };
}

/** Formatters for the user's locale. All use the digits 0 to 9, as tills and printed cards do. */
export function useFormat(): Format {
  const locale = useLocale();
  const { direction } = useTranslation();
  return useMemo(
    () => ({
      money: (amount, token) => isolate(formatMoney(amount, token, locale), direction),
      time: dateFormatter(locale, { timeStyle: 'short' }),
      dateTime: dateFormatter(locale, { dateStyle: 'medium', timeStyle: 'short' }),
      day: (isoDate) =>
        dateFormatter(locale, { dateStyle: 'long', timeZone: 'UTC' })(Date.parse(isoDate)),
    }),
    [locale, direction],
  );
}

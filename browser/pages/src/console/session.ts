import { createContext, type VNode } from 'preact';
import { useContext } from 'preact/hooks';
import { formatMoney, formatNumber, type Denomination } from '../common/amounts.js';
import { useLocale } from '../common/index.js';
import type { ConsoleApi } from './api.js';
import type { Live } from './live.js';
import type { Outbox } from './outbox.js';
import type { Health, Queries } from './responses.js';

/** What the screens of a logged-in organiser share. */
export interface Session {
  readonly api: ConsoleApi;
  readonly outbox: Outbox;
  readonly organiser: string;
  readonly isReadOnly: boolean;
  readonly token: Denomination;
  readonly stalls: Live<Queries['stalls']>;
  readonly health: Live<Health>;
  /** Shows a screen on top of the current one, until it calls `back`. */
  readonly open: (screen: VNode) => void;
  readonly back: () => void;
}

export const SessionContext = createContext<Session | undefined>(undefined);

export function useSession(): Session {
  const session = useContext(SessionContext);
  if (!session) throw new Error('useSession() was called outside the console');
  return session;
}

export interface Figures {
  /** An amount with the currency's symbol. */
  readonly money: (units: bigint) => string;
  /** An amount without it, for tables. */
  readonly amount: (units: bigint) => string;
  /** A difference, with its sign. */
  readonly signed: (units: bigint) => string;
  readonly count: (value: number) => string;
  readonly percent: (basisPoints: number) => string;
}

/** Formatters for the site's currency and the user's locale. */
export function useFigures(): Figures {
  const { token } = useSession();
  const locale = useLocale();
  const money = (units: bigint): string => formatMoney(units, token, locale);
  return {
    money,
    amount: (units) => formatNumber(units, token.decimals, locale),
    signed: (units) => (units > 0n ? '+' : '') + money(units),
    count: (value) => formatNumber(BigInt(value), 0, locale),
    percent: (basisPoints) =>
      (basisPoints / 10_000).toLocaleString(locale, { style: 'percent', maximumFractionDigits: 2 }),
  };
}

export const sum = (amounts: readonly bigint[]): bigint => amounts.reduce((a, b) => a + b, 0n);

/** Looks up a code that the server sent. A newer server may send one that the page lacks. */
export function lookUp<T>(dictionary: Record<string, T>, code: string): T | undefined {
  return Object.hasOwn(dictionary, code) ? dictionary[code] : undefined;
}

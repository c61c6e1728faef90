import type { SigningKey, Token } from '@meshpay/client';
import { useCallback, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Correction } from '../common/correction.js';
import type { WalletView } from './wallet-view.js';

/** A payment that the user has yet to confirm. */
export interface Payment {
  readonly payee: Uint8Array;
  readonly token: Token;
  readonly amount: bigint;
  /** The idempotency key: however often the user confirms this payment, it is paid once. */
  readonly orderId: string;
  /** Whether this page generated the id, rather than reading it from a code. */
  readonly isLocalId?: boolean;
  readonly reference: string;
  /** The amount of the sale, if the user pays only a part of it. */
  readonly saleAmount?: bigint;
}

export type Route = Readonly<
  | { screen: 'home' | 'receive' | 'history' | 'withdraw' | 'unfreeze' }
  | { screen: 'remove' | 'restore' }
  | { screen: 'backup'; savesAtOnce?: boolean }
  | { screen: 'scan'; isForVoucher?: boolean }
  | { screen: 'amount'; payee: Uint8Array }
  | { screen: 'confirm'; payment: Payment }
  | { screen: 'correction'; correction: Correction }
  | { screen: 'order'; orderKey: string; origin: OrderOrigin }
  | { screen: 'voucher'; voucher: SigningKey; isBackup?: boolean; isConfirmed?: boolean }
  | { screen: 'badLink'; problem: LinkProblem }
>;

/** How the user reached an order: by placing it, by placing it again, or from a list. */
export type OrderOrigin = 'placed' | 'repeated' | 'home' | 'history';

export type LinkProblem =
  'unreadable' | 'unknownToken' | 'forStaff' | 'forTill' | 'ownAddress' | 'otherWallet';

export type Navigate = (route: Route) => void;

export interface ScreenProps {
  readonly view: WalletView;
  readonly navigate: Navigate;
}

export const HOME: Route = { screen: 'home' };

/** Holds the current route. `visit` changes with every navigation, so that no input is inherited. */
export function useNavigation(): { route: Route; visit: number; navigate: Navigate } {
  const [current, setCurrent] = useState({ route: HOME, visit: 0 });
  const navigate = useCallback(
    (route: Route) => setCurrent(({ visit }) => ({ route, visit: visit + 1 })),
    [],
  );
  return { ...current, navigate };
}

/** Stops navigating once the screen is left, so that a late "Paid" cannot cover another payment. */
export function useNavigateWhileShown(navigate: Navigate): Navigate {
  const isShown = useRef(true);
  useLayoutEffect(() => () => void (isShown.current = false), []);
  return (route) => {
    if (isShown.current) navigate(route);
  };
}

import type { AccountState, KnownState, Token, Wallet } from '@meshpay/client';
import { useCallback, useEffect, useState } from 'preact/hooks';
import { useOnline } from '../common/index.js';

/** What a quorum last said about the account. */
export interface AccountView {
  /** Undefined until this phone has read the account for the first time. */
  readonly state: (KnownState & { readonly readMillis: number }) | undefined;
  /** `stale` if the connection is down or the latest read found no quorum. */
  readonly freshness: 'loading' | 'current' | 'stale';
}

export interface Holding {
  readonly token: Token;
  readonly amount: bigint;
}

/** Returns the tokens of which the wallet can spend something. */
export function holdings({ state }: AccountView): Holding[] {
  return (state?.balances ?? [])
    .map(({ token, spendable }) => ({ token, amount: spendable }))
    .filter(({ amount }) => amount > 0n);
}

/** Returns how much of a token the wallet can spend, but only if that is current. */
export function currentBalance(view: AccountView, token: Token): bigint | undefined {
  return view.freshness === 'current' ? lastBalance(view, token) : undefined;
}

export function lastBalance({ state }: AccountView, token: Token): bigint | undefined {
  return state?.balances.find((each) => each.token.id === token.id)?.spendable;
}

/** Starts with the state in the store. The function that it returns takes newer ones. */
export function useAccountView(wallet: Wallet): [AccountView, (state: AccountState) => void] {
  const isOnline = useOnline();
  const [account, setAccount] = useState<AccountView>({ state: undefined, freshness: 'loading' });
  useEffect(() => {
    const showStored = async (): Promise<void> => {
      const last = await wallet.lastState();
      const state = last && { ...last, readMillis: Number(last.readMicros / 1000n) };
      setAccount((previous) => ({ ...previous, state: previous.state ?? state }));
    };
    // The history reads the same store, and reports its failure.
    showStored().catch(console.warn);
  }, [wallet]);
  const onState = useCallback((state: AccountState) => {
    setAccount((previous) =>
      state.status === 'known'
        ? { state: { ...state, readMillis: Date.now() }, freshness: 'current' }
        : { ...previous, freshness: 'stale' },
    );
  }, []);
  const isOutdated = !isOnline && account.freshness === 'current';
  return [isOutdated ? { ...account, freshness: 'stale' } : account, onState];
}

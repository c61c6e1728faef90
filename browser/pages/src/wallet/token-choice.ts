import type { Token } from '@meshpay/client';
import { useState } from 'preact/hooks';
import { useSite } from '../common/index.js';
import { type AccountView, holdings } from './account-view.js';

export interface TokenChoice {
  readonly tokens: readonly Token[];
  readonly token: Token;
  readonly setToken: (token: Token) => void;
  readonly amount: bigint | undefined;
  readonly setAmount: (amount: bigint | undefined) => void;
}

/** The token and amount of a form. It starts with the first token that the wallet holds. */
export function useTokenChoice(account: AccountView): TokenChoice {
  const { tokens } = useSite().committee;
  const [token, setToken] = useState(() => holdings(account)[0]?.token ?? (tokens[0] as Token));
  const [amount, setAmount] = useState<bigint>();
  const changeToken = (next: Token): void => {
    if (next.id === token.id) return;
    // The same number of smallest units is another amount in another token.
    setAmount(undefined);
    setToken(next);
  };
  return { tokens, token, setToken: changeToken, amount, setAmount };
}

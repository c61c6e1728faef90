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

/**
 * The token and amount of a form. A link can open the form before the balance is read, so the token
 * is the first that the wallet holds until the visitor chooses one or types an amount.
 */
export function useTokenChoice(account: AccountView): TokenChoice {
  const { tokens } = useSite().committee;
  const [chosen, choose] = useState<Token>();
  const [amount, setAmount] = useState<bigint>();
  const token = (chosen ?? holdings(account)[0]?.token ?? tokens[0]) as Token;
  const changeToken = (next: Token): void => {
    // The same number of smallest units is another amount in another token.
    if (next.id !== token.id) setAmount(undefined);
    choose(next);
  };
  const changeAmount = (next: bigint | undefined): void => {
    if (next !== undefined) choose(token);
    setAmount(next);
  };
  return { tokens, token, setToken: changeToken, amount, setAmount: changeAmount };
}

import { type Account, type Committee, InputError, type Relay, toHex } from '@meshpay/client';
import { useEffect, useMemo } from 'preact/hooks';
import { useRelay } from './connection.js';
import { Observable } from './observable.js';
import { useSite } from './site.js';

/** What an account last learned about the chain of committees, for the page to adopt. */
export const chainNews = new Observable<Committee | 'forked' | undefined>(undefined);

/**
 * Returns an account or wallet that outlives committee changes, so that a payment in progress and
 * the screen that shows it are not interrupted. It and the site share each later committee.
 *
 * @param owner the key or address; a different one creates a new account
 */
export function useAccount<A extends Account>(
  create: (committee: Committee, relay: Relay) => A,
  owner: unknown,
): A {
  const { committee } = useSite();
  const relay = useRelay();
  const account = useMemo(
    () => create(committee, relay),
    [toHex(committee.genesis.id), relay, owner],
  );
  useEffect(() => account.onCommitteeChange((later) => chainNews.set(later)), [account]);
  useEffect(() => {
    account.adopt(committee).then(
      () => chainNews.set(account.committee),
      (error: unknown) => {
        // The screens report a failing store when they read it.
        if (error instanceof InputError && error.code === 'forkedCommittee')
          chainNews.set('forked');
      },
    );
  }, [account, committee]);
  return account;
}

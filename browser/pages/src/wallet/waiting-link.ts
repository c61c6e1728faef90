import { type Code, type Committee, InputError, parseCode } from '@meshpay/client';
import { useLayoutEffect } from 'preact/hooks';
import { openLink, useLink, useSite } from '../common/index.js';

const STORAGE_KEY = 'meshpay.waitingLink';
const SAVED_KINDS = ['request', 'address', 'voucher'];

/**
 * Holds the latest link until the wallet has opened it. The link also survives a reload of the tab,
 * which phones do while a new user is away to save the recovery words.
 */
export function useWaitingLink(): [link: string | undefined, clear: () => void] {
  const { committee } = useSite();
  const [link, clearLink] = useLink();
  useLayoutEffect(() => {
    const saved = load();
    if (link === undefined) {
      if (saved !== undefined) openLink(saved);
    } else if (SAVED_KINDS.some((kind) => kind === codeIn(link, committee)?.kind)) {
      save(link);
    }
  }, [link]);
  const clear = (): void => {
    save(undefined);
    clearLink();
  };
  // The wallet gate takes recovery cards.
  return [link?.startsWith('restore=') ? undefined : link, clear];
}

export function codeIn(text: string, committee: Committee): Code | undefined {
  try {
    return parseCode(text, committee);
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

function load(): string | undefined {
  try {
    return sessionStorage.getItem(STORAGE_KEY) ?? undefined;
  } catch {
    return undefined;
  }
}

function save(link: string | undefined): void {
  try {
    if (link === undefined) sessionStorage.removeItem(STORAGE_KEY);
    else sessionStorage.setItem(STORAGE_KEY, link);
  } catch {
    // The link then lasts until the next reload.
  }
}

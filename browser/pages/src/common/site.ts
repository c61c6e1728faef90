import { Committee, equalBytes, InputError, verifyStalls, type Stalls } from '@meshpay/client';
import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import { tryFetch } from './http.js';
import { readPreference, writePreference } from './storage/preferences.js';

/** What the web node publishes in /site.json and /stalls.json. */
export interface Site {
  readonly name: string;
  readonly demo: boolean;
  readonly desk: boolean;
  /** Whether the web node serves an account only to its owner. */
  readonly privateReads: boolean;
  readonly committee: Committee;
  readonly stalls: Stalls;
  readonly salesEnded: boolean;
  /** Whether the event is over, and the site only pays balances back to bank accounts. */
  readonly refundsOnly: boolean;
  /** Whether the organiser has no bank account, and so can pay no transfer. */
  readonly cashOnly: boolean;

  /** Whether the organiser's bank wants the town of each recipient. */
  readonly needsTown: boolean;
  /** Whether visitors can leave their money to the organiser. */
  readonly donations: boolean;
  /** What the organiser tells visitors about the money that they have left. A part may be empty. */
  readonly refunds: Readonly<Record<'contact' | 'deadline' | 'terms', string>>;
  /** The addresses of stalls that the organiser has closed. */
  readonly closedStalls: readonly string[];
}

export type SiteResult =
  | { kind: 'ready'; site: Site }
  | { kind: 'unreachable' }
  | { kind: 'forked' }
  | { kind: 'committeeChanged'; previous: Site; site: Site; accept: () => void };

const FETCH_TIMEOUT_MILLIS = 8000;

export const SiteContext = createContext<Site | undefined>(undefined);

export function useSite(): Site {
  const site = useContext(SiteContext);
  if (!site) throw new Error('useSite() was called outside the tree given to startPage()');
  return site;
}

export function useStallName(): (address: Uint8Array) => string | undefined {
  const { stalls } = useSite();
  return (address) => stalls.nameOf(address);
}

/** The copy from the last visit, with which the page starts at once, also offline. */
export function cachedSite(): Site | undefined {
  return parseSite(readPreference('site'), readPreference('stalls'));
}

/**
 * Asks the node. A later committee of the same chain is adopted, an earlier one is ignored, and a fork
 * is refused. Another network is not used or stored until the user accepts it. While nothing has
 * changed, the result is `current` itself, and while the committee is the same, so is its object.
 */
export async function refreshSite(current: Site | undefined): Promise<SiteResult> {
  const [siteText, freshStalls] = await Promise.all([
    fetchText('/site.json'),
    fetchText('/stalls.json'),
  ]);
  const stallsText = freshStalls ?? readPreference('stalls');
  const site = parseSite(siteText, stallsText);
  if (!site || !siteText)
    return current ? { kind: 'ready', site: current } : { kind: 'unreachable' };
  const accept = (): void => {
    writePreference('site', siteText);
    writePreference('stalls', stallsText ?? '');
  };
  let committee = site.committee;
  try {
    committee = current?.committee.merge(committee) ?? committee;
  } catch (error) {
    if (!(error instanceof InputError) || !current) throw error;
    if (error.code === 'forkedCommittee') return { kind: 'forked' };
    return { kind: 'committeeChanged', previous: current, site, accept };
  }
  // Another tab may have pinned a later epoch.
  const pinned = cachedSite()?.committee;
  const isBehind = [committee, pinned].some(
    (other) =>
      other &&
      equalBytes(other.genesis.id, committee.genesis.id) &&
      other.epoch > site.committee.epoch,
  );
  if (!isBehind) accept();
  const source = sources.get(site);
  if (current && sources.get(current)?.text === source?.text)
    return { kind: 'ready', site: current };
  return { kind: 'ready', site: withCommittee(site, committee) };
}

/** Returns the site with a later committee of its chain, under which stall names are checked anew. */
export function withCommittee(site: Site, committee: Committee): Site {
  const source = sources.get(site);
  const updated = { ...site, committee, stalls: parseStalls(committee, source?.stallsText) };
  if (source) sources.set(updated, source);
  return updated;
}

/** The text that each site was parsed from. */
const sources = new WeakMap<Site, { text: string; stallsText: string | undefined }>();

function parseSite(siteText?: string, stallsText?: string): Site | undefined {
  try {
    const {
      name,
      demo,
      desk,
      reads,
      refundsOnly,
      committee: file,
    } = JSON.parse(siteText ?? '') as Record<string, unknown>;
    if (typeof name !== 'string') return undefined;
    const committee = Committee.parse(file);
    const stalls = parseStalls(committee, stallsText);
    const flags = { demo: demo === true, desk: desk === true, privateReads: reads === 'owner' };
    const site = {
      name,
      ...flags,
      refundsOnly: refundsOnly === true,
      committee,
      stalls,
      ...parseClosures(stallsText),
    };
    sources.set(site, { text: `${siteText}\n${stallsText}`, stallsText });
    return site;
  } catch {
    // A captive portal answers every URL with its own page.
    return undefined;
  }
}

/** Without a usable list, payments still work, and no stall shows as verified. */
function parseStalls(committee: Committee, text?: string): Stalls {
  try {
    return verifyStalls(committee, text);
  } catch {
    return verifyStalls(committee, { stalls: [] });
  }
}

function parseClosures(
  text = '',
): Pick<Site, 'salesEnded' | 'cashOnly' | 'needsTown' | 'donations' | 'refunds' | 'closedStalls'> {
  try {
    const { salesEnded, cashOnly, needsTown, donations, refunds, withdrawn } = JSON.parse(
      text,
    ) as Record<string, unknown>;
    const part = (name: string, form: RegExp): string => {
      const value = (refunds as Record<string, unknown> | undefined)?.[name];
      return typeof value === 'string' && form.test(value) ? value : '';
    };
    return {
      salesEnded: salesEnded === true,
      cashOnly: cashOnly === true,
      needsTown: needsTown === true,
      donations: donations === true,
      refunds: {
        contact: part('contact', /\S/),
        deadline: part('deadline', /^\d{4}-\d\d-\d\d$/),
        terms: part('terms', /^https:\/\//),
      },
      closedStalls: Array.isArray(withdrawn) ? withdrawn.map(String) : [],
    };
  } catch {
    return parseClosures('{}');
  }
}

function fetchText(path: string): Promise<string | undefined> {
  return tryFetch(path, FETCH_TIMEOUT_MILLIS, { cache: 'no-cache' }, async (response) =>
    response.ok ? response.text() : undefined,
  );
}

// The state of each server in words. A server's tile shows the first state of its list that applies.
import { type Colour, type Common, GREY, type Panel, tiles } from './panels.ts';
import { fresh } from './promql.ts';

/** A state applies to the servers for which its expression has a result. */
type State = readonly [text: string, colour: Colour, expression: string];

export interface StateList {
  /** The label that names a server. Without it, there is a single tile. */
  readonly label?: string;
  readonly states: readonly State[];
  readonly empty?: string;
}

export function stateTiles(common: Common, { label, states, empty }: StateList): Panel {
  // Grafana maps the names too, so no code may equal a name such as "0".
  const coded = states.map((state, index) => [-1 - index, ...state] as const);
  // "or" keeps the first result for each server.
  const expression = coded
    .map(
      ([code, , colour, each]) =>
        `${code} * group by (${label ?? ''}) (${colour === 'green' ? fresh(each) : each})`,
    )
    .join(' or ');
  const ranges = coded.map(([code, text, colour]) => ({ from: code, to: code, text, colour }));
  return tiles({ ...common, expression, label, ranges, empty });
}

export const SERVER_STATES = 'reference/alerts.html#server-states';

const is = (metric: string, states: string): string => `${metric}{@, state=~"${states}"} == 1`;

const AUTHORITY_UP = 'up{@, job="meshpay-authority"}';
const own = (states: string): string => is('meshpay_state', states);

/** The members that some monitored authority of the newest epoch sees in a state. */
function seen(states: string): string {
  const view = `meshpay_member_state{committee="$committee", state=~"${states}"} == 1`;
  const current = 'instance:meshpay_committee_power:current{committee="$committee"}';
  return asAuthority(`${view} and ignoring (member) ${current}`);
}

function asAuthority(members: string): string {
  return `label_replace(${members}, "authority", "$1", "member", "(.*)")`;
}

const UNSCRAPED = `max by (authority) (${AUTHORITY_UP}) == 0`;

/** What an authority says of itself. A cluster has the worst state of its machines. */
const MONITORED_AUTHORITY: State[] = [
  ['Disk full', 'red', own('disk_full')],
  ['Disk failed', 'red', own('read_only|failed')],
  ['Stalled', 'red', own('stalled')],
  ['No leader', 'red', own('no_leader')],
  ['Reads only', 'red', own('recovering')],
  ['Journal corrupt', 'red', 'meshpay_journal_damaged{@} == 1'],
  ['History missing', 'red', 'meshpay_history_gap{@} == 1'],
  ['Changing', 'orange', own('changing')],
  ['Starting', 'orange', own('starting')],
  ['Stopping', 'orange', own('stopping')],
  ['Standby', GREY, own('standby')],
  ['Retired', GREY, own('retired')],
  [
    'Old epoch',
    'red',
    'meshpay_epoch{@} < on (committee) group_left () committee:meshpay_epoch:newest{committee="$committee"}',
  ],
  ['Not scraped', 'orange', `${UNSCRAPED} and on (authority) ${seen('ready')}`],
  ['Down', 'red', UNSCRAPED],
  ['No quorum', 'orange', 'meshpay_committee_can_pay{@} == 0'],
  ['Partitioned', 'orange', 'meshpay_contact{@, contact="partitioned"} == 1'],
  ['Catching up', 'orange', 'meshpay_contact{@, contact="recovering"} == 1'],
  ['Machine down', 'orange', `${AUTHORITY_UP} == 0`],
  ['Voting', 'green', own('voting')],
  ['Unknown', GREY, AUTHORITY_UP],
];

export const AUTHORITY: StateList = { label: 'authority', states: MONITORED_AUTHORITY };

/** Adds the members that Prometheus does not scrape, as the scraped ones see them. */
export const ALL_MEMBERS: StateList = {
  label: 'authority',
  states: [
    ...MONITORED_AUTHORITY,
    ['Seen voting', 'green', seen('ready')],
    ['Not voting', 'red', seen('not_ready')],
    ['Unreachable', 'red', seen('one_way|silent')],
    ['Unknown', GREY, asAuthority('committee:meshpay_members:last{@}')],
  ],
};

const gateway = (states: string): string => is('meshpay_gateway_state', states);

export const GATEWAY: StateList = {
  label: 'gateway',
  empty: 'None monitored',
  states: [
    ['Down', 'red', 'up{@, job="meshpay-gateway"} == 0'],
    ['Ledger behind', 'red', gateway('ledger_behind')],
    ['No database', 'red', gateway('books_away')],
    ['No quorum', 'red', gateway('no_quorum')],
    ['Starting', 'orange', gateway('starting')],
    ['Stopping', 'orange', gateway('stopping')],
    ['Contradicted withdrawal', 'red', 'meshpay_gateway_withdrawals_contradicted{@} > 0'],
    ['Top-ups delayed', 'orange', 'meshpay_gateway_credits_owed_age_seconds{@} > 30'],
    [
      'Ledger copy missing',
      'orange',
      'meshpay_gateway_ledger_copies{@} < meshpay_gateway_ledger_copies_expected{@}',
    ],
    ['Withdrawals on hold', 'orange', 'meshpay_gateway_withdrawals_held{@} > 0'],
    ['Serving', 'green', gateway('serving')],
    ['Unknown', GREY, 'up{@, job="meshpay-gateway"}'],
  ],
};

const web = (states: string): string => is('meshpay_web_state', states);

export const WEB_NODE: StateList = {
  label: 'web',
  empty: 'None monitored',
  states: [
    ['Down', 'red', 'up{@, job="meshpay-web"} == 0'],
    ['Certificate expired', 'red', web('certificate_expired')],
    ['Mesh key refused', 'red', web('excluded')],
    ['No quorum', 'red', web('no_quorum')],
    ['Stopping', 'orange', web('stopping')],
    [
      'Certificate expiring',
      'orange',
      'meshpay_web_certificate_expiry_timestamp_seconds{@} - time() < 14 * 86400',
    ],
    ['Serving', 'green', web('serving')],
    ['Unknown', GREY, 'up{@, job="meshpay-web"}'],
  ],
};

// The home dashboard. Its first screen fits 1366 × 768 pixels, which is a height of 15
// if the controls take two lines.
import { type Dashboard, line } from '../dashboard.ts';
import {
  GREY,
  MANUAL,
  METRICS,
  PER_SECOND,
  type Panel,
  figure,
  graph,
  incidents,
  runbook,
  table,
  tiles,
} from '../panels.ts';
import { PAYMENT_REQUESTS, currentRate, fresh, paymentRate, quantile, rate } from '../promql.ts';
import { ALL_MEMBERS, GATEWAY, SERVER_STATES, WEB_NODE, stateTiles } from '../states.ts';

const POWER = 'committee:meshpay_voting_power';
const CAUSES = 'reference/alerts.html#can-people-pay';

function verdict(title: string, action: string, description: string): Panel {
  const code = `committee:meshpay_verdict:code{@, action="${action}"}`;
  return tiles({
    title,
    description: `${description} Unknown without a cause means that this data source has no current results of MeshPay's rules.`,
    manual: CAUSES,
    expression: `max by (cause) (${fresh(code)})`,
    label: 'cause',
    ranges: [
      { from: 0, to: 99, text: 'Yes', colour: 'green' },
      { from: 100, to: 199, text: 'At risk', colour: 'orange' },
      { from: 200, to: 299, text: 'Unknown', colour: GREY },
      { from: 300, to: 399, text: 'No', colour: 'red' },
    ],
    valuePixels: 26,
  });
}

function withLabel(expression: string, name: string, value: string, from = '', match = ''): string {
  return `label_replace(${expression}, "${name}", "${value}", "${from}", "${match}")`;
}

/** A row for each alert, with a level to sort by, and with its server or the number of its servers. */
function alertRows(): string {
  const active = ['alertstate="firing"', 'severity="critical"']
    .map((matcher) => `ALERTS{@, alertname=~"MeshPay.+", ${matcher}}`)
    .join(' or ');
  // The rules hold this alert until a worse one fires, but its runbook says that payments continue.
  const outdated =
    'ALERTS{@, alertname="MeshPayQuorumAtRisk"} and on () ALERTS{@, alertname=~"MeshPayQuorum(Lost|Unknown)"}';
  const levelled = `label_join((${active}) unless (${outdated}), "level", " ", "severity", "alertstate")`;
  const named = `label_join(${levelled}, "server", "", "authority", "gateway", "web", "member")`;
  const each = `group by (level, alertname, server) (${withLabel(named, 'server', '-', 'server')})`;
  const counts = `count_values by (level, alertname) ("server", count without (server) (${each}) > 1)`;
  const several = withLabel(counts, 'server', '$1 servers', 'server', '(.*)');
  // Without the rules' results, an empty list would say nothing.
  const none = withLabel(`group(${fresh('committee:meshpay_verdict:code{@}')})`, 'level', 'none');
  const blank = withLabel(withLabel(none, 'alertname', '-'), 'server', '-');
  return `${several} or on (level, alertname) ${each} or on () ${blank}`;
}

const alerts = table({
  title: 'Alerts',
  description:
    'Each name opens its section of the runbook. A critical alert is also listed while it is pending, and fires once its condition has lasted long enough.',
  manual: 'reference/alerts.html',
  width: 12,
  expressions: [alertRows()],
  columns: [
    {
      title: 'Severity',
      field: 'level',
      widthPixels: 145,
      words: {
        'critical firing': ['Critical', 'red'],
        'warning firing': ['Warning', 'orange'],
        'critical pending': ['Critical (pending)', 'text'],
        none: ['No alerts', 'text'],
      },
    },
    { title: 'Alert', field: 'alertname', link: MANUAL + 'reference/alerts.html#${__value.raw}' },
    { title: 'Server', field: 'server', widthPixels: 115 },
  ],
});

const PAYMENTS =
  'Payments, top-ups and withdrawals completed per second, estimated from the busiest monitored authority. Catch-up does not count.';

const LATENCY =
  'The 99th percentile of the time in which the slowest authority answers an order or a confirmation, without the network. The objective is 50 ms.';

/** Stands for the infinite age of a backup that was never made. */
const NEVER = 1e9;

const VERSIONS =
  'group by (version) (meshpay_build_info{@} or meshpay_gateway_info{@} or meshpay_web_info{@})';

const DIGESTS = 'count(count by (authority) (meshpay_state_digest_prefix{@}))';
const DIGESTS_DIFFER = `max(committee:meshpay_state_digest:agreeing{@}) < ${DIGESTS}`;

export const committee: Dashboard = {
  file: 'committee.json',
  uid: 'meshpay-committee',
  title: 'Committee',
  description: 'For the person on call: whether people can pay, and if not, why.',
  targets: 'up{job=~"meshpay-(authority|gateway|web)"}',
  lines: [
    line(
      3,
      verdict(
        'Can people pay?',
        'pay',
        'A payment needs a quorum and, if you monitor web nodes, one that serves.',
      ),
      verdict(
        'Can people top up?',
        'top_up',
        'A top-up needs what a payment needs, and a serving gateway.',
      ),
      verdict(
        'Can people withdraw?',
        'withdraw',
        'A withdrawal needs what a payment needs, and a serving gateway.',
      ),
    ),
    line(
      3,
      stateTiles(
        {
          title: 'Authorities',
          description:
            'The state of each member. For one that Prometheus does not scrape, it is what the others see.',
          manual: SERVER_STATES,
          width: 14,
        },
        ALL_MEMBERS,
      ),
      stateTiles(
        {
          title: 'Gateways',
          description: 'The state of each monitored gateway.',
          manual: SERVER_STATES,
          width: 5,
        },
        GATEWAY,
      ),
      stateTiles(
        {
          title: 'Web nodes',
          description: 'The state of each monitored web node.',
          manual: SERVER_STATES,
          width: 5,
        },
        WEB_NODE,
      ),
    ),
    line(9, alerts, {
      width: 12,
      lines: [
        line(
          3,
          figure({
            title: 'Payments',
            description: PAYMENTS,
            manual: METRICS,
            expression: paymentRate(currentRate),
            unit: PER_SECOND,
            decimals: 1,
          }),
          figure({
            title: 'Latency (p99)',
            description: `${LATENCY} It is empty without requests.`,
            manual: runbook('LatencyBudgetBurningFast'),
            expression: `max(histogram_quantile(0.99, ${currentRate(PAYMENT_REQUESTS, 'authority, le')}) >= 0)`,
            unit: 's',
            from: [[0.05, 'orange']],
            empty: 'Not measured',
          }),
        ),
        line(
          6,
          graph({
            title: 'Recent payments',
            description: PAYMENTS,
            manual: METRICS,
            queries: [[paymentRate(rate)]],
            unit: PER_SECOND,
            shade: 'blue',
          }),
          incidents({
            title: 'Refused',
            description:
              'Messages refused per second by all monitored authorities, by error code. A few are normal.',
            manual: runbook('RefusalsRising'),
            queries: [[rate('meshpay_refusals_total{@}', 'code'), '{{code}}']],
            unit: PER_SECOND,
          }),
        ),
      ],
    }),
  ],
  details: {
    'Quorum and members': [
      line(
        5,
        stateTiles(
          {
            title: 'All members',
            description: 'The tiles of the authorities again, with room for a large committee.',
            manual: SERVER_STATES,
          },
          ALL_MEMBERS,
        ),
      ),
      line(
        3,
        figure({
          title: 'Active voting power',
          description:
            'The voting power that votes. It is unknown if members out of sight could decide whether there is a quorum.',
          manual: runbook('QuorumLost'),
          expression: `max(${POWER}:voting{@} >= ${POWER}:quorum{@} or ${POWER}:voting{@} and ${POWER}:possible{@} < ${POWER}:quorum{@})`,
          unit: 'none',
        }),
        figure({
          title: 'Quorum',
          description: 'The voting power that a payment needs.',
          manual: runbook('QuorumAtRisk'),
          expression: `max(${POWER}:quorum{@})`,
          unit: 'none',
        }),
        figure({
          title: 'Epoch',
          description:
            'The newest epoch of any monitored authority. Each committee change starts one.',
          manual: runbook('ChangeStuck'),
          expression: 'max(committee:meshpay_epoch:newest{@})',
          unit: 'none',
        }),
        stateTiles(
          {
            title: 'State digests',
            description:
              'Whether the monitored authorities have executed the same payments. They are scraped at different moments, so this is certain only without payments.',
            manual: runbook('StateDigestsDiffer'),
          },
          {
            states: [
              ['Only one is scraped', GREY, `${DIGESTS} == 1`],
              ['Equal', 'green', `max(committee:meshpay_state_digest:agreeing{@}) == ${DIGESTS}`],
              ['Not comparable under load', GREY, 'committee:meshpay_executions:increase5m{@} > 0'],
              ['Different', 'orange', DIGESTS_DIFFER],
            ],
          },
        ),
      ),
      line(
        7,
        graph({
          title: 'Spare voting power',
          description:
            'The voting power that is known to vote, beyond the quorum. The line has a gap while no quorum is seen.',
          manual: runbook('QuorumAtRisk'),
          queries: [[`${POWER}:voting{@} - ${POWER}:quorum{@} >= 0`]],
          unit: 'short',
          shade: 'blue',
        }),
        table({
          title: 'Versions',
          description: 'How many of the servers that respond run each version.',
          manual: 'reference/status.html#status',
          expressions: ['build', 'gateway', 'web'].map(
            (kind) => `count by (version) (meshpay_${kind}_info{@}) or 0 * ${VERSIONS}`,
          ),
          columns: [
            { title: 'Version', field: 'version' },
            { title: 'Authority machines', field: 'Value #A' },
            { title: 'Gateways', field: 'Value #B' },
            { title: 'Web nodes', field: 'Value #C' },
          ],
        }),
      ),
    ],
    'Limits and double spending': [
      line(
        7,
        incidents({
          title: 'Limits reached',
          description:
            'Requests, messages and connections per second that a limit of any server has refused, delayed or evicted.',
          manual: runbook('LimitReached'),
          queries: [[rate('meshpay_limit_reached_total{@}', 'limit'), '{{limit}}']],
          unit: PER_SECOND,
        }),
        incidents({
          title: 'Double spenders',
          description:
            'Accounts that are known to have signed two orders with one sequence number.',
          manual: 'operate/committee.html#equivocation-double-spending',
          queries: [['max(meshpay_equivocators{@})']],
          unit: 'short',
        }),
      ),
    ],
    'Authorities compared': [
      line(
        7,
        graph({
          title: 'Certificates executed',
          description:
            'Executions per second, including catch-up. An authority that stays below the others is missing certificates.',
          manual: runbook('StateDigestsDiffer'),
          queries: [['authority:meshpay_executions:rate1m{@}', '{{authority}}']],
          unit: PER_SECOND,
        }),
        graph({
          title: 'Latency by authority (p99)',
          description:
            'The time in which each authority answers an order or a confirmation, without the network.',
          manual: runbook('LatencyBudgetBurningFast'),
          queries: [[quantile(0.99, PAYMENT_REQUESTS, 'authority'), '{{authority}}']],
          unit: 's',
        }),
        graph({
          title: 'Disk free',
          description: "The free share of the data directory's file system.",
          manual: runbook('DiskFilling'),
          queries: [['authority:meshpay_disk_free:ratio{@}', '{{authority}}']],
          unit: 'percentunit',
          max: 1,
        }),
      ),
      line(
        3,
        tiles({
          title: 'Last backup',
          description: 'The age of the last complete backup of each authority and gateway.',
          manual: runbook('BackupTooOld'),
          expression: `min by (server) (label_join(clamp_max(${fresh('meshpay_backup_age_seconds{@}')}, ${NEVER}), "server", "", "authority", "gateway"))`,
          label: 'server',
          ranges: [
            { from: NEVER, to: NEVER, text: 'Never', colour: 'orange' },
            { from: 0, to: 26 * 3600, text: 'Within 26 hours', colour: 'green' },
            { from: 26 * 3600, to: NEVER, text: 'Too old', colour: 'orange' },
          ],
        }),
      ),
    ],
  },
};

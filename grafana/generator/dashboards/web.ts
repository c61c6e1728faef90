import { type Dashboard, line } from '../dashboard.ts';
import { GREY, METRICS, PER_SECOND, graph, incidents, runbook } from '../panels.ts';
import { rate } from '../promql.ts';
import { SERVER_STATES, WEB_NODE, stateTiles } from '../states.ts';

const DAYS_LEFT = '(meshpay_web_certificate_expiry_timestamp_seconds{@} - time()) / 86400';
const REACHABLE = 'meshpay_web_node_reachable{@}';
const FAILED = 'result=~"overloaded|unavailable"';

export const web: Dashboard = {
  file: 'web.json',
  uid: 'meshpay-web',
  title: 'Web node',
  description: 'Whether phones, tills and the desk reach the committee.',
  targets: 'up{job="meshpay-web"}',
  server: { label: 'web', title: 'Web node' },
  lines: [
    line(
      3,
      stateTiles(
        { title: 'State', description: 'The state of each web node.', manual: SERVER_STATES },
        WEB_NODE,
      ),
      stateTiles(
        {
          title: 'Certificate',
          description: 'Phones refuse to connect once it has expired.',
          manual: runbook('WebCertificateExpiring'),
        },
        {
          label: 'web',
          states: [
            ['Expired', 'red', `${DAYS_LEFT} <= 0`],
            ['Expires within 2 days', 'red', `${DAYS_LEFT} <= 2`],
            ['Files unusable', 'orange', 'meshpay_web_certificate_reload_failing{@} == 1'],
            ['Expires within 14 days', 'orange', `${DAYS_LEFT} < 14`],
            ['Valid', 'green', DAYS_LEFT],
            ['No TLS', GREY, 'meshpay_web_info{@}'],
            ['Unknown', GREY, 'up{@}'],
          ],
        },
      ),
    ),
    line(
      3,
      stateTiles(
        {
          title: 'Links',
          description:
            'Whether the selected web nodes are connected to each authority and gateway.',
          manual: runbook('WebNoQuorum'),
        },
        {
          label: 'node',
          states: [
            ['Not connected', 'red', `max by (node) (${REACHABLE}) == 0`],
            ['Partly connected', 'orange', `${REACHABLE} == 0`],
            ['Connected', 'green', REACHABLE],
          ],
        },
      ),
    ),
    line(
      8,
      graph({
        title: 'Open pages',
        description: 'Open WebSockets: one for each browser tab.',
        manual: METRICS,
        queries: [['meshpay_web_relay_phones{@}', '{{web}}']],
        unit: 'short',
      }),
      incidents({
        title: 'Phones turned away',
        description:
          'Requests refused or dropped, and connections refused or closed, per second and by reason.',
        manual: runbook('WebOverloaded'),
        queries: [
          [rate('meshpay_web_relay_refused_total{@}', 'reason'), 'request: {{reason}}'],
          [rate('meshpay_web_relay_requests_dropped_total{@}'), 'request: node unreachable'],
          [rate('meshpay_web_relay_closed_total{@}', 'reason'), 'WebSocket: {{reason}}'],
          [rate('meshpay_web_relay_connections_refused_total{@}'), 'WebSocket: limit'],
          [rate('meshpay_web_http_connections_refused_total{@}'), 'HTTP: limit'],
        ],
        unit: PER_SECOND,
      }),
      incidents({
        title: 'Failed staff requests',
        description:
          "Requests per second that failed for lack of the gateway or of capacity. Refusals of a user's input do not count.",
        manual: runbook('WebDeskUnavailable'),
        queries: ['desk', 'till', 'console'].map((api) => [
          rate(`meshpay_web_${api}_requests_total{@, ${FAILED}}`),
          api,
        ]),
        unit: PER_SECOND,
      }),
    ),
  ],
  details: {
    Requests: [
      line(
        7,
        graph({
          title: 'Relayed requests',
          description: 'Requests per second from phones to authorities and gateways.',
          manual: METRICS,
          queries: [[rate('meshpay_web_relay_requests_total{@}', 'web'), '{{web}}']],
          unit: PER_SECOND,
        }),
        graph({
          title: 'HTTP requests',
          description:
            'Requests per second, by route or reason for refusal. Many from a foreign origin suggest a wrong url setting.',
          manual: 'reference/web-node.html#paths',
          queries: [
            [`${rate('meshpay_web_http_requests_total{@}', 'outcome')} > 0`, '{{outcome}}'],
          ],
          unit: PER_SECOND,
          empty: 'None seen',
        }),
      ),
    ],
  },
};

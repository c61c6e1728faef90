import { type Dashboard, line } from '../dashboard.ts';
import { GREY, PER_SECOND, graph, incidents } from '../panels.ts';
import { rate } from '../promql.ts';
import { stateTiles } from '../states.ts';

const INSPECT = 'operate/mesh.html#inspect-the-mesh';
const RELAY_FAILS = 'operate/mesh.html#when-a-relay-fails';
const empty = 'No radio seen';

export const mesh: Dashboard = {
  file: 'mesh.json',
  uid: 'meshpay-mesh',
  title: 'Mesh',
  description: "Whether the authorities' radios have neighbours and good routes.",
  targets: 'up{job="meshpay-authority"}',
  server: { label: 'authority', title: 'Authority' },
  lines: [
    line(
      3,
      stateTiles(
        {
          title: 'Radios',
          description: "Whether each authority's radio has direct neighbours.",
          manual: INSPECT,
        },
        {
          label: 'authority',
          states: [
            ['Isolated', 'red', 'meshpay_mesh_peers{@} == 0'],
            ['One neighbour', 'orange', 'meshpay_mesh_peers{@} == 1'],
            ['Several neighbours', 'green', 'meshpay_mesh_peers{@} > 1'],
            ['No radio', GREY, 'up{@} == 1'],
            ['Unknown', GREY, 'up{@}'],
          ],
        },
      ),
    ),
    line(
      6,
      graph({
        title: 'Neighbours',
        description: 'Radios with a direct link to each authority.',
        manual: INSPECT,
        queries: [['sum by (authority) (meshpay_mesh_peers{@})', '{{authority}}']],
        unit: 'short',
        empty,
      }),
      graph({
        title: 'Routes by hop count',
        description:
          'Active routes of all selected authorities. Each hop uses the airtime of all nearby radios.',
        manual: INSPECT,
        queries: [['sum by (hops) (meshpay_mesh_paths{@}) > 0', '{{hops}} hops']],
        unit: 'short',
        empty: 'None seen',
      }),
      graph({
        title: 'Frames lost',
        description: 'The share of the frames sent to a neighbour that it never acknowledged.',
        manual: RELAY_FAILS,
        queries: [
          [
            `${rate('meshpay_mesh_failed_frames_total{@}', 'authority')} / ${rate('meshpay_mesh_sent_frames_total{@}', 'authority')}`,
            '{{authority}}',
          ],
        ],
        unit: 'percentunit',
        empty,
      }),
    ),
    line(
      6,
      graph({
        title: 'Airtime of the worst route',
        description: 'The airtime of one frame. It rises before a route breaks.',
        manual: RELAY_FAILS,
        queries: [
          ['max by (authority) (meshpay_mesh_path_metric_max{@}) * 10.24', '{{authority}}'],
        ],
        unit: 'µs',
        empty,
      }),
      graph({
        title: 'Route changes per minute',
        description: 'Moving radios cause some. Many in a stationary mesh mean weak links.',
        manual: RELAY_FAILS,
        queries: [
          [`${rate('meshpay_mesh_path_changes_total{@}', 'authority')} * 60`, '{{authority}}'],
        ],
        unit: 'short',
        empty,
      }),
      incidents({
        title: 'Refused frames',
        description:
          'Frames and announcements refused per second, by reason. A stranger lacks the mesh key.',
        manual: INSPECT,
        queries: [
          [rate('meshpay_mesh_refused_total{@}', 'reason'), '{{reason}}'],
          [rate('meshpay_mesh_announcements_total{@, result="forged"}'), 'forged announcement'],
        ],
        unit: PER_SECOND,
      }),
    ),
  ],
  details: {
    'Repair and store-and-forward': [
      line(
        7,
        graph({
          title: 'Time to find a route',
          description:
            'The mean time to discover a new route or replace a broken one. Searches within a second are often missed.',
          manual: RELAY_FAILS,
          queries: [
            [
              `${rate('meshpay_mesh_path_search_seconds_total{@}', 'cause')} / (${rate('meshpay_mesh_path_searches_total{@}', 'cause')} > 0)`,
              '{{cause}}',
            ],
          ],
          unit: 's',
          empty: 'None seen',
        }),
        graph({
          title: 'Store-and-forward payments',
          description:
            'Payments that each authority has received from store-and-forward nodes. Completed ones count for an hour.',
          manual: 'operate/mesh.html#store-and-forward-payments',
          queries: [['max by (authority) (meshpay_mesh_carried_payments{@})', '{{authority}}']],
          unit: 'short',
          empty,
        }),
      ),
    ],
  },
};

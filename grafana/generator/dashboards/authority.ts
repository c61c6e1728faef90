import { type Dashboard, line } from '../dashboard.ts';
import { METRICS, PER_SECOND, figure, graph, incidents, runbook, table } from '../panels.ts';
import {
  BATCHED_SHARE,
  PAYMENT_REQUESTS,
  currentRate,
  p50AndP99,
  paymentRate,
  quantile,
  rate,
  utilisation,
} from '../promql.ts';
import { AUTHORITY, SERVER_STATES, stateTiles } from '../states.ts';

const DURABLE = 'meshpay_journal_durable_position{@}';

export const authority: Dashboard = {
  file: 'authority.json',
  uid: 'meshpay-authority',
  title: 'Authority',
  description: 'Why one authority is slow, refuses requests, or runs out of space.',
  targets: 'up{job="meshpay-authority"}',
  server: { label: 'authority', title: 'Authority', isSingle: true },
  lines: [
    line(
      3,
      stateTiles(
        {
          title: 'State',
          description: 'For a cluster, the worst state of its machines.',
          manual: SERVER_STATES,
        },
        AUTHORITY,
      ),
      figure({
        title: 'Payments',
        description:
          'Payments, top-ups and withdrawals completed per second, as an estimate without catch-up.',
        manual: METRICS,
        expression: paymentRate(currentRate),
        unit: PER_SECOND,
        decimals: 1,
      }),
      figure({
        title: 'Disk used',
        description:
          "The used share of the data directory's file system; for a cluster, of the fullest.",
        manual: runbook('DiskFilling'),
        expression: '1 - min(authority:meshpay_disk_free:ratio{@})',
        unit: 'percentunit',
        decimals: 0,
        from: [
          [0.8, 'orange'],
          [0.95, 'red'],
        ],
      }),
      figure({
        title: 'Account map used',
        description: 'At 100 %, transfers to new accounts are refused.',
        manual: runbook('AccountRoomLow'),
        expression: 'max(meshpay_account_map_usage_ratio{@})',
        unit: 'percentunit',
        decimals: 0,
        from: [
          [0.8, 'orange'],
          [1, 'red'],
        ],
      }),
    ),
    line(
      6,
      graph({
        title: 'Latency',
        description:
          'The time from the arrival of an order or a confirmation until its response is written.',
        manual: runbook('LatencyBudgetBurningFast'),
        queries: p50AndP99(PAYMENT_REQUESTS),
        unit: 's',
      }),
      graph({
        title: 'Time per batch (p99)',
        description:
          'Which step makes requests slow. The step journal is the fsync, and reply signs and sends the responses.',
        manual: runbook('JournalSlow'),
        queries: [[quantile(0.99, 'meshpay_step_seconds_bucket{@}', 'step'), '{{step}}']],
        unit: 's',
      }),
      graph({
        title: 'Busy time by step',
        description:
          'The share of time spent in each step. A thread is the bottleneck when its steps near 100 %: verify; apply and append; journal and reply.',
        manual: runbook('Overloaded'),
        queries: [[utilisation('step'), '{{step}}']],
        unit: 'percentunit',
      }),
    ),
    line(
      6,
      graph({
        title: 'Votes and executions',
        description:
          'New votes and executions per second. Executions exceed votes during a catch-up, and votes exceed executions without a quorum.',
        manual: runbook('AuthorityCatchingUp'),
        queries: [
          [rate('meshpay_votes_total{@}'), 'votes'],
          [rate('meshpay_executions_total{@}'), 'executions'],
        ],
        unit: PER_SECOND,
      }),
      graph({
        title: 'Ring buffer used',
        description: 'When the ring buffer is full, messages are refused as OVERLOADED.',
        manual: runbook('Overloaded'),
        queries: [['max(meshpay_ring_depth{@} / meshpay_ring_slots{@})']],
        unit: 'percentunit',
        max: 1,
        shade: 'blue',
      }),
      incidents({
        title: 'Refused',
        description: 'Messages refused per second, by error code.',
        manual: runbook('RefusalsRising'),
        queries: [[rate('meshpay_refusals_total{@}', 'code'), '{{code}}']],
        unit: PER_SECOND,
      }),
    ),
  ],
  details: {
    Batches: [
      line(
        7,
        graph(BATCHED_SHARE),
        graph({
          title: 'Orders per batch request',
          description: 'The mean size of the batches that clients send.',
          manual: METRICS,
          queries: [
            [
              `${rate('meshpay_orders_batched_total{@}')} / (${rate('meshpay_order_batches_total{@}')} > 0)`,
            ],
          ],
          unit: 'short',
          shade: 'blue',
          empty: 'None seen',
        }),
        incidents({
          title: 'Batches sent again',
          description:
            'Batch confirmations per second that the sender had to repeat with their orders, which costs a round trip.',
          manual: METRICS,
          queries: [[rate('meshpay_order_batches_missing_total{@}')]],
          unit: PER_SECOND,
        }),
      ),
    ],
    Network: [
      line(
        7,
        graph({
          title: 'Connections',
          description: 'Open TCP connections.',
          manual: runbook('FileDescriptorsLow'),
          queries: [['sum(meshpay_connections{@})']],
          unit: 'short',
          shade: 'blue',
        }),
        incidents({
          title: 'Dropped',
          description:
            'Messages and connections dropped per second. In: too many were in flight. Out: the receiver is disconnected or too slow.',
          manual: runbook('LimitReached'),
          queries: [
            [rate('meshpay_frames_dropped_total{@}', 'direction'), 'messages {{direction}}'],
            [rate('meshpay_frames_malformed_total{@}'), 'malformed messages'],
            [rate('meshpay_connections_refused_total{@}'), 'connections over the limit'],
            [rate('meshpay_connections_closed_total{@, reason="slow_reader"}'), 'slow readers'],
          ],
          unit: PER_SECOND,
        }),
        graph({
          title: 'Event loop lag',
          description:
            "How late the network threads' timers fire. Lag means too few cores, or pauses of the JVM.",
          manual: runbook('EventLoopLagging'),
          queries: p50AndP99('meshpay_event_loop_lag_seconds_bucket{@}'),
          unit: 's',
        }),
      ),
    ],
    Storage: [
      line(
        7,
        graph({
          title: 'Journal size',
          description:
            'The size of the journal in the data directory; for a cluster, on the fullest machine.',
          manual: runbook('DiskFilling'),
          queries: [['max(meshpay_journal_folder_bytes{@})']],
          unit: 'bytes',
          shade: 'blue',
        }),
        graph({
          title: 'Changes behind the journal',
          description:
            'The changes that a restart after a crash replays, and those that the history does not show yet.',
          manual: runbook('HistoryLagging'),
          queries: [
            [`max(${DURABLE} - meshpay_snapshot_position{@})`, 'snapshot'],
            [`max(${DURABLE} - meshpay_history_position{@})`, 'history'],
          ],
          unit: 'short',
        }),
        incidents({
          title: 'Storage failures',
          description:
            'Failed attempts per second to create a snapshot, and to archive or delete old segments.',
          manual: runbook('SnapshotsFailing'),
          queries: [
            [rate('meshpay_snapshots_failed_total{@}'), 'snapshot'],
            [rate('meshpay_archive_failures_total{@}'), 'archive'],
          ],
          unit: PER_SECOND,
        }),
      ),
    ],
    Software: [
      line(
        6,
        table({
          title: 'Implementations',
          description:
            'What each machine runs. A slow authority may have fallen back to a slower verifier or transport.',
          manual: 'reference/status.html#status',
          expressions: [
            'group by (instance, version, java, verifier, signer, transport) (meshpay_build_info{@} * on (instance) group_left (transport) meshpay_transport_info{@})',
          ],
          columns: [
            { title: 'Address', field: 'instance' },
            { title: 'Version', field: 'version' },
            { title: 'Java', field: 'java' },
            { title: 'Verifier', field: 'verifier' },
            { title: 'Signer', field: 'signer' },
            { title: 'Transport', field: 'transport' },
          ],
        }),
      ),
    ],
  },
};

import { type Dashboard, line } from '../dashboard.ts';
import { GREY, METRICS, PER_SECOND, graph, incidents, runbook, table } from '../panels.ts';
import { rate } from '../promql.ts';
import { stateTiles } from '../states.ts';

const UP = 'up{@, job="meshpay-authority"}';

/** The name that each address last reported, which outlasts the machine. */
const NAMES =
  'topk by (instance) (1, group by (instance, machine) (last_over_time(meshpay_cluster_info{@}[1d])))';

/** Without a leader, a replica reports no lag. */
const LAG = 'meshpay_cluster_replica_lag_changes{@} and meshpay_cluster_shard_has_leader{@} == 1';

function byMachine(expression: string): string {
  return `max by (instance) (${expression}) * on (instance) group_left (machine) ${NAMES}`;
}

function replicas(roles: string): string {
  return byMachine(`sum by (instance) (meshpay_cluster_replica_role{@, role${roles}})`);
}

export const cluster: Dashboard = {
  file: 'cluster.json',
  uid: 'meshpay-cluster',
  title: 'Cluster',
  description: "Whether a clustered member's machines and shards work, and share the load evenly.",
  targets: 'meshpay_cluster_info{job="meshpay-authority"}',
  server: { label: 'authority', title: 'Authority', isSingle: true },
  lines: [
    line(
      3,
      stateTiles(
        {
          title: 'Shards',
          description: 'A shard of three replicas serves while two are in service.',
          manual: runbook('ShardUnavailable'),
        },
        {
          label: 'shard',
          states: [
            ['No leader', 'red', 'max by (shard) (meshpay_cluster_shard_has_leader{@}) == 0'],
            [
              'Replica lost',
              'orange',
              'max by (shard) (meshpay_cluster_replicas_in_service{@}) == 2',
            ],
            ['Serving', 'green', 'meshpay_cluster_shard_has_leader{@}'],
            [
              'Unknown',
              GREY,
              'last_over_time(meshpay_cluster_shard_has_leader{@}[1d]) unless on () meshpay_cluster_shards{@}',
            ],
          ],
        },
      ),
    ),
    line(
      6,
      table({
        title: 'Machines',
        description:
          "The roles of each machine's replicas. Even out the leaders with cluster handover --balance.",
        manual: runbook('MachineUnreachable'),
        width: 16,
        expressions: [
          `${byMachine(UP)} or on (instance) max by (instance) (${UP})`,
          replicas('="leader"'),
          replicas('="follower"'),
          replicas('!~"leader|follower"'),
        ],
        columns: [
          { title: 'Machine', field: 'machine' },
          { title: 'Address', field: 'instance', widthPixels: 170 },
          { title: 'State', field: 'Value #A', words: { 0: ['Down', 'red'], 1: ['Up', 'green'] } },
          { title: 'Leaders', field: 'Value #B' },
          { title: 'Followers', field: 'Value #C' },
          { title: 'Not ready', field: 'Value #D' },
        ],
      }),
      graph({
        title: 'Executions by shard',
        description: "Certificates executed per second by each shard's leader.",
        manual: METRICS,
        width: 8,
        queries: [[rate('meshpay_executions_total{@}', 'shard'), 'shard {{shard}}']],
        unit: PER_SECOND,
      }),
    ),
    line(
      6,
      graph({
        title: 'Replica lag',
        description: 'The changes that the slowest replica of each machine lacks.',
        manual: runbook('ReplicaLagging'),
        queries: [[byMachine(LAG), '{{machine}}']],
        unit: 'short',
      }),
      graph({
        title: 'Credit backlog',
        description:
          'Changes whose credits to other shards are not all confirmed. A backlog that never shrinks is stuck.',
        manual: runbook('CreditsStuck'),
        queries: [
          ['sum by (shard) (meshpay_cluster_credits_backlog_changes{@})', 'shard {{shard}}'],
        ],
        unit: 'short',
      }),
      incidents({
        title: 'Leader changes',
        description: 'Failovers and handovers in the last five minutes, as an estimate.',
        manual: runbook('LeaderFlapping'),
        queries: [
          [
            'round(max by (shard) (increase(meshpay_cluster_leader_changes_total{@}[5m])))',
            'shard {{shard}}',
          ],
        ],
        unit: 'short',
      }),
    ),
  ],
  details: {
    'Between machines': [
      line(
        7,
        incidents({
          title: 'Unreachable machines',
          description: 'How many machines cannot call each machine.',
          manual: runbook('MachineUnreachable'),
          queries: [['sum by (machine) (1 - meshpay_cluster_machine_reachable{@})', '{{machine}}']],
          unit: 'short',
        }),
        graph({
          title: 'Forwarded frames',
          description:
            'Frames per second that one machine passes to another, or cannot. Current clients go straight to the leaders.',
          manual: METRICS,
          queries: [[`${rate('meshpay_cluster_frames_total{@}', 'route')} > 0`, '{{route}}']],
          unit: PER_SECOND,
          empty: 'None seen',
        }),
      ),
    ],
  },
};

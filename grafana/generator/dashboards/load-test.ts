import { type Dashboard, line } from '../dashboard.ts';
import { METRICS, PER_SECOND, type Query, graph, incidents, runbook } from '../panels.ts';
import {
  BATCHED_SHARE,
  PAYMENT_REQUESTS,
  p50AndP99,
  quantile,
  rate,
  utilisation,
} from '../promql.ts';

const manual = 'load/load-testing.html#watching-a-run';
const empty = 'No load generator seen';

/** The generator has no label "authority", so the selection of authorities does not apply to it. */
function generator(metric: string, matcher?: string): string {
  return `meshpay_load_${metric}{committee="$committee"${matcher ? `, ${matcher}` : ''}}`;
}

function perExecution(counter: string): Query[] {
  const executions = rate('meshpay_executions_total{@}', 'authority');
  return [[`${rate(counter, 'authority')} / (${executions} >= 1)`, '{{authority}}']];
}

export const loadTest: Dashboard = {
  file: 'load-test.json',
  uid: 'meshpay-load',
  title: 'Load test',
  description:
    "A run of meshpay bench, and what limits it. Percentiles are estimates from histogram buckets; the run's report has the exact ones.",
  targets: 'up{job=~"meshpay-(authority|load)"}',
  server: { label: 'authority', title: 'Authority' },
  lines: [
    line(
      8,
      graph({
        title: 'Payments per second',
        description: 'If fewer complete than are scheduled, payments wait, fail or are dropped.',
        manual,
        queries: [
          [rate(generator('payments_offered_total')), 'scheduled'],
          [rate(generator('payments_finished_total', 'outcome="DONE"')), 'completed'],
        ],
        unit: 'short',
        empty,
      }),
      graph({
        title: 'Payment latency',
        description:
          "The time from a payment's scheduled start until it completes, estimated from histogram buckets.",
        manual,
        queries: p50AndP99(generator('latency_seconds_bucket', 'round="payment"')),
        unit: 's',
        empty,
      }),
      incidents({
        title: 'Failed, late and dropped',
        description:
          'Payments per second that failed, started more than 1 ms late or never started; retries after OVERLOADED; and wrong responses to hostile traffic.',
        manual,
        queries: [
          [rate(generator('payments_finished_total', 'outcome!="DONE"'), 'outcome'), '{{outcome}}'],
          [rate(generator('payments_late_total')), 'late'],
          [rate(generator('payments_dropped_total')), 'dropped'],
          [rate(generator('repeats_total')), 'retried'],
          [rate(generator('hostile_answers_total', 'verdict="wrong"')), 'wrong response'],
          [
            rate(generator('hostile_connections_total', 'result="wrong"')),
            'wrong connection handling',
          ],
        ],
        unit: PER_SECOND,
      }),
    ),
    line(
      7,
      graph({
        title: 'Cores used',
        description:
          'CPU seconds per second. A process that nears its threads or the free cores is the bottleneck.',
        manual,
        queries: [
          [rate(generator('generator_cpu_seconds_total')), 'generator'],
          [`${rate('process_cpu_time_ns_total{@}', 'authority')} / 1e9`, '{{authority}}'],
        ],
        unit: 'short',
      }),
      graph({
        title: 'Busy time by step',
        description:
          'The share of time spent in each step, at the busiest authority. A thread is the bottleneck when its steps near 100 %: verify; apply and append; journal and reply.',
        manual: runbook('Overloaded'),
        queries: [[utilisation('step'), '{{step}}']],
        unit: 'percentunit',
      }),
      graph(BATCHED_SHARE),
    ),
  ],
  details: {
    'Where the time goes': [
      line(
        7,
        graph({
          title: 'Response time (p99)',
          description:
            'The latency of orders and confirmations within each authority, without the network.',
          manual: runbook('LatencyBudgetBurningFast'),
          queries: [[quantile(0.99, PAYMENT_REQUESTS, 'authority'), '{{authority}}']],
          unit: 's',
        }),
        graph({
          title: 'Queue wait (p99)',
          description: "The time that messages wait for each stage's thread.",
          manual: runbook('Overloaded'),
          queries: [[quantile(0.99, 'meshpay_stage_wait_seconds_bucket{@}', 'stage'), '{{stage}}']],
          unit: 's',
        }),
        graph({
          title: 'Fsync time (p99)',
          description: 'The time to make a batch durable.',
          manual: runbook('JournalSlow'),
          queries: [
            [
              quantile(0.99, 'meshpay_step_seconds_bucket{@, step="journal"}', 'authority'),
              '{{authority}}',
            ],
          ],
          unit: 's',
        }),
      ),
    ],
    'Cost per payment': [
      line(
        7,
        graph({
          title: 'CPU time',
          description: 'The CPU time of an authority for each executed payment.',
          manual: METRICS,
          queries: perExecution('process_cpu_time_ns_total{@}'),
          unit: 'ns',
        }),
        graph({
          title: 'Signatures verified',
          description:
            'Signatures verified for each executed payment, without those that were remembered.',
          manual: METRICS,
          queries: perExecution('meshpay_signatures_verified_total{@}'),
          unit: 'short',
        }),
        graph({
          title: 'Heap allocated',
          description: 'Bytes allocated on the heap for each executed payment.',
          manual: METRICS,
          queries: perExecution('meshpay_heap_allocated_bytes_total{@}'),
          unit: 'bytes',
        }),
        graph({
          title: 'Journal written',
          description: 'Bytes written to the journal for each executed payment.',
          manual: METRICS,
          queries: perExecution('meshpay_journal_bytes_total{@}'),
          unit: 'bytes',
        }),
      ),
    ],
  },
};

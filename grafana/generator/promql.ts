// Expressions and graphs that several dashboards use. `{@}` stands for the dashboard's label matchers.
import { METRICS, type Query } from './panels.ts';

export const PAYMENT_REQUESTS =
  'meshpay_request_seconds_bucket{@, request=~"transfer|confirmation"}';

/** The rate of a counter, summed over all but the given labels. */
export function rate(counter: string, by = ''): string {
  return `sum ${by && `by (${by}) `}(rate(${counter}[$__rate_interval]))`;
}

export function quantile(rank: number, buckets: string, by = ''): string {
  return `histogram_quantile(${rank}, ${rate(buckets, by ? `${by}, le` : 'le')})`;
}

export function p50AndP99(buckets: string): Query[] {
  return [
    [quantile(0.5, buckets), 'p50'],
    [quantile(0.99, buckets), 'p99'],
  ];
}

/** The rate of a counter between the last two scrapes, and nothing if the last one failed. */
export function currentRate(counter: string, by: string): string {
  return `sum by (${by}) (irate(${counter}[1m]) and ${counter})`;
}

/**
 * The payments per second at the busiest authority. Executions alone would count the old payments of
 * an authority that catches up, for which it does not vote. The fetched certificates alone cannot
 * correct that, because they are counted when a catch-up ends.
 */
export function paymentRate(rateOf: (counter: string, by: string) => string): string {
  const [executed, fetched, voted] = ['executions', 'certificates_fetched', 'votes'].map((name) =>
    rateOf(`meshpay_${name}_total{@}`, 'authority'),
  );
  const direct = `clamp_min(${executed} - ${fetched}, 0)`;
  return `max(${voted} < ${direct} or ${direct})`;
}

/** The share of time in which each thread of the pipeline is busy, for the busiest shard. */
export function utilisation(by: string): string {
  return `max by (${by}) (rate(meshpay_step_seconds_sum{@}[$__rate_interval]))`;
}

export const BATCHED_SHARE = {
  title: 'Share batched',
  description:
    'The share of votes and executions that clients asked for in batches, which cost far less. Clusters decline batches.',
  manual: METRICS,
  queries: [
    [
      `clamp_max(${rate('meshpay_orders_batched_total{@}')} / ` +
        `(${rate('meshpay_votes_total{@}')} + ${rate('meshpay_executions_total{@}')} > 0), 1)`,
    ],
  ],
  unit: 'percentunit',
  max: 1,
  shade: 'blue',
  empty: 'No payments seen',
} as const;

/**
 * Drops the samples of an expression that are older than 30 seconds. Prometheus returns the last
 * ones for five minutes after it has restarted, after its rules have stopped, and to a viewer whose
 * clock is ahead.
 */
export function fresh(expression: string): string {
  return expression.replace(/[\w:]+\{[^}]*\}/g, '($& and timestamp($&) > time() - 30)');
}

import type { TimeRange } from '@grafana/data';
import type { PrometheusApi, QueryResult } from './api';

/** Behaves like packages/grafana-prometheus/src/metric_find_query.ts in Grafana. */
export async function variableOptions(
  api: PrometheusApi,
  query: string,
  range: TimeRange,
): Promise<string[]> {
  const start = Math.floor(range.from.valueOf() / 1000);
  const end = Math.ceil(range.to.valueOf() / 1000);

  const [, selector, label] = /^label_values\((?:(.+),)?\s*(\w+)\)\s*$/.exec(query) ?? [];
  if (label) return api.labelValues(label, selector, start, end);

  const [, expr] = /^query_result\((.+)\)\s*$/.exec(query) ?? [];
  if (expr) return resultLines(await api.instantQuery(expr, end));

  throw new Error(`unsupported variable query ${query}: use label_values or query_result`);
}

/** A variable's regular expression is matched against lines such as `up{job="a"} 1 1700000000000`. */
function resultLines(data: QueryResult): string[] {
  if (data.resultType === 'matrix') throw new Error('query_result needs an instant vector');
  if (data.resultType !== 'vector') return [data.result[1]];
  return data.result.map(({ metric: { __name__ = '', ...labels }, value: [seconds, value] }) => {
    const pairs = Object.entries(labels).map(([name, text]) => `${name}="${text}"`);
    return `${__name__}{${pairs.join(',')}} ${value} ${seconds * 1000}`;
  });
}

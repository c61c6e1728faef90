// Behaves like pkg/promlib/models/query.go and pkg/promlib/intervalv2/intervalv2.go in Grafana.
import { type DataQueryRequest, rangeUtil, type TimeRange } from '@grafana/data';

/** The `timeInterval` of grafana/provisioning/datasources/prometheus.yml. */
export const SCRAPE_INTERVAL = '5s';

/** Prometheus refuses a range query with more points per series. */
const MAX_POINTS = 11_000;

export type Macros = Record<string, string>;

const durationMillis = (range: TimeRange) => range.to.valueOf() - range.from.valueOf();

/** `minStep` is the query's own `interval`. The panel's is already part of the request. */
export function stepMillis(request: DataQueryRequest, minStep?: string): number {
  const duration = durationMillis(request.range);
  const minimum = minStep ? rangeUtil.intervalToMs(minStep) : request.intervalMs;
  const perPoint = duration / (request.maxDataPoints ?? 1500);
  const step = perPoint < minimum ? minimum : rangeUtil.roundInterval(perPoint);
  return Math.max(step, rangeUtil.roundInterval(duration / MAX_POINTS));
}

export function rangeMacros(range: TimeRange): Macros {
  const millis = durationMillis(range);
  const seconds = Math.round(millis / 1000);
  return { __range: `${seconds}s`, __range_s: `${seconds}`, __range_ms: `${millis}` };
}

export function intervalMacros(request: DataQueryRequest, minStep?: string): Macros {
  const step = stepMillis(request, minStep);
  const scrape = rangeUtil.intervalToMs(minStep || SCRAPE_INTERVAL);
  const rateInterval = Math.max(request.intervalMs + scrape, 4 * scrape);
  return {
    __interval: rangeUtil.secondsToHms(step / 1000),
    __interval_ms: `${step}`,
    __rate_interval: `${rateInterval}ms`,
    __rate_interval_ms: `${rateInterval}`,
  };
}

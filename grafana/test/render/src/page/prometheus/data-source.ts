import {
  type DataQueryError,
  type DataQueryRequest,
  type DataQueryResponse,
  DataSourceApi,
  type DataSourceInstanceSettings,
  type LegacyMetricFindQueryOptions,
  type MetricFindValue,
} from '@grafana/data';
import type { DataQuery } from '@grafana/schema';
import { PrometheusApi, toSeries } from './api';
import { type Answer, toFrames } from './frames';
import { interpolate } from './interpolate';
import { intervalMacros, rangeMacros, SCRAPE_INTERVAL, stepMillis } from './intervals';
import { variableOptions } from './variable-query';

/** As in grafana/provisioning/datasources/prometheus.yml. */
export const SETTINGS = {
  name: 'Prometheus',
  uid: 'meshpay-prometheus',
  type: 'prometheus',
  isDefault: true,
  meta: { id: 'prometheus' },
} as DataSourceInstanceSettings;

interface Target extends DataQuery {
  expr?: string;
  legendFormat?: string;
  format?: string;
  instant?: boolean;
  range?: boolean;
  interval?: string;
}

/** Stands in for Grafana's Prometheus data source, whose package is under the AGPL. */
export class PrometheusDataSource extends DataSourceApi<Target> {
  override interval = SCRAPE_INTERVAL;
  private readonly api: PrometheusApi;

  constructor(url: string) {
    super(SETTINGS);
    this.api = new PrometheusApi(url);
  }

  /** A failed query does not hide the results of the panel's other queries. */
  async query(request: DataQueryRequest<Target>): Promise<DataQueryResponse> {
    const errors: DataQueryError[] = [];
    const answers = request.targets
      .filter((target) => !target.hide)
      .map((target) =>
        this.answer(request, target).catch((error: Error) => {
          errors.push({ refId: target.refId, message: error.message });
          return [];
        }),
      );
    const data = toFrames((await Promise.all(answers)).flat());
    return { data, errors: errors.length > 0 ? errors : undefined };
  }

  override async metricFindQuery(
    query: string | { query: string },
    { range, scopedVars }: LegacyMetricFindQueryOptions = {},
  ): Promise<MetricFindValue[]> {
    if (!range) throw new Error('a variable query needs a time range');
    const template = typeof query === 'string' ? query : query.query;
    const interpolated = interpolate(template, scopedVars, rangeMacros(range));
    return (await variableOptions(this.api, interpolated, range)).map((text) => ({ text }));
  }

  testDatasource(): never {
    throw new Error('only the settings page tests a data source');
  }

  private async answer(request: DataQueryRequest, target: Target): Promise<Answer> {
    const { refId, format = 'time_series', instant: isInstant = false } = target;
    if (format !== 'time_series' && format !== 'table') {
      throw new Error(`unsupported format "${format}": use time_series or table`);
    }
    if (isInstant && target.range) throw new Error('set either "instant" or "range", not both');

    const { range, scopedVars } = request;
    const macros = { ...rangeMacros(range), ...intervalMacros(request, target.interval) };
    const expr = interpolate(target.expr ?? '', scopedVars, macros);
    const step = stepMillis(request, target.interval);
    // Grafana rounds both ends of a range down to the step, but not the time of an instant query.
    const align = (millis: number) => (millis - (millis % step)) / 1000;
    const [from, to] = [range.from.valueOf(), range.to.valueOf()];
    const result = isInstant
      ? await this.api.instantQuery(expr, to / 1000)
      : await this.api.rangeQuery(expr, align(from), align(to), step / 1000);
    return {
      refId,
      expr,
      legendFormat: interpolate(target.legendFormat ?? '', scopedVars, macros),
      isTable: format === 'table',
      isInstant,
      stepMillis: step,
      series: toSeries(result),
    };
  }
}

export type Labels = Record<string, string>;

export interface Series {
  labels: Labels;
  /** Times are in milliseconds. */
  points: { time: number; value: number }[];
}

type Sample = [seconds: number, value: string];

export type QueryResult =
  | { resultType: 'matrix'; result: { metric: Labels; values: Sample[] }[] }
  | { resultType: 'vector'; result: { metric: Labels; value: Sample }[] }
  | { resultType: 'scalar' | 'string'; result: Sample };

type Parameters = Record<string, string | number>;

/** A client of Prometheus's HTTP API. Times are in seconds. */
export class PrometheusApi {
  constructor(private readonly url: string) {}

  instantQuery(query: string, time: number): Promise<QueryResult> {
    return this.call('POST', 'query', { query, time });
  }

  rangeQuery(query: string, start: number, end: number, step: number): Promise<QueryResult> {
    return this.call('POST', 'query_range', { query, start, end, step });
  }

  labelValues(
    label: string,
    selector: string | undefined,
    start: number,
    end: number,
  ): Promise<string[]> {
    const match: Parameters = selector ? { 'match[]': selector } : {};
    return this.call('GET', `label/${label}/values`, { ...match, start, end });
  }

  private async call<T>(method: 'GET' | 'POST', path: string, parameters: Parameters): Promise<T> {
    const url = `${this.url.replace(/\/$/, '')}/api/v1/${path}`;
    const form = new URLSearchParams(parameters as Record<string, string>);
    const request =
      method === 'GET' ? fetch(`${url}?${form.toString()}`) : fetch(url, { method, body: form });
    const response = await request.catch((cause: unknown) => {
      throw new Error(`cannot reach Prometheus at ${this.url}`, { cause });
    });
    const body = (await response.json()) as { data: T; errorType?: string; error?: string };
    if (!response.ok) throw new Error(`${body.errorType}: ${body.error}`);
    return body.data;
  }
}

export function toSeries(data: QueryResult): Series[] {
  switch (data.resultType) {
    case 'matrix':
      return data.result.map(({ metric, values }) => ({
        labels: metric,
        points: values.map(toPoint),
      }));
    case 'vector':
      return data.result.map(({ metric, value }) => ({ labels: metric, points: [toPoint(value)] }));
    default:
      return [{ labels: {}, points: [toPoint(data.result)] }];
  }
}

function toPoint([seconds, value]: Sample) {
  return { time: Math.round(seconds * 1000), value: Number(value.replace('Inf', 'Infinity')) };
}

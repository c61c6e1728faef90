// The frames have the shape that pkg/promlib/querydata/response.go and
// packages/grafana-prometheus/src/result_transformer.ts give them in Grafana.
import { createDataFrame, type DataFrame, DataFrameType, FieldType } from '@grafana/data';
import type { Labels, Series } from './api';

export interface Answer {
  refId: string;
  expr: string;
  legendFormat: string;
  isTable: boolean;
  isInstant: boolean;
  stepMillis: number;
  series: Series[];
}

export function toFrames(answers: Answer[]): DataFrame[] {
  const tables = answers.filter((answer) => answer.isTable);
  return [
    ...answers.filter((answer) => !answer.isTable).flatMap(seriesFrames),
    ...tables.map((answer) => tableFrame(answer, tables.length === 1)),
  ];
}

const emptyFrame = ({ refId }: Answer) => createDataFrame({ refId, fields: [] });

const timeField = (answer: Answer, points: Series['points']) => ({
  name: 'Time',
  type: FieldType.time,
  config: { interval: answer.stepMillis },
  values: points.map((point) => point.time),
});

function seriesFrames(answer: Answer): DataFrame[] {
  if (answer.series.length === 0) return [emptyFrame(answer)];
  return answer.series.map(({ labels, points }) =>
    createDataFrame({
      refId: answer.refId,
      meta: {
        type: answer.isInstant ? DataFrameType.NumericMulti : DataFrameType.TimeSeriesMulti,
        typeVersion: [0, 1],
      },
      fields: [
        timeField(answer, points),
        {
          // With the automatic legend, Grafana names a series by its labels and not by its metric.
          name: (answer.legendFormat !== '__auto' && labels.__name__) || 'Value',
          type: FieldType.number,
          labels,
          config: { displayNameFromDS: legendName(answer, labels) || undefined },
          values: points.map((point) => point.value),
        },
      ],
    }),
  );
}

function legendName({ legendFormat, expr }: Answer, labels: Labels): string {
  const hasLabels = Object.keys(labels).length > 0;
  if (legendFormat === '__auto') return hasLabels ? '' : expr;
  if (legendFormat) {
    return legendFormat.replace(/{{\s*(.+?)\s*}}/g, (_, label: string) => labels[label] ?? '');
  }
  if (!hasLabels) return expr;
  const { __name__: metric = '', ...others } = labels;
  const pairs = Object.entries(others).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return pairs.length > 0 ? `${metric}{${pairs.sort().join(', ')}}` : metric;
}

/** Has one row per point, and one column per label. */
function tableFrame(answer: Answer, isOnlyTable: boolean): DataFrame {
  if (isOnlyTable && answer.series.length === 0) return emptyFrame(answer);
  const labelNames = new Set(answer.series.flatMap(({ labels }) => Object.keys(labels).sort()));
  const rows = answer.series
    .flatMap(({ labels, points }) => points.map((point) => ({ ...point, labels })))
    .sort((a, b) => a.time - b.time);
  return createDataFrame({
    refId: answer.refId,
    fields: [
      timeField(answer, rows),
      ...[...labelNames].map((name) => ({
        name,
        type: FieldType.string,
        config: { filterable: true },
        values: rows.map((row) => row.labels[name] ?? ''),
      })),
      {
        name: isOnlyTable ? 'Value' : `Value #${answer.refId}`,
        type: FieldType.number,
        values: rows.map((row) => row.value),
      },
    ],
  });
}

// Behaves like public/app/plugins/panel/timeseries/ in Grafana, but draws with the predecessor of
// its graph component, which is the one that @grafana/ui publishes.
import {
  applyNullInsertThreshold,
  type DataFrame,
  type Field,
  FieldColorModeId,
  FieldConfigProperty,
  FieldType,
  nullToValue,
  PanelPlugin,
  type PanelProps,
  type TimeRange,
} from '@grafana/data';
import type { GraphFieldConfig, OptionsWithLegend } from '@grafana/schema';
import { commonOptionsBuilder, TimeSeries } from '@grafana/ui';
import { useMemo } from 'react';
import { EmptyPanel } from './EmptyPanel';
import { observablePanel } from './observable-panel';
import { addCustomOptions } from './option-defaults';

function TimeSeriesPanel(panel: PanelProps<OptionsWithLegend>) {
  const { data, options, timeRange } = panel;
  const frames = useMemo(
    () => data.series.filter(isPlottable).map((frame) => withGaps(frame, timeRange)),
    [data.series, timeRange],
  );
  if (frames.length === 0) return <EmptyPanel {...panel} />;
  return (
    <TimeSeries
      frames={frames}
      structureRev={data.structureRev}
      timeRange={timeRange}
      timeZone={panel.timeZone}
      width={panel.width}
      height={panel.height}
      legend={options.legend}
      options={options}
    />
  );
}

function isPlottable({ fields }: DataFrame): boolean {
  return [FieldType.time, FieldType.number].every((type) =>
    fields.some((field) => field.type === type),
  );
}

/** Missing samples, NaN and infinities interrupt a line. */
function withGaps(frame: DataFrame, { from, to }: TimeRange): DataFrame {
  const padded = nullToValue(
    applyNullInsertThreshold({
      frame,
      refFieldPseudoMin: from.valueOf(),
      refFieldPseudoMax: to.valueOf(),
    }),
  );
  const finiteOnly = (field: Field<unknown>) =>
    field.type === FieldType.number
      ? { ...field, values: field.values.map((value) => (Number.isFinite(value) ? value : null)) }
      : field;
  return { ...padded, fields: padded.fields.map(finiteOnly) };
}

export const timeSeriesPlugin = new PanelPlugin<OptionsWithLegend, GraphFieldConfig>(
  observablePanel(TimeSeriesPanel),
)
  .useFieldConfig({
    standardOptions: {
      [FieldConfigProperty.Color]: {
        settings: { byValueSupport: true, bySeriesSupport: true, preferThresholdsMode: false },
        defaultValue: { mode: FieldColorModeId.PaletteClassic },
      },
    },
    useCustomConfig(builder) {
      addCustomOptions(builder, {
        barAlignment: 0,
        barWidthFactor: 0.6,
        drawStyle: 'line',
        fillBelowTo: undefined,
        fillOpacity: 0,
        gradientMode: 'none',
        insertNulls: false,
        lineInterpolation: 'linear',
        lineStyle: undefined,
        lineWidth: 1,
        pointSize: 5,
        showPoints: 'auto',
        spanNulls: false,
        stacking: { mode: 'none', group: 'A' },
        thresholdsStyle: { mode: 'off' },
        transform: undefined,
      });
      commonOptionsBuilder.addAxisConfig(builder, {});
      commonOptionsBuilder.addHideFrom(builder);
    },
  })
  .setPanelOptions((builder) => commonOptionsBuilder.addLegendOptions(builder));

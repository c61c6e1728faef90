// Behaves like public/app/plugins/panel/stat/ in Grafana. The text and colour of a stat without
// data come from getFieldDisplayValues, which is Grafana's own code.
import {
  type DisplayValueAlignmentFactors,
  type FieldDisplay,
  getDisplayValueAlignmentFactors,
  getFieldDisplayValues,
  PanelPlugin,
  type PanelProps,
  VizOrientation,
} from '@grafana/data';
import { BigValueGraphMode, BigValueTextMode } from '@grafana/schema';
import {
  defaultOptions,
  type Options,
} from '@grafana/schema/dist/esm/raw/composable/stat/panelcfg/x/StatPanelCfg_types.gen';
import {
  BigValue,
  DataLinksContextMenu,
  useTheme2,
  VizRepeater,
  type VizRepeaterRenderValueProps,
} from '@grafana/ui';
import { observablePanel } from './observable-panel';
import { withDefaults } from './option-defaults';

type Props = PanelProps<Options>;
type TileProps = VizRepeaterRenderValueProps<FieldDisplay, DisplayValueAlignmentFactors>;

function StatPanel(panel: Props) {
  const { data, options, fieldConfig, replaceVariables, timeZone } = panel;
  const theme = useTheme2();
  const getValues = () =>
    getFieldDisplayValues({
      data: data.series,
      reduceOptions: options.reduceOptions,
      sparkline: options.graphMode !== BigValueGraphMode.None,
      percentChange: options.showPercentChange,
      fieldConfig,
      replaceVariables,
      theme,
      timeZone,
    });
  return (
    <VizRepeater
      autoGrid
      itemSpacing={3}
      width={panel.width}
      height={panel.height}
      orientation={options.orientation}
      source={data}
      renderCounter={panel.renderCounter}
      getValues={getValues}
      getAlignmentFactors={getDisplayValueAlignmentFactors}
      renderValue={(tile) => <Tile panel={panel} tile={tile} />}
    />
  );
}

function Tile({ panel, tile }: { panel: Props; tile: TileProps }) {
  const { options, fieldConfig, title, timeRange } = panel;
  const { display, sparkline, hasLinks, getLinks } = tile.value;
  const needsName =
    options.textMode === BigValueTextMode.Auto && (!title || fieldConfig.defaults.displayName);
  const value = (
    <BigValue
      className="stat-tile"
      theme={useTheme2()}
      value={display}
      sparkline={sparkline && { ...sparkline, timeRange }}
      width={tile.width}
      height={tile.height}
      count={tile.count}
      alignmentFactors={tile.alignmentFactors}
      text={options.text}
      textMode={needsName ? BigValueTextMode.ValueAndName : options.textMode}
      colorMode={options.colorMode}
      graphMode={options.graphMode}
      justifyMode={options.justifyMode}
      percentChangeColorMode={options.percentChangeColorMode}
      disableWideLayout={!options.wideLayout}
    />
  );
  if (!hasLinks || !getLinks) return value;
  return <DataLinksContextMenu links={getLinks}>{() => value}</DataLinksContextMenu>;
}

export const statPlugin = new PanelPlugin(observablePanel(StatPanel))
  .useFieldConfig()
  .setNoPadding()
  .setPanelOptions(
    withDefaults<Options>({
      ...defaultOptions,
      orientation: VizOrientation.Auto,
      reduceOptions: { calcs: ['lastNotNull'], fields: '', values: false },
    }),
  );

// Behaves like public/app/plugins/panel/table/ in Grafana.
import {
  cacheFieldDisplayNames,
  getFrameDisplayName,
  PanelPlugin,
  type PanelProps,
} from '@grafana/data';
import { TableCellHeight, type TableOptions } from '@grafana/schema';
import { Combobox, Stack } from '@grafana/ui';
import { TableNG } from '@grafana/ui/unstable';
import { EmptyPanel } from './EmptyPanel';
import { observablePanel } from './observable-panel';
import { addCustomOptions, withDefaults } from './option-defaults';

const FRAME_PICKER_HEIGHT = 40;

function TablePanel(panel: PanelProps<TableOptions>) {
  const { data, options, width, height } = panel;
  const frames = data.series;
  const frame = frames[options.frameIndex] ?? frames[0];
  if (!frame || frames.every((each) => each.fields.length === 0)) return <EmptyPanel {...panel} />;

  cacheFieldDisplayNames(frames);
  // A table shows one frame. Frames that no transformation has joined are behind a picker.
  const hasPicker = frames.length > 1;
  const frameName = getFrameDisplayName(frame);
  return (
    <Stack direction="column" height="100%">
      <TableNG
        data={frame}
        structureRev={data.structureRev}
        fieldConfig={panel.fieldConfig}
        timeRange={panel.timeRange}
        transparent={panel.transparent}
        width={width}
        height={hasPicker ? height - FRAME_PICKER_HEIGHT : height}
        noHeader={!options.showHeader}
        showTypeIcons={options.showTypeIcons}
        sortBy={options.sortBy}
        cellHeight={options.cellHeight}
        maxRowHeight={options.maxRowHeight}
        frozenColumns={options.frozenColumns?.left}
        enablePagination={options.enablePagination}
        // Unlike in Grafana, so that the report includes the rows that are scrolled out of view.
        enableVirtualization={false}
      />
      {hasPicker && (
        <Combobox options={[{ value: frameName }]} value={frameName} onChange={() => {}} />
      )}
    </Stack>
  );
}

export const tablePlugin = new PanelPlugin(observablePanel(TablePanel))
  .useFieldConfig({
    useCustomConfig: (builder) =>
      addCustomOptions(builder, {
        align: 'auto',
        cellOptions: { type: 'auto' },
        filterable: undefined,
        'footer.reducers': [],
        'hideFrom.viz': undefined,
        inspect: false,
        minWidth: undefined,
        'tooltip.field': undefined,
        'tooltip.placement': undefined,
        width: undefined,
        wrapHeaderText: undefined,
        wrapText: undefined,
      }),
  })
  .setPanelOptions(
    withDefaults<TableOptions>({ showHeader: true, cellHeight: TableCellHeight.Sm }),
  );

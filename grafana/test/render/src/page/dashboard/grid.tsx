// Behaves like public/app/features/dashboard-scene/serialization/transformSaveModelToScene.ts.
import type { DataTransformerConfig, FieldConfigSource } from '@grafana/data';
import {
  SceneDataTransformer,
  type SceneDataQuery,
  SceneGridItem,
  SceneGridLayout,
  SceneGridRow,
  SceneQueryRunner,
  VizPanel,
  VizPanelMenu,
} from '@grafana/scenes';
import type { Panel, RowPanel } from '@grafana/schema';
import { Icon, PanelChrome } from '@grafana/ui';
import { panelPlugin } from '../panels/plugins';

const isRow = (panel: Panel | RowPanel): panel is RowPanel => panel.type === 'row';

export function createGrid(panels: (Panel | RowPanel)[], expandRows: boolean): SceneGridLayout {
  // A collapsed row contains its panels. An open row is followed by them.
  const sections: { row?: RowPanel; panels: Panel[] }[] = [{ panels: [] }];
  for (const panel of panels) {
    if (isRow(panel))
      sections.push({ row: panel, panels: panel.collapsed ? [...panel.panels] : [] });
    else sections.at(-1)?.panels.push(panel);
  }
  const children = sections.flatMap<SceneGridItem | SceneGridRow>(({ row, panels }) => {
    const children = panels.map(createGridItem);
    if (!row) return children;
    if (row.repeat) throw new Error(`"${row.title}" uses "repeat", which is not supported`);
    return new SceneGridRow({
      title: row.title,
      y: row.gridPos?.y,
      isCollapsed: row.collapsed,
      children,
    });
  });
  const grid = new SceneGridLayout({ children, isDraggable: false, isResizable: false });
  for (const child of expandRows ? children : []) {
    if (child instanceof SceneGridRow && child.state.isCollapsed) grid.toggleRow(child);
  }
  return grid;
}

/** The panels that are not in a collapsed row, each with the title of its row. */
export function visiblePanels(grid: SceneGridLayout): { panel: VizPanel; row: string }[] {
  const panelOf = (item: unknown) => (item as SceneGridItem).state.body as VizPanel;
  return grid.state.children.flatMap((child) => {
    if (!(child instanceof SceneGridRow)) return { panel: panelOf(child), row: '' };
    const { isCollapsed, children, title } = child.state;
    return isCollapsed ? [] : children.map((item) => ({ panel: panelOf(item), row: title }));
  });
}

function createGridItem(json: Panel): SceneGridItem {
  if (!json.gridPos) throw new Error(`"${json.title}" has no "gridPos"`);
  const { x, y, w: width, h: height } = json.gridPos;
  return new SceneGridItem({ x, y, width, height, body: createPanel(json) });
}

function createPanel(json: Panel): VizPanel {
  for (const option of ['repeat', 'timeFrom', 'timeShift'] as const) {
    if (json[option]) throw new Error(`"${json.title}" uses "${option}", which is not supported`);
  }
  const pluginId = panelPlugin(json.type).meta.id;
  if (!json.targets?.length) throw new Error(`"${json.title}" has no queries`);
  const queryRunner = new SceneQueryRunner({
    datasource: json.datasource ?? undefined,
    queries: json.targets as SceneDataQuery[],
    minInterval: json.interval,
    maxDataPoints: json.maxDataPoints,
    maxDataPointsFromWidth: true,
  });
  return new VizPanel({
    pluginId,
    title: json.title ?? '',
    description: json.description,
    options: json.options ?? {},
    fieldConfig: { defaults: {}, overrides: [], ...json.fieldConfig } as FieldConfigSource,
    displayMode: json.transparent ? 'transparent' : 'default',
    hoverHeader: !json.title,
    // The link icon and the menu button take their width from the title.
    titleItems: json.links?.length ? LINK_ICON : undefined,
    menu: new VizPanelMenu({}),
    $data: new SceneDataTransformer({
      $data: queryRunner,
      transformations: (json.transformations ?? []) as DataTransformerConfig[],
    }),
  });
}

const LINK_ICON = (
  <PanelChrome.TitleItem key="links">
    <Icon name="external-link-alt" size="md" />
  </PanelChrome.TitleItem>
);

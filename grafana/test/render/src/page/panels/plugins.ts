import type { PanelPlugin, PanelPluginMeta } from '@grafana/data';
import { statPlugin } from './StatPanel';
import { tablePlugin } from './TablePanel';
import { timeSeriesPlugin } from './TimeSeriesPanel';

/** The panel types whose components Grafana publishes. */
const PLUGINS = new Map<string, PanelPlugin>([
  ['stat', statPlugin],
  ['table', tablePlugin],
  ['timeseries', timeSeriesPlugin],
]);

for (const [id, plugin] of PLUGINS) plugin.meta = { id, name: id, info: {} } as PanelPluginMeta;

export function panelPlugin(type: string): PanelPlugin {
  const plugin = PLUGINS.get(type);
  if (plugin) return plugin;
  throw new Error(`unsupported panel type "${type}": use ${[...PLUGINS.keys()].join(', ')} or row`);
}

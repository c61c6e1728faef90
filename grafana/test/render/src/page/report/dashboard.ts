import { sceneGraph, type VizPanel } from '@grafana/scenes';
import {
  type DashboardReport,
  type PanelReport,
  type VariableReport,
  VIEWPORT,
} from '../../protocol';
import type { DashboardScene } from '../dashboard/DashboardScene';
import { visiblePanels } from '../dashboard/grid';
import type { Variable } from '../dashboard/variables';
import { readContent } from './content';
import { all, hasEllipsis, panelElement, textOf } from './dom';

export function reportDashboard(scene: DashboardScene): DashboardReport {
  return {
    variables: Object.fromEntries(
      scene.variables.map((variable) => [variable.state.name, reportVariable(variable)]),
    ),
    panels: visiblePanels(scene.state.grid).map(({ panel, row }) => reportPanel(panel, row)),
  };
}

function reportVariable({ state: { value, options } }: Variable): VariableReport {
  return { value, options: options.map((option) => option.value) } as VariableReport;
}

function reportPanel(panel: VizPanel, row: string): PanelReport {
  const element = panelElement(panel);
  if (!element) throw new Error(`panel "${panel.state.title}" is not on the page`);
  const type = panel.state.pluginId;
  const { series = [], errors = [] } = sceneGraph.getData(panel).state.data ?? {};
  const heading = element.querySelector('h2');
  const message = element.querySelector('.panel-message');
  return {
    title: textOf(heading),
    type,
    row,
    isAboveFold: element.getBoundingClientRect().bottom <= VIEWPORT.height,
    isTitleCut: heading !== null && hasEllipsis(heading),
    errors: [
      ...errors.map((error) => error.message ?? 'unknown error'),
      ...all(element, '.panel-error').map(textOf),
    ],
    message: message ? textOf(message) : undefined,
    ...readContent(type, element, series),
  };
}

import {
  type SceneComponentProps,
  type SceneGridLayout,
  SceneObjectBase,
  type SceneObjectState,
  SceneTimePicker,
  SceneTimeRange,
  SceneVariableSet,
  VariableValueSelectWrapper,
} from '@grafana/scenes';
import { type Dashboard, type DashboardLink, VariableHide } from '@grafana/schema';
import { Button, RefreshPicker } from '@grafana/ui';
import type { RenderRequest } from '../../protocol';
import { createGrid } from './grid';
import { createVariable, type Variable } from './variables';

interface State extends SceneObjectState {
  title: string;
  links: DashboardLink[];
  refresh?: string;
  isMenuDocked: boolean;
  timePicker: SceneTimePicker;
  grid: SceneGridLayout;
}

/** A dashboard with the header and controls that Grafana shows above it. It never refreshes. */
export class DashboardScene extends SceneObjectBase<State> {
  static Component = DashboardPage;

  constructor(json: Dashboard, request: RenderRequest) {
    const variables = (json.templating?.list ?? []).map((variable) =>
      createVariable(variable, request.variables?.[variable.name]),
    );
    const time = request.rangeSeconds ? lastSeconds(request.rangeSeconds) : json.time;
    super({
      title: json.title ?? '',
      links: json.links ?? [],
      refresh: json.refresh,
      isMenuDocked: request.dockMenu ?? false,
      timePicker: new SceneTimePicker({}),
      grid: createGrid(json.panels ?? [], request.expandRows ?? false),
      $timeRange: new SceneTimeRange({ ...time, timeZone: json.timezone || undefined }),
      $variables: new SceneVariableSet({ variables }),
    });
  }

  get variables(): Variable[] {
    return this.state.$variables?.state.variables as Variable[];
  }
}

function lastSeconds(seconds: number) {
  return { from: seconds % 60 === 0 ? `now-${seconds / 60}m` : `now-${seconds}s`, to: 'now' };
}

function DashboardPage({ model }: SceneComponentProps<DashboardScene>) {
  const { title, links, refresh, isMenuDocked, timePicker, grid } = model.useState();
  return (
    <div className={isMenuDocked ? 'dashboard docked-menu' : 'dashboard'}>
      <header>{title}</header>
      <div className="controls">
        <div className="control time">
          <timePicker.Component model={timePicker} />
          <RefreshPicker
            text="Refresh"
            value={refresh}
            onRefresh={ignore}
            onIntervalChanged={ignore}
            isOnCanvas
          />
        </div>
        {model.variables
          .filter((variable) => variable.state.hide !== VariableHide.hideVariable)
          .map((variable) => (
            <div key={variable.state.name} className="control">
              <VariableValueSelectWrapper variable={variable} />
            </div>
          ))}
        {links.map((link) => (
          <div key={link.title} className="control">
            <Button
              variant="secondary"
              fill="outline"
              icon={link.asDropdown ? 'bars' : 'external-link-alt'}
            >
              {link.title}
            </Button>
          </div>
        ))}
      </div>
      <div className="canvas">
        <grid.Component model={grid} />
      </div>
    </div>
  );
}

const ignore = () => {};

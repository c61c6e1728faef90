// Lays out panels, and adds the variables and links that every dashboard has.
import { type Json, MANUAL, type Panel } from './panels.ts';

const COLUMNS = 24;
const DATA_SOURCE = { type: 'prometheus', uid: '${datasource}' };

/** Panels side by side. A unit of height is 38 pixels. */
export interface Line {
  readonly height: number;
  readonly panels: readonly (Panel | Stack)[];
}

/** Several lines in the place of one panel. */
export interface Stack {
  readonly width: number;
  readonly lines: readonly Line[];
}

export interface Dashboard {
  readonly file: string;
  /** Bookmarks and links depend on it, so it never changes. */
  readonly uid: string;
  readonly title: string;
  readonly description: string;
  /** The series whose labels give the choice of committees, and of servers. */
  readonly targets: string;
  /** The label by which the user selects servers. */
  readonly server?: { readonly label: string; readonly title: string; readonly isSingle?: boolean };
  /** What the first screen shows. */
  readonly lines: readonly Line[];
  /** Collapsed rows, by title. */
  readonly details: Readonly<Record<string, readonly Line[]>>;
}

export function line(height: number, ...panels: (Panel | Stack)[]): Line {
  return { height, panels };
}

/** Returns the file that Grafana reads. */
export function toJson(dashboard: Dashboard): Json {
  const { uid, title, description, server } = dashboard;
  const scope = ['committee="$committee"'];
  if (server) scope.push(`${server.label}=~"$${server.label}"`);
  const layout = new Layout(scope.join(', '));
  const panels = layout.place(dashboard.lines);
  for (const [row, lines] of Object.entries(dashboard.details)) {
    panels.push(layout.collapse(row, lines));
  }
  return {
    uid,
    title: `MeshPay / ${title}`,
    description,
    tags: ['meshpay'],
    schemaVersion: 39,
    version: 1,
    editable: false,
    graphTooltip: 1,
    refresh: '5s',
    timezone: 'browser',
    time: { from: 'now-15m', to: 'now' },
    links: [
      { title: 'Runbook', type: 'link', url: `${MANUAL}reference/alerts.html`, targetBlank: true },
      {
        title: 'MeshPay',
        type: 'dashboards',
        tags: ['meshpay'],
        asDropdown: true,
        includeVars: true,
        keepTime: true,
      },
    ],
    templating: { list: variables(dashboard) },
    panels,
  };
}

/** Places panels from top to bottom, and numbers them. */
class Layout {
  private id = 0;
  private y = 0;
  private readonly scope: string;

  constructor(scope: string) {
    this.scope = scope;
  }

  place(lines: readonly Line[], left = 0, width = COLUMNS): Json[] {
    const placed: Json[] = [];
    for (const { height, panels } of lines) {
      const { y } = this;
      let x = left;
      for (const each of panels) {
        const w = each.width ?? width / panels.length;
        this.y = y;
        if ('lines' in each) placed.push(...this.place(each.lines, x, w));
        else placed.push(this.panelJson(each, { x, y, w, h: height }));
        x += w;
      }
      this.y = y + height;
    }
    return placed;
  }

  collapse(title: string, lines: readonly Line[]): Json {
    const gridPos = { x: 0, y: this.y++, w: COLUMNS, h: 1 };
    const id = ++this.id;
    return { id, type: 'row', title, collapsed: true, gridPos, panels: this.place(lines) };
  }

  private panelJson({ title, description, manual, queries, json }: Panel, gridPos: Json): Json {
    const isRange = json.type === 'timeseries';
    const targets = queries.map(([expression, legend], index) => ({
      refId: String.fromCharCode('A'.charCodeAt(0) + index),
      datasource: DATA_SOURCE,
      expr: expression.replaceAll('{@', () => `{${this.scope}`),
      legendFormat: legend ?? title,
      format: isRange ? 'time_series' : 'table',
      instant: !isRange,
      range: isRange,
    }));
    const links = [{ title: 'Manual', url: MANUAL + manual, targetBlank: true }];
    const id = ++this.id;
    return { id, title, description, datasource: DATA_SOURCE, gridPos, links, targets, ...json };
  }
}

function variables({ targets, server }: Dashboard): Json[] {
  const list = [
    {
      name: 'datasource',
      label: 'Data source',
      type: 'datasource',
      query: 'prometheus',
      refresh: 1,
      // The UID in provisioning/datasources. Without such a data source, Grafana picks the first.
      current: { text: 'Prometheus', value: 'meshpay-prometheus' },
    },
    queryVariable('committee', 'Committee', `label_values(${targets}, committee)`),
  ];
  if (server) {
    const selector = targets.replace('}', ', committee="$committee"}');
    const all = { multi: true, includeAll: true, allValue: '.+' };
    list.push({
      ...queryVariable(server.label, server.title, `label_values(${selector}, ${server.label})`),
      ...(server.isSingle ? {} : { ...all, current: { text: 'All', value: '$__all' } }),
    });
  }
  const fallback = 'label_replace(vector(1), "instance", "127.0.0.1:7390", "", "")';
  const servers = `query_result(instance:meshpay_manual:preferred or on () ${fallback})`;
  list.push({
    ...queryVariable('manual', 'Manual at', servers),
    description: 'The server on which the links to the manual open.',
    regex: '/instance="([^"]+)"/',
  });
  return list;
}

function queryVariable(name: string, label: string, query: string): Json {
  return {
    name,
    label,
    type: 'query',
    datasource: DATA_SOURCE,
    definition: query,
    query: { query, refId: name },
    refresh: 2,
    sort: 1,
    multi: false,
    includeAll: false,
  };
}

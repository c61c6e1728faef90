// The four kinds of panel. They use only Grafana's stat, table and timeseries, because its npm
// packages hold the code of those, so that the tests see what users see.
//
// Colours have one meaning: green is good, orange needs attention, red is bad, and grey is unknown
// or does not apply. A panel without data takes the colour of its first threshold, so that is never
// green or red. Only a state in words can be green.

export type Json = Record<string, unknown>;

/** A PromQL expression and its legend. `{@}` stands for the dashboard's label matchers. */
export type Query = readonly [expression: string, legend?: string];

export interface Panel {
  readonly title: string;
  readonly description: string;
  /** The section of the manual that says what to do, as a path below /docs/. */
  readonly manual: string;
  /** In 24ths of the page. By default, the panels of a line share it equally. */
  readonly width?: number;
  readonly queries: readonly Query[];
  /** The part of the panel's JSON that depends on its kind. */
  readonly json: Json & { readonly type: string };
}

export type Common = Pick<Panel, 'title' | 'description' | 'manual' | 'width'>;

export const GREY = '#606060';
export type Colour = 'green' | 'orange' | 'red' | typeof GREY;

export const MANUAL = 'http://${manual:raw}/docs/';

export const PER_SECOND = 'suffix:/s';

export const METRICS = 'reference/metrics.html';

/** Returns the path of an alert's section in the runbook, from its name without "MeshPay". */
export function runbook(alert: string): string {
  return `reference/alerts.html#meshpay${alert.toLowerCase()}`;
}

function steps(base: string, ...higher: (readonly [number, string])[]): Json {
  const rest = higher.map(([value, color]) => ({ color, value }));
  return { mode: 'absolute', steps: [{ color: base, value: null }, ...rest] };
}

interface Stat extends Common {
  readonly expression: string;
  /** The only label of the results, which names each. Without it, there is one result. */
  readonly label?: string;
  /** The text of a panel without results. */
  readonly empty?: string;
}

/** Prometheus returns the results in any order, so they are read as the rows of a sorted table. */
function stat(panel: Stat, defaults: Json, options: Json): Panel {
  const { title, description, manual, width, expression, label, empty = 'Unknown' } = panel;
  const json = {
    type: 'stat',
    fieldConfig: {
      defaults: { color: { mode: 'thresholds' }, noValue: empty, ...defaults },
      overrides: [],
    },
    options: {
      reduceOptions: { calcs: ['last'], fields: '', values: true, limit: 100 },
      textMode: label ? 'value_and_name' : 'value',
      graphMode: 'none',
      justifyMode: 'center',
      wideLayout: false,
      ...options,
    },
    transformations: label ? [{ id: 'sortBy', options: { sort: [{ field: label }] } }] : [],
  };
  return { title, description, manual, width, queries: [[expression]], json };
}

interface Figure extends Stat {
  readonly unit: string;
  readonly decimals?: number;
  /** The colours that apply from a value upwards. */
  readonly from?: readonly (readonly [number, 'orange' | 'red' | 'text'])[];
}

/** Current numbers. */
export function figure(panel: Figure): Panel {
  const { unit, decimals, from = [] } = panel;
  return stat(
    panel,
    { unit, decimals, thresholds: steps('text', ...from) },
    { colorMode: from.length > 0 ? 'value' : 'none', text: { titleSize: 14, valueSize: 24 } },
  );
}

interface Tiles extends Stat {
  /** The text and colour of each range of values, including both ends. */
  readonly ranges: readonly { from: number; to: number; text: string; colour: Colour }[];
  readonly valuePixels?: number;
}

/** A coloured tile for each result, with its value in words. */
export function tiles(panel: Tiles): Panel {
  const mappings = panel.ranges.map(({ from, to, text, colour }, index) => {
    // White text is hard to read on the default shades.
    const result = { text, color: colour === GREY ? GREY : `dark-${colour}`, index };
    return from === to
      ? { type: 'value', options: { [from]: result } }
      : { type: 'range', options: { from, to, result } };
  });
  return stat(
    panel,
    { unit: 'none', mappings, thresholds: steps(GREY) },
    {
      colorMode: 'background_solid',
      text: { titleSize: 14, valueSize: panel.valuePixels ?? 16 },
    },
  );
}

interface Graph extends Common {
  readonly queries: readonly Query[];
  readonly unit: string;
  readonly max?: number;
  /** The text of a graph without series. */
  readonly empty?: string;
  /** Draws every series in a shade of this colour. A single one then needs no legend. */
  readonly shade?: 'blue' | 'orange';
}

/** Values over time. */
export function graph({ queries, unit, max, empty, shade, ...common }: Graph): Panel {
  const hasLegend = queries.some(([, legend]) => legend !== undefined);
  const mode = hasLegend ? 'shades' : 'fixed';
  const defaults = {
    unit,
    min: 0,
    max,
    noValue: empty,
    color: shade ? { mode, fixedColor: shade } : { mode: 'palette-classic' },
    custom: { lineWidth: 2, fillOpacity: 0, showPoints: 'auto', pointSize: 3 },
  };
  const options = {
    legend: { showLegend: hasLegend, displayMode: 'list', placement: 'bottom', calcs: [] },
    tooltip: { mode: 'multi', sort: 'desc' },
  };
  const json = { type: 'timeseries', fieldConfig: { defaults, overrides: [] }, options };
  return { ...common, queries, json };
}

/** A graph of things that should not happen. Its legend lists only those that did. */
export function incidents(options: Omit<Graph, 'empty' | 'shade'>): Panel {
  const queries = options.queries.map(([rate, legend]): Query => [`${rate} > 0`, legend]);
  return graph({ ...options, queries, empty: 'None seen', shade: 'orange' });
}

export interface Column {
  readonly title: string;
  /** A label, or "Value #A" for the value of the first query. */
  readonly field: string;
  readonly widthPixels?: number;
  /** The text and colour of some values. */
  readonly words?: Readonly<Record<string, readonly [string, Colour | 'text']>>;
  readonly link?: string;
}

interface Table extends Common {
  readonly expressions: readonly string[];
  readonly columns: readonly Column[];
  readonly empty?: string;
}

/** A row for each combination of labels, sorted by the first column. */
export function table({ expressions, columns, empty, ...common }: Table): Panel {
  const names = columns.map(({ field }) => field);
  const organize = {
    indexByName: Object.fromEntries(names.map((name, index) => [name, index])),
    renameByName: Object.fromEntries(columns.map(({ field, title }) => [field, title])),
  };
  const defaults = {
    unit: 'none',
    noValue: empty ?? 'Unknown',
    color: { mode: 'thresholds' },
    thresholds: steps('text'),
    custom: { align: 'left', minWidth: 80 },
  };
  const json = {
    type: 'table',
    fieldConfig: { defaults, overrides: columns.flatMap(overridesOf) },
    options: { showHeader: true, cellHeight: 'sm' },
    transformations: [
      { id: 'merge', options: {} },
      { id: 'filterFieldsByName', options: { include: { names } } },
      { id: 'sortBy', options: { sort: [{ field: names[0] }] } },
      { id: 'organize', options: organize },
    ],
  };
  return { ...common, queries: expressions.map((each) => [each]), json };
}

function overridesOf({ title, widthPixels, words, link }: Column): Json[] {
  const properties: Json[] = [];
  if (widthPixels) properties.push({ id: 'custom.width', value: widthPixels });
  if (link) {
    properties.push({ id: 'links', value: [{ title: 'Runbook', url: link, targetBlank: true }] });
  }
  if (words) {
    const options = Object.fromEntries(
      Object.entries(words).map(([value, [text, color]], index) => [value, { text, color, index }]),
    );
    properties.push(
      { id: 'mappings', value: [{ type: 'value', options }] },
      { id: 'custom.cellOptions', value: { type: 'color-text' } },
    );
  }
  return properties.length > 0 ? [{ matcher: { id: 'byName', options: title }, properties }] : [];
}

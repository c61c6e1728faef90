/** The renderer's interface: one JSON request per line of stdin, one JSON response per line of stdout. */

export const VIEWPORT = { width: 1366, height: 768 };

export interface RenderRequest {
  /** Path of the dashboard's JSON file. */
  dashboard: string;
  /** Like `var-NAME=VALUE` in a Grafana URL: unknown names are ignored, unknown values are kept. */
  variables?: Record<string, string | string[]>;
  /** The time that the dashboard takes for "now". Defaults to the current time. */
  toMillis?: number;
  /** Defaults to the dashboard's time range. */
  rangeSeconds?: number;
  /** Opens every row, and makes the screenshot as tall as the dashboard. */
  expandRows?: boolean;
  /** Leaves room for Grafana's navigation menu, which is docked until the user closes it. */
  dockMenu?: boolean;
  /** Path of the PNG file to write. */
  screenshot?: string;
}

export type RenderResponse = DashboardReport | { error: string };

export interface DashboardReport {
  variables: Record<string, VariableReport>;
  /** From top to bottom and left to right, without the panels of collapsed rows. */
  panels: PanelReport[];
}

export interface VariableReport {
  /** An array for a multi-value variable. "All" is `$__all`. */
  value: string | string[];
  options: string[];
}

export interface PanelReport extends PanelContent {
  title: string;
  type: string;
  /** The title of the panel's row, or "". */
  row: string;
  /** The whole panel is visible without scrolling. */
  isAboveFold: boolean;
  isTitleCut: boolean;
  /** Query, transformation and rendering errors. */
  errors: string[];
  /** The text that an empty graph or table shows. */
  message?: string;
}

export interface PanelContent {
  /** A table needs scrolling, or a stat's text is clipped. */
  isOverflowing: boolean;
  tiles?: Tile[];
  rows?: Cell[][];
  legend?: string[];
  /** The number of finite points in a graph. */
  pointCount?: number;
}

export interface Tile {
  /** The small text, or "". With the text mode "name", the series name is in `text`. */
  name: string;
  text: string;
  colour: Colour;
}

export interface Cell {
  column: string;
  text: string;
  colour: Colour;
  /** The URL of the cell's only data link, or "". */
  link: string;
  /** The column is too narrow for the text. */
  isCut: boolean;
}

/** Yellow counts as orange. Grey, white and transparent are neutral. */
export type Colour = 'green' | 'orange' | 'red' | 'blue' | 'neutral' | 'other';

/** What the page offers to the Node.js process. */
export interface PageRenderer {
  render(dashboardJson: string, request: RenderRequest): Promise<DashboardReport>;
  /** Waits for the current dashboard again, after the viewport has changed. */
  waitUntilRendered(): Promise<void>;
}

declare global {
  interface Window {
    /** Resolves once the page has initialized Grafana's packages. */
    renderer: Promise<PageRenderer>;
  }
}

// The type of a dashboard file, assembled from the types that Grafana publishes. The version of
// @grafana/schema is that of the Grafana image in docker-compose.yml.
import type { Dataquery } from "@grafana/grafana-foundation-sdk/prometheus";
import type * as schema from "@grafana/schema";
import type * as stat from "@grafana/schema/dist/esm/raw/composable/stat/panelcfg/x/StatPanelCfg_types.gen";
import type * as table from "@grafana/schema/dist/esm/raw/composable/table/panelcfg/x/TablePanelCfg_types.gen";
import type * as series from "@grafana/schema/dist/esm/raw/composable/timeseries/panelcfg/x/TimeSeriesPanelCfg_types.gen";

/** JSON has the values of a string enum, not its members. */
type Json<T> = T extends string ? `${T}` : T extends object ? { [K in keyof T]: Json<T[K]> } : T;

/** The schema describes options with their defaults filled in; a file may leave those out. */
type Sparse<T> = T extends object ? { [K in keyof T]?: Sparse<T[K]> } : T;

type With<Base, Fields> = Omit<Base, keyof Fields> & Fields;

type Link = Partial<schema.DashboardLink>;

type Panel<Type, Options, Custom> = With<
  schema.Panel,
  {
    type: Type;
    links: Link[];
    targets: Omit<Dataquery, "_implementsDataqueryVariant">[];
    options: Sparse<Options>;
    fieldConfig: With<schema.FieldConfigSource, { defaults: With<schema.FieldConfig, { custom?: Sparse<Custom> }> }>;
  }
>;

type AnyPanel =
  | Panel<"stat", stat.Options, never>
  | Panel<"table", table.Options, table.FieldConfig>
  | Panel<"timeseries", series.Options, series.FieldConfig>;

// The fields that the Prometheus data source adds to variables are in neither package.
type Variable = With<schema.VariableModel, { definition?: string; query: string | { query: string; refId: string } }>;

export type Dashboard = Json<
  With<
    schema.Dashboard,
    {
      links: Link[];
      templating: { list: Variable[] };
      panels: (With<schema.RowPanel, { panels: AnyPanel[] }> | AnyPanel)[];
    }
  >
>;

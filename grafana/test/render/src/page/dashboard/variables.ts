import { DataSourceVariable, QueryVariable } from '@grafana/scenes';
import type { VariableModel } from '@grafana/schema';

export type Variable = DataSourceVariable | QueryVariable;

/** `selection` has the effect of `var-NAME=VALUE` in the dashboard's URL. */
export function createVariable(json: VariableModel, selection?: string | string[]): Variable {
  const variable = fromJson(json);
  if (selection !== undefined) variable.urlSync?.updateFromUrl({ [`var-${json.name}`]: selection });
  return variable;
}

function fromJson(json: VariableModel): Variable {
  const state = {
    name: json.name,
    label: json.label,
    description: json.description,
    hide: json.hide,
    regex: json.regex ?? '',
    value: json.current?.value ?? '',
    text: json.current?.text ?? '',
    isMulti: json.multi,
    includeAll: json.includeAll,
    defaultToAll: Boolean(json.includeAll),
    allValue: json.allValue || undefined,
  };
  switch (json.type) {
    case 'datasource':
      return new DataSourceVariable({ ...state, pluginId: json.query as string });
    case 'query':
      return new QueryVariable({
        ...state,
        datasource: json.datasource,
        query: json.query as string,
        refresh: json.refresh,
        sort: json.sort,
      });
    default:
      throw new Error(
        `unsupported type "${json.type}" of variable ${json.name}: use datasource or query`,
      );
  }
}

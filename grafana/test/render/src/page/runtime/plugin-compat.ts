// Replaces @grafana/plugin-compat/datasources, through which scenes finds data sources. That module
// imports names that only later Grafana versions export, which esbuild rejects.
import type { DataSourceApi, DataSourceInstanceSettings } from '@grafana/data';
import { getDataSourceSrv, type GetDataSourceListFilters } from '@grafana/runtime';
import type { DataSourceRef } from '@grafana/schema';

type Settings = DataSourceInstanceSettings;

export const getDataSourceInstance = (reference?: DataSourceRef | string): Promise<DataSourceApi> =>
  getDataSourceSrv().get(reference);

export const getDataSourceInstanceList = (filters: GetDataSourceListFilters): Promise<Settings[]> =>
  Promise.resolve(getDataSourceSrv().getList(filters));

export const getDefaultDataSourceInstanceListItem = (
  items: Settings[],
): Promise<Settings | undefined> => Promise.resolve(items.find(({ isDefault }) => isDefault));

import {
  type DataQueryRequest,
  type DataSourceApi,
  EventBusSrv,
  LoadingState,
  type PanelData,
  preProcessPanelData,
} from '@grafana/data';
import { initPluginTranslations } from '@grafana/i18n';
import {
  type DataSourceSrv,
  setAppEvents,
  setDataSourceSrv,
  setPluginImportUtils,
  setRunRequest,
  setTemplateSrv,
  type TemplateSrv,
} from '@grafana/runtime';
import { from, map } from 'rxjs';
import { panelPlugin } from '../panels/plugins';
import { PrometheusDataSource, SETTINGS } from '../prometheus/data-source';
import { fillRegistries } from './registries';

/** Supplies the services that Grafana's packages expect from Grafana's application. */
export async function installRuntime(prometheusUrl: string): Promise<void> {
  await initPluginTranslations('grafana-scenes');
  fillRegistries();
  setAppEvents(new EventBusSrv());
  setRunRequest(runRequest);
  setDataSourceSrv(dataSourceService(new PrometheusDataSource(prometheusUrl)) as DataSourceSrv);
  // Scenes interpolates variables itself, and only asks this service for ad hoc filters.
  setTemplateSrv({ getVariables: () => [] } as Partial<TemplateSrv> as TemplateSrv);
  setPluginImportUtils({
    getPanelPluginFromCache: panelPlugin,
    importPanelPlugin: (type) => Promise.resolve(panelPlugin(type)),
  });
}

function dataSourceService(dataSource: DataSourceApi): Partial<DataSourceSrv> {
  return {
    get(reference) {
      const uid = typeof reference === 'string' ? reference : reference?.uid;
      const isKnown = !uid || uid.startsWith('$') || uid === SETTINGS.uid;
      return isKnown
        ? Promise.resolve(dataSource)
        : Promise.reject(new Error(`data source ${uid} was not found`));
    },
    getList: (filters) => (filters?.pluginId === SETTINGS.type ? [SETTINGS] : []),
    getInstanceSettings: () => SETTINGS,
  };
}

/** Behaves like public/app/features/query/state/runRequest.ts for a response in one packet. */
function runRequest(dataSource: DataSourceApi, request: DataQueryRequest) {
  return from(dataSource.query(request)).pipe(
    map(({ data, errors }) =>
      preProcessPanelData({
        state: errors?.length ? LoadingState.Error : LoadingState.Done,
        series: data as PanelData['series'],
        errors,
        request,
        timeRange: request.range,
      }),
    ),
  );
}

import 'react-grid-layout/css/styles.css';
import 'uplot/dist/uPlot.min.css';
import './page.css';
import { ThemeContext } from '@grafana/data';
import { config } from '@grafana/runtime';
import type { Dashboard } from '@grafana/schema';
import { GlobalStyles } from '@grafana/ui';
import type { ReactNode } from 'react';
import { flushSync } from 'react-dom';
import { createRoot } from 'react-dom/client';
import type { DashboardReport, PageRenderer, RenderRequest } from '../protocol';
import { DashboardScene } from './dashboard/DashboardScene';
import { reportDashboard } from './report/dashboard';
import { waitUntilRendered } from './report/wait';
import { atTime } from './runtime/clock';
import { installRuntime } from './runtime/services';

const root = createRoot(document.body.appendChild(document.createElement('main')));
let scene: DashboardScene;

function show(content: ReactNode) {
  flushSync(() =>
    root.render(
      <ThemeContext.Provider value={config.theme2}>
        <GlobalStyles />
        {content}
      </ThemeContext.Provider>,
    ),
  );
}

async function render(dashboardJson: string, request: RenderRequest): Promise<DashboardReport> {
  atTime(request.toMillis, () => {
    scene = new DashboardScene(JSON.parse(dashboardJson) as Dashboard, request);
    show(<scene.Component key={scene.state.key} model={scene} />);
  });
  await waitUntilRendered(scene);
  return reportDashboard(scene);
}

async function start(): Promise<PageRenderer> {
  await installRuntime(new URLSearchParams(location.search).get('prometheus') ?? '');
  // Panels measure their text only once, so load the fonts that the global styles declare first.
  show(null);
  await Promise.all([400, 500].map((weight) => document.fonts.load(`${weight} 1em Inter`)));
  return { render, waitUntilRendered: () => waitUntilRendered(scene) };
}

window.renderer = start();

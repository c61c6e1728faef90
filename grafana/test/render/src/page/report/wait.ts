import type { VizPanel } from '@grafana/scenes';
import type { DashboardScene } from '../dashboard/DashboardScene';
import { visiblePanels } from '../dashboard/grid';
import { panelElement } from './dom';

const TIMEOUT_MILLIS = 60_000;

/** A ResizeObserver reports in one frame, and React renders the result before the next. */
const QUIET_FRAMES = 2;

let pendingFetches = 0;
let hasUncaughtError = false;

window.addEventListener('error', () => (hasUncaughtError = true));

// Icons are fetched after they are mounted, and nothing in the DOM says that one is still missing.
const nativeFetch = window.fetch.bind(window);
window.fetch = async (...parameters) => {
  pendingFetches++;
  try {
    const response = await nativeFetch(...parameters);
    await response.clone().arrayBuffer();
    return response;
  } finally {
    pendingFetches--;
  }
};

/** Resolves once every variable and panel has its data, and the DOM has stopped changing. */
export async function waitUntilRendered(scene: DashboardScene): Promise<void> {
  const deadline = performance.now() + TIMEOUT_MILLIS;
  let quietFrames = 0;
  const observer = new MutationObserver(() => (quietFrames = 0));
  observer.observe(document.body, {
    subtree: true,
    childList: true,
    attributes: true,
    characterData: true,
  });
  try {
    while (quietFrames <= QUIET_FRAMES) {
      await new Promise(requestAnimationFrame);
      if (hasUncaughtError) throw new Error('the page threw an error');
      const pending = pendingWork(scene);
      quietFrames = pending.length === 0 ? quietFrames + 1 : 0;
      if (performance.now() > deadline) {
        throw new Error(
          `timed out waiting for ${pending.join(', ') || 'the page to stop changing'}`,
        );
      }
    }
  } finally {
    observer.disconnect();
  }
}

function pendingWork(scene: DashboardScene): string[] {
  const variables = scene.variables.map((variable) => variable.state);
  const failed = variables.find((variable) => variable.error);
  if (failed) throw new Error(`variable ${failed.name} failed: ${String(failed.error)}`);
  return [
    ...variables.filter((variable) => variable.loading).map(({ name }) => `variable ${name}`),
    ...visiblePanels(scene.state.grid)
      .filter(({ panel }) => !isRendered(panel))
      .map(({ panel }) => `panel "${panel.state.title}"`),
    ...(pendingFetches > 0 ? ['HTTP responses'] : []),
  ];
}

function isRendered(panel: VizPanel): boolean {
  const content = ':is(.stat-tile, [role=grid], canvas, .panel-message, .panel-error)';
  const loaded = '.panel-content:is([data-state=Done], [data-state=Error])';
  return Boolean(panelElement(panel)?.querySelector(`${loaded} ${content}`));
}

// What the browser tests report to .ci/run and .ci/test-times. Other runs set neither variable.
import { appendFileSync, readFileSync, readdirSync } from 'node:fs';
import { basename } from 'node:path';
import { test as base } from '@playwright/test';

/** USER_HZ, which is 100 on x86-64 and aarch64 (time(7)). */
const TICKS_PER_SECOND = 100;

/** Counts a new site or browser context against the stage's budget in .ci/budgets.tsv. */
export function count(what: 'site' | 'context'): void {
  const file = process.env.MESHPAY_BUDGET_LOG;
  if (file) appendFileSync(file, `${what}\t${basename(base.info().file)}\n`);
}

/**
 * Returns the CPU seconds of this worker and the processes below it. In proc_pid_stat(5), field 4 is
 * the parent, and fields 14 to 17 are the times of a process and of the children that it has awaited.
 */
function processTreeSeconds(): number {
  const processes = readdirSync('/proc').flatMap((pid) => {
    try {
      const fromThirdField = readFileSync(`/proc/${Number(pid)}/stat`, 'utf8')
        .replace(/^.*\) /s, '')
        .split(' ')
        .map(Number);
      const ticks = fromThirdField.slice(11, 15).reduce((sum, each) => sum + each);
      return [{ pid: Number(pid), parent: fromThirdField[1], ticks }];
    } catch {
      return []; // The entry is not a process, or the process has ended.
    }
  });
  const tree = processes.filter(({ pid }) => pid === process.pid);
  for (const { pid } of tree) tree.push(...processes.filter(({ parent }) => parent === pid));
  return tree.reduce((sum, { ticks }) => sum + ticks, 0) / TICKS_PER_SECOND;
}

/** Playwright's `test`, which counts browser contexts and records each test's CPU time. */
export const test = base.extend<{ recordTimes: void }>({
  browser: [
    async ({ browser }, use) => {
      const newContext = browser.newContext.bind(browser);
      browser.newContext = (options) => {
        count('context');
        return newContext(options);
      };
      await use(browser);
    },
    { scope: 'worker' },
  ],
  recordTimes: [
    // eslint-disable-next-line no-empty-pattern -- Playwright reads dependencies from the pattern.
    async ({}, use, { file, title }) => {
      const times = process.env.MESHPAY_TEST_TIMES;
      if (!times) return use();
      const [startSeconds, startMillis] = [processTreeSeconds(), performance.now()];
      await use();
      const seconds = [
        processTreeSeconds() - startSeconds,
        (performance.now() - startMillis) / 1e3,
      ];
      const columns = [...seconds.map((each) => each.toFixed(1)), `${basename(file)}: ${title}`];
      appendFileSync(times, `${columns.join('\t')}\n`);
    },
    { auto: true },
  ],
});

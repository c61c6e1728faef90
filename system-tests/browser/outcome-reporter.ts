import type { Reporter, TestCase, TestResult } from '@playwright/test/reporter';
import { recordOutcome } from '../../browser/client/test/outcomes.js';

/** Tells .ci/run which browser tests ran, and which were skipped. */
export default class OutcomeReporter implements Reporter {
  onTestEnd(test: TestCase, result: TestResult): void {
    const annotation = result.annotations.find(({ type }) => type === 'skip' || type === 'fixme');
    const skipReason = result.status === 'skipped' ? (annotation?.description ?? '') : undefined;
    // The path begins with the root, the project and the file.
    recordOutcome(test.location.file, test.titlePath().slice(3).join(' > '), skipReason);
  }

  printsToStdio(): boolean {
    return false;
  }
}

import { appendFileSync } from 'node:fs';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

/**
 * Appends a test that ran or was skipped to the log that .ci/outcomes.sh checks. Outside .ci/run, it
 * does nothing.
 */
export function recordOutcome(file: string, title: string, skipReason: string | undefined): void {
  const log = process.env.MESHPAY_OUTCOME_LOG;
  const outcome = skipReason === undefined ? 'ran' : 'skipped';
  const fields = [outcome, `${relative(ROOT, file)}#${title}`, skipReason ?? ''];
  if (log) appendFileSync(log, `${fields.map((text) => text.replace(/\s+/g, ' ')).join('\t')}\n`);
}

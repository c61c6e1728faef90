import { Backoff, type Deadline } from './deadline.js';

// The pauses after an error or an invalid response (docs/spec/transport.md#retries).
const RETRY_FIRST_MILLIS = 50;
const RETRY_MAX_MILLIS = 2_000;

/** Repeats an attempt with exponential backoff until it returns true or the deadline ends. */
export async function retry(deadline: Deadline, attempt: () => Promise<boolean>): Promise<void> {
  const backoff = new Backoff(RETRY_FIRST_MILLIS, RETRY_MAX_MILLIS);
  while (!deadline.ended() && !(await attempt())) await deadline.sleep(backoff.next());
}

/**
 * Retries an attempt at all nodes in parallel, and ends the deadline when all are done. An attempt
 * ends the deadline itself once the answers suffice.
 */
export async function broadcast(
  nodes: Iterable<number>,
  deadline: Deadline,
  attempt: (node: number) => Promise<boolean>,
): Promise<void> {
  try {
    await Promise.all([...nodes].map((node) => retry(deadline, () => attempt(node))));
  } finally {
    deadline.end();
  }
}

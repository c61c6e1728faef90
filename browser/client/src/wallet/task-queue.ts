/** Runs tasks one after another. It only saves work: safety never depends on it. */
export class TaskQueue {
  private tail: Promise<unknown> = Promise.resolve();
  private unfinished = 0;

  /** The number of tasks that are running or waiting. */
  get length(): number {
    return this.unfinished;
  }

  run<T>(task: () => Promise<T>): Promise<T> {
    this.unfinished++;
    const result = this.tail.then(task).finally(() => this.unfinished--);
    this.tail = result.catch(() => undefined);
    return result;
  }
}

/** Lets concurrent callers share one run of a task. The run always starts after their calls. */
export function coalesced<T>(task: () => Promise<T>): () => Promise<T> {
  const queue = new TaskQueue();
  let waiting: Promise<T> | undefined;
  return () =>
    (waiting ??= queue.run(() => {
      waiting = undefined;
      return task();
    }));
}

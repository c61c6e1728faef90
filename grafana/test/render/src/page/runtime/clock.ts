const realNow = Date.now;

/**
 * Runs an action while the page's clock stands at a time, by default the real one. The clock runs on
 * from there. A past time thus keeps its relative range, such as "Last 15 minutes".
 */
export function atTime<T>(millis: number | undefined, action: () => T): T {
  const time = millis ?? realNow();
  Date.now = () => time;
  try {
    return action();
  } finally {
    const offset = time - realNow();
    Date.now = () => realNow() + offset;
  }
}

/** Whether a time is at most so long ago. One that is far ahead shows a clock that was set back. */
export function isRecent(atMillis: number, windowMillis: number): boolean {
  return Math.abs(Date.now() - atMillis) < windowMillis;
}

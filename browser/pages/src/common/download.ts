/** Safari reads the blob after the click has returned, so its URL must outlive the call. */
const URL_LIFETIME_MILLIS = 60_000;

/** Offers content as a file to save. */
export function download(filename: string, content: string | Blob, type: string): void {
  const anchor = document.createElement('a');
  anchor.href = URL.createObjectURL(new Blob([content], { type }));
  anchor.download = filename;
  anchor.click();
  setTimeout(() => URL.revokeObjectURL(anchor.href), URL_LIFETIME_MILLIS);
}

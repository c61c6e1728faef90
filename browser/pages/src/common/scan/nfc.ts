// Web NFC (w3c.github.io/web-nfc), which only Chromium on Android has. It needs a secure origin and
// the permission "nfc", and pauses while the page is hidden. Permissions-Policy does not govern it.
import { Observable } from '../observable.js';

interface NdefRecord {
  readonly recordType: string;
  readonly encoding?: string | null;
  readonly data?: DataView | string | null;
}

interface NdefReader {
  onreading: (event: { message: { records: readonly NdefRecord[] } }) => void;
  scan(): Promise<void>;
  write(message: { records: NdefRecord[] }, options: { signal: AbortSignal }): Promise<void>;
}

const { NDEFReader } = globalThis as { NDEFReader?: new () => NdefReader };

const TEXT_RECORDS = ['url', 'absolute-url', 'text'];

export const hasNfc = NDEFReader !== undefined;
export const isReadingTags = new Observable(false);
let pendingWrites = 0;

/** Reads tags from now on, so that Android no longer opens their links. Call it from a tap, unless allowed. */
export async function readTags(onCode: (text: string) => void): Promise<void> {
  if (!NDEFReader || isReadingTags.value) return;
  const reader = new NDEFReader();
  reader.onreading = ({ message }) => {
    const record = message.records.find(({ recordType }) => TEXT_RECORDS.includes(recordType));
    // A tag that is about to be written is read first.
    if (!(record?.data instanceof DataView) || pendingWrites > 0) return;
    onCode(new TextDecoder(record.encoding ?? undefined).decode(record.data));
  };
  isReadingTags.set(true);
  await reader.scan().catch(() => isReadingTags.set(false));
}

/** Waits for a tag, and replaces its content with the link. */
export async function writeTag(link: string, signal: AbortSignal): Promise<void> {
  if (!NDEFReader) throw new Error('this browser has no Web NFC');
  pendingWrites++;
  try {
    await new NDEFReader().write({ records: [{ recordType: 'url', data: link }] }, { signal });
  } finally {
    pendingWrites--;
  }
}

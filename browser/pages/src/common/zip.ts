// Writes a ZIP archive of text files, up to 4 GiB (PKWARE APPNOTE, section 4.3).

const CRC_TABLE = Int32Array.from({ length: 256 }, (_, crc) => {
  for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
  return crc;
});
const BUFFER_CHARS = 1 << 20;
const VERSION = 20;
const STORED = 0;
const DEFLATED = 8;
/** 1 January 1980, the earliest date. */
const DATE = 0x21;

/** A file with an ASCII name. Its text is kept in blobs, which a browser can move to the disk. */
export class ZipEntry {
  readonly name: string;
  private readonly blobs: Blob[] = [];
  private buffer = '';
  private crc = -1;

  constructor(name: string) {
    this.name = name;
  }

  append(text: string): this {
    this.buffer += text;
    if (this.buffer.length > BUFFER_CHARS) this.flush();
    return this;
  }

  finish(): { content: Blob; crc: number } {
    this.flush();
    return { content: new Blob(this.blobs), crc: ~this.crc };
  }

  private flush(): void {
    const bytes = new TextEncoder().encode(this.buffer);
    this.crc = bytes.reduce(
      (crc, byte) => (crc >>> 8) ^ (CRC_TABLE[(crc ^ byte) & 0xff] ?? 0),
      this.crc,
    );
    this.blobs.push(new Blob([bytes]));
    this.buffer = '';
  }
}

const u16 = (...values: number[]): Blob =>
  new Blob([Uint8Array.from(values.flatMap((value) => [value, value >>> 8]))]);
const u32 = (...values: number[]): Blob => u16(...values.flatMap((value) => [value, value >>> 16]));

/** Strips zlib's header and checksum (RFC 1950), because fewer browsers have "deflate-raw". */
async function deflate(content: Blob): Promise<Blob> {
  const stream = content.stream().pipeThrough(new CompressionStream('deflate'));
  return (await new Response(stream).blob()).slice(2, -4);
}

export async function zip(entries: readonly ZipEntry[]): Promise<Blob> {
  const method = typeof CompressionStream === 'undefined' ? STORED : DEFLATED;
  let files = new Blob([]);
  let directory = new Blob([]);
  for (const entry of entries) {
    const { name } = entry;
    const { content, crc } = entry.finish();
    const data = method === STORED ? content : await deflate(content);
    const header = new Blob([
      u16(VERSION, 0, method, 0, DATE),
      u32(crc, data.size, content.size),
      u16(name.length, 0),
    ]);
    const place = new Blob([u16(0, 0, 0), u32(0, files.size)]);
    directory = new Blob([directory, 'PK\x01\x02', u16(VERSION), header, place, name]);
    files = new Blob([files, 'PK\x03\x04', header, name, data]);
  }
  const counts = u16(0, 0, entries.length, entries.length);
  return new Blob([
    files,
    directory,
    'PK\x05\x06',
    counts,
    u32(directory.size, files.size),
    u16(0),
  ]);
}

import { crc32, inflateRawSync } from 'node:zlib';
import { afterEach, expect, it, vi } from 'vitest';
import { Workbook } from './workbook.js';

/** Follows the central directory, as spreadsheet programs do. */
async function unzip(blob: Blob): Promise<Record<string, string>> {
  const zip = Buffer.from(await blob.arrayBuffer());
  const files: Record<string, string> = {};
  for (let at = zip.readUInt32LE(zip.length - 6); at < zip.length - 22;) {
    const name = zip.toString('ascii', at + 46, at + 46 + zip.readUInt16LE(at + 28));
    const start = zip.readUInt32LE(at + 42) + 30 + name.length;
    const data = zip.subarray(start, start + zip.readUInt32LE(at + 20));
    const content = zip[at + 10] === 0 ? data : inflateRawSync(data);
    expect(zip.readUInt32LE(at + 16)).toBe(crc32(content));
    files[name] = content.toString();
    at += 46 + name.length;
  }
  return files;
}

afterEach(() => void vi.unstubAllGlobals());

it.each([true, false])('keeps types, digits and rows (compressed: %s)', async (isCompressed) => {
  if (!isCompressed) vi.stubGlobal('CompressionStream', undefined);
  const columns = { titles: ['time', 'name', 'amount'], types: ['date', 'text', 'number'] };
  const files = await unzip(
    await new Workbook(2)
      .add({ ...columns, rows: [['2026-12-21 12:00:00', '007', '-3.05']] })
      .add({ ...columns, rows: [['', '=Zoë<_x0041_', '12345678901234.56']] })
      .finish(),
  );
  const strings = files['xl/sharedStrings.xml']?.match(/<t>[^<]*/g) ?? [];
  const values = (sheet: number): string | undefined =>
    files[`xl/worksheets/sheet${sheet}.xml`]
      ?.replace(/t="s"><v>(\d+)/g, (_, index: string) => strings[Number(index)] ?? '')
      .match(/<[tv]>[^<]*/g)
      ?.join('');
  expect(Object.values(files).join()).not.toContain('inlineStr');
  expect(values(1)).toBe('<t>time<t>name<t>amount<v>46377.5<t>007<v>-3.05');
  expect(values(2)).toBe('<t>time<t>name<t>amount<t>=Zoë&#60;_x005F_x0041_<t>12345678901234.56');
  expect(files['xl/styles.xml']).toContain('formatCode="0.00"');
});

// Writes a table as an XLSX workbook (ECMA-376). Its cells have types, so spreadsheets of every
// region read them alike. The page builds it, because a till's takings are only there, and the
// console's tables come in parts.
import { download } from './download.js';
import { ZipEntry, zip } from './zip.js';

/** Rows of text. A number has a decimal point, and a date is `2027-07-17 01:30:00` or its day. */
export interface Cells {
  readonly titles: readonly string[];
  /** Of each column: `text`, `number` or `date`. */
  readonly types: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

const SCHEMAS = 'http://schemas.openxmlformats.org';
const MAIN = `xmlns="${SCHEMAS}/spreadsheetml/2006/main"`;
const RELATIONS = `${SCHEMAS}/officeDocument/2006/relationships`;
const MEDIA = 'application/vnd.openxmlformats-officedocument.spreadsheetml';
const SHEET_END = '</sheetData></worksheet>';
const SHEET_ROWS_MAX = 1_048_576;
/** Spreadsheet programs would round a longer number, so it becomes text. */
const DIGITS_MAX = 15;
const WIDTH_MIN = 14;
const WIDTH_MAX = 70;
const FIRST_DAY_MILLIS = Date.UTC(1899, 11, 30);
const DAY_MILLIS = 86_400_000;
const FIRST_FORMAT_ID = 164;

/** XML forbids some characters, and _x0041_ would stand for one (ST_Xstring). */
const escape = (text: string): string =>
  text
    .replace(/[\p{Cc}\ufffe\uffff]/gu, ' ')
    .replace(/_(?=x[\da-fA-F]{4}_)/g, '_x005F_')
    .replace(/[&<>]/g, (character) => `&#${character.charCodeAt(0)};`);

const each = <T>(items: readonly T[], xml: (item: T, index: number) => string): string =>
  items.map(xml).join('');

const relations = (targets: readonly (readonly [type: string, path: string])[]): string =>
  `<Relationships xmlns="${SCHEMAS}/package/2006/relationships">` +
  each(
    targets,
    ([type, path], i) => `<Relationship Id="r${i}" Type="${RELATIONS}/${type}" Target="${path}"/>`,
  ) +
  '</Relationships>';

/** Collects the parts of one table. A full sheet continues on the next. */
export class Workbook {
  private readonly sheets: ZipEntry[] = [];
  /** A cell's style is the index of its number format. */
  private readonly formats = ['General'];
  /** Apple's viewers show inline strings as empty cells (box/spout#85). */
  private readonly strings = new Map<string, number>();
  private readonly stringsPart = new ZipEntry('xl/sharedStrings.xml').append(`<sst ${MAIN}>`);
  private readonly rowsMax: number;
  private rows = 0;

  constructor(rowsMax = SHEET_ROWS_MAX) {
    this.rowsMax = rowsMax;
  }

  add(cells: Cells): this {
    let sheet = this.sheets.at(-1) ?? this.newSheet(cells);
    for (const row of cells.rows) {
      if (this.rows === this.rowsMax) sheet = this.newSheet(cells);
      sheet.append(this.row(row, cells.types));
    }
    return this;
  }

  /** Finishes the workbook, and downloads it as NAME.xlsx. */
  async save(name: string): Promise<void> {
    download(`${name}.xlsx`, await this.finish(), `${MEDIA}.sheet`);
  }

  finish(): Promise<Blob> {
    const parts = [
      ...this.sheets.map(({ name }) => ['worksheet', name.slice('xl/'.length)] as const),
      ['styles', 'styles.xml'] as const,
      ['sharedStrings', 'sharedStrings.xml'] as const,
    ];
    const files = {
      '[Content_Types].xml':
        `<Types xmlns="${SCHEMAS}/package/2006/content-types">` +
        '<Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/>' +
        each(
          [['sheet.main', 'workbook.xml'] as const, ...parts],
          ([type, path]) => `<Override PartName="/xl/${path}" ContentType="${MEDIA}.${type}+xml"/>`,
        ) +
        '</Types>',
      '_rels/.rels': relations([['officeDocument', 'xl/workbook.xml']]),
      'xl/_rels/workbook.xml.rels': relations(parts),
      'xl/workbook.xml':
        `<workbook ${MAIN} xmlns:r="${RELATIONS}"><sheets>` +
        each(
          this.sheets,
          (_, i) => `<sheet name="Sheet${i + 1}" sheetId="${i + 1}" r:id="r${i}"/>`,
        ) +
        '</sheets></workbook>',
      'xl/styles.xml': this.styles(),
    };
    return zip([
      ...Object.entries(files).map(([name, xml]) => new ZipEntry(name).append(xml)),
      ...this.sheets.map((sheet) => sheet.append(SHEET_END)),
      this.stringsPart.append('</sst>'),
    ]);
  }

  private newSheet({ titles, rows }: Cells): ZipEntry {
    // A number that does not fit its column is shown as ###.
    const columns = each(titles, (title, i) => {
      const length = rows.reduce((most, row) => Math.max(most, row[i]?.length ?? 0), title.length);
      const width = Math.min(Math.max(length + 4, WIDTH_MIN), WIDTH_MAX);
      return `<col min="${i + 1}" max="${i + 1}" width="${width}" customWidth="1"/>`;
    });
    const sheet = new ZipEntry(`xl/worksheets/sheet${this.sheets.length + 1}.xml`);
    this.sheets.push(sheet);
    this.rows = 0;
    return sheet.append(
      `<worksheet ${MAIN}><cols>${columns}</cols><sheetData>${this.row(titles, [])}`,
    );
  }

  private row(cells: readonly string[], types: readonly string[]): string {
    return `<row r="${++this.rows}">${each(cells, (text, i) => this.cell(text, types[i]))}</row>`;
  }

  private cell(text: string, type: string | undefined): string {
    if (text === '') return '<c/>';
    if (type === 'date') {
      const [day, time] = text.split(' ');
      const days = (Date.parse(`${day}T${time ?? '00:00'}Z`) - FIRST_DAY_MILLIS) / DAY_MILLIS;
      return `<c s="${this.style(time ? 'yyyy-mm-dd hh:mm:ss' : 'yyyy-mm-dd')}"><v>${days}</v></c>`;
    }
    if (type === 'number' && text.replace(/^[-0.]+|[0.]+$|\./g, '').length <= DIGITS_MAX) {
      return `<c s="${this.style(text.replace(/^-?\d+|\d/g, '0'))}"><v>${text}</v></c>`;
    }
    if (!this.strings.has(text)) {
      this.strings.set(text, this.strings.size);
      this.stringsPart.append(`<si><t>${escape(text)}</t></si>`);
    }
    return `<c s="${this.style('@')}" t="s"><v>${this.strings.get(text)}</v></c>`;
  }

  private style(format: string): number {
    if (!this.formats.includes(format)) this.formats.push(format);
    return this.formats.indexOf(format);
  }

  private styles(): string {
    return (
      `<styleSheet ${MAIN}><numFmts>` +
      each(
        this.formats,
        (code, i) => `<numFmt numFmtId="${FIRST_FORMAT_ID + i}" formatCode="${code}"/>`,
      ) +
      '</numFmts><fonts><font><sz val="11"/><name val="Calibri"/></font></fonts><fills>' +
      each(['none', 'gray125'], (type) => `<fill><patternFill patternType="${type}"/></fill>`) +
      '</fills><borders><border/></borders><cellStyleXfs><xf/></cellStyleXfs><cellXfs>' +
      each(
        this.formats,
        (_, i) => `<xf numFmtId="${FIRST_FORMAT_ID + i}" xfId="0" applyNumberFormat="1"/>`,
      ) +
      '</cellXfs></styleSheet>'
    );
  }
}

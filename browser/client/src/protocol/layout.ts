// The Simple Binary Encoding of docs/spec/encoding.md. Every value has exactly one encoding.
import { concatBytes } from './bytes.js';
import { InputError } from './input-error.js';

export const I64_MAX = 2n ** 63n - 1n;
export const KEY_BYTES = 32;
export const DIGEST_BYTES = 32;
export const SIGNATURE_BYTES = 64;

const SCHEMA_ID = 19792;
const SCHEMA_VERSION = 1;
const DATA_BYTES_MAX = 65_534;

export function malformed(reason: string): InputError {
  return new InputError('malformedMessage', `malformed message: ${reason}`);
}

/** The identity of a message or document in its header. */
export interface Template {
  readonly id: number;
  readonly blockLength: number;
}

/** Reads fields in order and checks every length before using it. */
export class Reader {
  private readonly view: DataView;
  private offset = 0;

  private constructor(private readonly source: Uint8Array) {
    this.view = new DataView(source.buffer, source.byteOffset, source.byteLength);
  }

  /** Reads one value, which must fill the bytes exactly. */
  static whole<T>(bytes: Uint8Array, read: (reader: Reader) => T): T {
    const reader = new Reader(bytes);
    const value = read(reader);
    if (reader.offset !== bytes.length) throw malformed('bytes follow the last field');
    return value;
  }

  u8(): number {
    return this.view.getUint8(this.advance(1));
  }

  u16(): number {
    return this.view.getUint16(this.advance(2), true);
  }

  u32(): number {
    return this.view.getUint32(this.advance(4), true);
  }

  i64(): bigint {
    return this.view.getBigInt64(this.advance(8), true);
  }

  i128(): bigint {
    const low = BigInt.asUintN(64, this.i64());
    return (this.i64() << 64n) | low;
  }

  /** Returns a copy. Node's `Buffer.slice` would share memory with the socket's buffer. */
  bytes(length: number): Uint8Array {
    const start = this.advance(length);
    return new Uint8Array(this.source.subarray(start, start + length));
  }

  data(): Uint8Array {
    const length = this.u16();
    if (length > DATA_BYTES_MAX) throw malformed('variable data is too long');
    return this.bytes(length);
  }

  /** Reads a header and returns the name of its template, which must be one of those given. */
  header<Name extends string>(templates: Readonly<Record<Name, Template>>): Name {
    const blockLength = this.u16();
    const id = this.u16();
    if (this.u16() !== SCHEMA_ID || this.u16() !== SCHEMA_VERSION) {
      throw malformed('unknown schema or version');
    }
    const name = (Object.keys(templates) as Name[]).find((each) => templates[each].id === id);
    if (name === undefined) throw malformed(`unexpected template ${id}`);
    if (templates[name].blockLength !== blockLength) throw malformed('wrong block length');
    return name;
  }

  group<T>(blockLength: number, readEntry: () => T): T[] {
    if (this.u16() !== blockLength) throw malformed('wrong block length in a group');
    const entries: T[] = [];
    for (let left = this.u16(); left > 0; left--) entries.push(readEntry());
    return entries;
  }

  /** Reads a u8 enumeration whose values are numbered from 1. */
  choice<T>(values: readonly T[]): T {
    const value = values[this.u8() - 1];
    if (value === undefined) throw malformed('unknown enumeration value');
    return value;
  }

  private advance(length: number): number {
    if (length > this.source.length - this.offset) throw malformed('a field runs past the end');
    this.offset += length;
    return this.offset - length;
  }
}

/** Writes fields in order. A value that does not fit its field is a RangeError, never truncated. */
export class Writer {
  private readonly parts: Uint8Array[] = [];

  u8(value: number): this {
    return this.unsigned(value, 1);
  }

  u16(value: number): this {
    return this.unsigned(value, 2);
  }

  u32(value: number): this {
    return this.unsigned(value, 4);
  }

  i64(value: bigint): this {
    if (BigInt.asIntN(64, value) !== value) throw new RangeError(`${value} does not fit an i64`);
    const bytes = new Uint8Array(8);
    new DataView(bytes.buffer).setBigInt64(0, value, true);
    return this.bytes(bytes);
  }

  i128(value: bigint): this {
    return this.i64(BigInt.asIntN(64, value)).i64(value >> 64n);
  }

  bytes(bytes: Uint8Array, length: number = bytes.length): this {
    if (bytes.length !== length) {
      throw new RangeError(`expected ${length} bytes, but got ${bytes.length}`);
    }
    this.parts.push(bytes);
    return this;
  }

  data(bytes: Uint8Array): this {
    if (bytes.length > DATA_BYTES_MAX) throw new RangeError('variable data is too long');
    return this.u16(bytes.length).bytes(bytes);
  }

  header(template: Template): this {
    return this.u16(template.blockLength).u16(template.id).u16(SCHEMA_ID).u16(SCHEMA_VERSION);
  }

  group<T>(blockLength: number, entries: readonly T[], writeEntry: (entry: T) => unknown): this {
    this.u16(blockLength).u16(entries.length);
    for (const entry of entries) writeEntry(entry);
    return this;
  }

  /** Writes a u8 enumeration whose values are numbered from 1. */
  choice<T>(values: readonly T[], value: T): this {
    return this.u8(values.indexOf(value) + 1);
  }

  finish(): Uint8Array<ArrayBuffer> {
    return concatBytes(...this.parts);
  }

  private unsigned(value: number, length: number): this {
    if (!Number.isInteger(value) || value < 0 || value >= 2 ** (8 * length)) {
      throw new RangeError(`${value} does not fit a u${8 * length}`);
    }
    return this.bytes(Uint8Array.from({ length }, (_, index) => value >>> (8 * index)));
  }
}

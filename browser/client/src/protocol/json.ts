import { fromHex } from './bytes.js';
import { InputError, type InputErrorCode } from './input-error.js';
import { I64_MAX } from './layout.js';

const STRING_TOKEN = /"(?:[^"\\]|\\.)*"\s*:?/g;

/** A JSON object whose fields are validated as they are read. Unknown fields are skipped. */
export class JsonObject {
  /** Whether `requires` names the feature that was given to the constructor. */
  readonly requiresFeature: boolean;
  private readonly fields: Readonly<Record<string, unknown>>;

  /** `path` names the object in error messages. `feature` is the only one that it may require. */
  constructor(
    value: unknown,
    private readonly code: InputErrorCode,
    private readonly path: string,
    feature?: string,
  ) {
    if (typeof value !== 'object' || value === null || Array.isArray(value)) {
      throw this.invalid('expected an object');
    }
    this.fields = value as Record<string, unknown>;
    const { requires = [] } = this.fields;
    if (!Array.isArray(requires) || requires.some((each) => each !== feature)) {
      throw this.invalid('it requires features that this version lacks; upgrade the client');
    }
    this.requiresFeature = requires.length > 0;
  }

  /** Accepts JSON text or a value that is already parsed. */
  static parse(json: unknown, code: InputErrorCode, path: string, feature?: string): JsonObject {
    if (typeof json !== 'string') return new JsonObject(json, code, path, feature);
    let value: unknown;
    // JSON.parse silently keeps the last of repeated fields, so compare the numbers of fields.
    let fieldCount = -1;
    try {
      value = JSON.parse(json.replace(/^\uFEFF/, ''), function (this: unknown, _, each: unknown) {
        if (!Array.isArray(this)) fieldCount++;
        return each;
      });
    } catch {
      throw new InputError(code, `invalid ${path}: the text is not JSON`);
    }
    if ((json.match(STRING_TOKEN) ?? []).filter((each) => each.endsWith(':')).length > fieldCount) {
      throw new InputError(code, `invalid ${path}: a field is repeated`);
    }
    return new JsonObject(value, code, path, feature);
  }

  invalid(reason: string): InputError {
    return new InputError(this.code, `invalid ${this.path}: ${reason}`);
  }

  has(name: string): boolean {
    return this.fields[name] !== undefined;
  }

  /** Reads an optional boolean, which defaults to false. */
  flag(name: string): boolean {
    const { [name]: value = false } = this.fields;
    if (typeof value !== 'boolean') throw this.invalid(`${name} must be true or false`);
    return value;
  }

  object(name: string, feature?: string): JsonObject {
    return new JsonObject(this.fields[name], this.code, `${this.path}.${name}`, feature);
  }

  text(name: string, pattern?: RegExp): string {
    const value = this.fields[name];
    if (typeof value !== 'string') throw this.invalid(`${name} must be a string`);
    if (pattern?.test(value) === false) throw this.invalid(`${name} must match ${pattern.source}`);
    return value;
  }

  hex(name: string, bytes: number): Uint8Array {
    return fromHex(this.text(name, new RegExp(`^[0-9a-fA-F]{${2 * bytes}}$`)));
  }

  integer(name: string, min: number, max: number): number {
    const value = this.fields[name];
    if (typeof value !== 'number' || !Number.isInteger(value) || value < min || value > max) {
      throw this.invalid(`${name} must be an integer in ${min}..${max}`);
    }
    return value;
  }

  /** Reads 1..2^63-1, written as a decimal string. */
  positiveI64(name: string): bigint {
    const value = BigInt(this.text(name, /^[1-9][0-9]{0,18}$/));
    if (value > I64_MAX) throw this.invalid(`${name} exceeds 2^63-1`);
    return value;
  }

  array(name: string, min: number, max: number): readonly unknown[] {
    const value = this.fields[name];
    if (!Array.isArray(value) || value.length < min || value.length > max) {
      throw this.invalid(`${name} must be an array of ${min}..${max} entries`);
    }
    return value;
  }

  objects(name: string, min: number, max: number): JsonObject[] {
    return this.array(name, min, max).map(
      (each, index) => new JsonObject(each, this.code, `${this.path}.${name}[${index}]`),
    );
  }
}

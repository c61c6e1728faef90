// The worked examples of docs/spec/examples.md, read from the files that the Java tests check.
import { readFileSync } from 'node:fs';
import {
  Committee,
  decode,
  fromHex,
  InputError,
  type MessageOf,
  type MessageType,
  SigningKey,
} from '../../src/protocol/index.js';

export interface Vector {
  readonly name: string;
  readonly input: string;
  readonly expected: string;
}

export const RESOURCES = new URL('../../../../protocol/src/test/resources/', import.meta.url);

const read = (path: string): string => readFileSync(new URL(path, RESOURCES), 'utf8');

export const shared = JSON.parse(read('client-vectors.json')) as {
  committee: Record<string, unknown>;
  vectors: Record<string, Vector[]>;
  epochs: { chain: unknown; unfreezing: unknown; vectors: Record<string, Vector[]> };
};
export const committee = Committee.parse(shared.committee);
export const USD = { id: 1, symbol: 'USD', decimals: 2 };

const key = (byte: number): SigningKey => SigningKey.fromSeed(new Uint8Array(32).fill(byte));
export const alice = key(0xa1);
export const bob = key(0xb0);
export const gateway = key(0xf1);

export function goldenBytes(name: string): Uint8Array {
  return fromHex(read(`golden/${name}.hex`).replace(/\s/g, ''));
}

export function golden<Type extends MessageType>(name: string, type: Type): MessageOf<Type> {
  const message = decode(goldenBytes(name));
  if (message.type !== type) throw new Error(`${name} is a ${message.type}`);
  return message as MessageOf<Type>;
}

export function goldenValue(name: string): string {
  const value = new RegExp(`^${name} (.*)$`, 'm').exec(read('golden/values.txt'))?.[1];
  if (value === undefined) throw new Error(`no golden value ${name}`);
  return value;
}

/** Returns the result, or the InputError that was thrown. Any other error fails the test. */
export function attempt<T>(parse: () => T): T | InputError {
  try {
    return parse();
  } catch (error) {
    if (error instanceof InputError) return error;
    throw error;
  }
}

export function errorCode(parse: () => unknown): string | undefined {
  const result = attempt(parse);
  return result instanceof InputError ? result.code : undefined;
}

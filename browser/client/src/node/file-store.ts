import { randomUUID } from 'node:crypto';
import { link, mkdir, open, readdir, readFile, rename, rm } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import type { Table, WalletStore } from '../wallet/store.js';

const NAME = /^[0-9a-z-]{1,140}$/;
/** The digits of 2^63 - 1. Padding makes the order of the file names numeric. */
const SEQUENCE_NUMBER_DIGITS = 19;

/**
 * A store with one file per record, which several processes may share. A record is written to a
 * temporary file, fsynced and then given its name, so a crash never leaves a partial record.
 */
export class FileStore implements WalletStore {
  private readonly root: string;
  private readonly durableDirectories = new Set<string>();

  /** The directory is created on the first write. Its file system must support hard links. */
  constructor(directory: string) {
    this.root = resolve(directory);
  }

  async addOrder(scope: string, sequenceNumber: bigint, order: Uint8Array): Promise<boolean> {
    const key = sequenceNumber.toString().padStart(SEQUENCE_NUMBER_DIGITS, '0');
    try {
      // Unlike rename(2), link(2) fails with EEXIST instead of replacing its target.
      await this.write(this.path(scope, 'orders', key), order, link);
      return true;
    } catch (error) {
      if (hasCode(error, 'EEXIST') && error.syscall === 'link') return false;
      throw error;
    }
  }

  async lastOrder(scope: string): Promise<Uint8Array | undefined> {
    const directory = this.path(scope, 'orders');
    const last = (await recordNames(directory)).sort().pop();
    if (last === undefined) return undefined;
    // Its writer may not have fsynced the name yet, and the caller is about to send the order.
    await fsyncDirectory(directory);
    return new Uint8Array(await readFile(join(directory, last)));
  }

  async put(scope: string, table: Table, key: string, value: Uint8Array): Promise<void> {
    await this.write(this.path(scope, table, key), value, rename);
  }

  async get(scope: string, table: Table, key: string): Promise<Uint8Array | undefined> {
    try {
      return new Uint8Array(await readFile(this.path(scope, table, key)));
    } catch (error) {
      if (hasCode(error, 'ENOENT')) return undefined;
      throw error;
    }
  }

  async list(scope: string, table: Table): Promise<Map<string, Uint8Array>> {
    const records = new Map<string, Uint8Array>();
    for (const key of await recordNames(this.path(scope, table))) {
      records.set(key, new Uint8Array(await readFile(this.path(scope, table, key))));
    }
    return records;
  }

  private path(...names: string[]): string {
    const invalid = names.find((name) => !NAME.test(name));
    if (invalid !== undefined) {
      throw new Error(`invalid record name "${invalid}": expected 1 to 140 of 0-9, a-z and -`);
    }
    return join(this.root, ...names);
  }

  private async write(path: string, value: Uint8Array, publish: typeof rename): Promise<void> {
    const directory = dirname(path);
    await this.createDirectory(directory);
    const temporary = join(directory, `${randomUUID()}.tmp`);
    try {
      const file = await open(temporary, 'wx', 0o600);
      try {
        await file.writeFile(value);
        await file.sync();
      } finally {
        await file.close();
      }
      await publish(temporary, path);
    } finally {
      await rm(temporary, { force: true });
    }
    await fsyncDirectory(directory);
  }

  private async createDirectory(directory: string): Promise<void> {
    if (this.durableDirectories.has(directory)) return;
    const firstCreated = await mkdir(directory, { recursive: true, mode: 0o700 });
    // Another process may have created the store's directories without having fsynced them yet.
    const top = firstCreated && firstCreated.length < this.root.length ? firstCreated : this.root;
    for (let child = directory; child.length >= top.length; child = dirname(child)) {
      await fsyncDirectory(dirname(child));
      if (child === top) break;
    }
    this.durableDirectories.add(directory);
  }
}

async function recordNames(directory: string): Promise<string[]> {
  try {
    return (await readdir(directory)).filter((name) => NAME.test(name));
  } catch (error) {
    if (hasCode(error, 'ENOENT')) return [];
    throw error;
  }
}

async function fsyncDirectory(directory: string): Promise<void> {
  const handle = await open(directory, 'r');
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

function hasCode(error: unknown, code: string): error is NodeJS.ErrnoException {
  return (error as NodeJS.ErrnoException | undefined)?.code === code;
}

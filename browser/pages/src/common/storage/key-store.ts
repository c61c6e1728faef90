import { equalBytes, formatAddress, SigningKey } from '@meshpay/client';
import { storedBytes, type Database } from './database.js';

/** The wallet and the till keep separate keys, even in one browser. */
export type Role = 'wallet' | 'till';

/**
 * The key of one role. Keys are never overwritten, so neither a second tab nor a restore can
 * replace one. A new key is a draft until it is adopted; a draft's address is never shown, so it
 * holds no money and the user can still restore another key instead. An adopted key has a backup,
 * unless it is marked as unsaved.
 */
export class KeyStore {
  private readonly draftSlot: string;

  constructor(
    private readonly database: Database,
    private readonly role: Role,
  ) {
    this.draftSlot = `${role}/draft`;
  }

  /** Returns undefined only if the storage was read and holds no key. */
  load(): Promise<SigningKey | undefined> {
    return this.read(this.role);
  }

  loadDraft(): Promise<SigningKey | undefined> {
    return this.read(this.draftSlot);
  }

  /** Returns the same draft to every tab, so that all of them show the same recovery words. */
  createDraft(): Promise<SigningKey> {
    return this.insert(this.draftSlot, SigningKey.generate());
  }

  /** Makes `key` the role's key. Returns false, and changes nothing, if the role has another. */
  async adopt(key: SigningKey): Promise<boolean> {
    return equalBytes((await this.insert(this.role, key)).publicKey, key.publicKey);
  }

  /** Call this before adopting the key, so that no crash leaves it in use without the mark. */
  markUnsaved(key: SigningKey): Promise<void> {
    return this.database.write('values', (store) => store.put(true, this.unsavedMark(key)));
  }

  markSaved(key: SigningKey): Promise<void> {
    return this.database.write('values', (store) => store.delete(this.unsavedMark(key)));
  }

  async isUnsaved(key: SigningKey): Promise<boolean> {
    return (await this.database.get('values', this.unsavedMark(key))) !== undefined;
  }

  /** Removes `key` and the draft, which is usually the same key. Leaves another key alone. */
  async remove(key: SigningKey): Promise<void> {
    await this.database.write('keys', (store) => {
      const stored = store.get(this.role);
      stored.onsuccess = () => {
        if (!(stored.result instanceof Uint8Array) || !equalBytes(stored.result, key.seed)) return;
        store.delete(this.role);
        store.delete(this.draftSlot);
      };
    });
  }

  private unsavedMark(key: SigningKey): string {
    return `${this.role}/unsaved/${formatAddress(key.publicKey)}`;
  }

  /** Returns the key that the slot holds afterwards, read back from the storage. */
  private async insert(slot: string, key: SigningKey): Promise<SigningKey> {
    await this.database.add('keys', slot, key.seed.slice());
    const stored = await this.read(slot);
    if (!stored) throw new Error('the browser did not keep the key');
    return stored;
  }

  private async read(slot: string): Promise<SigningKey | undefined> {
    const seed = await this.database.get('keys', slot);
    return seed === undefined ? undefined : SigningKey.fromSeed(storedBytes(seed));
  }
}

// Whether the wallet's key still lacks a backup.
import type { SigningKey } from '@meshpay/client';
import { useState } from 'preact/hooks';
import { useResume } from '../common/index.js';
import { database } from '../common/storage/index.js';
import { KeyStore } from '../common/storage/key-store.js';

const keys = new KeyStore(database, 'wallet');

export interface BackupState {
  readonly isMissing: boolean;
  readonly confirm: () => Promise<void>;
}

export function useBackupState(key: SigningKey): BackupState {
  const [isMissing, setMissing] = useState(false);
  // If the storage fails, the wallet asks once too often rather than not at all.
  useResume(async () => setMissing(await keys.isUnsaved(key).catch(() => true)));
  const confirm = async (): Promise<void> => {
    await keys.markSaved(key).catch(console.warn);
    setMissing(false);
  };
  return { isMissing, confirm };
}

// Makes the other tabs drop a removed key, which they still hold in memory.
import { useEffect, useMemo } from 'preact/hooks';
import { useResume } from '../connection.js';
import type { Role } from '../storage/key-store.js';
import { readPreference, writePreference } from '../storage/preferences.js';

export function announceRemoval(role: Role): void {
  writePreference(`removed.${role}`, String(Date.now()));
}

export function useReloadOnRemoval(role: Role): void {
  const read = (): string | undefined => readPreference(`removed.${role}`);
  const known = useMemo(read, [role]);
  const check = (): void => {
    // Cleared storage is no removal: this tab may then hold the last copy of the key.
    if ((read() ?? known) !== known) location.reload();
  };
  // A suspended tab misses the event.
  useResume(check);
  useEffect(() => {
    addEventListener('storage', check);
    return () => removeEventListener('storage', check);
  }, [role]);
}

import { equalBytes, type SigningKey, Wallet } from '@meshpay/client';
import type { ComponentChildren, VNode } from 'preact';
import { useEffect, useLayoutEffect, useMemo, useState } from 'preact/hooks';
import { useRelay, useResume } from '../connection.js';
import { useLink } from '../links.js';
import { useSite } from '../site.js';
import { database, walletStore } from '../storage/index.js';
import { KeyStore, type Role } from '../storage/key-store.js';
import { Spinner } from '../ui/feedback.js';
import { Screen } from '../ui/Screen.js';
import { BackupScreen } from './Backup.js';
import { useReloadOnRemoval } from './removal.js';
import { keyFromLink, RestoreScreen } from './Restore.js';
import {
  ConfirmRestore,
  DamagedLink,
  KeyConflict,
  type RefundOffer,
  StorageFailure,
  Welcome,
} from './screens.js';
import { isInAppBrowser } from './web-view.js';

type Stage =
  | { kind: 'loading' | 'welcome' | 'restore' }
  | { kind: 'failed'; reason: string }
  | { kind: 'backup'; draft: SigningKey }
  | { kind: 'ready'; key: SigningKey };

export interface WalletGateProps {
  role: Role;
  /** Further actions for the welcome screen. */
  extra?: ComponentChildren;
  /** What the welcome screen offers once sales have ended. */
  refund?: RefundOffer;
  /** If given, a backup of another wallet can be emptied into this one. */
  onSweep?: (key: SigningKey) => void;
  children: (key: SigningKey) => ComponentChildren;
}

/**
 * Renders its child with the role's key, after the user has created or restored it.
 *
 * ```
 * loading -> welcome -create-> ready
 *               +-create, where the backup comes first-> backup -the user confirms it-> ready
 *               +-> restore -the user confirms the key-> ready
 * ```
 *
 * `loading` goes straight to `ready` with a stored key, and resumes an interrupted `backup`. A
 * storage error leads to `failed`, from which the user can load again.
 *
 * - `ready` is final, and its key is always the stored one.
 * - A key from a link or a backup never replaces the stored key.
 */
export function WalletGate({ role, extra, refund, onSweep, children }: WalletGateProps): VNode {
  const { committee } = useSite();
  const relay = useRelay();
  // An app's built-in browser may forget the key when it closes, and a till holds far more money.
  const isBackupFirst = role === 'till' || isInAppBrowser();
  const keys = useMemo(() => new KeyStore(database, role), [role]);
  const [stage, setStage] = useState<Stage>({ kind: 'loading' });
  /** A key from a link, a card or words, which is not stored yet. */
  const [offered, setOffered] = useState<SigningKey | 'damaged'>();
  const [link, clearLink] = useLink();

  /** An open wallet stays open, whatever a slower read reports. */
  const show = (next: Stage): void => setStage((old) => (old.kind === 'ready' ? old : next));
  const guarded = (step: () => Promise<void>): Promise<void> =>
    step().catch((error: unknown) => show({ kind: 'failed', reason: String(error) }));

  const load = (): Promise<void> =>
    guarded(async () => {
      const key = await keys.load();
      if (key) return show({ kind: 'ready', key });
      const draft = isBackupFirst && (await keys.loadDraft());
      const start: Stage = draft ? { kind: 'backup', draft } : { kind: 'welcome' };
      setStage((old) => (old.kind === 'loading' || old.kind === 'failed' ? start : old));
    });

  const create = (): Promise<void> =>
    guarded(async () => {
      const key = await keys.load();
      if (key) return show({ kind: 'ready', key });
      const draft = await keys.createDraft();
      if (isBackupFirst) return show({ kind: 'backup', draft });
      await keys.markUnsaved(draft);
      await keys.adopt(draft);
      await load();
    });

  const adopt = (key: SigningKey): Promise<void> =>
    guarded(async () => {
      // If another tab stored a different key first, the user must learn that this backup is not its backup.
      if (!(await keys.adopt(key))) setOffered(key);
      await load();
    });

  const restore = (key: SigningKey): Promise<void> =>
    guarded(async () => {
      // The key may have been here before, and has been used elsewhere since.
      await new Wallet(committee, relay, walletStore, key).forgetLastState();
      await keys.markSaved(key);
      await adopt(key);
    });

  // Another tab may have finished the set-up in the meantime.
  useResume(() => stage.kind === 'ready' || load());

  useReloadOnRemoval(role);

  const ready = stage.kind === 'ready';
  useEffect(() => {
    // Asks the browser not to evict the key. It may refuse, which is why a key needs a backup.
    if (ready) navigator.storage?.persist?.().catch(console.warn);
  }, [ready]);

  useLayoutEffect(() => {
    if (!link?.startsWith('restore=')) return;
    setOffered(keyFromLink(link, committee) ?? 'damaged');
    clearLink();
  }, [link]);

  const dismiss = (): void => setOffered(undefined);
  const welcome = (): void => show({ kind: 'welcome' });

  if (stage.kind === 'loading') {
    return (
      <Screen title="MeshPay">
        <Spinner />
      </Screen>
    );
  }
  if (stage.kind === 'failed') return <StorageFailure reason={stage.reason} onRetry={load} />;
  if (offered === 'damaged') return <DamagedLink onClose={dismiss} />;
  if (stage.kind === 'ready') {
    if (!offered || equalBytes(offered.publicKey, stage.key.publicKey)) {
      return <>{children(stage.key)}</>;
    }
    const sweep = (): void => {
      dismiss();
      onSweep?.(offered);
    };
    return <KeyConflict onKeep={dismiss} onSweep={onSweep && sweep} />;
  }
  if (offered) {
    return (
      <ConfirmRestore
        address={offered.publicKey}
        onRestore={() => restore(offered)}
        onCancel={dismiss}
      />
    );
  }
  if (stage.kind === 'backup') {
    const { draft } = stage;
    return (
      <BackupScreen
        role={role}
        signingKey={draft}
        onBack={welcome}
        onConfirmed={() => adopt(draft)}
      />
    );
  }
  if (stage.kind === 'restore') return <RestoreScreen onKey={setOffered} onBack={welcome} />;
  return (
    <Welcome
      role={role}
      linkWaiting={link !== undefined}
      refund={refund}
      extra={extra}
      onCreate={create}
      onRestore={() => show({ kind: 'restore' })}
    />
  );
}

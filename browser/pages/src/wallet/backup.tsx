// A new wallet has no backup, and asks for one whenever it has money to lose.
import type { SigningKey } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { BackupScreen, Button, Notice, useResume } from '../common/index.js';
import { useOnboardingText } from '../common/onboarding/text.js';
import { database } from '../common/storage/index.js';
import { KeyStore } from '../common/storage/key-store.js';
import { holdings } from './account-view.js';
import { HOME, type ScreenProps } from './navigation.js';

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

/** `hasOldCard`: the money came from another recovery card, which the user may still rely on. */
export function BackupReminder(props: ScreenProps & { hasOldCard?: boolean }): VNode | null {
  const { view, navigate } = props;
  const t = useOnboardingText();
  // Collecting or redirecting a withdrawal needs the key too.
  const isOwed =
    view.pending.withdrawal !== undefined ||
    [...view.payouts.values()].some(({ stage }) => stage !== 'paid' && stage !== 'voided');
  if (!view.backup.isMissing || (holdings(view).length === 0 && !isOwed)) return null;
  return (
    <div class="stack">
      <Notice kind="warning">{props.hasOldCard ? t.outdated : t.unsaved}</Notice>
      <Button icon="download" onClick={() => navigate({ screen: 'backup', savesAtOnce: true })}>
        {t.saveCard}
      </Button>
    </div>
  );
}

export function WalletBackupScreen(props: ScreenProps & { savesAtOnce?: boolean }): VNode {
  const { signingKey, backup } = props.view;
  const home = (): void => props.navigate(HOME);
  return (
    <BackupScreen
      role="wallet"
      signingKey={signingKey}
      onBack={home}
      onConfirmed={backup.isMissing ? () => backup.confirm().then(home) : undefined}
      trustsDownload={backup.isMissing}
      savesAtOnce={props.savesAtOnce}
    />
  );
}

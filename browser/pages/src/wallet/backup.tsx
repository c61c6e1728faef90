// A new wallet has no backup, and asks for one whenever it has money to lose.
import type { VNode } from 'preact';
import { BackupScreen, Button, Notice } from '../common/index.js';
import { useOnboardingText } from '../common/onboarding/text.js';
import { holdings } from './account-view.js';
import { HOME, type ScreenProps } from './navigation.js';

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

import type { SigningKey, Wallet } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { database } from '../storage/index.js';
import { KeyStore, type Role } from '../storage/key-store.js';
import { Button } from '../ui/Button.js';
import { Notice } from '../ui/feedback.js';
import { Screen } from '../ui/Screen.js';
import { WordCheck } from './Backup.js';
import { announceRemoval } from './removal.js';
import { useOnboardingText } from './text.js';
import { WithWordList } from './WithWordList.js';

/** Removes the key from this browser, once the user has shown that they have its backup. */
export function RemoveKeyScreen(props: {
  role: Role;
  signingKey: SigningKey;
  wallet: Wallet;
  /** Given if the key has no confirmed backup. */
  onBackup?: () => void;
  onBack: () => void;
}): VNode {
  const { role, signingKey, onBack } = props;
  const t = useOnboardingText();
  const [step, setStep] = useState<'intro' | 'busy' | 'check'>('intro');
  // A signed order may exist only in this browser, so the key stays until it is finished.
  const isBusy = async (): Promise<boolean> => {
    const { order, withdrawal, sweeps, unfreezing } = await props.wallet.pending();
    return (order ?? withdrawal ?? sweeps[0]) !== undefined || unfreezing;
  };
  const check = async (): Promise<void> => setStep((await isBusy()) ? 'busy' : 'check');

  async function remove(): Promise<void> {
    if (await isBusy()) return setStep('busy');
    await new KeyStore(database, role).remove(signingKey);
    announceRemoval(role);
    location.reload();
  }

  if (step === 'check') {
    const back = (): void => setStep('intro');
    return (
      <WithWordList title={t.checkTitle} onBack={back}>
        {({ seedToWords }) => (
          <WordCheck
            signingKey={signingKey}
            words={seedToWords(signingKey.seed)}
            action={t.removeNow}
            onBack={back}
            onConfirmed={remove}
          />
        )}
      </WithWordList>
    );
  }
  return (
    <Screen
      title={t.removeTitle}
      onBack={onBack}
      actions={
        <>
          {props.onBackup && <Button onClick={props.onBackup}>{t.saveCard}</Button>}
          <Button kind="danger" onClick={check}>
            {t.removeContinue}
          </Button>
        </>
      }
    >
      {step === 'busy' && <Notice kind="error">{t.removeBusy}</Notice>}
      <Notice kind="warning">{t.removeWarning}</Notice>
      <p>{t.removeHelp}</p>
    </Screen>
  );
}

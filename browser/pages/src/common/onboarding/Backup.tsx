import { formatLink, type SigningKey } from '@meshpay/client';
import type { VNode } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { download } from '../download.js';
import { useSite } from '../site.js';
import type { Role } from '../storage/key-store.js';
import { Button } from '../ui/Button.js';
import { Notice } from '../ui/feedback.js';
import { TextField } from '../ui/fields.js';
import { QrCode } from '../ui/QrCode.js';
import { Screen } from '../ui/Screen.js';
import { drawCard, type RecoveryCard } from './card-image.js';
import { useOnboardingText } from './text.js';
import { WithWordList } from './WithWordList.js';

interface BackupProps {
  role: Role;
  signingKey: SigningKey;
  onBack: () => void;
  /** If given, the user must confirm the backup. Words that were copied by hand are checked. */
  onConfirmed?: () => Promise<void>;
  /** Whether a saved image needs no check of two words. */
  trustsDownload?: boolean;
  savesAtOnce?: boolean;
}

/** Offers a key's recovery card, whose words and QR code appear only on request. */
export function BackupScreen(props: BackupProps): VNode {
  const { signingKey, onBack, onConfirmed } = props;
  const t = useOnboardingText();
  const [step, setStep] = useState<'new' | 'check' | 'again'>('new');
  return (
    <WithWordList title={t.backupTitle} onBack={onBack}>
      {({ seedToWords }) => {
        const words = seedToWords(signingKey.seed);
        return step === 'check' && onConfirmed ? (
          <WordCheck
            signingKey={signingKey}
            action={t.finish}
            words={words}
            onBack={() => setStep('again')}
            onConfirmed={onConfirmed}
          />
        ) : (
          <CardScreen
            {...props}
            words={words}
            savesAtOnce={props.savesAtOnce && step === 'new'}
            onCheck={() => setStep('check')}
          />
        );
      }}
    </WithWordList>
  );
}

function CardScreen(props: BackupProps & { words: string[]; onCheck: () => void }): VNode {
  const { role, signingKey, words, onBack, onConfirmed, onCheck } = props;
  const t = useOnboardingText();
  const [saveFailed, setSaveFailed] = useState(false);
  const [isShown, setShown] = useState(false);
  const [isDownloaded, setDownloaded] = useState(false);
  const path = role === 'till' ? '/till' : '/';
  const card: RecoveryCard = {
    title: t[`${role}Card`],
    site: `${useSite().name} · ${location.host}`,
    warning: t.cardSecret,
    link: formatLink(location.origin, { kind: 'restore', seed: signingKey.seed }, path),
    words,
  };

  async function save(): Promise<void> {
    const image = await drawCard(card);
    setSaveFailed(!image);
    setDownloaded(Boolean(image));
    if (image) download(`meshpay-${role}-recovery.png`, image, image.type);
  }
  useEffect(() => {
    if (props.savesAtOnce) void save();
  }, []);

  const isImageEnough = props.trustsDownload && isDownloaded && !isShown;
  return (
    <Screen
      title={t.backupTitle}
      onBack={onBack}
      actions={
        !isShown && (
          <>
            {isImageEnough && <Button onClick={onConfirmed}>{t.saved}</Button>}
            <Button
              key="show"
              kind={isImageEnough ? 'secondary' : 'primary'}
              icon="key"
              onClick={() => setShown(true)}
            >
              {t.show}
            </Button>
          </>
        )
      }
    >
      {isImageEnough && <Notice>{t.checkDownload}</Notice>}
      <p class="no-print">{t.backupWhy}</p>
      <div class="cluster no-print">
        <Button kind="secondary" icon="download" onClick={save}>
          {t.save}
        </Button>
        {isShown && (
          <Button kind="secondary" icon="print" onClick={() => print()}>
            {t.print}
          </Button>
        )}
      </div>
      {saveFailed && <Notice kind="error">{t.saveFailed}</Notice>}
      <section class="card recovery-card">
        <h2>{card.title}</h2>
        <p class="print-only">{card.site}</p>
        <Notice kind="warning">{card.warning}</Notice>
        {isShown ? (
          <>
            <QrCode text={card.link} label={t.cardCode} />
            {/* A browser's page translation would replace the words. */}
            <ol class="words" aria-label={t.words} translate={false}>
              {words.map((word, index) => (
                <li key={index} lang="en">
                  {word}
                </li>
              ))}
            </ol>
          </>
        ) : (
          <p>{t.showHelp}</p>
        )}
      </section>
      {/* Not pinned, so that the user scrolls past all the words before confirming. */}
      {onConfirmed && (isShown || isDownloaded) && !isImageEnough && (
        <div class="no-print">
          <Button onClick={onCheck}>{t.saved}</Button>
        </div>
      )}
    </Screen>
  );
}

/** Asks for two of the words, to prove that the user has the backup. */
export function WordCheck(props: {
  signingKey: SigningKey;
  words: string[];
  action: string;
  onBack: () => void;
  onConfirmed: () => Promise<void>;
}): VNode {
  const { signingKey, words, onBack, onConfirmed } = props;
  const t = useOnboardingText();
  // One word from each half. They depend on the key, so going back does not change the question.
  const half = words.length / 2;
  const indexes = [0, 1].map((i) => i * half + ((signingKey.publicKey[i] ?? 0) % half));
  const [answers, setAnswers] = useState<Record<number, string>>({});
  const [wrong, setWrong] = useState<number[]>([]);

  async function finish(): Promise<void> {
    const mistakes = indexes.filter((i) => answers[i]?.trim().toLowerCase() !== words[i]);
    setWrong(mistakes);
    if (mistakes.length === 0) await onConfirmed();
  }

  return (
    <Screen
      title={t.checkTitle}
      onBack={onBack}
      actions={<Button onClick={finish}>{props.action}</Button>}
    >
      <p>{t.checkHelp}</p>
      {indexes.map((index) => (
        <TextField
          key={index}
          label={t.word(index + 1)}
          value={answers[index] ?? ''}
          onInput={(answer) => {
            setAnswers((old) => ({ ...old, [index]: answer }));
            setWrong((old) => old.filter((other) => other !== index));
          }}
          error={wrong.includes(index) ? t.wordWrong : undefined}
          verbatim
        />
      ))}
    </Screen>
  );
}

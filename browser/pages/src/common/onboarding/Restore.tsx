import { InputError, parseLink, SigningKey, type Committee } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { useSite } from '../site.js';
import { useText } from '../text.js';
import { Button } from '../ui/Button.js';
import { Notice } from '../ui/feedback.js';
import { TextField } from '../ui/fields.js';
import { Scanner } from '../ui/Scanner.js';
import { Screen } from '../ui/Screen.js';
import { useOnboardingText } from './text.js';
import { WithWordList, type WordList } from './WithWordList.js';

const WORDS_CHARACTERS_MAX = 1000;

/** The key on a recovery card, or undefined if the text is anything else. */
export function keyFromLink(text: string, committee: Committee): SigningKey | undefined {
  try {
    const link = parseLink(text, committee);
    return link.kind === 'restore' ? SigningKey.fromSeed(link.seed) : undefined;
  } catch (error) {
    if (error instanceof InputError) return undefined;
    throw error;
  }
}

/** Reads a key from recovery words or from a recovery card. It stores nothing. */
export function RestoreScreen(props: {
  onKey: (key: SigningKey) => void;
  onBack: () => void;
}): VNode {
  const { onKey, onBack } = props;
  const t = useOnboardingText();
  const common = useText();
  const { committee } = useSite();
  const [scanning, setScanning] = useState(false);
  const [typed, setTyped] = useState('');
  const [error, setError] = useState<string>();

  function showScanner(show: boolean): void {
    setScanning(show);
    setError(undefined);
  }

  function readCard(text: string): void {
    const key = keyFromLink(text, committee);
    if (key) onKey(key);
    else setError(t.notACard);
  }

  function readWords(list: WordList): void {
    if (typed.includes('restore=')) return readCard(typed.trim());
    const words = list.splitWords(typed);
    const unknown = words.findIndex((word) => !list.isRecoveryWord(word));
    if (unknown >= 0) return setError(t.wordUnknown(unknown + 1));
    if (words.length !== list.RECOVERY_WORD_COUNT) return setError(t.wordCount(words.length));
    try {
      onKey(SigningKey.fromSeed(list.wordsToSeed(typed)));
    } catch (failure) {
      if (!(failure instanceof InputError)) throw failure;
      setError(t.wordChecksum);
    }
  }

  if (scanning) {
    return (
      <Screen title={t.scanCard} onBack={() => showScanner(false)}>
        {error && <Notice kind="error">{error}</Notice>}
        <Scanner onScan={readCard} />
      </Screen>
    );
  }
  return (
    <WithWordList title={t.restoreTitle} onBack={onBack}>
      {(list) => (
        <Screen
          title={t.restoreTitle}
          onBack={onBack}
          actions={<Button onClick={() => readWords(list)}>{common.continue}</Button>}
        >
          <Button kind="secondary" icon="scan" onClick={() => showScanner(true)}>
            {t.scanCard}
          </Button>
          <TextField
            label={t.words}
            value={typed}
            onInput={(text) => {
              setTyped(text);
              setError(undefined);
            }}
            hint={t.restoreHint}
            error={error}
            maxLength={WORDS_CHARACTERS_MAX}
            multiline
            verbatim
          />
        </Screen>
      )}
    </WithWordList>
  );
}

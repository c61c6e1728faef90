import type { VNode } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { Button } from '../ui/Button.js';
import { Notice } from '../ui/feedback.js';
import { hasNfc, writeTag } from './nfc.js';
import { useControlText } from './text.js';

/** Writes a link to the next NFC tag. Without Web NFC, nothing shows. */
export function WriteTagButton({ link }: { link: string }): VNode | null {
  const t = useControlText();
  const [step, setStep] = useState<{ link: string; name: 'holdTag' | 'written' | 'notWritten' }>();
  // A write that outlived its screen would put this card on the next visitor's tag.
  const leaving = useMemo(() => new AbortController(), [link]);
  useEffect(() => () => leaving.abort(), [leaving]);

  async function write(): Promise<void> {
    setStep({ link, name: 'holdTag' });
    await writeTag(link, leaving.signal).then(
      () => setStep({ link, name: 'written' }),
      () => setStep({ link, name: 'notWritten' }),
    );
  }

  if (!hasNfc) return null;
  return (
    <>
      <Button kind="secondary" onClick={write}>
        {t.writeTag}
      </Button>
      {step?.link === link && (
        <Notice kind={step.name === 'notWritten' ? 'error' : undefined}>{t[step.name]}</Notice>
      )}
    </>
  );
}

import type { VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { OnCode } from '../scan/code-inputs.js';
import { CodeReader } from '../scan/CodeReader.js';
import { readPhoto } from '../scan/qr-reader.js';
import { useText } from '../text.js';
import { Button } from './Button.js';
import { Notice } from './feedback.js';
import { TextField } from './fields.js';
import { Icon } from './Icon.js';

const PASTED_CHARACTERS_MAX = 2000;

/** Reads a code as CodeReader does, or from a photo or pasted text. A code in view is repeated. */
export function Scanner(props: { onScan: OnCode; pasteLabel?: string }): VNode {
  const { pasteLabel } = props;
  const t = useText();
  const [photo, setPhoto] = useState<'reading' | 'photoUnreadable' | 'readerFailed'>();
  const [pasted, setPasted] = useState('');

  // A photo can be decoded after the screen has changed, and must not replace the next one.
  const isShown = useRef(true);
  useLayoutEffect(() => () => void (isShown.current = false), []);
  const onScan: OnCode = (text) => isShown.current && props.onScan(text);

  async function scanPhoto(input: HTMLInputElement): Promise<void> {
    const file = input.files?.[0];
    if (!file) return;
    setPhoto('reading');
    const text = await readPhoto(file).catch(() => null);
    // Choosing the same file again must raise another change event.
    input.value = '';
    setPhoto(text ? undefined : text === null ? 'readerFailed' : 'photoUnreadable');
    if (text) onScan(text);
  }

  function submit(event: Event): void {
    event.preventDefault();
    if (pasted.trim()) onScan(pasted.trim());
  }

  return (
    <div class="stack">
      <CodeReader onCode={onScan} onStillPresented={onScan} />
      <label class="button button-secondary file-button">
        {photo === 'reading' ? <span class="spinner" /> : <Icon name="camera" />}
        <span>{t.photo}</span>
        <input
          type="file"
          accept="image/*"
          onChange={(event) => void scanPhoto(event.currentTarget)}
        />
      </label>
      {photo && photo !== 'reading' && <Notice kind="error">{t[photo]}</Notice>}
      <form class="stack" onSubmit={submit}>
        <TextField
          label={pasteLabel ?? t.paste}
          value={pasted}
          onInput={setPasted}
          maxLength={PASTED_CHARACTERS_MAX}
          verbatim
        />
        {pasted.trim() && <Button submit>{t.continue}</Button>}
      </form>
    </div>
  );
}

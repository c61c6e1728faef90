import type { ComponentChildren, VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { guardButton } from '../tap-guard.js';
import { useText } from '../text.js';
import { Icon, type IconName } from './Icon.js';

export interface ButtonProps {
  kind?: 'primary' | 'secondary' | 'quiet' | 'danger';
  icon?: IconName;
  disabled?: boolean;
  /** Submits the enclosing form. */
  submit?: boolean;
  /** If it returns a promise, the button is busy and ignores taps until the promise settles. */
  onClick?: () => unknown;
  children: ComponentChildren;
}

export function Button(props: ButtonProps): VNode {
  const { kind = 'primary', icon, disabled, submit, onClick, children } = props;
  const [busy, setBusy] = useState(false);
  // State changes only on the next render, which a second tap can precede.
  const running = useRef(false);
  const element = useRef<HTMLButtonElement>(null);
  useLayoutEffect(() => {
    if (element.current) guardButton(element.current);
  }, [typeof children === 'string' && children]);

  async function click(event: MouseEvent): Promise<void> {
    if (running.current) return event.preventDefault();
    const result = onClick?.();
    if (!(result instanceof Promise)) return;
    running.current = true;
    setBusy(true);
    try {
      await result;
    } finally {
      running.current = false;
      setBusy(false);
    }
  }

  // A busy button is aria-disabled rather than disabled, so that it keeps the focus.
  return (
    <button
      ref={element}
      class={`button button-${kind}`}
      type={submit ? 'submit' : 'button'}
      disabled={disabled}
      aria-disabled={busy || undefined}
      onClick={(event) => void click(event)}
    >
      {busy ? <span class="spinner" /> : icon && <Icon name={icon} />}
      <span>{children}</span>
    </button>
  );
}

/** Copies text. Without a clipboard (demo mode), it shows the text for the user to copy. */
export function CopyButton({ text, label }: { text: string; label?: string }): VNode {
  const t = useText();
  const [last, setLast] = useState<{ text: string; copied: boolean }>();
  const copied = last?.text === text ? last.copied : undefined;

  async function copy(): Promise<void> {
    try {
      await navigator.clipboard.writeText(text);
      setLast({ text, copied: true });
    } catch {
      setLast({ text, copied: false });
    }
  }

  return copied === false ? (
    <label class="field">
      <span class="field-label">{t.copyManually}</span>
      <textarea
        class="mono"
        readOnly
        rows={3}
        value={text}
        onFocus={(event) => event.currentTarget.select()}
      />
    </label>
  ) : (
    <Button kind="secondary" icon={copied ? 'check' : 'copy'} onClick={copy}>
      <span aria-live="polite">{copied ? t.copied : (label ?? t.copy)}</span>
    </Button>
  );
}

import type { VNode } from 'preact';
import { useId } from 'preact/hooks';
import { toAsciiDigits } from '../amounts.js';

export interface TextFieldProps {
  label: string;
  value: string;
  onInput: (value: string) => void;
  hint?: string;
  error?: string;
  type?: 'text' | 'password';
  /** A numeric field, such as a PIN's, reports the digits of any script as 0 to 9. */
  inputMode?: 'decimal' | 'numeric';
  maxLength?: number;
  multiline?: boolean;
  /** For codes and secrets: no autocorrection, and no spell checker that could upload the text. */
  verbatim?: boolean;
  /** A unit shown beside a large value. */
  unit?: string;
  /** Shows the label inside the empty field, where space is scarce. */
  compact?: boolean;
}

const VERBATIM = {
  dir: 'ltr',
  autocomplete: 'off',
  autocapitalize: 'none',
  spellcheck: false,
  // As a property, autocorrect is a boolean, which the string "off" would turn on.
  ref: (element: HTMLElement | null): void => element?.setAttribute('autocorrect', 'off'),
} as const;

export function TextField(props: TextFieldProps): VNode {
  const { label, value, onInput, hint, error, inputMode, maxLength, unit } = props;
  const id = useId();
  const control = {
    id,
    value,
    inputMode,
    maxLength,
    dir: 'auto' as const,
    placeholder: props.compact ? label : undefined,
    'aria-invalid': Boolean(error),
    'aria-describedby': `${id}-note`,
    onInput: ({ currentTarget: { value } }: { currentTarget: { value: string } }) =>
      onInput(inputMode === 'numeric' ? toAsciiDigits(value) : value),
    ...(props.verbatim ? VERBATIM : {}),
  };
  return (
    <div class="field">
      <label class={props.compact ? 'visually-hidden' : 'field-label'} for={id}>
        {label}
      </label>
      <div class={unit ? 'field-control field-large' : 'field-control'}>
        {props.multiline ? (
          <textarea rows={4} {...control} />
        ) : props.type === 'password' ? (
          <input type="password" {...control} />
        ) : (
          <input type="text" {...control} />
        )}
        {unit && <span class="field-unit">{unit}</span>}
      </div>
      <p
        id={`${id}-note`}
        class={error ? 'field-note field-error' : 'field-note'}
        aria-live="polite"
      >
        {error || hint}
      </p>
    </div>
  );
}

export function Checkbox(props: {
  label: string;
  checked: boolean;
  onChange: (checked: boolean) => void;
}): VNode {
  return (
    <label class="checkbox">
      <input
        type="checkbox"
        checked={props.checked}
        onChange={(event) => props.onChange(event.currentTarget.checked)}
      />
      <span>{props.label}</span>
    </label>
  );
}

import type { VNode } from 'preact';
import { toAsciiDigits } from '../common/amounts.js';
import { TextField } from '../common/index.js';

export const PIN_DIGITS_MIN = 4;
const PIN_DIGITS_MAX = 8;

export function PinField(props: {
  label: string;
  hint: string;
  value: string;
  onInput: (pin: string) => void;
}): VNode {
  return (
    <TextField
      {...props}
      type="password"
      inputMode="numeric"
      maxLength={PIN_DIGITS_MAX}
      verbatim
      onInput={(typed) => props.onInput(toAsciiDigits(typed))}
    />
  );
}

import type { VNode } from 'preact';
import { useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import {
  decimalSeparator,
  formatNumber,
  formatTypedAmount,
  keypadEntry,
  parseDecimal,
  parseTypedAmount,
  pressKey,
  toAsciiDigits,
  type AmountProblem,
  type Denomination,
} from '../amounts.js';
import { useFormat } from '../format.js';
import { useLocale } from '../i18n.js';
import { useText } from '../text.js';
import { TextField } from './fields.js';
import { Icon } from './Icon.js';

/** The longest number that fits a 320 px screen at the largest size. */
const LARGE_CHARACTERS_MAX = 7;
const TYPED_CHARACTERS_MAX = 40;
const KEYS = ['1', '2', '3', '4', '5', '6', '7', '8', '9', '.', '0', 'delete'];

const largeClass = (digits: string): string =>
  digits.length > LARGE_CHARACTERS_MAX ? 'money money-large money-long' : 'money money-large';

export function Money(props: {
  amount: bigint;
  token: Denomination;
  size?: 'large';
  /** Marks a positive amount with "+". */
  signed?: boolean;
}): VNode {
  const { amount, token, size, signed } = props;
  const incoming = signed && amount > 0n;
  const digits = (incoming ? '+' : '') + formatNumber(amount, token.decimals, useLocale());
  return (
    <span class={`${size ? largeClass(digits) : 'money'}${incoming ? ' money-incoming' : ''}`}>
      {digits} <span class="money-symbol">{token.symbol}</span>
    </span>
  );
}

interface AmountProps {
  token: Denomination;
  /** Receives undefined while the entry is empty, zero or invalid. */
  onChange: (amount: bigint | undefined) => void;
}

/** Reports the amount on display whenever it changes, which a change of token can also cause. */
function useReport(parsed: bigint | AmountProblem, onChange: AmountProps['onChange']): void {
  const amount = typeof parsed === 'bigint' ? parsed : undefined;
  useLayoutEffect(() => onChange(amount), [amount]);
}

export function AmountField(props: AmountProps & { label: string; initial?: bigint }): VNode {
  const { label, token, initial, onChange } = props;
  const t = useText();
  const locale = useLocale();
  const format = useFormat();
  const [typed, setTyped] = useState(
    initial ? formatTypedAmount(initial, token.decimals, locale) : '',
  );
  const parsed = parseTypedAmount(typed, token.decimals);
  useReport(parsed, onChange);

  const errors: Record<AmountProblem, string | undefined> = {
    empty: undefined,
    // "0" and "0." are also the start of a valid amount.
    zero: undefined,
    malformed: t.malformed(formatNumber(125n, Math.min(token.decimals, 1), locale)),
    ambiguous: token.decimals < 3 ? t.ambiguous : `${t.ambiguous} ${t.ambiguousDecimals}`,
    decimals: token.decimals === 0 ? t.wholeNumber : t.decimals(token.decimals),
    large: t.large,
  };
  const valid = typeof parsed === 'bigint';
  return (
    <TextField
      label={label}
      value={typed}
      onInput={setTyped}
      unit={token.symbol}
      inputMode="decimal"
      maxLength={TYPED_CHARACTERS_MAX}
      verbatim
      hint={valid ? format.money(parsed, token) : parsed === 'zero' ? t.zero : undefined}
      error={valid ? undefined : errors[parsed]}
    />
  );
}

/** An amount display with large keys. It also follows a hardware keyboard. */
export function Keypad(props: AmountProps & { initial?: bigint }): VNode {
  const { token, initial, onChange } = props;
  const t = useText();
  const locale = useLocale();
  const [entry, setEntry] = useState(initial ? keypadEntry(initial, token.decimals) : '');
  const decimals = useRef(token.decimals);
  decimals.current = token.decimals;
  const press = (key: string): void => setEntry((old) => pressKey(old, key, decimals.current));
  useReport(parseDecimal(entry, token.decimals), onChange);

  useLayoutEffect(() => {
    const type = (event: KeyboardEvent): void => {
      const inField = event.target instanceof Element && event.target.matches('input, textarea');
      if (inField || event.ctrlKey || event.metaKey || event.altKey) return;
      const key = event.key === 'Backspace' ? 'delete' : toAsciiDigits(event.key).replace(',', '.');
      if (KEYS.includes(key)) press(key);
    };
    addEventListener('keydown', type);
    return () => removeEventListener('keydown', type);
  }, []);

  const separator = decimalSeparator(locale);
  const shown = entry.replace('.', separator) || '0';
  const labels: Record<string, string> = { '.': t.decimalSeparator, delete: t.deleteDigit };
  return (
    <div class="keypad" dir="ltr">
      <output class={largeClass(shown)} aria-label={t.amount}>
        {shown} <span class="money-symbol">{token.symbol}</span>
      </output>
      <div class="keypad-keys">
        {KEYS.map((key) => (
          <button
            key={key}
            type="button"
            aria-label={labels[key]}
            disabled={key === '.' && token.decimals === 0}
            onClick={(event) => {
              press(key);
              // After a tap, Enter should submit the amount and not repeat the digit.
              if (event.detail > 0) event.currentTarget.blur();
            }}
          >
            {key === 'delete' ? <Icon name="delete" /> : key.replace('.', separator)}
          </button>
        ))}
      </div>
    </div>
  );
}

/** Chooses among several tokens. With one token there is nothing to choose, and nothing shows. */
export function TokenPicker<T extends Denomination>(props: {
  tokens: readonly T[];
  value: T;
  onChange: (token: T) => void;
}): VNode | null {
  const t = useText();
  const name = useId();
  if (props.tokens.length < 2) return null;
  return (
    <div class="segments" role="radiogroup" aria-label={t.token}>
      {props.tokens.map((token) => (
        <label key={token.symbol}>
          <input
            type="radio"
            name={name}
            checked={token.symbol === props.value.symbol}
            onChange={() => props.onChange(token)}
          />
          <span>{token.symbol}</span>
        </label>
      ))}
    </div>
  );
}

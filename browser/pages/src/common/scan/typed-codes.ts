// Tells a scanner that acts as a keyboard from a person, by the speed of the keys.

/** The longest pause between two keys of a scanner. People keep this pace for two or three keys. */
const KEY_GAP_MILLIS = 60;
/** Once a code is under way, a Bluetooth connection may stall for longer. */
const CODE_GAP_MILLIS = 200;
/** More than any PIN has. */
const CODE_KEYS_MIN = 10;
const CODE_KEYS_MAX = 2400;

/** The characters of a US keyboard without and with Shift, by `KeyboardEvent.code`. */
const US_KEYS: Record<string, string> = {
  Backquote: '`~',
  Minus: '-_',
  Equal: '=+',
  BracketLeft: '[{',
  BracketRight: ']}',
  Backslash: '\\|',
  Semicolon: ';:',
  Quote: '\'"',
  Comma: ',<',
  Period: '.>',
  Slash: '/?',
};
for (const [digit, shifted] of [...')!@#$%^&*('].entries()) {
  US_KEYS[`Digit${digit}`] = `${digit}${shifted}`;
  US_KEYS[`Numpad${digit}`] = `${digit}${digit}`;
}
for (const letter of 'ABCDEFGHIJKLMNOPQRSTUVWXYZ') {
  US_KEYS[`Key${letter}`] = letter.toLowerCase() + letter;
}

const CODE_SHAPE = /^(\d+|https?:\/\/[\w.:/[\]-]+#[a-z]+[=:][!-~]+|meshpay:[!-~]+)$/;
const MODIFIERS = ['Shift', 'CapsLock', 'Control', 'Alt', 'AltGraph', 'NumLock'];

export type Keystroke = Pick<KeyboardEvent, 'key' | 'code' | 'shiftKey'>;

const invertCase = (text: string): string =>
  text.replace(/[a-z]/gi, (letter) => (letter < 'a' ? letter.toLowerCase() : letter.toUpperCase()));

/**
 * Returns the code that these keys spell, or undefined if they spell none. A scanner sends key
 * positions, which the system translates with its own layout (UI Events, "key" and "code"). That is
 * right if the scanner has been set to the same layout; as delivered, it assumes a US keyboard.
 * Caps Lock inverts the case of either reading, depending on whether the scanner allows for it.
 */
export function spellCode(keys: readonly Keystroke[]): string | undefined {
  const translated = keys.map(({ key }) => key).join('');
  const us = keys.map(({ code, shiftKey }) => US_KEYS[code]?.[Number(shiftKey)] ?? ' ').join('');
  return [translated, us, invertCase(translated), invertCase(us)].find((text) =>
    CODE_SHAPE.test(text),
  );
}

function isCharacter(event: KeyboardEvent): boolean {
  // Windows reports AltGr as Control and Alt, and macOS as Alt.
  const isShortcut = event.metaKey || (event.ctrlKey && !event.altKey);
  return !isShortcut && !event.repeat && (event.key.length === 1 || event.code in US_KEYS);
}

type Field = HTMLInputElement | HTMLTextAreaElement;

function textField(target: EventTarget | null): Field | undefined {
  const isField = target instanceof HTMLInputElement || target instanceof HTMLTextAreaElement;
  return isField && target.selectionStart !== null && !target.readOnly ? target : undefined;
}

function replaceText(field: Field, text: string, start: number, end: number): void {
  field.setRangeText(text, start, end, 'end');
  field.dispatchEvent(new Event('input', { bubbles: true }));
}

/** Hands a withheld key to the page. Browsers do not insert the text of a synthetic event. */
function replay({ key, code, altKey, target }: KeyboardEvent): void {
  const field = textField(target);
  if (!field) {
    target?.dispatchEvent(new KeyboardEvent('keydown', { key, code, altKey, bubbles: true }));
    return;
  }
  const [start, end] = [field.selectionStart ?? 0, field.selectionEnd ?? 0];
  const isFull = field.maxLength >= 0 && field.value.length - (end - start) >= field.maxLength;
  // Longer values are names, such as "Dead", and "Process" from an input method.
  if (!isFull && key.length <= 2) replaceText(field, key, start, end);
}

/**
 * Reports typed codes, and keeps their keys from the page. Keys are withheld until their pace shows
 * who is typing, and a person's are then replayed. In a text field, a key that follows a pause goes
 * in at once, so that typing feels as usual, and is taken out again if a code follows.
 */
export function watchTypedCodes(onCode: (text: string) => void): void {
  let keys: KeyboardEvent[] = [];
  let field: { element: Field; before: string } | undefined;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let lastKeyMillis = 0;
  let codeEndMillis = -Infinity;

  const gapMillis = (): number => (keys.length < CODE_KEYS_MIN ? KEY_GAP_MILLIS : CODE_GAP_MILLIS);

  function finish(): void {
    clearTimeout(timer);
    const [burst, typedInto] = [keys, field];
    [keys, field] = [[], undefined];
    const isLong = burst.length >= CODE_KEYS_MIN;
    const code = isLong ? spellCode(burst) : undefined;
    // A password manager also types fast, so a field gets whatever is not a code.
    if (!isLong || (typedInto && code === undefined)) {
      return burst.slice(typedInto ? 1 : 0).forEach(replay);
    }
    if (typedInto) {
      replaceText(typedInto.element, typedInto.before, 0, typedInto.element.value.length);
    }
    codeEndMillis = lastKeyMillis;
    onCode(code ?? burst.map(({ key }) => key).join(''));
  }

  function withhold(event: KeyboardEvent): void {
    event.preventDefault();
    event.stopImmediatePropagation();
  }

  function onKey(event: KeyboardEvent): void {
    if (!event.isTrusted || MODIFIERS.includes(event.key)) return;
    // The time stamp is that of the hardware, so a busy page does not split a code.
    if (event.timeStamp - lastKeyMillis > gapMillis()) finish();
    // Only after a pause does the space bar press a button.
    if (!isCharacter(event) || (event.key === ' ' && keys.length === 0)) {
      finish();
      // The suffix: Enter or Tab, and on some scanners both.
      if (event.timeStamp - codeEndMillis < CODE_GAP_MILLIS) withhold(event);
      return;
    }
    const element = keys.length === 0 && textField(event.target);
    if (element) field = { element, before: element.value };
    else withhold(event);
    if (keys.length < CODE_KEYS_MAX) keys.push(event);
    lastKeyMillis = event.timeStamp;
    clearTimeout(timer);
    timer = setTimeout(finish, gapMillis());
  }

  addEventListener('keydown', onKey, true);
  addEventListener('pointerdown', () => keys.length < CODE_KEYS_MIN && finish(), true);
}

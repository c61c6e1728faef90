// What a sale consists of, and how the payer reads it. Pure functions without I/O.
import { REFERENCE_CHARACTERS_MAX } from '@meshpay/client';
import type { Product } from '../common/price-list.js';

/** The gateway's limits for a basket. */
export const LINES_MAX = 50;
const RETURNS_MAX = 10;
const QUANTITY_MAX = 999;

/** A QR code of 69 modules holds this, and a poor camera still reads it. */
export const LINK_BYTES_MAX = 425;
/** The wallet shows what this separates on lines of their own. */
const SEPARATOR = ' · ';

/** A line keeps the price at which it was added, even if the price list changes. */
export interface Line extends Product {
  readonly quantity: number;
}

export interface Basket {
  readonly lines: readonly Line[];
  readonly returns: readonly { readonly deposit: bigint; readonly quantity: number }[];
  /** The amount on the keypad, and what it is for. */
  readonly keypad: bigint;
  readonly description: string;
  readonly tip: bigint;
  /** Derives the tip from the rest of the basket. Absent if the tip was typed. */
  readonly tipRule?: TipRule;
}

export type TipRule = Readonly<{ roundTo: bigint } | { percent: bigint }>;

export const EMPTY_BASKET: Basket = {
  lines: [],
  returns: [],
  keypad: 0n,
  description: '',
  tip: 0n,
};

const sum = <T extends { quantity: number }>(
  items: readonly T[],
  unit: (item: T) => bigint,
): bigint => items.reduce((total, item) => total + unit(item) * BigInt(item.quantity), 0n);
const depositsOf = (items: Basket['returns']): bigint => sum(items, ({ deposit }) => deposit);

/** Negative if the stall owes the customer. */
export function totalOf({ lines, returns, keypad, tip }: Basket): bigint {
  return sum(lines, ({ price, deposit }) => price + deposit) - depositsOf(returns) + keypad + tip;
}

/** The deposits that it gives back beyond those that it takes, which the return limit counts. */
export const netReturnOf = ({ lines, returns }: Basket): bigint =>
  depositsOf(returns) - depositsOf(lines);

/** Whether the basket holds more than a keypad amount. */
export const isItemised = ({ lines, returns, tip }: Basket): boolean =>
  lines.length > 0 || returns.length > 0 || tip > 0n;

/** Changes a basket, and with it a tip that follows a rule. */
export function amend(basket: Basket, change: Partial<Basket>): Basket {
  const next = { ...basket, ...change };
  const { tipRule, lines, keypad } = next;
  if (!tipRule) return next;
  const due = totalOf(next) - next.tip;
  // The rule must not wait unseen in an emptied basket for the next customer.
  if (due <= 0n) return { ...next, tip: 0n, tipRule: undefined };
  const tip =
    'roundTo' in tipRule
      ? tipRule.roundTo - (due % tipRule.roundTo)
      : ((sum(lines, ({ price }) => price) + keypad) * tipRule.percent) / 100n;
  return { ...next, tip };
}

/** Adds pieces of a product, or removes them. Beyond a limit, the basket stays as it is. */
export function addProduct(basket: Basket, product: Product, count = 1): Basket {
  const { name, price, deposit } = product;
  const isSame = (line: Line): boolean =>
    line.name === name && line.price === price && line.deposit === deposit;
  const added = { name, price, deposit, quantity: count };
  return amend(basket, { lines: merge(basket.lines, added, isSame, LINES_MAX) });
}

export function addReturn(basket: Basket, deposit: bigint, count = 1): Basket {
  const added = { deposit, quantity: count };
  const returns = merge(basket.returns, added, (each) => each.deposit === deposit, RETURNS_MAX);
  return amend(basket, { returns });
}

function merge<T extends { readonly quantity: number }>(
  items: readonly T[],
  added: T,
  isSame: (item: T) => boolean,
  itemsMax: number,
): readonly T[] {
  const merged = items.some(isSame)
    ? items.map((item) =>
        isSame(item) ? { ...item, quantity: item.quantity + added.quantity } : item,
      )
    : [...items, added];
  const kept = merged.filter(({ quantity }) => quantity > 0);
  const isAllowed =
    kept.length <= itemsMax && kept.every(({ quantity }) => quantity <= QUANTITY_MAX);
  return isAllowed ? kept : items;
}

export interface Wording {
  readonly deposit: string;
  readonly depositBack: string;
  readonly tip: string;
  readonly otherAmount: string;
  readonly moreItems: (count: number) => string;
  readonly number: (amount: bigint) => string;
}

type Good = Pick<Line, 'name' | 'quantity'>;

/** Returns the goods, and the deposits and the tip, which a payer may not expect in the total. */
export function itemsOf(basket: Basket, words: Wording): { goods: Good[]; extras: string[] } {
  const priced = (label: string, amount: bigint): string[] =>
    amount === 0n ? [] : [`${label} ${words.number(amount)}`];
  const typed = priced(basket.description.trim() || words.otherAmount, basket.keypad);
  return {
    goods: [...basket.lines, ...typed.map((name) => ({ name, quantity: 1 }))],
    extras: [
      ...priced(words.deposit, depositsOf(basket.lines)),
      ...priced(words.depositBack, -depositsOf(basket.returns)),
      ...priced(words.tip, basket.tip),
    ],
  };
}

export const pieceCountOf = (goods: readonly { quantity: number }[]): number =>
  goods.reduce((count, { quantity }) => count + quantity, 0);

const labelOf = ({ name, quantity }: Good): string =>
  quantity > 1 ? `${quantity}× ${name}` : name;

/** Lists every item. */
export function describe(basket: Basket, words: Wording): string {
  const { goods, extras } = itemsOf(basket, words);
  return [...goods.map(labelOf), ...extras].join(SEPARATOR);
}

/**
 * The text of the payment request. It names the goods that fit, and counts the other pieces.
 * `linkOf` returns the content of the QR code for a text.
 */
export function referenceOf(
  basket: Basket,
  words: Wording,
  linkOf: (reference: string) => string,
): string {
  // A field's length limit can cut an emoji in half, which leaves a lone surrogate.
  const description = basket.description.replace(/\p{Cs}/gu, '').trim();
  if (!isItemised(basket)) return description;
  const { goods, extras } = itemsOf({ ...basket, description }, words);
  const textOf = (named: readonly Good[]): string => {
    const rest = pieceCountOf(goods) - pieceCountOf(named);
    const counted = rest > 0 ? [words.moreItems(rest)] : [];
    return [...named.map(labelOf), ...counted, ...extras].join(SEPARATOR);
  };
  const fits = (named: readonly Good[]): boolean => {
    const text = textOf(named);
    return text.length <= REFERENCE_CHARACTERS_MAX && linkOf(text).length <= LINK_BYTES_MAX;
  };
  if (fits(goods)) return textOf(goods);
  const named: Good[] = [];
  for (const good of goods) if (fits([...named, good])) named.push(good);
  if (named.length > 0) return textOf(named);
  // A letter outside ASCII takes six bytes or more, so even a single name can be too long.
  const shortened = goods
    .slice(0, 1)
    .flatMap(({ name, quantity }) =>
      [...name].map((_, dropped, letters) => [
        { name: `${letters.slice(0, -dropped - 1).join('')}…`, quantity },
      ]),
    );
  const longest = [...shortened, []].find(fits);
  return longest ? textOf(longest) : '';
}

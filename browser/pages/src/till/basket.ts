// What a sale consists of, and how the payer reads it. Pure functions without I/O.
import { REFERENCE_CHARACTERS_MAX } from '@meshpay/client';
import type { Product } from '../common/price-list.js';

/** The gateway's limits for a basket. */
export const LINES_MAX = 50;
const RETURNS_MAX = 10;
const QUANTITY_MAX = 999;

/** Keeps the request's link below 425 bytes, or 69 modules, which a poor camera still reads. */
const REFERENCE_ENCODED_BYTES_MAX = 190;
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
}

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

/** Adds pieces of a product, or removes them. Beyond a limit, the basket stays as it is. */
export function addProduct(basket: Basket, product: Product, count = 1): Basket {
  const { name, price, deposit } = product;
  const isSame = (line: Line): boolean =>
    line.name === name && line.price === price && line.deposit === deposit;
  const added = { name, price, deposit, quantity: count };
  return { ...basket, lines: merge(basket.lines, added, isSame, LINES_MAX) };
}

export function addReturn(basket: Basket, deposit: bigint, count = 1): Basket {
  const added = { deposit, quantity: count };
  const returns = merge(basket.returns, added, (each) => each.deposit === deposit, RETURNS_MAX);
  return { ...basket, returns };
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
  readonly number: (amount: bigint) => string;
}

/** Returns the goods, and the deposits and the tip, which a payer may not expect in the total. */
function itemsOf(basket: Basket, words: Wording): [goods: string[], extras: string[]] {
  const priced = (label: string, amount: bigint): string[] =>
    amount === 0n ? [] : [`${label} ${words.number(amount)}`];
  const goods = basket.lines.map(({ name, quantity }) =>
    quantity > 1 ? `${quantity}× ${name}` : name,
  );
  return [
    [...goods, ...priced(basket.description.trim() || words.otherAmount, basket.keypad)],
    [
      ...priced(words.deposit, depositsOf(basket.lines)),
      ...priced(words.depositBack, -depositsOf(basket.returns)),
      ...priced(words.tip, basket.tip),
    ],
  ];
}

/** Lists every item. */
export const describe = (basket: Basket, words: Wording): string =>
  itemsOf(basket, words).flat().join(SEPARATOR);

/** The text of the payment request. The goods that do not fit are only counted, as in "… +3". */
export function referenceOf(basket: Basket, words: Wording): string {
  // A field's length limit can cut an emoji in half, which leaves a lone surrogate.
  const description = basket.description.replace(/\p{Cs}/gu, '').trim();
  if (!isItemised(basket)) return description;
  const [goods, extras] = itemsOf({ ...basket, description }, words);
  const fits = (text: string): boolean =>
    text.length <= REFERENCE_CHARACTERS_MAX &&
    encodeURIComponent(text).length <= REFERENCE_ENCODED_BYTES_MAX;
  const textOf = (named: readonly string[]): string => {
    const rest = named.length < goods.length ? [`… +${goods.length - named.length}`] : [];
    return [...named, ...rest, ...extras].join(SEPARATOR);
  };
  // A letter outside ASCII takes six bytes or more, so even the first name can be too long.
  const first = [...(goods[0] ?? '')];
  const candidates = [
    ...goods.map((_, dropped) => goods.slice(0, goods.length - dropped)),
    ...first.map((_, dropped) => [`${first.slice(0, -dropped - 1).join('')}…`]),
    [],
  ];
  return candidates.map(textOf).find(fits) ?? '';
}

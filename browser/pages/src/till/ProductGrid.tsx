// A button's count is an attribute: the tap guard blocks a second tap on a button whose text changes.
import type { Token } from '@meshpay/client';
import type { VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { Icon } from '../common/index.js';
import type { ListedProduct, Product } from '../common/price-list.js';
import { useWording } from './BasketScreen.js';
import { CategoryTabs } from './CategoryTabs.js';
import { type Basket, pieceCountOf } from './basket.js';
import { type Category, categoriesOf } from './categories.js';
import { useSaleText } from './sale-text.js';

/** So many buttons fit a phone. A longer menu opens on its first category. */
const PRODUCTS_PER_SCREEN = 24;
/** Up to so many get larger buttons. */
const FEW_PRODUCTS = 10;
/** In large type, a longer name takes so many lines that the last buttons leave the screen. */
const SHORT_NAME_CHARACTERS = 20;

/** A browser without a dictionary for the language would break such a word at any letter. */
const LONG_WORD = /\p{L}{13}/u;

/** How far each tab has scrolled. It outlasts the grid, which each sale's code replaces. */
const scrolled = new Map<string | undefined, number>();

const countOf = (items: readonly { quantity: number }[]): number | undefined =>
  pieceCountOf(items) || undefined;

/** One button for each product, under a tab for each category. A sold-out one keeps its place. */
export function ProductGrid(props: {
  products: readonly ListedProduct[];
  basket: Basket;
  token: Token;
  isSoldOut: (name: string) => boolean;
  /** Whether a tap marks the product as sold out, instead of selling it. */
  isMarking: boolean;
  onProduct: (product: Product) => void;
  tab: string | undefined;
  onTab: (key: string) => void;
}): VNode {
  const { products, basket, isMarking } = props;
  const t = useSaleText();
  const { number } = useWording(props.token);
  const categories = categoriesOf(products);
  const all: Category = {
    key: 'all',
    name: t.allProducts,
    products: categories.flatMap((each) => each.products),
  };
  const tabs = products.length > PRODUCTS_PER_SCREEN ? categories : [all, ...categories];
  const open = tabs.find(({ key }) => key === props.tab) ?? tabs[0];
  const shown = open?.products ?? [];
  const size = shown.length <= FEW_PRODUCTS && 'till-grid-large';
  const type =
    products.some(({ name }) => name.length > SHORT_NAME_CHARACTERS) && 'till-grid-wordy';
  const grid = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => grid.current?.scrollTo(0, scrolled.get(open?.key) ?? 0), [open?.key]);

  return (
    <>
      {categories.length > 1 && (
        <CategoryTabs tabs={tabs} open={open} onOpen={({ key }) => props.onTab(key)} />
      )}
      <div
        key={open?.key}
        ref={grid}
        onScroll={({ currentTarget }) => scrolled.set(open?.key, currentTarget.scrollTop)}
        class={['till-products till-grid', size, type].filter(Boolean).join(' ')}
      >
        {shown.map((product) => {
          const { name, price, deposit, colour } = product;
          const isSoldOut = props.isSoldOut(name);
          return (
            <button
              key={name}
              type="button"
              class={isSoldOut ? 'till-sold-out' : undefined}
              disabled={isSoldOut && !isMarking}
              aria-pressed={isMarking ? isSoldOut : undefined}
              data-colour={colour}
              data-count={countOf(basket.lines.filter((line) => line.name === name))}
              onClick={() => props.onProduct(product)}
            >
              <bdi class={LONG_WORD.test(name) ? 'till-long-word' : undefined}>{name}</bdi>{' '}
              <span translate={false}>
                {isSoldOut ? t.soldOut : number(price)}
                {!isSoldOut && deposit > 0n && (
                  <>
                    {' '}
                    +<Icon name="cup" />
                    <span class="visually-hidden">{t.deposit}</span>
                  </>
                )}
              </span>
            </button>
          );
        })}
      </div>
    </>
  );
}

/** One button for each deposit that any stall of the site takes. */
export function CupButtons(props: {
  deposits: readonly bigint[];
  basket: Basket;
  token: Token;
  /** Whether they fill the screen, instead of a part of the tool bar. */
  isLarge: boolean;
  disabled: boolean;
  onCup: (deposit: bigint) => void;
}): VNode {
  const { depositBack, number } = useWording(props.token);
  const hasRoom = props.isLarge || props.deposits.length === 1;
  return (
    <div class={`till-products ${props.isLarge ? 'till-grid till-cups-large' : 'till-cups'}`}>
      {props.deposits.map((deposit) => (
        <button
          key={String(deposit)}
          type="button"
          class="till-return"
          disabled={props.disabled}
          data-count={countOf(props.basket.returns.filter((each) => each.deposit === deposit))}
          onClick={() => props.onCup(deposit)}
        >
          <Icon name="cup" />
          <bdi class={hasRoom ? undefined : 'visually-hidden'}>{depositBack}</bdi>{' '}
          <span translate={false}>{number(-deposit)}</span>
        </button>
      ))}
    </div>
  );
}

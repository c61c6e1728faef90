// A button's count is an attribute: the tap guard blocks a second tap on a button whose text changes.
import type { Token } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Icon } from '../common/index.js';
import type { ListedProduct, Product } from '../common/price-list.js';
import { useWording } from './BasketScreen.js';
import type { Basket } from './basket.js';
import { type Category, categoriesOf } from './categories.js';
import { useSaleText } from './sale-text.js';

/** So many buttons fit a phone. A longer menu opens on its first category. */
const PRODUCTS_PER_SCREEN = 24;
/** Up to so many get larger buttons. */
const FEW_PRODUCTS = 10;

const countOf = (items: readonly { quantity: number }[]): number | undefined =>
  items.reduce((count, { quantity }) => count + quantity, 0) || undefined;

/** One button for each product, under a tab for each category. A sold-out one keeps its place. */
export function ProductGrid(props: {
  products: readonly ListedProduct[];
  basket: Basket;
  token: Token;
  isSoldOut: (name: string) => boolean;
  /** Whether a tap marks the product as sold out, instead of selling it. */
  isMarking: boolean;
  onProduct: (product: Product) => void;
  onCategory: () => void;
}): VNode {
  const { products, basket, isMarking } = props;
  const t = useSaleText();
  const { number } = useWording(props.token);
  const categories = categoriesOf(products);
  const all: Category = {
    name: t.allProducts,
    products: categories.flatMap((each) => each.products),
  };
  const tabs = products.length > PRODUCTS_PER_SCREEN ? categories : [all, ...categories];
  const [chosen, choose] = useState(0);
  const index = chosen < tabs.length ? chosen : 0;
  const shown = tabs[index]?.products ?? [];

  return (
    <>
      {categories.length > 1 && (
        <div class="till-tabs" role="tablist" aria-label={t.products}>
          {tabs.map(({ name, colour }, i) => (
            <button
              key={i}
              type="button"
              role="tab"
              aria-selected={i === index}
              data-colour={colour}
              onClick={() => {
                choose(i);
                props.onCategory();
              }}
            >
              <bdi>{name ?? t.otherProducts}</bdi>
            </button>
          ))}
        </div>
      )}
      <div
        key={index}
        class={`till-products till-grid${shown.length > FEW_PRODUCTS ? '' : ' till-grid-large'}`}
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
              <bdi>{name}</bdi>{' '}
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
          <bdi>{depositBack}</bdi> <span translate={false}>{number(-deposit)}</span>
        </button>
      ))}
    </div>
  );
}

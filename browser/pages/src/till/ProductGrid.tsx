import type { Token } from '@meshpay/client';
import type { VNode } from 'preact';
import { Money } from '../common/index.js';
import type { Product } from '../common/price-list.js';
import type { EditBasket } from './BasketScreen.js';
import { type Basket, addProduct, addReturn } from './basket.js';
import { useSaleText } from './sale-text.js';

/** One button for each product, and one for each deposit that any stall of the site takes. */
export function ProductGrid(props: {
  products: readonly Product[];
  deposits: readonly bigint[];
  basket: Basket;
  token: Token;
  onEdit: EditBasket;
}): VNode {
  const { products, deposits, basket, token, onEdit } = props;
  const t = useSaleText();
  const countOf = (items: readonly { quantity: number }[]): number | undefined =>
    items.reduce((count, { quantity }) => count + quantity, 0) || undefined;

  // The count is an attribute: the tap guard would block a second tap on a button whose text changes.
  return (
    <div class="till-products">
      {products.map((product) => (
        <button
          key={product.name}
          type="button"
          data-count={countOf(basket.lines.filter(({ name }) => name === product.name))}
          onClick={() => onEdit((old) => addProduct(old, product))}
        >
          <bdi>{product.name}</bdi>{' '}
          <span>
            <Money amount={product.price} token={token} />
            {product.deposit > 0n && <small> + {t.deposit}</small>}
          </span>
        </button>
      ))}
      {deposits.map((deposit) => (
        <button
          key={`return ${deposit}`}
          type="button"
          class="till-return"
          data-count={countOf(basket.returns.filter((each) => each.deposit === deposit))}
          onClick={() => onEdit((old) => addReturn(old, deposit))}
        >
          <bdi>{t.depositBack}</bdi>{' '}
          <span>
            <Money amount={-deposit} token={token} />
          </span>
        </button>
      ))}
    </div>
  );
}

import type { VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { Icon } from '../common/index.js';
import { useWording, useWordings } from './BasketScreen.js';
import { describe, itemsOf, pieceCountOf } from './basket.js';
import type { Sale } from './ledger.js';
import { useSaleText } from './sale-text.js';

/** Names every item of a sale on one line, also those for which its request has no room. */
export function useSaleDescription(): (sale: Sale) => string {
  const wordingOf = useWordings();
  return ({ request, basket }) =>
    basket ? describe(basket, wordingOf(request.token)) : request.reference;
}

/** Lists every item of a sale. */
export function Round({ sale: { request, basket } }: { sale: Sale }): VNode | null {
  const t = useSaleText();
  const words = useWording(request.token);
  if (!basket && request.reference === '') return null;
  const { goods, extras } = basket ? itemsOf(basket, words) : { goods: [], extras: [] };
  return (
    <section class="till-round" aria-label={t.items} tabIndex={0}>
      <ul>
        {!basket && (
          <li>
            <bdi>{request.reference}</bdi>
          </li>
        )}
        {goods.map(({ name, quantity }, index) => (
          <li key={index}>
            <b>{quantity}×</b> <bdi>{name}</bdi>
          </li>
        ))}
      </ul>
      {extras.length > 0 && <p>{extras.join(' · ')}</p>}
    </section>
  );
}

/**
 * What the seller must hand over, beside "Next sale". On a phone, a round that does not fit there
 * lies over the lower buttons, so that none of them moves.
 */
export function PaidRound({ sale }: { sale: Sale }): VNode {
  const t = useSaleText();
  const words = useWording(sale.request.token);
  const note = useRef<HTMLDivElement>(null);
  const [isLong, setLong] = useState(false);
  useLayoutEffect(() => {
    const round = note.current?.querySelector('.till-round');
    if (round) setLong(round.scrollHeight > round.clientHeight);
  }, []);
  const count = sale.basket ? pieceCountOf(itemsOf(sale.basket, words).goods) : 0;
  return (
    <div ref={note} class={isLong ? 'till-note till-pour till-pour-long' : 'till-note till-pour'}>
      <Icon name="check" />
      {count > 0 && <strong>{t.itemCount(count)}</strong>}
      <Round sale={sale} />
    </div>
  );
}

import type { Token } from '@meshpay/client';
import type { ComponentChildren, VNode } from 'preact';
import { useRef, useState } from 'preact/hooks';
import { formatNumber } from '../common/amounts.js';
import { AmountField, Button, List, Money, Row, Screen, useLocale } from '../common/index.js';
import {
  type Basket,
  EMPTY_BASKET,
  type Wording,
  addProduct,
  addReturn,
  totalOf,
} from './basket.js';
import { useSaleText } from './sale-text.js';

const TIP_PERCENT = 10n;

export type EditBasket = (edit: (basket: Basket) => Basket) => void;

export function useWording(token: Token): Wording {
  const locale = useLocale();
  return { ...useSaleText(), number: (amount) => formatNumber(amount, token.decimals, locale) };
}

/** Corrects the lines of the next sale, and adds a tip. */
export function BasketScreen(props: {
  basket: Basket;
  token: Token;
  onEdit: EditBasket;
  onBack: () => void;
  /** The button that ends the basket. */
  children: ComponentChildren;
}): VNode {
  const { basket, token, onEdit, onBack } = props;
  const t = useSaleText();
  // The field keeps its own text, so a suggestion replaces the field.
  const [suggestionCount, setSuggestionCount] = useState(0);
  const setTip = (tip = 0n): void => onEdit((old) => ({ ...old, tip }));
  const due = totalOf(basket) - basket.tip;
  const goods = basket.lines.reduce(
    (sum, { price, quantity }) => sum + price * BigInt(quantity),
    basket.keypad,
  );
  const whole = 10n ** BigInt(token.decimals);
  const suggestions = [
    [t.roundUp, whole - (due % whole)],
    [`${TIP_PERCENT}\u00a0%`, (goods * TIP_PERCENT) / 100n],
    [t.noTip, 0n],
  ] as const;

  function empty(): void {
    onEdit(() => EMPTY_BASKET);
    onBack();
  }

  return (
    <Screen title={t.basket} onBack={onBack} actions={props.children}>
      <BasketLines basket={basket} token={token} onEdit={onEdit} />
      <AmountField
        key={suggestionCount}
        label={t.tip}
        token={token}
        initial={basket.tip}
        onChange={setTip}
      />
      {due > 0n && (
        <div class="till-tools">
          {suggestions.map(([label, tip]) => (
            <button
              key={label}
              type="button"
              onClick={() => {
                setTip(tip);
                setSuggestionCount(suggestionCount + 1);
              }}
            >
              {label}
            </button>
          ))}
        </div>
      )}
      <Button kind="quiet" onClick={empty}>
        {t.emptyBasket}
      </Button>
    </Screen>
  );
}

/** The lines of a basket. One that is counted down to zero stays, so that the others do not move. */
export function BasketLines(props: { basket: Basket; token: Token; onEdit: EditBasket }): VNode {
  const { basket, token, onEdit } = props;
  const t = useSaleText();
  const { number } = useWording(token);
  const rows = useRef(new Map<string, LineProps>()).current;
  if (basket === EMPTY_BASKET) rows.clear();
  for (const row of rows.values()) row.quantity = 0;
  for (const line of basket.lines) {
    const { name, price, deposit, quantity } = line;
    rows.set(`${name} ${price} ${deposit}`, {
      name,
      detail: deposit > 0n ? `${number(price)} + ${t.deposit} ${number(deposit)}` : number(price),
      quantity,
      onAdd: (count) => onEdit((old) => addProduct(old, line, count)),
    });
  }
  for (const { deposit, quantity } of basket.returns) {
    rows.set(String(deposit), {
      name: t.depositBack,
      detail: number(-deposit),
      quantity,
      onAdd: (count) => onEdit((old) => addReturn(old, deposit, count)),
    });
  }
  return (
    <List>
      {[...rows].map(([key, row]) => (
        <LineRow key={key} {...row} />
      ))}
      {basket.keypad > 0n && (
        <Row
          title={basket.description || t.otherAmount}
          end={<Money amount={basket.keypad} token={token} />}
        />
      )}
    </List>
  );
}

interface LineProps {
  name: string;
  detail: string;
  quantity: number;
  onAdd: (count: number) => void;
}

function LineRow(props: LineProps): VNode {
  const { name, onAdd } = props;
  const t = useSaleText();
  const stepper = (
    <span class="till-stepper">
      <button type="button" aria-label={t.oneLess(name)} onClick={() => onAdd(-1)}>
        −
      </button>
      <output>{props.quantity}</output>
      <button type="button" aria-label={t.oneMore(name)} onClick={() => onAdd(1)}>
        +
      </button>
    </span>
  );
  return (
    <Row title={props.quantity > 0 ? name : <s>{name}</s>} detail={props.detail} end={stepper} />
  );
}

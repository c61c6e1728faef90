import type { Token } from '@meshpay/client';
import type { ComponentChildren, VNode } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import { formatNumber } from '../common/amounts.js';
import { AmountField, Button, List, Money, Row, Screen, useLocale } from '../common/index.js';
import { isBeingTapped } from '../common/tap-guard.js';
import {
  type Basket,
  EMPTY_BASKET,
  type TipRule,
  type Wording,
  addProduct,
  addReturn,
  amend,
  totalOf,
} from './basket.js';
import { useSaleText } from './sale-text.js';

const TIP_PERCENT = 10n;

export type EditBasket = (edit: (basket: Basket) => Basket) => void;

export function useWordings(): (token: Token) => Wording {
  const [t, locale] = [useSaleText(), useLocale()];
  return ({ decimals }) => ({ ...t, number: (amount) => formatNumber(amount, decimals, locale) });
}

export const useWording = (token: Token): Wording => useWordings()(token);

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
  // The field keeps its own text, so a tip that was not typed there replaces the field.
  const field = useRef({ key: 0, tip: basket.tip }).current;
  if (field.tip !== basket.tip) Object.assign(field, { key: field.key + 1, tip: basket.tip });
  const rules: [string, TipRule | undefined][] = [
    [t.roundUp, { roundTo: 10n ** BigInt(token.decimals) }],
    [`${TIP_PERCENT}\u00a0%`, { percent: TIP_PERCENT }],
    [t.noTip, undefined],
  ];

  function typeTip(tip = 0n): void {
    if (tip === field.tip) return;
    field.tip = tip;
    onEdit((old) => amend(old, { tip, tipRule: undefined }));
  }

  function empty(): void {
    onEdit(() => EMPTY_BASKET);
    onBack();
  }

  return (
    <Screen title={t.basket} onBack={onBack} actions={props.children}>
      <BasketLines basket={basket} token={token} onEdit={onEdit} />
      <AmountField
        key={field.key}
        label={t.tip}
        token={token}
        initial={basket.tip}
        onChange={typeTip}
      />
      {totalOf(basket) > basket.tip && (
        <div class="till-tools">
          {rules.map(([label, tipRule]) => (
            <button
              key={label}
              type="button"
              onClick={() => onEdit((old) => amend(old, { tip: 0n, tipRule }))}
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
  const element = useRef<HTMLSpanElement>(null);
  // Beside the products, the list scrolls to the line that their buttons have just changed.
  useLayoutEffect(() => {
    const list = element.current?.closest('.till-basket .list');
    if (list && props.quantity > 0 && !isBeingTapped(list))
      element.current?.closest('li')?.scrollIntoView({ block: 'nearest' });
  }, [props.quantity]);
  const stepper = (
    <span class="till-stepper" ref={element}>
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

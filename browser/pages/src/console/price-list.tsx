// A stall's price list. Each change names the product as the organiser saw it, so the gateway can
// refuse to overwrite another organiser's change.
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { formatTypedAmount } from '../common/amounts.js';
import { TextField, useLocale } from '../common/index.js';
import { COLOURS } from '../common/price-list.js';
import '../common/styles/product-colours.css';

import { CommandForm } from './command.js';
import { Loaded, useLive } from './live.js';
import type { Command } from './outbox.js';
import type { Action, Product, Stall } from './responses.js';
import { useFigures, useSession } from './session.js';
import { useColourName, useText } from './text/products.js';
import { NumberField, OpensForm, Panel, parseNumber, Table } from './ui.js';

const POLL_MILLIS = 5000;

interface Edit {
  before?: Product;
  after?: Product;
  position?: number;
}

const toCommand = (stall: Stall, edit: Edit): Command => ({
  operation: 'edit-product',
  body: { stallId: stall.id, ...edit },
  subject: `${stall.name} · ${(edit.after ?? edit.before)?.name}`,
});

export function PriceListPanel({ stall }: { stall: Stall }): VNode {
  const t = useText();
  const { amount } = useFigures();
  const list = useLive(useSession().api, 'price-list', POLL_MILLIS, { stallId: stall.id });
  const add = list.value && <ProductForm stall={stall} products={list.value.products} />;
  const remove = (before: Product): VNode => (
    <CommandForm
      title={t.removeTitle}
      label={t.remove}
      isDangerous
      command={toCommand(stall, { before })}
    >
      <p>{t.removeHelp(before.name)}</p>
      {before.depositUnits > 0n && <p>{t.removeDeposit}</p>}
    </CommandForm>
  );
  return (
    <Panel title={t.priceList} aside={add && <OpensForm label={t.add} screen={add} />}>
      <Loaded live={list}>
        {({ products }) =>
          products.length === 0 ? (
            <p class="muted">{t.noProducts}</p>
          ) : (
            <Table
              columns={[t.product, t.price, t.deposit, '']}
              rowKeys={products.map(({ name }) => name)}
              rows={products.map((product) => [
                <>
                  {product.colour && <span class="swatch" data-colour={product.colour} />}
                  <bdi>{product.name}</bdi>
                  {product.category && <span class="muted"> · {product.category}</span>}
                </>,
                amount(product.priceUnits),
                product.depositUnits > 0n && amount(product.depositUnits),
                <div class="inline">
                  <OpensForm
                    label={t.edit}
                    subject={product.name}
                    screen={<ProductForm stall={stall} products={products} before={product} />}
                  />
                  <OpensForm label={t.remove} subject={product.name} screen={remove(product)} />
                </div>,
              ])}
            />
          )
        }
      </Loaded>
    </Panel>
  );
}

/** Adds a product, or edits the given one. */
function ProductForm(props: { stall: Stall; products: Product[]; before?: Product }): VNode {
  const { stall, products, before } = props;
  const t = useText();
  const locale = useLocale();
  const { decimals } = useSession().token;
  const places = products.length + (before ? 0 : 1);
  const firstPlace = before ? products.indexOf(before) + 1 : places;
  const [typed, setTyped] = useState({
    name: before?.name ?? '',
    price: before ? formatTypedAmount(before.priceUnits, decimals, locale) : '',
    deposit: before?.depositUnits ? formatTypedAmount(before.depositUnits, decimals, locale) : '',
    category: before?.category ?? '',
    position: String(firstPlace),
  });
  const colourNames = useColourName();
  const [colour, setColour] = useState<keyof typeof colourNames>(
    COLOURS.find((each) => each === before?.colour) ?? 'automatic',
  );
  const categories = [...new Set(products.flatMap(({ category }) => category ?? []))];
  const field = (name: keyof typeof typed) => ({
    label: t[name],
    value: typed[name],
    onInput: (value: string) => setTyped((old) => ({ ...old, [name]: value })),
  });

  const name = typed.name.trim();
  const priceUnits = parseNumber(typed.price, decimals);
  const depositUnits = parseNumber(typed.deposit.trim() || '0', decimals);
  const place = Number(typed.position);
  const isPlace = Number.isInteger(place) && place >= 1 && place <= places;
  const command =
    name && isPlace && priceUnits !== undefined && depositUnits !== undefined
      ? toCommand(stall, {
          before: before && { category: '', colour: '', ...before },
          after: {
            name,
            priceUnits,
            depositUnits,
            category: typed.category.trim(),
            colour: colour === 'automatic' ? '' : colour,
          },
          position: place === firstPlace ? undefined : place - 1,
        })
      : undefined;
  return (
    <CommandForm title={before ? t.editTitle : t.add} label={t.save} command={command}>
      <TextField {...field('name')} maxLength={64} />
      <NumberField {...field('price')} />
      <NumberField {...field('deposit')} hint={t.depositHint} />
      <TextField
        {...field('category')}
        maxLength={64}
        hint={categories.length > 0 ? t.categoriesInUse(categories.join(', ')) : t.categoryHint}
      />
      <fieldset class="swatches">
        <legend class="field-label">{t.colour}</legend>
        {(['automatic', ...COLOURS] as const).map((each) => (
          <label key={each} data-colour={each}>
            <input
              type="radio"
              name="colour"
              checked={each === colour}
              onChange={() => setColour(each)}
            />
            {colourNames[each]}
          </label>
        ))}
      </fieldset>
      <TextField
        {...field('position')}
        inputMode="decimal"
        maxLength={3}
        hint={t.positionHint(places)}
        error={isPlace ? undefined : t.positionHint(places)}
      />
    </CommandForm>
  );
}

/** Puts the products of the log entry `edit-prices` into words. */
export function usePriceChanges(): (changes: NonNullable<Action['products']>) => string {
  const t = useText();
  const { amount } = useFigures();
  const colourNames: Record<string, string> = useColourName();
  const describe = ({ name, priceUnits, depositUnits, category, colour }: Product): string => {
    const price = amount(priceUnits);
    const priced = `${name} ${depositUnits > 0n ? t.withDeposit(price, amount(depositUnits)) : price}`;
    return [priced, category, colour && colourNames[colour]].filter(Boolean).join(', ');
  };
  return (changes) => {
    return (['removed', 'added'] as const)
      .filter((side) => changes[side].length > 0)
      .map((side) => t[side](changes[side].map(describe).join('; ')))
      .join(' · ');
  };
}

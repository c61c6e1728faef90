import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { Facts, Screen } from '../common/index.js';
import { Loaded, useLive } from './live.js';
import { ITEM_KINDS, type ItemTotals, type ProductSales } from './responses.js';
import { sum, useFigures, useSession } from './session.js';
import { useItemKind, useText } from './text/products.js';
import { Panel, Table } from './ui.js';

const POLL_MILLIS = 5000;
const EXTRAS = ['tip', 'deposit', 'returned'] as const;

const hasExtras = (totals: ItemTotals): boolean =>
  EXTRAS.some((kind) => totals[`${kind}Units`] !== 0n);

/** The takings of one business day, or of the whole event, by what was sold. */
export function ProductSalesScreen({ day, label }: { day: string; label: string }): VNode {
  const t = useText();
  const { stalls, back } = useSession();
  const [stall, setStall] = useState('');
  return (
    <Screen title={t.byProduct} onBack={back}>
      <div class="inline filter">
        <select
          aria-label={t.stall}
          value={stall}
          onChange={({ currentTarget }) => setStall(currentTarget.value)}
        >
          <option value="">{t.allStalls}</option>
          {stalls.value?.stalls.map(({ id, name }) => (
            <option key={id} value={id}>
              {name}
            </option>
          ))}
        </select>
        <span class="muted">{label}</span>
      </div>
      {/* The key keeps one stall's figures from staying under another's name. */}
      <Figures key={stall} day={day} stall={stall || undefined} />
    </Screen>
  );
}

function Figures(selection: { day: string; stall: string | undefined }): VNode {
  const t = useText();
  const kinds = useItemKind();
  const { money } = useFigures();
  return (
    <Loaded live={useLive(useSession().api, 'products', POLL_MILLIS, selection)}>
      {(sales) => (
        <>
          <div class="columns">
            <Panel title={t.takings}>
              <Facts
                rows={[
                  ...ITEM_KINDS.map(
                    (kind) => [kinds[kind], money(sales.total[`${kind}Units`])] as const,
                  ),
                  [t.takings, <strong class="emphasis">{money(sales.total.netUnits)}</strong>],
                ]}
              />
              <p class="muted small">{t.unitemisedHelp}</p>
            </Panel>
            <Products sales={sales} />
          </div>
          {sales.stalls.some(hasExtras) && <ExtrasByStall sales={sales} />}
        </>
      )}
    </Loaded>
  );
}

function Products({ sales: { products, total } }: { sales: ProductSales }): VNode {
  const t = useText();
  const { amount, count } = useFigures();
  const unlisted = total.productUnits - sum(products.map(({ units }) => units));
  const rows = products.map(({ name, priceUnits, quantity, units }) => [
    <>
      {name} <span class="muted">{amount(priceUnits)}</span>
    </>,
    count(quantity),
    amount(units),
  ]);
  return (
    <Panel title={useItemKind().product}>
      <Table
        columns={[t.product, t.quantity, t.amount]}
        rows={unlisted === 0n ? rows : [...rows, [t.otherProducts, '', amount(unlisted)]]}
      />
    </Panel>
  );
}

function ExtrasByStall({ sales }: { sales: ProductSales }): VNode {
  const t = useText();
  const kinds = useItemKind();
  const { amount } = useFigures();
  const cells = (totals: ItemTotals): string[] => [
    ...EXTRAS.map((kind) => amount(totals[`${kind}Units`])),
    amount(totals.depositUnits + totals.returnedUnits),
  ];
  return (
    <Panel title={t.byStall}>
      <Table
        columns={[t.stall, ...EXTRAS.map((kind) => kinds[kind]), t.depositBalance]}
        rows={sales.stalls.filter(hasExtras).map((stall) => [stall.name, ...cells(stall)])}
        total={sales.stalls.length > 1 ? [t.allStalls, ...cells(sales.total)] : undefined}
      />
      <p class="muted small">{t.depositHelp}</p>
    </Panel>
  );
}

/** The tips and deposits on a stall's statement. */
export function StatementExtras({ totals }: { totals: ItemTotals }): VNode | null {
  const t = useText();
  const kinds = useItemKind();
  const { money } = useFigures();
  return hasExtras(totals) ? (
    <div>
      <h3>{t.included}</h3>
      <Facts
        rows={[
          ...EXTRAS.map((kind) => [kinds[kind], money(totals[`${kind}Units`])] as const),
          [t.depositBalance, money(totals.depositUnits + totals.returnedUnits)],
        ]}
      />
      <p class="muted small">{t.feeHelp}</p>
    </div>
  ) : null;
}

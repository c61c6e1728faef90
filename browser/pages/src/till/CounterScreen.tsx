import { type Token, randomOrderId } from '@meshpay/client';
import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import {
  Button,
  Icon,
  Keypad,
  Money,
  Notice,
  Screen,
  TextField,
  TokenPicker,
  useAwaitedStallName,
  useFormat,
  useOnline,
  useSite,
} from '../common/index.js';
import { type Product, verifyPriceList } from '../common/price-list.js';
import { saleId } from '../common/sale-id.js';
import { BasketScreen, type EditBasket, useWording } from './BasketScreen.js';
import { ProductGrid } from './ProductGrid.js';
import { ReturnScreen } from './ReturnScreen.js';
import { CardBalance, Items } from './SaleScreen.js';
import {
  type Basket,
  EMPTY_BASKET,
  LINES_MAX,
  describe,
  isItemised,
  netReturnOf,
  referenceOf,
  totalOf,
} from './basket.js';
import type { Checkout } from './checkout.js';
import type { SaleState } from './ledger.js';
import { useLoginText } from './login-text.js';
import { useSaleText } from './sale-text.js';
import type { TillSession } from './session.js';
import { useText } from './text.js';
import { OPEN_SALES_MAX, type TillModel } from './till-model.js';

/** Shorter than the protocol's limit, so that the QR code stays easy to scan. */
const DESCRIPTION_CHARACTERS_MAX = 60;

/** The next sale. It outlives the screen, so that a look at the takings does not empty it. */
export interface Draft {
  readonly basket: Basket;
  readonly token?: Token;
  /** Whether the keypad replaces the product buttons. */
  readonly hasKeypad?: boolean;
}

/** Returns the products of the price list that came with the last login, if its signature is valid. */
export function useProducts(
  model: TillModel,
  session: TillSession | undefined,
): readonly Product[] {
  const { committee, publicKey } = model.account;
  const signed = session?.login.priceList;
  return useMemo(
    () => verifyPriceList(committee, publicKey, signed)?.products ?? [],
    [committee, publicKey, signed],
  );
}

/** The till's home screen, where a sale starts. */
export function CounterScreen(props: {
  model: TillModel;
  session: TillSession | undefined;
  checkout: Checkout;
  products: readonly Product[];
  open: readonly SaleState[];
  /** A paid sale to show until the next one starts. */
  paid: SaleState | undefined;
  draft: Draft;
  onDraft: (edit: (draft: Draft) => Draft) => void;
  onSale: (orderId: string) => void;
  onReturn: (orderId: string) => void;
  onShow: (name: 'counter' | 'sales' | 'takings' | 'stall') => void;
}): VNode {
  const { model, session, products, open, paid, draft, onDraft, onShow } = props;
  const { basket } = draft;
  const t = { ...useText(), ...useLoginText(), ...useSaleText() };
  const f = useFormat();
  const site = useSite();
  const login = session?.login;
  // The gateway pays a stall out in the site's currency only.
  const tokens = site.committee.tokens.filter(({ symbol }) => symbol === (login?.token ?? symbol));
  const signedName = useAwaitedStallName(model.account.publicKey, login === undefined);
  const hasEnded = login?.salesEnded ?? (site.salesEnded && signedName !== undefined);
  const isGatewayDown = useOnline() && session?.isGatewayDown;
  const lastToken = model.ledger.sales.at(-1)?.sale.request.token;
  const token = (draft.token ?? lastToken ?? tokens[0]) as Token;
  const words = useWording(token);
  const [page, setPage] = useState<'basket' | 'return'>();
  const deposits = login?.deposits?.map(({ units }) => BigInt(units)) ?? [
    ...new Set(products.map(({ deposit }) => deposit).filter((each) => each > 0n)),
  ];
  const hasButtons = products.length + deposits.length > 0;
  const hasKeypad =
    !paid && !hasEnded && (!hasButtons || (draft.hasKeypad ?? products.length === 0));
  const isClosed = hasEnded && deposits.length === 0;
  const returnLimit = login?.returnRemainingUnits;
  const isOverLimit = returnLimit !== undefined && netReturnOf(basket) > BigInt(returnLimit);
  const isFull = open.length >= OPEN_SALES_MAX;
  const total = totalOf(basket);
  const edit: EditBasket = (change) => onDraft((old) => ({ ...old, basket: change(old.basket) }));
  const showKeypad = (shown: boolean): void => onDraft((old) => ({ ...old, hasKeypad: shown }));

  function clear(): void {
    // A stall that only takes cups back keeps its buttons.
    onDraft((old) => ({
      basket: EMPTY_BASKET,
      hasKeypad: products.length === 0 ? old.hasKeypad : undefined,
    }));
    setPage(undefined);
  }

  async function charge(): Promise<void> {
    const items = isItemised(basket) ? basket : undefined;
    const id = login && saleId(login.terminal.id, total);
    const orderId = await model.openSale(token, total, referenceOf(basket, words), items, id);
    if (items) await session?.report(orderId, items);
    clear();
    props.onSale(orderId);
  }

  /** No money moves, but the site owes the stall the deposits that have paid for its goods. */
  async function setOff(): Promise<void> {
    if (basket.returns.length > 0) await session?.report(randomOrderId(), basket);
    clear();
  }

  function leavePaid(): void {
    if (!paid) return;
    void model.closeSale(paid);
    onShow('counter');
  }

  function mainButton(): VNode {
    if (isOverLimit) return <Button disabled>{t.overReturnLimit}</Button>;
    if (total > 0n) {
      return (
        <Button disabled={isFull || hasEnded} onClick={charge}>
          {t.charge(f.money(total, token))}
        </Button>
      );
    }
    if (total < 0n) {
      return <Button onClick={() => setPage('return')}>{t.payOut(f.money(-total, token))}</Button>;
    }
    if (isItemised(basket)) return <Button onClick={setOff}>{t.nothingToPay}</Button>;
    if (hasEnded || (!hasKeypad && products.length === 0))
      return <Button disabled>{t.countCups}</Button>;
    return <Button disabled>{hasKeypad ? t.enterAmount : t.chooseProducts}</Button>;
  }

  if (page === 'basket') {
    return (
      <BasketScreen basket={basket} token={token} onEdit={edit} onBack={() => setPage(undefined)}>
        {mainButton()}
      </BasketScreen>
    );
  }
  if (page === 'return' && session) {
    return (
      <ReturnScreen
        {...{ model, session, basket, token }}
        onSent={(orderId) => {
          clear();
          props.onReturn(orderId);
        }}
        onBack={() => setPage(undefined)}
      />
    );
  }

  const actions = paid ? (
    <>
      <Items sale={paid.sale} />
      <Button onClick={leavePaid}>{t.nextSale}</Button>
    </>
  ) : (
    <>
      {!hasKeypad && (
        <div class="till-tools">
          {!hasEnded && (
            <button type="button" onClick={() => showKeypad(true)}>
              {t.keypad}
            </button>
          )}
          <button type="button" class="till-summary" onClick={() => setPage('basket')}>
            {t.basket} <bdi>{describe(basket, words)}</bdi>
          </button>
        </div>
      )}
      {mainButton()}
    </>
  );
  // The product buttons keep their elements and places from "Paid" to the next sale.
  return (
    <Screen
      title={paid ? t.paid : (login?.stall.name ?? signedName ?? t.newSale)}
      tone={paid && 'success'}
      actions={!isClosed && actions}
    >
      {paid ? (
        <div class="till-paid" role="status">
          <Money amount={paid.sale.request.amount} token={paid.sale.request.token} />
          <CardBalance checkout={props.checkout} sale={paid.sale} />
        </div>
      ) : (
        <Menu open={open} onShow={onShow} />
      )}
      {isFull && <Notice kind="warning">{t.tooManySales(OPEN_SALES_MAX)}</Notice>}
      {basket.lines.length >= LINES_MAX && <Notice kind="warning">{t.basketFull}</Notice>}
      {model.pendingOrder && !model.isFrozen && (
        <Notice kind="warning">{t.refundPendingHelp}</Notice>
      )}
      {isGatewayDown && <Notice kind="warning">{t.gatewayDown}</Notice>}
      {isOverLimit && (
        <Notice kind="warning">{t.returnLimitHelp(f.money(BigInt(returnLimit), token))}</Notice>
      )}
      {hasEnded && (
        <Notice kind="info">
          <strong>{t.salesEnded}.</strong> {isClosed ? t.salesEndedHelp : t.returnsContinue}
        </Notice>
      )}
      {hasKeypad ? (
        <>
          <TokenPicker
            tokens={tokens}
            value={token}
            onChange={(next) =>
              onDraft((old) => ({ token: next, basket: { ...old.basket, tip: 0n } }))
            }
          />
          <Keypad
            token={token}
            initial={basket.keypad}
            onChange={(keypad = 0n) => edit((old) => ({ ...old, keypad }))}
          />
          <div class="till-tools">
            <TextField
              label={t.descriptionOptional}
              value={basket.description}
              onInput={(description) => edit((old) => ({ ...old, description }))}
              compact
              maxLength={DESCRIPTION_CHARACTERS_MAX}
            />
            {hasButtons && (
              <button type="button" onClick={() => showKeypad(false)}>
                {products.length > 0 ? t.products : t.cups}
              </button>
            )}
            {products.length === 0 && (
              <button type="button" onClick={() => setPage('basket')}>
                {basket.tip > 0n ? `${t.tip} ${words.number(basket.tip)}` : t.tip}
              </button>
            )}
          </div>
        </>
      ) : (
        <ProductGrid
          products={hasEnded ? [] : products}
          deposits={deposits}
          basket={basket}
          token={token}
          onEdit={(change) => {
            leavePaid();
            showKeypad(false);
            edit(change);
          }}
        />
      )}
    </Screen>
  );
}

function Menu(props: {
  open: readonly SaleState[];
  onShow: (name: 'sales' | 'takings' | 'stall') => void;
}): VNode {
  const { open, onShow } = props;
  const t = useText();
  const withPayment = open.filter(({ status }) => status !== 'waiting').length;
  return (
    <nav class="till-menu" aria-label={t.till}>
      <button
        type="button"
        class={withPayment > 0 ? 'till-menu-news' : undefined}
        onClick={() => onShow('sales')}
      >
        <Icon name={withPayment > 0 ? 'receive' : 'clock'} />
        {withPayment > 0 ? t.receivedCount(withPayment) : t.openCount(open.length)}
      </button>
      <button type="button" onClick={() => onShow('takings')}>
        <Icon name="history" />
        {t.takings}
      </button>
      <button type="button" onClick={() => onShow('stall')}>
        <Icon name="settings" />
        {t.stall}
      </button>
    </nav>
  );
}

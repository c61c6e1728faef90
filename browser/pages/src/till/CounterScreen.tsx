import { PaymentRequest, type Token, formatLink, randomOrderId } from '@meshpay/client';
import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import {
  Button,
  Icon,
  type IconName,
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
import { type ListedProduct, verifyPriceList } from '../common/price-list.js';
import { saleId } from '../common/sale-id.js';
import { readPreference, writePreference } from '../common/storage/preferences.js';
import { BasketLines, BasketScreen, type EditBasket, useWording } from './BasketScreen.js';
import { CardBalanceScreen } from './CardBalanceScreen.js';
import { CupButtons, ProductGrid } from './ProductGrid.js';
import { ReturnScreen } from './ReturnScreen.js';
import { PaidRound } from './Round.js';
import { CardBalance, useOutcomeText } from './SaleScreen.js';
import {
  type Basket,
  EMPTY_BASKET,
  LINES_MAX,
  addProduct,
  addReturn,
  amend,
  describe,
  isItemised,
  netReturnOf,
  referenceOf,
  totalOf,
} from './basket.js';
import type { Checkout } from './checkout.js';
import type { DraftStore } from './draft-store.js';
import { type SaleState, paidAfterCancellation } from './ledger.js';
import { useLoginText } from './login-text.js';
import { useSaleText } from './sale-text.js';
import type { TillSession } from './session.js';
import { useText } from './text.js';
import { OPEN_SALES_MAX, type TillModel } from './till-model.js';

/** Shorter than the protocol's limit, so that the QR code stays easy to scan. */
const DESCRIPTION_CHARACTERS_MAX = 60;

/** Returns the products of the price list that came with the last login, if its signature is valid. */
export function useProducts(
  model: TillModel,
  session: TillSession | undefined,
): readonly ListedProduct[] {
  const { committee, publicKey } = model.account;
  const signed = session?.login.priceList;
  return useMemo(
    () => verifyPriceList(committee, publicKey, signed)?.products ?? [],
    [committee, publicKey, signed],
  );
}

function isOverReturnLimit(session: TillSession | undefined, basket: Basket): boolean {
  const limit = session?.login.returnRemainingUnits;
  return limit !== undefined && netReturnOf(basket) > BigInt(limit);
}

/** What hinders the next sale. The status bar shows it, because a notice would move the buttons. */
export function useCounterWarnings(
  model: TillModel,
  session: TillSession | undefined,
  basket: Basket,
): string[] {
  const t = { ...useText(), ...useLoginText(), ...useSaleText() };
  const f = useFormat();
  const isOnline = useOnline();
  const token = session && model.account.committee.tokenBySymbol(session.login.token);
  const returnLimit = BigInt(session?.login.returnRemainingUnits ?? 0);
  const openCount = model.ledger.sales.filter(({ isOpen }) => isOpen).length;
  const outcomeOf = useOutcomeText();
  return [
    ...paidAfterCancellation(model.ledger.sales, Date.now()).map(
      (payment) =>
        `${t.paidCancelled(f.money(payment.entry.amount, payment.entry.token))} ${outcomeOf(payment)}`,
    ),
    openCount >= OPEN_SALES_MAX && t.tooManySales(OPEN_SALES_MAX),
    basket.lines.length >= LINES_MAX && t.basketFull,
    token &&
      isOverReturnLimit(session, basket) &&
      (totalOf(basket) < 0n
        ? t.returnLimitHelp(f.money(returnLimit, token))
        : t.saleOverReturnLimit),
    model.pendingOrder && !model.isFrozen && t.refundPendingHelp,
    isOnline && session?.isGatewayDown && t.gatewayDown,
  ].filter((text) => typeof text === 'string');
}

/**
 * The till's home screen, where a sale starts. Its buttons keep their elements and places while it
 * shows "Paid", fills a basket or marks what is sold out.
 */
export function CounterScreen(props: {
  model: TillModel;
  session: TillSession | undefined;
  checkout: Checkout;
  products: readonly ListedProduct[];
  open: readonly SaleState[];
  /** A paid sale to show until the next one starts. */
  paid: SaleState | undefined;
  drafts: DraftStore;
  onSale: (orderId: string) => void;
  onReturn: (orderId: string) => void;
  onShow: (name: 'counter' | 'sales' | 'refunds' | 'takings' | 'stall') => void;
}): VNode {
  const { model, session, products, open, paid, drafts, onShow } = props;
  const { draft } = drafts;
  const { basket } = draft;
  const t = { ...useText(), ...useLoginText(), ...useSaleText() };
  const f = useFormat();
  const site = useSite();
  const login = session?.login;
  // The gateway pays a stall out in the site's currency only.
  const tokens = site.committee.tokens.filter(({ symbol }) => symbol === (login?.token ?? symbol));
  const signedName = useAwaitedStallName(model.account.publicKey, login === undefined);
  const hasEnded = login?.salesEnded ?? (site.salesEnded && signedName !== undefined);
  const lastToken = model.ledger.sales.at(-1)?.sale.request.token;
  const token = (draft.token ?? lastToken ?? tokens[0]) as Token;
  const words = useWording(token);
  const [page, setPage] = useState<'basket' | 'return' | 'balance'>();
  const [isMarking, setMarking] = useState(false);
  const deposits = login?.deposits?.map(({ units }) => BigInt(units)) ?? [
    ...new Set(products.map(({ deposit }) => deposit).filter((each) => each > 0n)),
  ];
  const hasButtons = products.length + deposits.length > 0;
  const hasProducts = products.length > 0 && !hasEnded;
  // A stall without products sells by keypad, or only takes cups back. Its till remembers which.
  // Until then it shows the cups, because a count typed on the keypad would charge the visitor.
  const startPreference = `till-start.${model.account.address}`;
  const start = readPreference(startPreference);
  const hasUsedKeypad = model.ledger.sales.length > 0 || basket.keypad > 0n;
  const startsOnKeypad = products.length === 0 && (start ? start === 'keypad' : hasUsedKeypad);
  const hasKeypad = !paid && !hasEnded && (!hasButtons || (draft.hasKeypad ?? startsOnKeypad));
  const hasOnlyCups = !hasKeypad && !hasProducts;
  const isClosed = hasEnded && deposits.length === 0;
  const isFull = open.length >= OPEN_SALES_MAX;
  const total = totalOf(basket);
  const edit: EditBasket = (change) =>
    drafts.edit((old) => ({ ...old, basket: change(old.basket) }));

  function showKeypad(shown: boolean): void {
    leavePaid();
    if (products.length === 0) writePreference(startPreference, shown ? 'keypad' : 'cups');
    drafts.edit((old) => ({ ...old, hasKeypad: shown }));
  }

  function add(change: (basket: Basket) => Basket): void {
    leavePaid();
    drafts.edit((old) => ({ ...old, hasKeypad, basket: change(old.basket) }));
  }

  function clear(): void {
    drafts.clear();
    setPage(undefined);
  }

  async function charge(): Promise<void> {
    const items = isItemised(basket) ? basket : undefined;
    const id = login && saleId(login.terminal.id, total);
    const terms = { payee: model.account.publicKey, token, amount: total };
    const reference = referenceOf(basket, words, (reference) =>
      formatLink(location.origin, {
        kind: 'request',
        request: new PaymentRequest({ ...terms, reference }),
      }),
    );
    const orderId = await model.openSale(token, total, reference, items, id);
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
    if (total < 0n && isOverReturnLimit(session, basket))
      return <Button disabled>{t.overReturnLimit}</Button>;
    if (total > 0n) {
      return (
        <Button disabled={isFull || hasEnded} onClick={() => drafts.submit(charge)}>
          {t.charge(f.money(total, token))}
        </Button>
      );
    }
    if (total < 0n) {
      return <Button onClick={() => setPage('return')}>{t.payOut(f.money(-total, token))}</Button>;
    }
    if (isItemised(basket))
      return <Button onClick={() => drafts.submit(setOff)}>{t.nothingToPay}</Button>;
    if (hasOnlyCups) return <Button disabled>{t.countCups}</Button>;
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
        {...{ model, session, drafts, token }}
        onSent={(orderId) => {
          clear();
          props.onReturn(orderId);
        }}
        onBack={() => setPage(undefined)}
      />
    );
  }

  if (page === 'balance' && session) {
    return <CardBalanceScreen {...{ model, session, token }} onBack={() => setPage(undefined)} />;
  }

  const tipButton = (
    <button type="button" onClick={() => setPage('basket')}>
      {basket.tip > 0n ? `${t.tip} ${words.number(basket.tip)}` : t.tip}
    </button>
  );
  // The seller pours after "Paid".
  const counted = paid ? (paid.sale.basket ?? EMPTY_BASKET) : basket;
  const cups = (
    <CupButtons
      {...{ deposits, token }}
      basket={counted}
      isLarge={hasOnlyCups}
      disabled={isMarking}
      onCup={(deposit) => add((old) => addReturn(old, deposit))}
    />
  );

  function actions(): VNode {
    if (paid) {
      return (
        <>
          <PaidRound sale={paid.sale} />
          <Button onClick={leavePaid}>{t.nextSale}</Button>
        </>
      );
    }
    if (isMarking) {
      return (
        <>
          <div class="till-note">
            <Icon name="ban" />
            <p>{t.soldOutHelp}</p>
          </div>
          <Button onClick={() => setMarking(false)}>{t.done}</Button>
        </>
      );
    }
    return (
      <>
        {hasButtons && (
          <button type="button" class="till-summary" onClick={() => setPage('basket')}>
            {t.basket} <bdi>{describe(basket, words)}</bdi>
          </button>
        )}
        {hasProducts && (
          <div class="till-basket">
            <BasketLines basket={basket} token={token} onEdit={edit} />
            <div class="till-tools">
              {tipButton}
              <button type="button" onClick={clear}>
                {t.emptyBasket}
              </button>
            </div>
          </div>
        )}
        {mainButton()}
      </>
    );
  }

  const title = isMarking ? t.markSoldOut : (login?.stall.name ?? signedName ?? t.newSale);
  const aside = paid ? (
    <div class="till-paid" role="status">
      <Money amount={paid.sale.request.amount} token={paid.sale.request.token} />
      <CardBalance checkout={props.checkout} sale={paid.sale} />
    </div>
  ) : (
    !isMarking && (
      <Menu open={open} canRefund={session !== undefined || model.canRefund} onShow={onShow} />
    )
  );
  return (
    <Screen
      class={hasProducts ? 'till-counter till-counter-wide' : 'till-counter'}
      title={paid ? t.paid : title}
      tone={paid && 'success'}
      aside={aside}
      onBack={isMarking ? () => setMarking(false) : undefined}
      actions={!isClosed && actions()}
    >
      {hasEnded && (
        <Notice kind="info">
          <strong>{t.salesEnded}.</strong> {isClosed ? t.salesEndedHelp : t.returnsContinue}
        </Notice>
      )}
      {hasKeypad && (
        <>
          <TokenPicker
            tokens={tokens}
            value={token}
            onChange={(next) =>
              drafts.edit((old) => ({
                ...old,
                token: next,
                basket: amend(old.basket, { tip: 0n, tipRule: undefined }),
              }))
            }
          />
          <Keypad
            token={token}
            initial={basket.keypad}
            onChange={(keypad = 0n) => edit((old) => amend(old, { keypad }))}
          />
          <div class="till-tools">
            <TextField
              label={t.descriptionOptional}
              value={basket.description}
              onInput={(description) => edit((old) => ({ ...old, description }))}
              compact
              maxLength={DESCRIPTION_CHARACTERS_MAX}
            />
            {products.length === 0 && tipButton}
          </div>
        </>
      )}
      {!hasKeypad && hasProducts && (
        <ProductGrid
          {...{ products, token, isMarking }}
          basket={counted}
          isSoldOut={(name) => session?.isSoldOut(name) === true}
          onProduct={(product) => {
            if (isMarking) void session?.toggleSoldOut(product.name);
            else add((old) => addProduct(old, product));
          }}
          tab={draft.tab}
          onTab={(tab) => drafts.edit((old) => ({ ...old, tab }))}
        />
      )}
      {hasOnlyCups && cups}
      {(hasButtons || session) && !hasEnded && (
        <div class="till-bar">
          {hasButtons && hasKeypad && (
            <Tool
              key="buttons"
              icon={hasProducts ? 'grid' : 'cup'}
              label={hasProducts ? t.products : t.cups}
              onClick={() => showKeypad(false)}
            />
          )}
          {hasButtons && !hasKeypad && (
            <Tool
              key="keypad"
              icon="keypad"
              label={t.keypad}
              disabled={isMarking}
              onClick={() => showKeypad(true)}
            />
          )}
          {hasProducts && (
            <Tool
              icon="ban"
              label={t.soldOut}
              isActive={isMarking}
              onClick={() => {
                showKeypad(false);
                setMarking(true);
              }}
            />
          )}
          {session && (
            <Tool
              icon="scan"
              label={t.balanceTool}
              disabled={isMarking}
              onClick={() => {
                leavePaid();
                setPage('balance');
              }}
            />
          )}
          {!hasOnlyCups && deposits.length > 0 && cups}
        </div>
      )}
    </Screen>
  );
}

function Tool(props: {
  icon: IconName;
  label: string;
  isActive?: boolean;
  disabled?: boolean;
  onClick: () => void;
}): VNode {
  return (
    <button
      type="button"
      class={props.isActive ? 'till-tool till-tool-active' : 'till-tool'}
      disabled={props.disabled}
      onClick={props.onClick}
    >
      <Icon name={props.icon} />
      {props.label}
    </button>
  );
}

function Menu(props: {
  open: readonly SaleState[];
  canRefund: boolean;
  onShow: (name: 'sales' | 'refunds' | 'takings' | 'stall') => void;
}): VNode {
  const { open, onShow } = props;
  const t = useText();
  const withPayment = open.filter(({ status }) => status !== 'waiting').length;
  return (
    <nav class="till-menu" aria-label={t.till}>
      <Tool
        icon={withPayment > 0 ? 'receive' : 'clock'}
        label={withPayment > 0 ? t.receivedCount(withPayment) : t.openCount(open.length)}
        isActive={withPayment > 0}
        onClick={() => onShow('sales')}
      />
      {props.canRefund && (
        <Tool icon="refund" label={t.refundTool} onClick={() => onShow('refunds')} />
      )}
      <Tool icon="history" label={t.takings} onClick={() => onShow('takings')} />
      <Tool icon="settings" label={t.stall} onClick={() => onShow('stall')} />
    </nav>
  );
}

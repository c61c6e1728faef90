import type { PaymentRequest, Token } from '@meshpay/client';
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import {
  Button,
  Icon,
  Keypad,
  List,
  Money,
  Notice,
  Row,
  Screen,
  TextField,
  TokenPicker,
  useAwaitedStallName,
  useFormat,
  useOnline,
  useSite,
} from '../common/index.js';
import type { SaleState } from './ledger.js';
import { useLoginText } from './login-text.js';
import type { TillSession } from './session.js';
import { useText } from './text.js';
import { type Completeness, OPEN_SALES_MAX, type TillModel } from './till-model.js';

/** Shorter than the protocol's limit, so that the QR code stays easy to scan. */
const DESCRIPTION_CHARACTERS_MAX = 60;

/** The till's home screen, where a sale starts. */
export function KeypadScreen(props: {
  model: TillModel;
  session: TillSession | undefined;
  open: readonly SaleState[];
  /** The sale from whose code the user has come back. */
  draft: PaymentRequest | undefined;
  onSale: (orderId: string) => void;
  onShow: (name: 'sales' | 'takings' | 'stall') => void;
}): VNode {
  const { model, session, open, draft, onSale, onShow } = props;
  const t = { ...useText(), ...useLoginText() };
  const f = useFormat();
  const site = useSite();
  const login = session?.login;
  // The gateway pays a stall out in the site's currency only.
  const tokens = site.committee.tokens.filter(({ symbol }) => symbol === (login?.token ?? symbol));
  const signedName = useAwaitedStallName(model.account.publicKey, login === undefined);
  const stallName = login?.stall.name ?? signedName;
  const hasEnded = login?.salesEnded ?? (site.salesEnded && signedName !== undefined);
  const isGatewayDown = useOnline() && session?.isGatewayDown;
  const lastToken = model.ledger.sales.at(-1)?.sale.request.token;
  const [token, setToken] = useState((draft?.token ?? lastToken ?? tokens[0]) as Token);
  const [amount, setAmount] = useState<bigint>();
  const [description, setDescription] = useState(draft?.reference ?? '');
  const isFull = open.length >= OPEN_SALES_MAX;
  const withPayment = open.filter(({ status }) => status !== 'waiting').length;

  async function charge(): Promise<void> {
    if (amount === undefined) return;
    // The length limit can cut an emoji in half, which leaves a lone surrogate.
    onSale(await model.openSale(token, amount, description.replace(/\p{Cs}/gu, '').trim()));
  }

  return (
    <Screen
      title={stallName ?? t.newSale}
      actions={
        !hasEnded && (
          <Button disabled={amount === undefined || isFull} onClick={charge}>
            {amount === undefined ? t.enterAmount : t.charge(f.money(amount, token))}
          </Button>
        )
      }
    >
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
      {isFull && <Notice kind="warning">{t.tooManySales(OPEN_SALES_MAX)}</Notice>}
      {model.pendingOrder && !model.isFrozen && (
        <Notice kind="warning">{t.refundPendingHelp}</Notice>
      )}
      {isGatewayDown && <Notice kind="warning">{t.gatewayDown}</Notice>}
      {hasEnded ? (
        <Notice kind="info">
          <strong>{t.salesEnded}.</strong> {t.salesEndedHelp}
        </Notice>
      ) : (
        <>
          <TokenPicker tokens={tokens} value={token} onChange={setToken} />
          <Keypad token={token} initial={draft?.amount} onChange={setAmount} />
          <TextField
            label={t.descriptionOptional}
            value={description}
            onInput={setDescription}
            compact
            maxLength={DESCRIPTION_CHARACTERS_MAX}
          />
        </>
      )}
    </Screen>
  );
}

export function OpenSalesScreen(props: {
  open: readonly SaleState[];
  completeness: Completeness;
  onSale: (orderId: string) => void;
  onBack: () => void;
}): VNode {
  const t = useText();
  const f = useFormat();

  function summary({
    status,
    surplus,
  }: SaleState): [string, 'check' | 'alert' | 'refund' | 'clock' | 'help'] {
    switch (status) {
      case 'paid':
        return surplus.length > 0 ? [t.paidRepeatedly, 'alert'] : [t.paid, 'check'];
      case 'wrongAmount':
        return [t.wrongAmount, 'alert'];
      case 'refunded':
        return [t.refunded, 'refund'];
      case 'waiting':
        if (props.completeness === 'unknown') return [t.unknown, 'help'];
        return [props.completeness === 'checking' ? t.checking : t.waiting, 'clock'];
    }
  }

  return (
    <Screen
      title={t.openSales}
      onBack={props.onBack}
      actions={<Button onClick={props.onBack}>{t.newSale}</Button>}
    >
      {props.open.length === 0 && <p class="muted">{t.noOpenSales}</p>}
      <List>
        {props.open.map((state) => {
          const { request, createdMillis } = state.sale;
          const [title, icon] = summary(state);
          return (
            <Row
              key={request.orderId}
              icon={icon}
              title={title}
              detail={[f.time(createdMillis), request.reference].filter(Boolean).join(' · ')}
              end={<Money amount={request.amount} token={request.token} />}
              onClick={() => props.onSale(request.orderId)}
            />
          );
        })}
      </List>
    </Screen>
  );
}

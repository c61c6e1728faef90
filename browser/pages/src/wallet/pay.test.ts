import { SigningKey, formatAddress, randomOrderId, requestOrderId } from '@meshpay/client';
import { type ComponentChildren, h, render, toChildArray } from 'preact';
import { afterEach, expect, it, vi } from 'vitest';
import { OrderScreen } from './order.js';
import { ConfirmScreen } from './pay.js';
import type { WalletView } from './wallet-view.js';

const button = vi.hoisted(() => ({ onClick: (): unknown => undefined }));
const screen = vi.hoisted(() => ({ children: undefined as ComponentChildren }));

// Only the action is rendered, and it creates no element, so the test needs no DOM.
vi.mock('../common/index.js', () => ({
  Screen: (props: typeof screen & { actions: ComponentChildren }) => {
    screen.children = props.children;
    return props.actions;
  },
  Button: ({ onClick }: typeof button) => void (button.onClick = onClick),
  Spinner: () => null,
  Card: null,
  Money: null,
  Notice: null,
  Outcome: null,
  Party: null,
  defineText: (_section: string, english: unknown) => () => english,
  useSite: () => ({ refundsOnly: false }),
  useFormat: () => ({ money: String }),
  useStallName: () => () => undefined,
}));
vi.mock('../common/connection.js', () => ({ useConnectionState: () => 'online' }));
vi.mock('./sales-ended.js', () => ({ useIsClosedStall: () => false }));

afterEach(() => void vi.unstubAllGlobals());

const payee = SigningKey.generate().publicKey;
const token = { id: 1, symbol: 'USD', decimals: 2 };

/** The texts of the screen's outermost elements. */
function textsOf(node: ComponentChildren): string {
  vi.stubGlobal('document', {});
  render(node, { childNodes: [] } as unknown as Element);
  return toChildArray(screen.children)
    .flatMap((child) => (typeof child === 'object' ? toChildArray(child.props.children) : child))
    .filter((child) => typeof child === 'string')
    .join();
}

it.each([
  { hasSale: true, freshness: 'stale', warns: true },
  { hasSale: true, freshness: 'current', warns: false },
  { hasSale: false, freshness: 'stale', warns: false },
])('offers a code only if a till waits, and warns only if one is likely: %o', (example) => {
  const { hasSale, freshness, warns } = example;
  const id = hasSale ? requestOrderId() : randomOrderId();
  const order = {
    key: 'key',
    id,
    kind: 'sent',
    counterparty: formatAddress(payee),
    token,
    amount: 1n,
  };
  const view = {
    entries: [],
    pending: { order, sweeps: [] },
    offline: { shown: [] },
    uncollected: [],
    freshness,
    payouts: new Map(),
  };
  const props = { view: view as unknown as WalletView, navigate: vi.fn() };
  const payment = { payee, token, amount: 10n, orderId: id, reference: '', isLocalId: !hasSale };
  const confirmation = textsOf(h(ConfirmScreen, { ...props, payment }));
  expect(confirmation.includes('Even if no till scans it')).toBe(warns);
  const pending = textsOf(h(OrderScreen, { ...props, orderKey: 'key', origin: 'placed' }));
  expect(pending.includes('Show the code at the till')).toBe(hasSale);
});

it.each([
  ['shows the result', false, 1],
  ['does not replace the next screen once the user has left', true, 0],
])('a slow payment %s', async (_, leaves, navigations) => {
  vi.stubGlobal('document', {});
  const root = { childNodes: [] } as unknown as Element;
  const navigate = vi.fn();
  const view = {
    entries: [],
    pending: {},
    offline: { shown: [] },
    wallet: { pay: () => Promise.resolve({ status: 'paid', payment: { key: 'key' } }) },
    run: (operation: Promise<unknown>) => operation,
  } as unknown as WalletView;
  const payment = { payee, token, amount: 10n, orderId: randomOrderId(), reference: '' };
  render(h(ConfirmScreen, { view, navigate, payment }), root);
  const paying = button.onClick();
  if (leaves) render(null, root);
  await paying;
  expect(navigate).toHaveBeenCalledTimes(navigations);
});

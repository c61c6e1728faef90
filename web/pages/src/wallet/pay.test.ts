import { SigningKey, randomOrderId } from '@meshpay/client';
import { type ComponentChildren, h, render } from 'preact';
import { afterEach, expect, it, vi } from 'vitest';
import { ConfirmScreen } from './pay.js';
import type { WalletView } from './wallet-view.js';

const button = vi.hoisted(() => ({ onClick: (): unknown => undefined }));

// Only the action is rendered, and it creates no element, so the test needs no DOM.
vi.mock('../common/index.js', () => ({
  Screen: ({ actions }: { actions: ComponentChildren }) => actions,
  Button: ({ onClick }: typeof button) => void (button.onClick = onClick),
  Spinner: () => null,
  Card: null,
  Money: null,
  Notice: null,
  Party: null,
  defineText: (_section: string, english: unknown) => () => english,
  useFormat: () => ({ money: String }),
  useStallName: () => () => undefined,
}));
vi.mock('../common/connection.js', () => ({ useConnectionState: () => 'online' }));
vi.mock('./sales-ended.js', () => ({ useIsClosedStall: () => false }));

afterEach(() => void vi.unstubAllGlobals());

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
  const payment = {
    payee: SigningKey.generate().publicKey,
    token: { id: 1, symbol: 'USD', decimals: 2 },
    amount: 10n,
    orderId: randomOrderId(),
    reference: '',
  };
  render(h(ConfirmScreen, { view, navigate, payment }), root);
  const paying = button.onClick();
  if (leaves) render(null, root);
  await paying;
  expect(navigate).toHaveBeenCalledTimes(navigations);
});

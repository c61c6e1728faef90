// The console API's requests and responses, with the amounts and times as the page has them.
import type {
  BankRequest,
  ConsoleOperations,
  DrawerRequest,
  HoldingRequest,
  LoginRequest,
  PayoutRequest,
  SalesRequest,
  StallRequest,
} from '../common/contract.js';
import type { Revived } from '../common/http.js';

type Read<T> = Revived<Revived<T, 'units' | `${string}Units`, bigint>, `${string}Millis`, number>;

export type StallSettings = Read<StallRequest.Settings>;
export type Stall = Read<StallRequest.Stall>;
export type Product = Read<StallRequest.Product>;
export type NewTerminal = Read<StallRequest.NewTerminal>;
export type Action = Read<StallRequest.Action>;
export type Login = Read<LoginRequest.ListedLogin>;
export type SalesFigures = Read<SalesRequest.SalesFigures>;
export type Sales = Read<SalesRequest.SalesReport>;
export type ItemTotals = Read<SalesRequest.ItemTotals>;
export type ProductSales = Read<SalesRequest.ProductReport>;
export type Money = Read<SalesRequest.MoneyReport>;
export type Cashier = Read<DrawerRequest.CashierLimit>;
export type Drawer = Read<DrawerRequest.Drawer>;
export type Period = Read<PayoutRequest.Period>;
export type Statement = Read<PayoutRequest.StallFigures>;
export type StallResult = Read<PayoutRequest.StallResult>;
export type BankOrder = Read<PayoutRequest.BankOrderSummary>;
export type HeldWithdrawal = Read<PayoutRequest.HeldWithdrawal>;
export type ManualPayment = Read<PayoutRequest.ManualPayment>;
export type Payouts = Read<PayoutRequest.PayoutOverview>;
export type BankEntry = Read<BankRequest.Entry>;
export type BankBalance = Read<BankRequest.Balance>;
export type Transfer = Read<BankRequest.Transfer>;
export type TextFile = Read<PayoutRequest.TextFile>;
export type OpenAmount = Read<HoldingRequest.OpenAmount>;
export type FinalReport = Read<PayoutRequest.EventReport>;

export type DrawerShift = Drawer['open'];
export type Takings = Pick<Period, `${'sales' | 'refunds' | 'deposits' | 'fee' | 'payout'}Units`>;

export const CREDITORS = ['visitors', 'stalls', 'vouchers', 'fees', 'withdrawals'] as const;
export const SOURCES = [
  'cash',
  'bank',
  'terminal',
  'vouchers',
  'aid',
  'other',
  'returned',
] as const;
export const ITEM_KINDS = [
  'product',
  'keypad',
  'unitemised',
  'tip',
  'deposit',
  'returned',
  'other',
  'refund',
] as const;

export type Role = 'authority' | 'gateway' | 'desk' | 'web';

export interface Problem {
  code: string;
  severity: 'warning' | 'error';
  machine?: string;
  role?: Role;
  figure?: number;
  detail: string;
}

export interface Health {
  status: 'ok' | 'warning' | 'error';
  nowMillis: number;
  faultTolerant: boolean;
  canPay: boolean;
  failuresTolerated: number;
  machines: {
    name: string;
    up: boolean;
    services: { name: string; role: Role; state: 'ok' | 'impaired' | 'down' | 'unknown' }[];
  }[];
  certificateExpiryMillis?: number;
  ledgerCopies?: number;
  backup?: { lastSuccessMillis?: number; place?: string };
  problems: Problem[];
}

/** The web node assembles `health` from status pages, and has no record for it. */
interface Operations extends ConsoleOperations {
  health: { request: object; reply: Health; isQuery: true };
}

type Replies<IsQuery extends boolean> = {
  [K in keyof Operations as Operations[K]['isQuery'] extends IsQuery ? K : never]: Read<
    Operations[K]['reply']
  >;
};

/** The responses of the operations that change nothing, and of the others. */
export type Queries = Replies<true>;
export type Results = Replies<false>;

export type CommandName = keyof Results;

/** A request without its idempotency key, which the outbox adds. */
export type Body<K extends keyof Operations> = Omit<Read<Operations[K]['request']>, 'key'>;

// What the page reads of the console API's responses (docs/reference/site-api.md).

export interface StallSettings {
  name: string;
  feeBasisPoints: number;
  payeeName: string;
  /** Empty if the stall is paid in cash. */
  iban: string;
  refundLimitUnits: bigint;
}

export interface Stall extends StallSettings {
  id: string;
  address: string;
  status: 'open' | 'removed' | 'revoked' | 'recovered';
  refundRemainingUnits: bigint;
  terminals: { id: string; name: string; revoked: boolean }[];
}

export interface Product {
  name: string;
  priceUnits: bigint;
  depositUnits: bigint;
}

export type NewTerminal = Record<'stallId' | 'terminalName' | 'login' | 'pin', string>;

export interface Action {
  atMillis: number;
  caller: string;
  action: string;
  subject: string;
  units: bigint;
  details: string;
}

export interface SalesFigures {
  sales: number;
  refundUnits: bigint;
  netUnits: bigint;
}

export interface Sales {
  /** A business day, or "all". */
  day: string;
  today: string;
  timeZone: string;
  dayStart: string;
  total: SalesFigures;
  days: (SalesFigures & { day: string })[];
  stalls: (SalesFigures & { id: string; name: string })[];
  /** Only the hours with a sale or a refund. */
  hours: (SalesFigures & { startMillis: number })[];
  incompleteStalls: string[];
}

export const CREDITORS = ['visitors', 'stalls', 'vouchers', 'fees', 'withdrawals'] as const;
export const SOURCES = ['cash', 'bank', 'vouchers', 'aid', 'other', 'returned'] as const;
type Amounts<Name extends string> = Record<`${Name}Units`, bigint>;

export const ITEM_KINDS = [
  'product',
  'keypad',
  'unitemised',
  'tip',
  'deposit',
  'returned',
  'refund',
] as const;

/** Returned deposits and refunds are negative, so the kinds add up to `netUnits`. */
export type ItemTotals = Amounts<(typeof ITEM_KINDS)[number] | 'net'>;

export interface ProductSales {
  total: ItemTotals;
  products: { name: string; priceUnits: bigint; quantity: number; units: bigint }[];
  stalls: (ItemTotals & { id: string; name: string })[];
}

export interface Money {
  status: 'balanced' | 'checking' | 'unbalanced' | 'unknown';
  ageMillis: number;
  owed: Amounts<(typeof CREDITORS)[number] | 'total'>;
  held: Record<(typeof SOURCES)[number], Amounts<'in' | 'out' | 'net'>> & Amounts<'total'>;
  /** The cash that was paid to stalls from the safe. */
  safePayoutsUnits: bigint;
  signedUnits: bigint | null;
  differenceUnits: bigint;
  reasons: { code: string; units: bigint; stallName?: string }[];
}

export interface Cashier extends Amounts<'limit' | 'remaining'> {
  name: string;
  revoked: boolean;
}

export interface DrawerShift
  extends
    Amounts<'float' | 'fromSafe' | 'toSafe' | 'topUp' | 'correction' | 'cashOut' | 'expected'>,
    Partial<Amounts<'counted' | 'difference'>> {
  shift: string;
  unresolved: number;
  closedMillis?: number;
}

export interface Drawer extends Amounts<'difference'> {
  cashier: string;
  open: DrawerShift;
  closed: DrawerShift[];
}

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
  backup?: { lastSuccessMillis?: number; place?: string };
  problems: Problem[];
}

export type Takings = Amounts<'sales' | 'refunds' | 'fee' | 'payout'>;

/** Everything that a stall took between two payouts. */
export interface Period extends Takings {
  period: number;
  status: 'open' | 'pending' | 'payable' | 'ordered' | 'paid' | 'held' | 'contradicted';
  method: 'bank' | 'cash';
  payee: string;
  settledMillis?: number;
  paidMillis?: number;
}

export interface Statement extends Takings, Amounts<'balance'> {
  stall: string;
  name: string;
  feeBasisPoints: number;
  periods: Period[];
  next: Period;
}

/** Why a stall could not be read or settled. `problem` is in English. */
export type StallProblem = Record<'name' | 'problemCode' | 'problem', string>;

export interface BankOrder {
  order: string;
  createdMillis: number;
  payments: number;
  openPayments: number;
  units: bigint;
}

export interface HeldWithdrawal {
  withdrawal: string;
  account: string;
  number: number;
  /** Empty for a visitor. */
  stallName: string;
  to: string;
  units: bigint;
  method: 'bank' | 'cash';
}

export interface Payouts {
  held: HeldWithdrawal[];
  stalls: Statement[];
  unreadable: StallProblem[];
  bankOrders: BankOrder[];
  forBank: { payments: number; units: bigint };
  manual: { withdrawal: string; to: string; units: bigint; reason: string }[];
}

export type TextFile = Record<'fileName' | 'mediaType' | 'text', string>;

type ReportLine = { id: string; label: string; units: bigint };

export interface FinalReport {
  event: string;
  atMillis: number;
  sections: (ReportLine & { rows: ReportLine[] })[];
  stalls: Statement[];
  problems: string[];
  file: TextFile;
}

/** The operations that change nothing. */
export interface Queries {
  login: { organiser: string };
  stalls: { token: string; stalls: Stall[]; salesEnded: boolean; restoreUnconfirmed: boolean };
  actions: { actions: Action[]; complete: boolean; next?: string };
  'price-list': { products: Product[] };
  sales: Sales;
  products: ProductSales;
  money: Money;
  export: TextFile & { next: string | null };
  cashiers: { cashiers: Cashier[] };
  drawers: { drawers: Drawer[] } & Amounts<'taken' | 'inDrawers' | 'inSafe' | 'difference'>;
  health: Health;
  payouts: Payouts;
  statement: Statement & { event: string; organiser: string; atMillis: number; items: ItemTotals };
  'final-report': FinalReport;
}

/** The operations that change something, and whose response the organiser must see. */
export interface Results {
  'add-stall': NewTerminal;
  'add-terminal': NewTerminal;
  'add-cashier': { name: string; code: string };
  'count-drawer': DrawerShift;
  'replay-desk': { topUps: number; cashOuts: number; problems: string[] };
  settle: {
    complete: boolean;
    stalls: (Partial<StallProblem> & { name: string; settled?: Period })[];
  };
  'bank-file': { order?: BankOrder; file?: TextFile };
  'pay-cash': Period & { repeat: boolean };
}

/** Every operation that changes something. */
export type CommandName =
  | keyof Results
  | `${'edit' | 'revoke'}-stall`
  | `${'limit' | 'revoke'}-cashier`
  | 'edit-product'
  | 'revoke-terminal'
  | 'end-sales'
  | 'confirm-restore'
  | 'move-cash'
  | `hold-${'paid' | 'release'}`
  | 'bank-paid';

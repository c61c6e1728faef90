// The JSON of the site API (docs/reference/site-api.md). TypeScriptTypesTest generates this file
// from io.meshpay.site.contract; do not edit it.

/** A whole number in decimal digits. */
export type Decimal = string;

export interface ConsoleOperations {
  'actions': { request: StallRequest.Actions; reply: StallRequest.ActionPage; isQuery: true };
  'add-stall': { request: StallRequest.AddStall; reply: StallRequest.NewTerminal; isQuery: false };
  'add-terminal': { request: StallRequest.AddTerminal; reply: StallRequest.NewTerminal; isQuery: false };
  'balance': { request: SalesRequest.Balance; reply: SalesRequest.AccountBalance; isQuery: true };
  'confirm-restore': { request: StallRequest.ConfirmRestore; reply: StallRequest.RestoreState; isQuery: false };
  'edit-product': { request: StallRequest.EditProduct; reply: StallRequest.Prices; isQuery: false };
  'edit-stall': { request: StallRequest.EditStall; reply: StallRequest.Stall; isQuery: false };
  'end-sales': { request: StallRequest.EndSales; reply: StallRequest.SalesState; isQuery: false };
  'export': { request: SalesRequest.Export; reply: SalesRequest.ExportPart; isQuery: true };
  'money': { request: SalesRequest.Money; reply: SalesRequest.MoneyReport; isQuery: true };
  'price-list': { request: StallRequest.PriceList; reply: StallRequest.Prices; isQuery: true };
  'products': { request: SalesRequest.Products; reply: SalesRequest.ProductReport; isQuery: true };
  'revoke-stall': { request: StallRequest.RevokeStall; reply: StallRequest.Stall; isQuery: false };
  'revoke-terminal': { request: StallRequest.RevokeTerminal; reply: StallRequest.Stall; isQuery: false };
  'sales': { request: SalesRequest.Sales; reply: SalesRequest.SalesReport; isQuery: true };
  'stalls': { request: StallRequest.Stalls; reply: StallRequest.StallList; isQuery: true };
}

export interface TillOperations {
  'basket': { request: TillRequest.Basket; reply: Request.Done; isQuery: false };
  'cancel-sale': { request: SaleRequest.CancelSale; reply: Request.Done; isQuery: false };
  'card': { request: TillRequest.Card; reply: TillRequest.CardDetails; isQuery: true };
  'card-pay': { request: TillRequest.CardPay; reply: TillRequest.CardOutcome; isQuery: false };
  'card-sale': { request: TillRequest.CardSale; reply: TillRequest.CardOutcome; isQuery: false };
  'login': { request: TillRequest.Login; reply: TillRequest.Session; isQuery: true };
  'refund': { request: TillRequest.Refund; reply: TillRequest.Refunded; isQuery: false };
  'return': { request: TillRequest.Return; reply: TillRequest.Returned; isQuery: false };
}

export declare namespace Request {
  interface Done {}
}

export declare namespace SaleRequest {
  interface CancelSale {
    orderId: string;
    units: Decimal;
  }
}

export declare namespace SalesRequest {
  interface AccountBalance {
    units: string;
    lockedUnits: string;
    pendingUnits: Decimal;
  }
  interface Balance {
    address: string;
  }
  interface DaySales extends SalesRequest.SalesFigures {
    day: string;
  }
  interface Export {
    kind: SalesRequest.ExportKind;
    day?: string;
    language?: string;
    after?: Decimal;
  }
  type ExportKind = 'sales' | 'totals' | 'products' | 'top-ups' | 'withdrawals';
  interface ExportPart {
    fileName: string;
    mediaType: string;
    text: string;
    next: Decimal | null;
  }
  interface Flow {
    inUnits: Decimal;
    outUnits: Decimal;
    netUnits: Decimal;
  }
  interface Funds {
    totalUnits: Decimal;
    cash: SalesRequest.Flow;
    bank: SalesRequest.Flow;
    vouchers: SalesRequest.Flow;
    aid: SalesRequest.Flow;
    other: SalesRequest.Flow;
    returned: SalesRequest.Flow;
  }
  interface HourSales extends SalesRequest.SalesFigures {
    startMillis: number;
  }
  interface ItemTotals {
    productUnits: Decimal;
    keypadUnits: Decimal;
    unitemisedUnits: Decimal;
    depositUnits: Decimal;
    tipUnits: Decimal;
    returnedUnits: Decimal;
    refundUnits: Decimal;
    netUnits: Decimal;
  }
  interface Money {}
  interface MoneyReason {
    code: string;
    units: Decimal;
    stall?: string;
    stallName?: string;
  }
  interface MoneyReport {
    status: SalesRequest.MoneyStatus;
    ageMillis: number;
    quorumAgeMillis: number | null;
    signedUnits: Decimal | null;
    differenceUnits: Decimal;
    safePayoutsUnits: Decimal;
    owed: SalesRequest.Owed;
    held: SalesRequest.Funds;
    reasons: SalesRequest.MoneyReason[];
  }
  type MoneyStatus = 'balanced' | 'checking' | 'unbalanced' | 'unknown';
  interface Owed {
    visitorsUnits: Decimal;
    stallsUnits: Decimal;
    vouchersUnits: Decimal;
    feesUnits: Decimal;
    withdrawalsUnits: Decimal;
    totalUnits: Decimal;
  }
  interface ProductReport {
    total: SalesRequest.ItemTotals;
    products: SalesRequest.SoldProduct[];
    stalls: SalesRequest.StallItems[];
  }
  interface Products {
    day?: string;
    stall?: string;
  }
  interface Sales {
    day?: string;
  }
  interface SalesFigures {
    sales: number;
    saleUnits: Decimal;
    refunds: number;
    refundUnits: Decimal;
    netUnits: Decimal;
  }
  interface SalesReport {
    day: string;
    today: string;
    timeZone: string;
    dayStart: string;
    days: SalesRequest.DaySales[];
    total: SalesRequest.SalesFigures;
    stalls: SalesRequest.StallSales[];
    incompleteStalls: string[];
    hours: SalesRequest.HourSales[];
  }
  interface SoldProduct {
    name: string;
    priceUnits: Decimal;
    quantity: number;
    units: Decimal;
  }
  interface StallItems extends SalesRequest.ItemTotals {
    id: string;
    name: string;
  }
  interface StallSales extends SalesRequest.SalesFigures {
    id: string;
    name: string;
  }
}

export declare namespace StallRequest {
  interface Action {
    id: number;
    atMillis: number;
    caller: string;
    action: string;
    stallId: string;
    subject: string;
    units: Decimal;
    details: string;
    card?: string;
    settings?: StallRequest.SettingsChange;
    products?: StallRequest.ProductChange;
  }
  interface ActionPage {
    actions: StallRequest.Action[];
    complete: boolean;
    next?: string;
  }
  interface Actions {
    before?: unknown;
    limit?: number;
  }
  interface AddStall {
    key: string;
    name: string;
    feeBasisPoints?: number;
    payeeName?: string;
    iban?: string;
    refundLimitUnits?: Decimal;
  }
  interface AddTerminal {
    key: string;
    stallId: string;
    name?: string;
  }
  interface ConfirmRestore {
    key?: string;
  }
  interface EditProduct {
    key?: string;
    stallId: string;
    before?: StallRequest.Product;
    after?: StallRequest.Product;
    position?: number;
  }
  interface EditStall {
    key?: string;
    stallId: string;
    name?: string;
    feeBasisPoints?: number;
    payeeName?: string;
    iban?: string;
    refundLimitUnits?: Decimal;
  }
  interface EndSales {
    key?: string;
    ended?: boolean;
  }
  interface NewTerminal {
    stallId: string;
    terminalId: string;
    terminalName: string;
    login: string;
    pin: string;
  }
  interface PriceList {
    stallId: string;
  }
  interface Prices {
    revision: number;
    products: StallRequest.Product[];
  }
  interface Product {
    name: string;
    priceUnits: Decimal;
    depositUnits: Decimal;
  }
  interface ProductChange {
    removed: StallRequest.Product[];
    added: StallRequest.Product[];
  }
  interface RestoreState {
    restoreUnconfirmed: boolean;
  }
  interface RevokeStall {
    key?: string;
    stallId: string;
  }
  interface RevokeTerminal {
    key?: string;
    terminalId: string;
  }
  interface SalesState {
    salesEnded: boolean;
  }
  interface Settings {
    name: string;
    feeBasisPoints: number;
    payeeName: string;
    iban: string;
    refundLimitUnits: Decimal;
  }
  interface SettingsChange {
    before: StallRequest.Settings;
    after: StallRequest.Settings;
  }
  interface Stall {
    id: string;
    address: string;
    status: StallRequest.StallStatus;
    name: string;
    feeBasisPoints: number;
    payeeName: string;
    iban: string;
    refundLimitUnits: Decimal;
    refundRemainingUnits: Decimal;
    terminals: StallRequest.Terminal[];
  }
  interface StallList {
    event: string;
    token: string;
    timeZone: string;
    salesEnded: boolean;
    restoreUnconfirmed: boolean;
    stalls: StallRequest.Stall[];
  }
  type StallStatus = 'open' | 'removed' | 'revoked' | 'recovered';
  interface Stalls {}
  interface Terminal {
    id: string;
    name: string;
    revoked: boolean;
  }
}

export declare namespace TillRequest {
  interface Basket {
    orderId: string;
    lines: TillRequest.Line[];
    returns: TillRequest.ReturnedDeposit[];
    keypadUnits: Decimal;
    tipUnits: Decimal;
  }
  interface Card {
    card: string;
  }
  interface CardDetails {
    serial: string;
    state: TillRequest.CardState;
    hasPin: boolean;
    balanceUnits: Decimal;
    saleLimitUnits: Decimal;
    dayLimitUnits: Decimal;
    addresses: string[];
  }
  interface CardOutcome {
    status: TillRequest.SaleStatus;
    certificate?: string;
    serial?: string;
    balanceUnits?: Decimal;
    repeated?: boolean;
  }
  interface CardPay {
    card: string;
    orderId: string;
    units: Decimal;
    pin?: string;
    attempt?: string;
  }
  interface CardSale {
    orderId: string;
    serial?: string;
    attempt?: string;
  }
  type CardState = 'active' | 'blocked' | 'replaced';
  interface Line {
    name: string;
    priceUnits: Decimal;
    depositUnits: Decimal;
    quantity: number;
  }
  interface Login {}
  interface OwnStall {
    id: string;
    address: string;
    name: string;
    gateway: number;
    signature: string;
  }
  interface Refund {
    payer: string;
    sequenceNumber: Decimal;
    orderId?: string;
    units: Decimal;
    number: number;
    pin: string;
    attempt?: string;
  }
  interface Refunded {
    units: Decimal;
    repeated: boolean;
    refundRemainingUnits: Decimal;
  }
  interface Return {
    orderId: string;
    lines?: TillRequest.Line[];
    returns?: TillRequest.ReturnedDeposit[];
    keypadUnits?: Decimal;
    tipUnits?: Decimal;
    pin?: string;
    address?: string;
    card?: string;
    attempt?: string;
  }
  interface Returned {
    units: Decimal;
    address: string;
    paymentOrderId: string;
    repeated: boolean;
    refundRemainingUnits: Decimal;
  }
  interface ReturnedDeposit {
    depositUnits: Decimal;
    quantity: number;
  }
  type SaleStatus = 'paid' | 'none';
  interface Session {
    terminal: TillRequest.Terminal;
    stall: TillRequest.OwnStall;
    priceList: TillRequest.SignedPriceList;
    readKey: string;
    token: string;
    refundRemainingUnits: Decimal;
    salesEnded: boolean;
  }
  interface SignedPriceList {
    revision: number;
    products: StallRequest.Product[];
    gateway: number;
    signature: string;
  }
  interface Terminal {
    id: string;
    name: string;
  }
}

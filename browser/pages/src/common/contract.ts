// The JSON of the site API (docs/reference/site-api.md). TypeScriptTypesTest generates this file
// from io.meshpay.site.contract; do not edit it.

/** A whole number in decimal digits. */
export type Decimal = string;

export interface CashierOperations {
  'card': { request: CashierRequest.Card; reply: CashierRequest.CardFacts; isQuery: false };
  'cash-out': { request: CashierRequest.CashOut; reply: CashierRequest.Completed; isQuery: false };
  'change-card': { request: CashierRequest.ChangeCard; reply: CashierRequest.Completed; isQuery: false };
  'close-shift': { request: CashierRequest.CloseShift; reply: CashierRequest.Completed; isQuery: false };
  'correct': { request: CashierRequest.Correct; reply: CashierRequest.Completed; isQuery: false };
  'login': { request: CashierRequest.Login; reply: CashierRequest.CashierSession; isQuery: true };
  'reverse-refund': { request: CashierRequest.ReverseRefund; reply: CashierRequest.Completed; isQuery: false };
  'shift': { request: CashierRequest.Shift; reply: CashierRequest.Standing; isQuery: true };
  'top-up': { request: CashierRequest.TopUp; reply: CashierRequest.Completed; isQuery: false };
  'top-ups': { request: CashierRequest.TopUps; reply: CashierRequest.PastTopUps; isQuery: true };
  'visitor': { request: CashierRequest.Visitor; reply: CashierRequest.VisitorFacts; isQuery: true };
}

export interface ConsoleOperations {
  'actions': { request: StallRequest.Actions; reply: StallRequest.ActionPage; isQuery: true };
  'add-cashier': { request: DrawerRequest.AddCashier; reply: DrawerRequest.NewCashier; isQuery: false };
  'add-stall': { request: StallRequest.AddStall; reply: StallRequest.NewTerminal; isQuery: false };
  'add-terminal': { request: StallRequest.AddTerminal; reply: StallRequest.NewTerminal; isQuery: false };
  'balance': { request: SalesRequest.Balance; reply: SalesRequest.AccountBalance; isQuery: true };
  'bank-entries': { request: BankRequest.BankEntries; reply: BankRequest.EntryList; isQuery: true };
  'bank-file': { request: PayoutRequest.BankFile; reply: PayoutRequest.WrittenOrder; isQuery: false };
  'bank-paid': { request: PayoutRequest.BankPaid; reply: PayoutRequest.BankOrderSummary; isQuery: false };
  'bank-transfers': { request: PayoutRequest.BankTransfers; reply: PayoutRequest.OpenTransfers; isQuery: true };
  'book-entries': { request: BankRequest.BookEntries; reply: Request.Done; isQuery: false };
  'book-unclaimed': { request: LeftoverRequest.BookUnclaimed; reply: Request.Done; isQuery: false };
  'cashiers': { request: DrawerRequest.Cashiers; reply: DrawerRequest.CashierList; isQuery: true };
  'confirm-payee': { request: StallRequest.ConfirmPayee; reply: StallRequest.Stall; isQuery: false };
  'confirm-restore': { request: StallRequest.ConfirmRestore; reply: StallRequest.RestoreState; isQuery: false };
  'count-drawer': { request: DrawerRequest.CountDrawer; reply: CashierRequest.ShiftTotals; isQuery: false };
  'count-safe': { request: HoldingRequest.CountSafe; reply: Request.Done; isQuery: false };
  'crew': { request: LeftoverRequest.Crew; reply: LeftoverRequest.CrewTotals; isQuery: true };
  'drawers': { request: DrawerRequest.Drawers; reply: DrawerRequest.DrawerList; isQuery: true };
  'edit-product': { request: StallRequest.EditProduct; reply: StallRequest.Prices; isQuery: false };
  'edit-stall': { request: StallRequest.EditStall; reply: StallRequest.Stall; isQuery: false };
  'empty-crew': { request: LeftoverRequest.EmptyCrew; reply: LeftoverRequest.CrewChange; isQuery: false };
  'end-returns': { request: StallRequest.EndReturns; reply: Request.Done; isQuery: false };
  'end-sales': { request: StallRequest.EndSales; reply: StallRequest.SalesState; isQuery: false };
  'export': { request: SalesRequest.Export; reply: SalesRequest.ExportPart; isQuery: true };
  'final-report': { request: PayoutRequest.FinalReport; reply: PayoutRequest.EventReport; isQuery: true };
  'fund-crew': { request: LeftoverRequest.FundCrew; reply: LeftoverRequest.CrewChange; isQuery: false };
  'hold-paid': { request: PayoutRequest.HoldPaid; reply: PayoutRequest.HeldWithdrawal; isQuery: false };
  'hold-release': { request: PayoutRequest.HoldRelease; reply: PayoutRequest.HeldWithdrawal; isQuery: false };
  'import-progress': { request: BankRequest.ImportProgress; reply: BankRequest.StoredEntries; isQuery: true };
  'import-statement': { request: PayoutRequest.ImportStatement; reply: PayoutRequest.ImportedStatement; isQuery: false };
  'limit-cashier': { request: DrawerRequest.LimitCashier; reply: DrawerRequest.ChangedCashier; isQuery: false };
  'login': { request: LoginRequest.Login; reply: LoginRequest.OwnLogin; isQuery: true };
  'logins': { request: LoginRequest.Logins; reply: LoginRequest.LoginList; isQuery: true };
  'mark-transfer': { request: BankRequest.MarkTransfer; reply: Request.Done; isQuery: false };
  'money': { request: SalesRequest.Money; reply: SalesRequest.MoneyReport; isQuery: true };
  'move-cash': { request: DrawerRequest.MoveCash; reply: CashierRequest.ShiftTotals; isQuery: false };
  'move-to-bank': { request: PayoutRequest.MoveToBank; reply: Request.Done; isQuery: false };
  'pay-cash': { request: PayoutRequest.PayCash; reply: PayoutRequest.CashPayout; isQuery: false };
  'pay-withdrawal': { request: PayoutRequest.PayWithdrawal; reply: PayoutRequest.PaidWithdrawal; isQuery: false };
  'payouts': { request: PayoutRequest.Payouts; reply: PayoutRequest.PayoutOverview; isQuery: true };
  'price-list': { request: StallRequest.PriceList; reply: StallRequest.Prices; isQuery: true };
  'products': { request: SalesRequest.Products; reply: SalesRequest.ProductReport; isQuery: true };
  'replay-desk': { request: DrawerRequest.ReplayDesk; reply: DrawerRequest.DeskReplay; isQuery: false };
  'revoke-cashier': { request: DrawerRequest.RevokeCashier; reply: DrawerRequest.ChangedCashier; isQuery: false };
  'revoke-login': { request: LoginRequest.RevokeLogin; reply: Request.Done; isQuery: false };
  'revoke-stall': { request: StallRequest.RevokeStall; reply: StallRequest.Stall; isQuery: false };
  'revoke-terminal': { request: StallRequest.RevokeTerminal; reply: StallRequest.Stall; isQuery: false };
  'sales': { request: SalesRequest.Sales; reply: SalesRequest.SalesReport; isQuery: true };
  'set-bank-account': { request: PayoutRequest.SetBankAccount; reply: Request.Done; isQuery: false };
  'set-clock': { request: ClockRequest.SetClock; reply: ClockRequest.ClocksSet; isQuery: false };
  'settle': { request: PayoutRequest.Settle; reply: PayoutRequest.Settlements; isQuery: false };
  'stalls': { request: StallRequest.Stalls; reply: StallRequest.StallList; isQuery: true };
  'statement': { request: PayoutRequest.Statement; reply: PayoutRequest.PrintedStatement; isQuery: true };
  'transfers': { request: BankRequest.Transfers; reply: BankRequest.TransferList; isQuery: true };
  'unclaimed': { request: LeftoverRequest.Unclaimed; reply: LeftoverRequest.UnclaimedTotals; isQuery: true };
  'undo-booking': { request: BankRequest.UndoBooking; reply: Request.Done; isQuery: false };
  'undo-write-off': { request: HoldingRequest.UndoWriteOff; reply: Request.Done; isQuery: false };
  'write-off': { request: HoldingRequest.WriteOff; reply: Request.Done; isQuery: false };
  'write-offs': { request: HoldingRequest.WriteOffs; reply: HoldingRequest.WriteOffList; isQuery: true };
}

export interface TillOperations {
  'basket': { request: TillRequest.Basket; reply: Request.Done; isQuery: false };
  'cancel-sale': { request: SaleRequest.CancelSale; reply: Request.Done; isQuery: false };
  'card': { request: TillRequest.Card; reply: TillRequest.CardDetails; isQuery: true };
  'card-donate': { request: Holder.CardDonate; reply: DeskCardRequest.MovedBalance; isQuery: false };
  'card-history': { request: TillRequest.CardHistory; reply: TillRequest.CardStatement; isQuery: true };
  'card-move': { request: Holder.CardMove; reply: DeskCardRequest.MovedBalance; isQuery: false };
  'card-pay': { request: TillRequest.CardPay; reply: TillRequest.CardOutcome; isQuery: false };
  'card-payout': { request: Holder.CardPayout; reply: DeskCardRequest.MovedBalance; isQuery: false };
  'card-redirect': { request: Holder.CardRedirect; reply: Request.Done; isQuery: false };
  'card-sale': { request: TillRequest.CardSale; reply: TillRequest.CardOutcome; isQuery: false };
  'confirm-payee': { request: PayeeRequest.ConfirmPayee; reply: PayeeRequest.StallPayee; isQuery: false };
  'login': { request: TillRequest.Login; reply: TillRequest.Session; isQuery: true };
  'payee': { request: PayeeRequest.Payee; reply: PayeeRequest.StallPayee; isQuery: true };
  'refund': { request: TillRequest.Refund; reply: TillRequest.Refunded; isQuery: false };
  'refundable-items': { request: TillRequest.RefundableItems; reply: TillRequest.RefundableLines; isQuery: true };
  'reported': { request: TillRequest.Reported; reply: Request.Done; isQuery: false };
  'return': { request: TillRequest.Return; reply: TillRequest.Returned; isQuery: false };
  'sold-out': { request: TillRequest.SoldOut; reply: Request.Done; isQuery: false };
  'stall-names': { request: TillRequest.StallNames; reply: TillRequest.StallDirectory; isQuery: true };
  'wallet-redirect': { request: WithdrawalRequest.WalletRedirect; reply: Request.Done; isQuery: false };
  'wallet-withdrawals': { request: WithdrawalRequest.WalletWithdrawals; reply: WithdrawalRequest.Progresses; isQuery: true };
}

export declare namespace BankRequest {
  interface Balance {
    status: string;
    text: string;
    waiting: number;
    ledgerUnits: Decimal;
    statements?: BankRequest.StatementTotals;
  }
  interface BankEntries {
    search?: string;
  }
  interface BookEntries {
    key: string;
    entries: string[];
    as: string;
    address?: string;
    transfer?: string;
    chargeUnits?: Decimal;
    confirmed?: boolean;
    parts?: string[];
  }
  interface Booking {
    number: number;
    as: string;
    subject: string;
    chargeUnits: Decimal;
    caller: string;
    atMillis: number;
  }
  interface Entry {
    entry: string;
    day?: string;
    account: string;
    otherAccount: boolean;
    amount: string;
    currency: string;
    units?: Decimal;
    party: string;
    partyAccount: string;
    text: string;
    reference: string;
    endToEndId: string;
    address: string;
    reason?: string;
    risky: boolean;
    needsOwnBooking: boolean;
    booking?: BankRequest.Booking;
    part?: BankRequest.Part;
    order?: BankRequest.NamedOrder;
  }
  interface EntryList {
    canBook: boolean;
    waitingCount: number;
    waiting: BankRequest.Entry[];
    booked: BankRequest.Entry[];
    deposits: BankRequest.RecordedDeposit[];
    balance: BankRequest.Balance;
    canSplit: boolean;
  }
  interface ImportProgress {}
  interface MarkTransfer {
    key: string;
    transfer: string;
    failed: boolean;
  }
  interface NamedOrder {
    order: string;
    createdMillis: number;
    payments: number;
    units: Decimal;
  }
  interface Part {
    number: number;
    wholeUnits: Decimal;
  }
  interface RecordedDeposit {
    source: PayoutRequest.BankSource;
    units: Decimal;
    atMillis: number;
  }
  interface StatementTotals {
    lastDay: string;
    openingUnits: Decimal;
    closingUnits: Decimal;
    otherUnits: Decimal;
  }
  interface StoredEntries {
    stored: number;
    total: number;
  }
  interface Transfer {
    transfer: string;
    withdrawal: string;
    to: string;
    units: Decimal;
    state: string;
    order: string;
  }
  interface TransferList {
    transfers: BankRequest.Transfer[];
  }
  interface Transfers {
    search?: string;
    nearUnits?: Decimal;
  }
  interface UndoBooking {
    key: string;
    entry: string;
    number: number;
  }
}

export declare namespace CashierRequest {
  interface Card {
    card?: string;
    serial?: string;
    recipient?: string;
    pin?: string;
    stubCode?: string;
  }
  interface CardFacts extends DeskCardRequest.DeskCard {
    withdrawals: CashierRequest.CashWithdrawal[];
    payable: CashierRequest.Payable;
  }
  interface CashOut {
    key: string;
    address: string;
    units: Decimal;
    sequenceNumber: Decimal;
    secret: string;
    card?: string;
    serial?: string;
    recipient?: string;
    pin?: string;
    stubCode?: string;
    onTerminal?: boolean;
  }
  interface CashWithdrawal {
    sequenceNumber: Decimal;
    units: Decimal;
    status: string;
    paidBy?: string;
    paidAtMillis?: Decimal;
  }
  interface CashierSession {
    cashier: string;
    token: string;
  }
  interface ChangeCard {
    key: string;
    kind: CashierRequest.EntryKind;
    card?: string;
    serial: string;
    recipient?: string;
    pin?: string;
    stubCode?: string;
    newPin?: string;
    newCard?: string;
    address?: string;
  }
  interface CloseShift {
    key: string;
    countedUnits?: Decimal;
    terminalUnits?: Decimal;
    terminalRefundUnits?: Decimal;
  }
  interface Completed extends CashierRequest.DeskEntry {
    repeat: boolean;
    arrived?: boolean;
    totals?: CashierRequest.ShiftTotals;
  }
  interface Correct {
    key: string;
    topUp: string;
    address: string;
    units: Decimal;
    sequenceNumber: Decimal;
    card?: string;
    serial?: string;
    recipient?: string;
    pin?: string;
    stubCode?: string;
  }
  interface DeskEntry {
    kind: CashierRequest.EntryKind;
    key: string;
    cashier: string;
    address: string;
    token: string;
    units: Decimal;
    sequenceNumber: Decimal;
    state: CashierRequest.EntryState;
    atMillis: Decimal;
    topUp?: string;
    organiser?: string;
    serial?: string;
    countedUnits?: Decimal;
    onTerminal?: boolean;
    terminalUnits?: Decimal;
  }
  type EntryKind = 'TOP_UP' | 'CASH_OUT' | 'CORRECTION' | 'FLOAT' | 'FROM_SAFE' | 'TO_SAFE' | 'CLOSE_SHIFT' | 'COUNT' | 'ADD_CASHIER' | 'LIMIT_CASHIER' | 'REVOKE_CASHIER' | 'IMPORT_CASHIER' | 'CARD_PIN' | 'CARD_BLOCK' | 'CARD_UNBLOCK' | 'CARD_REPLACE' | 'CARD_MOVE';
  type EntryState = 'STARTED' | 'DONE' | 'REFUSED';
  interface Login {}
  interface PastTopUp extends CashierRequest.DeskEntry {
    ageMillis: Decimal;
    correctedUnits: Decimal;
    correctionRecipient: string;
    confirmed?: CashierRequest.CashWithdrawal;
  }
  interface PastTopUps {
    topUps: CashierRequest.PastTopUp[];
  }
  interface Payable {
    drawerUnits: Decimal;
    terminalUnits: Decimal;
  }
  interface ReverseRefund {
    key: string;
    refund: string;
    address: string;
    units: Decimal;
    sequenceNumber: Decimal;
    serial?: string;
  }
  interface Shift {}
  interface ShiftTotals {
    shift: Decimal;
    floatUnits: Decimal;
    fromSafeUnits: Decimal;
    toSafeUnits: Decimal;
    topUps: number;
    topUpUnits: Decimal;
    corrections: number;
    correctionUnits: Decimal;
    cashOuts: number;
    cashOutUnits: Decimal;
    expectedUnits: Decimal;
    unresolved: number;
    closedMillis?: Decimal;
    countedUnits?: Decimal;
    differenceUnits?: Decimal;
    countedBy?: string;
    terminal?: CashierRequest.TerminalTotals;
  }
  interface Standing {
    remainingUnits: Decimal;
    unjournaledUnits: Decimal;
    totals: CashierRequest.ShiftTotals;
    unresolved: CashierRequest.DeskEntry[];
    notArrived: CashierRequest.DeskEntry[];
    recent: CashierRequest.DeskEntry[];
  }
  interface TerminalTotals {
    topUps: number;
    expectedUnits: Decimal;
    countedUnits?: Decimal;
    differenceUnits?: Decimal;
    refundUnits?: Decimal;
  }
  interface TopUp {
    key: string;
    address: string;
    units: Decimal;
    serial?: string;
    card?: string;
    policy?: CashierRequest.TopUpPolicy;
    onTerminal?: boolean;
  }
  interface TopUpPolicy {
    balanceCap?: string;
    largeTopUp?: string;
  }
  interface TopUps {
    address: string;
    serial?: string;
  }
  interface Visitor {
    address: string;
    secret: string;
    serial?: string;
    policy?: CashierRequest.TopUpPolicy;
  }
  interface VisitorFacts {
    remainingUnits: Decimal;
    withdrawals: CashierRequest.CashWithdrawal[];
    salesEnded?: boolean;
    largeUnits?: Decimal;
    roomUnits?: Decimal;
    topUps?: CashierRequest.PastTopUp[];
    hasTerminal?: boolean;
    payable?: CashierRequest.Payable;
  }
}

export declare namespace ClockRequest {
  interface ClocksSet {
    unreached: string[];
    untilBoot: boolean;
  }
  interface SetClock {
    siteMillis: number;
    deviceMillis: number;
  }
}

export declare namespace DeskCardRequest {
  interface DeskCard {
    serial: string;
    state: TillRequest.CardState;
    hasPin: boolean;
    address: string;
    token: string;
    replacedBy?: string;
    recipientName?: string;
    balanceUnits?: Decimal;
    sequenceNumber?: Decimal;
  }
  interface MovedBalance {
    units: Decimal;
    repeated: boolean;
  }
}

export declare namespace DrawerRequest {
  interface AddCashier {
    key: string;
    name: string;
    limitUnits: Decimal;
    code?: string;
  }
  type CashDirection = 'float' | 'fromSafe' | 'toSafe';
  interface CashierLimit {
    name: string;
    limitUnits: Decimal;
    remainingUnits: Decimal;
    revoked: boolean;
  }
  interface CashierList {
    cashiers: DrawerRequest.CashierLimit[];
  }
  interface Cashiers {}
  interface ChangedCashier {
    name: string;
  }
  interface CountDrawer {
    key: string;
    cashier: string;
    shift: Decimal;
    countedUnits: Decimal;
    terminalUnits?: Decimal;
    terminalRefundUnits?: Decimal;
  }
  interface DeskReplay {
    topUps: number;
    cashOuts: number;
    problems: string[];
  }
  interface Drawer {
    cashier: string;
    revoked: boolean;
    differenceUnits: Decimal;
    open: CashierRequest.ShiftTotals;
    closed: CashierRequest.ShiftTotals[];
  }
  interface DrawerList {
    drawers: DrawerRequest.Drawer[];
    takenUnits: Decimal;
    inDrawersUnits: Decimal;
    inSafeUnits: Decimal;
    leftInSafeUnits: Decimal;
    differenceUnits: Decimal;
  }
  interface Drawers {}
  interface LimitCashier {
    key: string;
    name: string;
    limitUnits: Decimal;
  }
  interface MoveCash {
    key: string;
    cashier: string;
    direction: DrawerRequest.CashDirection;
    units: Decimal;
    shift?: Decimal;
  }
  interface NewCashier {
    name: string;
    code: string;
  }
  interface ReplayDesk {}
  interface RevokeCashier {
    key: string;
    name: string;
  }
}

export declare namespace Holder {
  interface CardDonate {
    key: string;
    card: string;
    stubCode: string;
    pin?: string;
    attempt: string;
  }
  interface CardMove {
    key: string;
    card: string;
    stubCode: string;
    pin?: string;
    address: string;
    attempt?: string;
  }
  interface CardPayout {
    key: string;
    card: string;
    stubCode: string;
    pin?: string;
    recipient: string;
    attempt: string;
  }
  interface CardRedirect {
    card: string;
    stubCode: string;
    pin?: string;
    to: WithdrawalRequest.NewAccount;
  }
}

export declare namespace HoldingRequest {
  interface CountSafe {
    key: string;
    units: Decimal;
    ownUnits: Decimal;
  }
  type Holding = 'safe' | 'terminal' | 'overpaid';
  interface MadeWriteOff {
    writeOff: string;
    holding: HoldingRequest.Holding;
    units: Decimal;
    reason: string;
    caller: string;
    atMillis: number;
  }
  interface OpenAmount {
    holding: HoldingRequest.Holding;
    units: Decimal;
  }
  interface UndoWriteOff {
    key: string;
    writeOff: string;
  }
  interface WriteOff {
    key: string;
    holding: HoldingRequest.Holding;
    units: Decimal;
    surplus?: boolean;
    reason: string;
  }
  interface WriteOffList {
    open: HoldingRequest.OpenAmount[];
    made: HoldingRequest.MadeWriteOff[];
  }
  interface WriteOffs {}
}

export declare namespace LeftoverRequest {
  interface BookUnclaimed {
    key: string;
    units: Decimal;
  }
  interface Crew {}
  interface CrewChange {
    cards: number;
    units: Decimal;
  }
  interface CrewTotals {
    last: number;
    fundedUnits: Decimal;
    takenBackUnits: Decimal;
  }
  interface EmptyCrew {
    key: string;
    first: number;
    last: number;
  }
  interface FundCrew {
    key: string;
    first: number;
    last: number;
    units: Decimal;
  }
  interface Unclaimed {}
  interface UnclaimedTotals {
    units: Decimal;
    bookedUnits: Decimal;
    obstacle?: string;
  }
}

export declare namespace LoginRequest {
  interface ListedLogin {
    id: string;
    name: string;
    readOnly: boolean;
    revoked: boolean;
  }
  interface Login {}
  interface LoginList {
    logins: LoginRequest.ListedLogin[];
  }
  interface Logins {}
  interface OwnLogin {
    organiser: string;
    readOnly: boolean;
  }
  interface RevokeLogin {
    key?: string;
    id: string;
  }
}

export declare namespace PayeeRequest {
  interface ConfirmPayee {
    key: string;
    payeeName: string;
    iban: string;
    pin: string;
  }
  interface Payee {}
  interface StallPayee {
    payeeName: string;
    iban: string;
    pendingPayee?: StallRequest.PendingPayee;
  }
}

export declare namespace PayoutRequest {
  interface BankAccount {
    name: string;
    iban: string;
    bic: string;
    street: string;
    postcode: string;
    town: string;
  }
  interface BankFile {
    key?: string;
    order?: string;
    again?: string;
    withdrawals?: string[];
    later?: boolean;
    paymentsMax?: number;
  }
  interface BankOrderSummary {
    order: string;
    createdMillis: number;
    createdBy: string;
    payments: number;
    units: Decimal;
    openPayments: number;
  }
  interface BankPaid {
    order: string;
  }
  type BankSource = 'safe' | 'terminal';
  interface BankTotal {
    payments: number;
    units: Decimal;
  }
  interface BankTransfers {
    order: string;
  }
  interface CashPayout extends PayoutRequest.Period {
    repeat: boolean;
  }
  type CheckResult = 'agrees' | 'differs' | 'notChecked';
  interface Currency {
    symbol: string;
    decimals: number;
  }
  interface EventReport extends PayoutRequest.Heading {
    moneyStatus: SalesRequest.MoneyStatus;
    sections: PayoutRequest.ReportSection[];
    stalls: PayoutRequest.StallFigures[];
    stallDepositsUnits: Decimal;
    closing: PayoutRequest.ReportSection[];
    bank: BankRequest.Balance;
    problems: string[];
    notes: string[];
    checks: PayoutRequest.ReportCheck[];
    file: PayoutRequest.TextFile;
  }
  interface FinalReport {}
  interface Heading {
    event: string;
    organiser: string;
    atMillis: number;
    token: PayoutRequest.Currency;
  }
  interface HeldWithdrawal {
    withdrawal: string;
    account: string;
    number: number;
    stallName: string;
    to: string;
    units: Decimal;
    status: PayoutRequest.PayoutStatus;
    method?: PayoutRequest.PayoutMethod;
    signedMillis?: number;
  }
  interface HoldPaid {
    key: string;
    account: string;
    number: number;
    onTerminal?: boolean;
  }
  interface HoldRelease {
    key: string;
    account: string;
    number: number;
  }
  interface ImportStatement {
    file: string;
  }
  interface ImportedStatement {
    topUps: number;
    units: Decimal;
    paid: number;
    returned: PayoutRequest.ReturnedTransfer[];
    problems: string[];
    notes: string[];
    waiting: number;
    otherAccounts: string[];
    warnings: string[];
  }
  interface ManualPayment {
    withdrawal: string;
    to: string;
    units: Decimal;
    status: string;
    reason: string;
    account: string;
    number: number;
    proof?: PayoutRequest.Proof;
  }
  interface MoveToBank {
    key: string;
    source: PayoutRequest.BankSource;
    units: Decimal;
    reversed?: boolean;
  }
  interface OpenTransfer {
    withdrawal: string;
    endToEndId: string;
    to: string;
    units: Decimal;
  }
  interface OpenTransfers {
    transfers: PayoutRequest.OpenTransfer[];
  }
  interface PaidWithdrawal {
    units: Decimal;
    method: PayoutRequest.PayoutMethod;
    paidMillis: number;
    repeat: boolean;
  }
  interface PayCash {
    key: string;
    stall: string;
    period: number;
  }
  interface PayWithdrawal {
    key: string;
    account: string;
    number: number;
    method: PayoutRequest.PayoutMethod;
    proof?: string;
  }
  type PayoutMethod = 'bank' | 'cash';
  interface PayoutOverview extends PayoutRequest.Heading {
    stalls: PayoutRequest.StallFigures[];
    unreadable: PayoutRequest.StallResult[];
    held: PayoutRequest.HeldWithdrawal[];
    bankOrders: PayoutRequest.BankOrderSummary[];
    forBank: PayoutRequest.BankTotal;
    manual: PayoutRequest.ManualPayment[];
    account: PayoutRequest.BankAccount;
    hasTerminal?: boolean;
  }
  type PayoutStatus = 'open' | 'pending' | 'payable' | 'ordered' | 'paid' | 'held' | 'contradicted' | 'voided';
  interface Payouts {}
  interface Period {
    period: number;
    salesUnits: Decimal;
    refundsUnits: Decimal;
    depositsUnits: Decimal;
    feeUnits: Decimal;
    payoutUnits: Decimal;
    status: PayoutRequest.PayoutStatus;
    method: PayoutRequest.PayoutMethod;
    payee: string;
    withdrawal?: string;
    settledMillis?: number;
    paidMillis?: number;
    order?: string;
    paidBy?: string;
  }
  interface PrintedStatement extends PayoutRequest.Heading, PayoutRequest.StallFigures {
    items: SalesRequest.ItemTotals;
  }
  type Proof = 'pickup' | 'card' | 'recipient';
  interface ReportCheck {
    id: string;
    label: string;
    result: PayoutRequest.CheckResult;
    text: string;
    problem: boolean;
  }
  interface ReportRow {
    id: string;
    label: string;
    units: Decimal;
  }
  interface ReportSection {
    id: string;
    label: string;
    units: Decimal;
    rows: PayoutRequest.ReportRow[];
  }
  interface ReturnedTransfer {
    withdrawal: string;
    to: string;
    units: Decimal;
  }
  interface SetBankAccount {
    key: string;
    account: PayoutRequest.BankAccount;
  }
  interface Settle {
    key: string;
    stall?: string;
    withoutReports?: boolean;
  }
  interface Settlements {
    stalls: PayoutRequest.StallResult[];
    complete: boolean;
  }
  interface StallFigures {
    stall: string;
    name: string;
    feeBasisPoints: number;
    salesUnits: Decimal;
    refundsUnits: Decimal;
    depositsUnits: Decimal;
    feeUnits: Decimal;
    payoutUnits: Decimal;
    balanceUnits: Decimal;
    unsettledDepositsUnits: Decimal;
    periods: PayoutRequest.Period[];
    next: PayoutRequest.Period;
    awaitedTills?: string[];
  }
  interface StallResult {
    stall: string;
    name: string;
    settled?: PayoutRequest.Period;
    problemCode?: string;
    problem?: string;
  }
  interface Statement {
    stall: string;
  }
  interface TextFile {
    fileName: string;
    mediaType: string;
    text: string;
  }
  interface WrittenOrder {
    order?: PayoutRequest.BankOrderSummary;
    file?: PayoutRequest.TextFile;
  }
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
    cells?: boolean;
    after?: Decimal;
  }
  interface ExportCells {
    titles: string[];
    types: string[];
    rows: string[][];
  }
  type ExportKind = 'sales' | 'totals' | 'products' | 'top-ups' | 'withdrawals' | 'drawers' | 'journal' | 'hledger';
  interface ExportPart {
    fileName: string;
    mediaType: string;
    text: string;
    cells?: SalesRequest.ExportCells;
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
    terminal: SalesRequest.Flow;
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
    otherUnits: Decimal;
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
    stallDepositsUnits: Decimal;
    donatedUnits: Decimal;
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
    returnLimitUnits?: Decimal;
    town?: string;
  }
  interface AddTerminal {
    key: string;
    stallId: string;
    name?: string;
  }
  interface ConfirmPayee {
    key?: string;
    stallId: string;
    payeeName: string;
    iban: string;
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
    returnLimitUnits?: Decimal;
    town?: string;
  }
  interface EndReturns {
    key?: string;
    ended?: boolean;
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
  interface PendingPayee {
    payeeName: string;
    iban: string;
    requestedBy: string;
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
    category?: string;
    colour?: string;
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
    returnLimitUnits: Decimal;
    town: string;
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
    returnLimitUnits: Decimal;
    returnRemainingUnits: Decimal;
    town: string;
    terminals: StallRequest.Terminal[];
    pendingPayee?: StallRequest.PendingPayee;
  }
  interface StallList {
    event: string;
    token: string;
    timeZone: string;
    salesEnded: boolean;
    returnsEnded: boolean;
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
  interface Accounting {
    timeZone: string;
    dayStart: string;
    feeAccount: string;
    terminals: TillRequest.Terminal[];
  }
  interface Basket {
    orderId: string;
    lines: TillRequest.Line[];
    returns: TillRequest.ReturnedDeposit[];
    keypadUnits: Decimal;
    tipUnits: Decimal;
    otherUnits?: Decimal;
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
  interface CardEntry {
    units: Decimal;
    atMillis: number;
    kind: TillRequest.CardEntryKind;
    stall?: string;
    byBank?: boolean;
    withdrawal?: WithdrawalRequest.Progress;
    kept?: boolean;
  }
  type CardEntryKind = 'top-up' | 'cash-out' | 'payment' | 'refund' | 'sent' | 'received';
  interface CardHistory {
    card: string;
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
    tipUnits?: Decimal;
    pin?: string;
    attempt?: string;
  }
  interface CardSale {
    orderId: string;
    serial?: string;
    attempt?: string;
  }
  type CardState = 'active' | 'blocked' | 'replaced';
  interface CardStatement {
    serial: string;
    state: TillRequest.CardState;
    hasPin: boolean;
    balanceUnits: Decimal;
    token: string;
    payments: TillRequest.CardEntry[];
  }
  interface Deposit {
    units: Decimal;
  }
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
    lines?: TillRequest.Line[];
  }
  interface RefundTerms {
    contact: string;
    deadline: string;
    terms: string;
  }
  interface RefundableItems {
    orderId: string;
    units: Decimal;
  }
  interface RefundableLines {
    lines: TillRequest.Line[];
  }
  interface Refunded {
    units: Decimal;
    repeated: boolean;
    refundRemainingUnits: Decimal;
  }
  interface Reported {
    restore?: string;
    salesEnd?: string;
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
    soldOut: string[];
    deposits: TillRequest.Deposit[];
    returnRemainingUnits: Decimal;
    restores: number;
    reportDue?: string;
    salesEnd?: string;
    accounting: TillRequest.Accounting;
  }
  interface SignedName {
    address: string;
    name: string;
    gateway: number;
    signature: string;
  }
  interface SignedPriceList {
    revision: number;
    products: StallRequest.Product[];
    gateway: number;
    signature: string;
  }
  interface SoldOut {
    name: string;
    soldOut: boolean;
  }
  interface StallDirectory {
    stalls: TillRequest.SignedName[];
    withdrawn: string[];
    salesEnded: boolean;
    cashOnly?: boolean;
    needsTown?: boolean;
    refunds?: TillRequest.RefundTerms;
    donations?: boolean;
  }
  interface StallNames {}
  interface Terminal {
    id: string;
    name: string;
  }
}

export declare namespace WithdrawalRequest {
  interface NewAccount {
    number: number;
    failedAttempt: string;
    commitment: string;
    sealed: string;
  }
  interface Progress {
    number: number;
    stage: WithdrawalRequest.Stage;
    redirected: boolean;
    failedAttempt?: string;
  }
  interface Progresses {
    withdrawals: WithdrawalRequest.Progress[];
  }
  type Stage = 'waiting' | 'paid' | 'returned' | 'voided' | 'unknown';
  interface WalletRedirect {
    account: string;
    to: WithdrawalRequest.NewAccount;
    signature: string;
  }
  interface WalletWithdrawals {
    account: string;
    numbers: number[];
    signature: string;
  }
}

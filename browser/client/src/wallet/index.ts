// Accounts and wallets: the client rules of docs/spec/client-rules.md, over a web node's relay.
export {
  nodeAddress,
  Relay,
  type RelayOptions,
  type RelaySocket,
  type RelayStatus,
} from '../net/relay.js';
export { Account } from './account.js';
export { MemoryStore, type Table, type WalletStore } from './store.js';
export type * from './types.js';
export { Wallet } from './wallet.js';

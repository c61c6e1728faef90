import { Database } from './database.js';
import { IndexedDbStore } from './indexed-db-store.js';
import { KeyValues } from './key-values.js';

export const database = new Database('meshpay');
export const walletStore = new IndexedDbStore(database);
export const keyValues = new KeyValues(database);

export * from './protocol/index.js';
export * from './wallet/index.js';

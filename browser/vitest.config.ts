import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';
import { recordOutcome } from './client/test/outcomes.js';
import { rounds } from './client/test/seed.js';

const WALLET = 'client/test/wallet';

export default defineConfig({
  cacheDir: 'target/vite',
  resolve: {
    alias: { '@meshpay/client': fileURLToPath(new URL('client/src/index.ts', import.meta.url)) },
  },
  test: {
    testTimeout: 120_000,
    reporters: [
      'default',
      {
        onTestCaseResult(test) {
          const result = test.result();
          const skipReason = result.state === 'skipped' ? (result.note ?? '') : undefined;
          recordOutcome(test.module.moduleId, test.fullName, skipReason);
        },
      },
    ],
    // The client's tests leave no global state, so their files share loaded and optimized code.
    projects: [
      { name: 'pages', include: ['pages/**/*.test.ts'] },
      { name: 'client', include: ['client/test/**/*.test.ts'], exclude: [WALLET], isolate: false },
      {
        name: 'wallet',
        include: [`${WALLET}/*.test.ts`],
        setupFiles: rounds([`${WALLET}/native-signatures.ts`], []),
        isolate: false,
      },
    ].map((test) => ({ extends: true as const, test })),
  },
});

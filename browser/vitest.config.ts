import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vitest/config';

export default defineConfig({
  cacheDir: 'target/vite',
  resolve: {
    alias: { '@meshpay/client': fileURLToPath(new URL('client/src/index.ts', import.meta.url)) },
  },
  test: { include: ['client/test/**/*.test.ts', 'pages/**/*.test.ts'], testTimeout: 120_000 },
});

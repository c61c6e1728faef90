// Bundles the renderer and its page into target/.
import { build } from 'esbuild';
import { readFileSync } from 'node:fs';

const manifest = JSON.parse(readFileSync('package.json', 'utf8'));

/** Packages that no rendered component uses. package.json installs a placeholder in their place. */
const OMITTED = Object.entries(manifest.overrides)
  .filter(([, version]) => version === '$omitted')
  .map(([name]) => name);

const stubs = {
  name: 'stubs',
  setup(bundler) {
    const filter = new RegExp(`^(${OMITTED.join('|')})(/|$)`);
    bundler.onResolve({ filter }, () => ({ path: 'stub', namespace: 'stub' }));
    // Any name can be imported from a CommonJS module.
    bundler.onLoad({ filter: /^/, namespace: 'stub' }, () => ({
      contents: 'module.exports = class {}',
    }));
  },
};

await Promise.all([
  build({
    entryPoints: ['src/node/main.ts'],
    outfile: 'target/renderer.mjs',
    bundle: true,
    platform: 'node',
    format: 'esm',
    packages: 'external',
  }),
  build({
    entryPoints: { page: 'src/page/main.tsx', index: 'src/page/index.html' },
    outdir: 'target',
    bundle: true,
    format: 'esm',
    loader: { '.html': 'copy' },
    define: { 'process.env.NODE_ENV': '"production"', 'process.env': '{}', global: 'window' },
    alias: { '@grafana/plugin-compat/datasources': './src/page/runtime/plugin-compat.ts' },
    plugins: [stubs],
    logLevel: 'error',
  }),
]);

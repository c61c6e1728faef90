// Bundles the renderer and its page into target/.
import { build } from 'esbuild';

/**
 * Scenes is bundled from its CommonJS build, which would load second copies of the other Grafana
 * packages.
 * @type {import('esbuild').Plugin}
 */
const requireAsImport = {
  name: 'require-as-import',
  setup(bundler) {
    bundler.onResolve({ filter: /^@grafana\// }, ({ path, kind, resolveDir }) =>
      kind === 'require-call'
        ? bundler.resolve(path, { kind: 'import-statement', resolveDir })
        : null,
    );
  },
};

const UNUSED = ['monaco-editor'];

/** @type {import('esbuild').Plugin} */
const omitUnused = {
  name: 'omit-unused',
  setup(bundler) {
    const filter = new RegExp(`^(${UNUSED.join('|')})(/|$)`);
    bundler.onResolve({ filter }, ({ path }) => ({ path, namespace: 'unused' }));
    bundler.onLoad({ filter: /^/, namespace: 'unused' }, () => ({
      contents: 'module.exports = {}',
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
    plugins: [omitUnused, requireAsImport],
    logLevel: 'error',
  }),
]);

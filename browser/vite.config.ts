import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { defineConfig, transformWithOxc, type Plugin, type Rolldown } from 'vite';

const FIRST_LOAD_MAX_BYTES = 150_000;
const TARGET = ['safari15.4', 'chrome100', 'firefox100'];

const path = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));

/** The pages that share their code and work offline. */
const PAGES = [
  { file: 'index.html', url: '/' },
  { file: 'till.html', url: '/till' },
  { file: 'desk.html', url: '/desk' },
  { file: 'check.html', url: '/check' },
];

type Output = Rolldown.OutputBundle[string];

const content = (output: Output): string | Uint8Array =>
  output.type === 'chunk' ? output.code : output.source;

const gzip = (data: string | Uint8Array): Buffer => gzipSync(data, { level: 9 });

/** Makes TAG.json?name a module with only the language's name, so that its texts load on demand. */
function languageName(): Plugin {
  return {
    name: 'meshpay-language-name',
    enforce: 'pre',
    load(id) {
      if (!id.endsWith('.json?name')) return undefined;
      const file = readFileSync(id.slice(0, -'?name'.length), 'utf8');
      return `export const name = ${JSON.stringify((JSON.parse(file) as { name: string }).name)};`;
    },
  };
}

/** Gives every page the same body, which a browser shows if it cannot start the page. */
function sharedBody(): Plugin {
  return {
    name: 'meshpay-shared-body',
    transformIndexHtml: (html) =>
      html.replace('<body>', `<body>${readFileSync(path('pages/src/common/body.html'), 'utf8')}`),
  };
}

/** Emits sw.js with the URLs of this build and a version that changes with any of their bytes. */
function serviceWorker(): Plugin {
  return {
    name: 'meshpay-service-worker',
    enforce: 'post',
    applyToEnvironment: ({ name }) => name === 'client',
    async generateBundle(_, bundle) {
      const source = path('pages/src/service-worker/sw.ts');
      const { code } = await transformWithOxc(readFileSync(source, 'utf8'), source);
      const outputs = Object.values(bundle).sort((a, b) => (a.fileName < b.fileName ? -1 : 1));
      const hash = createHash('sha256').update(code);
      outputs.forEach((output) => hash.update(output.fileName).update(content(output)));
      const build = {
        version: hash.digest('hex').slice(0, 16),
        pages: PAGES.map(({ url }) => url),
        assets: outputs
          .map(({ fileName }) => `/${fileName}`)
          .filter((url) => url.startsWith('/assets/')),
      };
      this.emitFile({
        type: 'asset',
        fileName: 'sw.js',
        source: `const BUILD = ${JSON.stringify(build)};\n${code}`,
      });
    },
  };
}

/** Puts the demo's page beside the directory of the pages, so that no web node serves it. */
function demoDirectory(): Plugin {
  return {
    name: 'meshpay-demo-directory',
    config: ({ build }) => ({
      environments: { demo: { build: { outDir: join(build?.outDir ?? '', '../demo') } } },
    }),
  };
}

/** Fails the build if a page exceeds its size budget, when compressed as the web node does. */
function sizeBudget(): Plugin {
  return {
    name: 'meshpay-size-budget',
    writeBundle({ dir = '' }, bundle) {
      const sizes = new Map<string, number>();
      for (const output of Object.values(bundle)) {
        sizes.set(output.fileName, gzip(content(output)).length);
      }
      for (const file of Object.keys(bundle).filter((name) => name.endsWith('.html'))) {
        // Vite lists every static import of a page in its HTML, as a script or a modulepreload.
        const assets = readFileSync(join(dir, file), 'utf8').match(/assets\/[^"]+/g) ?? [];
        const bytes = [file, ...assets].reduce((sum, name) => sum + (sizes.get(name) ?? 0), 0);
        if (bytes > FIRST_LOAD_MAX_BYTES) {
          this.error(
            `${file} loads ${bytes} gzipped bytes, above the limit of ${FIRST_LOAD_MAX_BYTES}; load rarely used code with import()`,
          );
        }
      }
    },
  };
}

export default defineConfig({
  root: path('pages'),
  cacheDir: path('target/vite'),
  resolve: { alias: [{ find: /^@meshpay\/client$/, replacement: path('client/src/index.ts') }] },
  plugins: [languageName(), sharedBody(), serviceWorker(), demoDirectory(), sizeBudget()],
  build: {
    outDir: path('target/pages'),
    emptyOutDir: true,
    target: TARGET,
    assetsInlineLimit: 0,
    modulePreload: { polyfill: false },
    reportCompressedSize: false,
  },
  // The console is a build of its own, so that it changes neither the wallet's chunks nor what the
  // service worker downloads. With `builder`, "vite build" builds every environment in turn
  // (guide/api-environment-frameworks.md in Vite's documentation).
  builder: {},
  environments: {
    client: {
      build: { rolldownOptions: { input: PAGES.map(({ file }) => path(`pages/${file}`)) } },
    },
    console: {
      consumer: 'client',
      build: {
        emptyOutDir: false,
        assetsDir: 'assets/console',
        rolldownOptions: { input: path('pages/console.html') },
      },
    },
    demo: {
      consumer: 'client',
      build: {
        copyPublicDir: false,
        assetsDir: 'demo',
        rolldownOptions: { input: path('pages/demo.html') },
      },
    },
  },
});

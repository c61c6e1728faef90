import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import GithubSlugger from 'github-slugger';
import { defineConfig, type MarkdownEnv, type MarkdownRenderer, type Plugin } from 'vitepress';
import { miniSearch } from './search.ts';
import {
  isExternal,
  PUBLISHED,
  read,
  resolveLink,
  ROOT,
  setAnchors,
  tableOfContents,
  urlOf,
} from './sources.ts';

const BASE = '/docs/';
const PAGES = 'target/pages';
const SITE = 'target/site';
const LICENCES = 'THIRD-PARTY.txt';

const version = /<version>(.+?)</.exec(read('pom.xml'))?.[1];
const { sidebar, unlisted } = tableOfContents();
if (unlisted.length > 0) throw new Error(unlisted.join('\n'));

// VitePress takes its pages from one directory, and copies the files in public/ unchanged.
for (const [file, path] of PUBLISHED) {
  cpSync(`${ROOT}/${file}`, `${PAGES}/${path.endsWith('.md') ? '' : 'public/'}${path}`);
}
const sourceOf = new Map([...PUBLISHED].map(([file, path]) => [path, file]));

/** Renders a page as GitHub does, and keeps Vue from interpreting any of it. */
function githubMarkdown(md: MarkdownRenderer): void {
  md.disable(['emoji', 'snippet', 'toc']);
  md.core.ruler.before('anchor', 'github', ({ tokens, env }) => {
    setAnchors(tokens);
    const from = sourceOf.get((env as MarkdownEnv).relativePath) ?? '';
    const inline = tokens.flatMap(({ children }) => children ?? []);
    inline.forEach((token, i) => {
      const href = token.attrGet('href') ?? token.attrGet('src');
      if (href === null || isExternal(href)) return;
      const { file, anchor } = resolveLink(from, href);
      const url = urlOf(file);
      if (token.type === 'image') {
        token.attrSet('src', BASE + (url ?? '').slice(1));
      } else if (url) {
        token.attrSet('href', anchor ? `${url}#${anchor}` : url);
      } else {
        // The site has no source files, so only the link's text remains.
        const close = inline.find(({ type }, j) => j > i && type === 'link_close');
        for (const each of [token, close]) Object.assign(each ?? {}, { type: 'text', content: '' });
      }
    });
  });
  const escape = (text: string): string => md.utils.escapeHtml(text).replaceAll('{{', '{&#123;');
  const { rules } = md.renderer;
  const { text } = rules;
  rules.text = (...token) => (text?.(...token) ?? '').replaceAll('{{', '{&#123;');
  rules.code_inline = (tokens, i) => `<code>${escape(tokens[i]?.content ?? '')}</code>`;
  rules.code_block = (tokens, i) => `<pre>${escape(tokens[i]?.content ?? '')}</pre>`;
  // The only HTML in the pages is comments. The headings' permalinks are HTML tokens too.
  rules.html_block = rules.html_inline = (tokens, i) => {
    const html = tokens[i]?.content ?? '';
    return html === '&ZeroWidthSpace;' ? html : escape(html.replace(/<!--[^]*?-->/g, ''));
  };
}

/** Matches a table row that defines a name, after its number if it has one. */
const DEFINITION =
  /<tr>(\s*(?:<td>\d+<\/td>\s*)?<td>(?:<code>)?([\w.]+)(?:<\/code>)?<\/td>[^]*?)<\/tr>/g;
const TABLES_OF_NAMES = /^(reference\/(json|metrics|settings)|spec\/errors)\.md$/;

/** Gives the row of each setting, metric and error code an anchor, so that search can lead to it. */
function anchorRows(md: MarkdownRenderer): void {
  const render = md.render.bind(md);
  md.render = (source, env: MarkdownEnv) => {
    const html = render(source, env);
    const slugger = new GithubSlugger();
    return TABLES_OF_NAMES.test(env.relativePath)
      ? html.replace(
          DEFINITION,
          (_, cells: string, name: string) =>
            `<tr id="row-${slugger.slug(name)}" data-name="${name}">${cells}</tr>`,
        )
      : html;
  };
}

/** The home dashboard links to an alert by its name, which Grafana cannot turn into lower case. */
function anchorAlerts(md: MarkdownRenderer): void {
  const render = md.render.bind(md);
  md.render = (source, env: MarkdownEnv) =>
    render(source, env).replace(/(<h3 [^>]*>)(MeshPay[A-Z]\w+)/g, '$1<span id="$2">$2</span>');
}

/** The index has an entry per heading (splitPageIntoSections in VitePress), so rows become headings. */
const renderForSearch = (
  source: string,
  env: MarkdownEnv,
  md: Pick<MarkdownRenderer, 'render'>,
): string =>
  md
    .render(source, env)
    .replace(/<tr id="(.+?)" data-name="(.+?)">/g, '<h6>$2<a href="#$1"></a></h6>');

/** Writes the licence of every npm package that has code in the site. */
const listLicences: Plugin = {
  name: 'meshpay-licences',
  apply: (_, { isSsrBuild }) => !isSsrBuild,
  generateBundle(_, bundle) {
    const directories = Object.values(bundle)
      .flatMap((output) => (output.type === 'chunk' ? output.moduleIds : []))
      .flatMap((id) => /\/.*node_modules\/(@[^/]+\/)?[^/]+/.exec(id)?.[0] ?? []);
    const notices = [...new Set(directories)].sort().map((directory) => {
      const manifest = readFileSync(`${directory}/package.json`, 'utf8');
      const { name, version, license } = JSON.parse(manifest) as Record<string, string>;
      const file = readdirSync(directory).find((each) => /^licen[cs]e/i.test(each));
      const text = file ? readFileSync(`${directory}/${file}`, 'utf8') : '';
      return `${name} ${version} (${license})\n\n${text}`;
    });
    this.emitFile({ type: 'asset', fileName: LICENCES, source: notices.join('\n-----\n\n') });
  },
};

export default defineConfig({
  title: 'MeshPay',
  description: `The manual of MeshPay ${version}`,
  base: BASE,
  srcDir: PAGES,
  outDir: SITE,
  cacheDir: 'target/cache',
  // Otherwise the order of the search index differs between builds.
  buildConcurrency: 1,
  // A page can name a server on the reader's machine. "build.sh check" checks the other links.
  ignoreDeadLinks: true,
  head: [['link', { rel: 'icon', href: 'data:,' }]],
  markdown: {
    attrs: { disable: true },
    config: (md) => void md.use(githubMarkdown).use(anchorRows).use(anchorAlerts),
  },
  vue: { template: { transformAssetUrls: false } },
  vite: { plugins: [listLicences], build: { chunkSizeWarningLimit: 2000 } },
  // The Content-Security-Policy forbids inline scripts, so they become files.
  metaChunk: true,
  transformHtml: (html) =>
    html.replace(/<script id="([\w-]+)">([^]*?)<\/script>/g, (_, id: string, code: string) => {
      writeFileSync(`${SITE}/${id}.js`, code);
      return `<script src="${BASE}${id}.js"></script>`;
    }),
  themeConfig: {
    siteTitle: `MeshPay ${version}`,
    nav: [{ text: 'Licences', link: `/${LICENCES}`, target: '_self', noIcon: true }],
    sidebar,
    outline: [2, 3],
    notFound: { quote: 'The page may have moved. Use the search, or start at the home page.' },
    search: {
      provider: 'local',
      // VitePress sends enumerable functions to the browser as text for eval, which the policy
      // forbids too (serializeFunctions in its source). The theme imports these instead.
      options: Object.defineProperty(
        { detailedView: true, _render: renderForSearch },
        'miniSearch',
        { value: miniSearch },
      ),
    },
  },
});

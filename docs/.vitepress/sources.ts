// Reads the repository's Markdown as GitHub does. All paths are relative to the repository's root.
import { readdirSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { unescape } from 'node:querystring';
import GithubSlugger from 'github-slugger';
import MarkdownIt, { type Token } from 'markdown-it';
import type { DefaultTheme } from 'vitepress';

/** build.sh runs in docs/. */
export const ROOT = posix.resolve('..');
const HOME = 'docs/README.md';

export const read = (file: string): string => readFileSync(posix.join(ROOT, file), 'utf8');

const parser = new MarkdownIt({ html: true });
export const parse = (file: string): Token[] => parser.parse(read(file), {});

const plainText = (tokens: Token[]): string =>
  tokens.map(({ type, content }) => (/^(text|code_inline)/.test(type) ? content : '')).join('');

/** Gives each heading the id that it has on GitHub, and returns the ids. */
export function setAnchors(tokens: Token[]): string[] {
  const slugger = new GithubSlugger();
  return tokens.flatMap((token, i) => {
    if (token.type !== 'heading_open') return [];
    const id = slugger.slug(plainText(tokens[i + 1]?.children ?? []));
    token.attrSet('id', id);
    return [id];
  });
}

export const isExternal = (href: string): boolean => /^(https?|mailto):/.test(href);

/** Returns the target of a relative link in the file `from`. */
export function resolveLink(from: string, href: string): { file: string; anchor?: string } {
  const [path, anchor] = unescape(href).split('#');
  return { file: path ? posix.join(posix.dirname(from), path).replace(/\/$/, '') : from, anchor };
}

const filesIn = (directory: string): string[] =>
  readdirSync(posix.join(ROOT, directory), { withFileTypes: true })
    .filter(({ name }) => !/^(\.|node_modules$|target$)/.test(name))
    .flatMap((entry) => {
      const path = `${directory}/${entry.name}`;
      return entry.isDirectory() ? filesIn(path) : [path];
    });

/** The files that the site publishes, each with its path there. */
export const PUBLISHED = new Map(
  [
    ...filesIn('docs').filter((file) => /\.(md|png|svg|yaml)$/.test(file)),
    ...readdirSync(ROOT).filter((file) => ['CHANGELOG.md', 'SECURITY.md'].includes(file)),
  ].map((file) => [file, file.replace(/^docs\//, '').replace(/README\.md$/, 'index.md')]),
);

/** Returns the URL of a published file or directory, without the site's base path. */
export function urlOf(file: string): string | undefined {
  const path = PUBLISHED.get(file) ?? PUBLISHED.get(`${file}/README.md`);
  return path && `/${path.replace(/(^|\/)index\.md$/, '$1').replace(/\.md$/, '.html')}`;
}

/** Returns the text and the target of the links to published pages. */
function pageLinks(from: string, tokens: Token[]): { text: string; file: string }[] {
  const inline = tokens.flatMap(({ children }) => children ?? []);
  return inline.flatMap((token, i) => {
    if (token.type !== 'link_open') return [];
    const end = inline.findIndex(({ type }, j) => j > i && type === 'link_close');
    const { file } = resolveLink(from, String(token.attrGet('href') ?? ''));
    const text = parser.utils.escapeHtml(plainText(inline.slice(i, end)));
    return file.endsWith('.md') && PUBLISHED.has(file) ? [{ text, file }] : [];
  });
}

/**
 * Builds the sidebar from the home page: a group for each second-level heading, with the pages that
 * it links to. A linked README.md adds the pages that it links to in its own directory.
 */
export function tableOfContents(): { sidebar: DefaultTheme.SidebarItem[]; unlisted: string[] } {
  const tokens = parse(HOME);
  const starts = tokens.flatMap(({ type, tag }, i) =>
    type === 'heading_open' && tag === 'h2' ? [i] : [],
  );
  const listed = new Set([HOME]);
  const items = (links: ReturnType<typeof pageLinks>): DefaultTheme.SidebarItem[] =>
    links
      .filter(({ file }) => !listed.has(file) && listed.add(file))
      .map(({ text, file }) => {
        const children = file.endsWith('/README.md') ? pageLinks(file, parse(file)) : [];
        const below = children.filter((child) => child.file.startsWith(`${posix.dirname(file)}/`));
        const nested = items(below);
        return {
          text,
          link: urlOf(file),
          ...(nested.length && { items: nested, collapsed: true }),
        };
      });
  const sidebar = starts.map((start, i) => ({
    text: tokens[start + 1]?.content,
    collapsed: true,
    items: items(pageLinks(HOME, tokens.slice(start, starts[i + 1]))),
  }));
  const unlisted = [...PUBLISHED.keys()]
    .filter((file) => file.endsWith('.md') && !listed.has(file))
    .map((file) => `${file}: not in the table of contents; link to it from ${HOME}`);
  return { sidebar, unlisted };
}

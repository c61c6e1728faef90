// Prints every link, image and mention of a page that does not resolve, and fails if there is one.
import { readdirSync, statSync } from 'node:fs';
import {
  isExternal,
  parse,
  read,
  resolveLink,
  ROOT,
  setAnchors,
  tableOfContents,
} from './sources.ts';

/** Matches a page's path in a message, a comment or a URL, unless it is part of a longer path. */
const MENTION = /(?<![\w-]|[\w-]\/)docs\/[\w/-]+\.md(#[\w-]+)?/g;
/** Matches the end of a link to the served site, as in the alert rules. */
const SITE_URL = /(?<=\/)docs\/[\w/-]+\.html(#[\w-]+)?/g;

/** A larger file is data, such as the journal of a committee in the checkout. */
const SOURCE_BYTES_MAX = 1 << 20;
/** Matches what a build creates. A source package may be named "target" too. */
const BUILD_OUTPUT = /^(\.git|([^/]+\/)?target|.*\/(node_modules|dist))$/;

/** Lists the sources without Git, which an unpacked archive of them lacks. */
const listFiles = (prefix: string): string[] =>
  readdirSync(`${ROOT}/${prefix}`, { withFileTypes: true })
    .filter(({ name }) => !BUILD_OUTPUT.test(prefix + name))
    .flatMap((entry) => {
      if (entry.isDirectory()) return listFiles(`${prefix}${entry.name}/`);
      return entry.isFile() ? [prefix + entry.name] : [];
    });

const files = listFiles('');
const anchors = new Map(
  files.filter((file) => file.endsWith('.md')).map((file) => [file, setAnchors(parse(file))]),
);
const faults = tableOfContents().unlisted;

function check(place: string, from: string, href: string): void {
  const { file, anchor } = resolveLink(from, href);
  if (file !== '.' && !files.some((each) => each === file || each.startsWith(`${file}/`))) {
    faults.push(`${place}: ${href}: no such file`);
  } else if (
    anchor &&
    (anchors.get(file) ?? anchors.get(`${file}/README.md`))?.includes(anchor) === false
  ) {
    faults.push(`${place}: ${href}: no such heading`);
  }
}

for (const file of anchors.keys()) {
  let line = 0;
  for (const { map, children } of parse(file)) {
    line = map ? map[0] + 1 : line; // A table cell has no position, but its row does.
    for (const token of children ?? []) {
      const href = token.attrGet('href') ?? token.attrGet('src');
      if (typeof href === 'string' && !isExternal(href)) check(`${file}:${line}`, file, href);
    }
  }
}

// Files in released/ are the recorded output of earlier versions.
for (const file of files.filter((each) => !/(resources|browser|test)\/released\//.test(each))) {
  if (statSync(`${ROOT}/${file}`).size > SOURCE_BYTES_MAX) continue;
  read(file)
    .split('\n')
    .forEach((text, i) => {
      for (const [mention] of [...text.matchAll(MENTION), ...text.matchAll(SITE_URL)]) {
        check(
          `${file}:${i + 1}`,
          '.',
          mention.replace('/index.html', '/README.md').replace('.html', '.md'),
        );
      }
    });
}

faults.forEach((fault) => console.error(fault));
if (faults.length > 0) process.exitCode = 1;

// Prints every link, image and mention of a page that does not resolve, and fails if there is one.
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { isExternal, parse, read, resolveLink, ROOT, setAnchors, tableOfContents } from './sources';

/** Matches a page's path in a message, a comment or a URL, unless it is part of a longer path. */
const MENTION = /(?<![\w-]|[\w-]\/)docs\/[\w/-]+\.md(#[\w-]+)?/g;
/** Matches the end of a link to the served site, as in the alert rules. */
const SITE_URL = /(?<=\/)docs\/[\w/-]+\.html(#[\w-]+)?/g;

const gitFiles = (...words: string[]): string[] =>
  execFileSync('git', words, { cwd: ROOT, encoding: 'utf8' })
    .split('\0')
    .filter((file) => file && existsSync(`${ROOT}/${file}`));

const files = gitFiles('ls-files', '-z', '--cached', '--others', '--exclude-standard');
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
      if (href !== null && !isExternal(href)) check(`${file}:${line}`, file, href);
    }
  }
}

// Files in released/ are the recorded output of earlier versions.
for (const file of gitFiles('grep', '-zIl', '--untracked', 'docs/', ':!*/released/*')) {
  read(file)
    .split('\n')
    .forEach((text, i) => {
      for (const [mention] of [...text.matchAll(MENTION), ...text.matchAll(SITE_URL)]) {
        check(`${file}:${i + 1}`, '.', mention.replace('.html', '.md'));
      }
    });
}

faults.forEach((fault) => console.error(fault));
if (faults.length > 0) process.exitCode = 1;

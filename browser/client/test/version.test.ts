// A release has one version. `meshpay --version` and the packages take it from the poms, and the
// pages from the client's package.json.
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { version } from '../package.json';

const ROOT = new URL('../../../', import.meta.url);

const find = (file: string, pattern: RegExp): string | undefined =>
  pattern.exec(readFileSync(new URL(file, ROOT), 'utf8'))?.[1];

test('every pom has the version of the client', () => {
  const modules = readdirSync(ROOT).map((name) => `${name}/pom.xml`);
  for (const pom of ['pom.xml', ...modules.filter((each) => existsSync(new URL(each, ROOT)))]) {
    expect(find(pom, /<version>(.*)<\/version>/), pom).toBe(version);
  }
});

test('the changelog’s last release is this version, with the date its files get', () => {
  const date = find('pom.xml', /<project\.build\.outputTimestamp>([\d-]+)T/);
  expect(find('CHANGELOG.md', /^## (?!Unreleased$)(.*)$/m)).toBe(`${version} (${date})`);
});

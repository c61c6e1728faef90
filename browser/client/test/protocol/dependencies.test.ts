import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

function dependencies(path: string): Record<string, string> {
  const text = readFileSync(new URL(path, import.meta.url), 'utf8');
  return (JSON.parse(text) as { dependencies: Record<string, string> }).dependencies;
}

test('the npm package pins the library versions that the vectors are tested with', () => {
  expect(dependencies('../../../package.json')).toMatchObject(dependencies('../../package.json'));
});

// Grafana publishes some of its packages under the AGPL, and MeshPay uses none of those.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';

const PERMISSIVE = new Set([
  '(MPL-2.0 OR Apache-2.0)',
  '0BSD',
  'Apache-2.0',
  'BlueOak-1.0.0',
  'BSD-2-Clause',
  'BSD-3-Clause',
  'CC0-1.0',
  'ISC',
  'MIT',
  'Unlicense',
]);

/** These packages declare no licence in package.json, so it is taken from their LICENSE files. */
const UNDECLARED = {
  'node_modules/fast-shallow-equal': 'Unlicense',
  'node_modules/react-universal-interface': 'Unlicense',
};

test('every package in the lock file has a permissive licence', () => {
  const lockFile = readFileSync(`${import.meta.dirname}/package-lock.json`, 'utf8');
  const rejected = Object.entries(JSON.parse(lockFile).packages)
    .filter(([path, { license }]) => !PERMISSIVE.has(license ?? UNDECLARED[path]))
    .map(([path, { license }]) => `${path}: ${license}`);
  assert.deepEqual(rejected, []);
});

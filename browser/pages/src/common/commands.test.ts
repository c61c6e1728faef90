import { readFileSync, readdirSync } from 'node:fs';
import { expect, it } from 'vitest';
import { COMMAND, withoutCommands } from './commands.js';

const COMMENT = /^\s*(?:\/\/|\/?\*)/;
const CSS_PROPERTY = /var\(--|'--[\w-]+'/g;

it.each(['../', '../../languages/'])('no text in %s shows a command or a flag', (path) => {
  const directory = new URL(path, import.meta.url);
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter(
    (name) => /\.(?:tsx?|json|html)$/.test(name) && !name.endsWith('.test.ts'),
  );
  const found = files.flatMap((name) =>
    readFileSync(new URL(name, directory), 'utf8')
      .split('\n')
      .filter((line) => !COMMENT.test(line) && COMMAND.test(line.replace(CSS_PROPERTY, '')))
      .map((line) => `${name}: ${line.trim()}`),
  );
  expect(files.length).toBeGreaterThan(1);
  expect(found).toEqual([]);
});

it.each([
  ['4.00 EUR is missing; run "sudo meshpay site restore"', '4.00 EUR is missing.'],
  [
    'It has no code. Credit it with --to and --id. Then import it',
    'It has no code. Then import it.',
  ],
  ['see "journalctl -e -u meshpay-witness" there', ''],
  ['MeshPay cannot pay Fish--chips; try again', 'MeshPay cannot pay Fish--chips; try again'],
])('a page shows the message %s as %s', (message, shown) => {
  expect(withoutCommands(message)).toBe(shown);
});

// The site that release 7f9eca79 wrote. The README next to its data lists the accounts.
import { execFileSync } from 'node:child_process';
import { cpSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { SigningKey } from '../../browser/client/src/index.js';
import { Site } from './site.js';
import { test as base } from './till-page.js';

const ARCHIVE = '../../system-tests/src/test/resources/released/7f9eca79/committee.zip';
const RECORDED_BASE_PORT = 28_600;

function unpack(directory: string, basePort: number): void {
  execFileSync('jar', ['xf', fileURLToPath(new URL(ARCHIVE, import.meta.url))], { cwd: directory });
  cpSync(join(directory, 'net'), directory, { recursive: true });
  execFileSync('chmod', ['-R', 'go=', directory]);
  for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' })) {
    if (!/(authority\.toml|gateway\.toml|committee(\.json)?)$/.test(name)) continue;
    const file = join(directory, name);
    const moved = readFileSync(file, 'utf8').replace(/(?<=:|port = )28[67]\d\d\b/g, (port) =>
      String(Number(port) - RECORDED_BASE_PORT + basePort),
    );
    writeFileSync(file, moved);
  }
}

export const test = base.extend<object, { site: Site }>({
  site: [
    async ({ mode }, use) => {
      const site = await Site.start(mode, [], unpack);
      await use(site);
      await site.close();
    },
    { scope: 'worker', timeout: 240_000 },
  ],
});

/** The site's two vouchers of 10 EUR serve as the keys of a visitor and a stall. */
export function recordedKeys(site: Site): { visitor: SigningKey; stall: SigningKey } {
  const { vouchers } = JSON.parse(
    readFileSync(join(site.directory, 'vouchers/vouchers.json'), 'utf8'),
  ) as { vouchers: [{ seed: string }, { seed: string }] };
  const key = ({ seed }: { seed: string }): SigningKey =>
    SigningKey.fromSeed(new Uint8Array(Buffer.from(seed, 'base64url')));
  return { visitor: key(vouchers[0]), stall: key(vouchers[1]) };
}

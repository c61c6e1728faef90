import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import { extname, join } from 'node:path';

const BUNDLES = import.meta.dirname;
const GRAFANA_ASSETS = join(BUNDLES, '../node_modules/@grafana/ui/dist/public');
/** Where Debian's fonts-inter puts Grafana's font, which the npm packages do not contain. */
const FONTS = '/usr/share/fonts/opentype/inter';

/** The time picker's left arrow, which the package lacks. */
const DOUBLE_LEFT_ICON = `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 24 24">
  <path d="M11 9l-3 3 3 3M16.5 9l-3 3 3 3" fill="none" stroke="currentColor" stroke-width="2"
    stroke-linecap="round" stroke-linejoin="round"/></svg>`;

/** The package lacks other icons too, such as one that a panel shows only during a slow query. */
const BLANK_ICON = '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 24 24"/>';

const CONTENT_TYPES: Record<string, string> = {
  '.css': 'text/css',
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.otf': 'font/otf',
  '.svg': 'image/svg+xml',
};

/** Serves the page, and the icons and fonts at the URLs that Grafana's components request. */
export async function startAssetServer(): Promise<Server> {
  if (!existsSync(FONTS)) throw new Error(`${FONTS} does not exist: install fonts-inter`);
  const server = createServer((request, response) => {
    const file = fileFor(new URL(request.url ?? '/', 'http://localhost').pathname);
    const contentType = CONTENT_TYPES[extname(file)] ?? 'application/octet-stream';
    const send = (content: Buffer | string) =>
      response.writeHead(200, { 'content-type': contentType }).end(content);
    if (file.endsWith('angle-double-left.svg')) send(DOUBLE_LEFT_ICON);
    else if (file.endsWith('.svg') && !existsSync(file)) send(BLANK_ICON);
    else readFile(file).then(send, () => response.writeHead(404).end());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return server;
}

function fileFor(path: string): string {
  const font = /^\/public\/fonts\/inter\/(.+)\.woff2$/.exec(path)?.[1];
  if (font) return join(FONTS, `${font}.otf`);
  const asset = /^\/public\/build\/(.+)$/.exec(path)?.[1];
  return asset ? join(GRAFANA_ASSETS, asset) : join(BUNDLES, path);
}

import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { delimiter, join } from 'node:path';
import { type Browser, chromium, type Page } from 'playwright-core';
import { type DashboardReport, type RenderRequest, VIEWPORT } from '../protocol';
import { startAssetServer } from './asset-server';

/** One Chromium with one page, which is reused until a request fails. */
export class Renderer {
  private page?: Page;
  private uncaughtErrors: string[] = [];
  private loggedErrors: string[] = [];

  private constructor(
    private readonly browser: Browser,
    private readonly assetServer: Server,
    private readonly prometheusUrl: string,
  ) {}

  static async start(prometheusUrl: string): Promise<Renderer> {
    const executablePath = findChromium();
    const assetServer = await startAssetServer();
    const browser = await chromium.launch({
      executablePath,
      args: ['--disable-gpu', '--font-render-hinting=none'],
    });
    return new Renderer(browser, assetServer, prometheusUrl);
  }

  async render(request: RenderRequest): Promise<DashboardReport> {
    const dashboardJson = await readFile(request.dashboard, 'utf8');
    this.uncaughtErrors = [];
    this.loggedErrors = [];
    try {
      this.page ??= await this.openPage();
      await this.page.setViewportSize(VIEWPORT);
      const report = await this.page.evaluate(
        async (parameters) => (await window.renderer).render(...parameters),
        [dashboardJson, request] as const,
      );
      if (request.screenshot) {
        if (request.expandRows) await fitViewportToPage(this.page);
        await this.page.screenshot({ path: request.screenshot });
      }
      // A panel's error is also logged, and belongs in the report.
      const hasPanelErrors = report.panels.some((panel) => panel.errors.length > 0);
      if (this.uncaughtErrors.length > 0 || (this.loggedErrors.length > 0 && !hasPanelErrors)) {
        throw new Error('the page reported errors');
      }
      return report;
    } catch (cause) {
      await this.page?.close();
      this.page = undefined;
      const messages = [(cause as Error).message, ...this.uncaughtErrors, ...this.loggedErrors];
      throw new Error(messages.join('\n'), { cause });
    }
  }

  async close(): Promise<void> {
    await this.browser.close();
    this.assetServer.close();
  }

  private async openPage(): Promise<Page> {
    const page = await this.browser.newPage({
      viewport: VIEWPORT,
      locale: 'en-US',
      timezoneId: 'UTC',
      reducedMotion: 'reduce',
    });
    page.on('pageerror', (error) => this.uncaughtErrors.push(error.stack ?? error.message));
    page.on('console', (message) => {
      if (message.type() !== 'error') return;
      this.loggedErrors.push(`${message.text()} (${message.location().url})`);
    });
    const { port } = this.assetServer.address() as AddressInfo;
    const query = new URLSearchParams({ prometheus: this.prometheusUrl }).toString();
    await page.goto(`http://127.0.0.1:${port}/index.html?${query}`, { timeout: 120_000 });
    return page;
  }
}

/** Playwright's full-page screenshot would make the grid unmount its panels. */
async function fitViewportToPage(page: Page): Promise<void> {
  const height = await page.evaluate(() => document.querySelector('main')?.scrollHeight ?? 0);
  await page.setViewportSize({ ...VIEWPORT, height });
  await page.evaluate(async () => (await window.renderer).waitUntilRendered());
}

function findChromium(): string {
  const directories = (process.env.PATH ?? '').split(delimiter);
  const path = ['chromium-headless-shell', 'chromium']
    .flatMap((name) => directories.map((directory) => join(directory, name)))
    .find(existsSync);
  if (!path) throw new Error('Chromium is not on the PATH: install chromium-headless-shell');
  return path;
}

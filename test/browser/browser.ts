import {
  type Browser,
  type BrowserContext,
  type BrowserContextOptions,
  chromium,
  type Page,
} from 'playwright-core';
import type { Test } from 'tap';

const executablePath = '/usr/bin/chromium';

/** A page with its script errors, violations of the content policy, and failed requests. */
export interface Watched {
  readonly context: BrowserContext;
  readonly page: Page;
  readonly problems: string[];
}

/** Starts a headless browser without background traffic. `program` can be a script that runs Chromium. */
export async function launchBrowser(t: Test, program: string = executablePath): Promise<Browser> {
  const browser = await chromium.launch({
    executablePath: program,
    args: [
      '--headless',
      '--no-sandbox',
      '--disable-gpu',
      '--disable-quic',
      '--no-first-run',
      '--disable-background-networking',
      '--disable-component-update',
      '--disable-sync',
    ],
  });
  t.teardown(() => browser.close());
  return browser;
}

/**
 * Opens a page with its own session. Errors from the API and lost connections are part of the tests; anything
 * else is a problem.
 */
export async function openPage(browser: Browser, options: BrowserContextOptions = {}): Promise<Watched> {
  const context = await browser.newContext({
    viewport: { width: 1280, height: 800 },
    reducedMotion: 'reduce',
    ...options,
  });
  const page = await context.newPage();
  page.setDefaultTimeout(90_000);
  const problems: string[] = [];
  page.on('pageerror', (error) => problems.push(`script: ${error.message}`));
  page.on('console', (message) => {
    if (message.type() !== 'error' && message.type() !== 'warning') return;
    const { url } = message.location();
    const refused = message.text().startsWith('Failed to load resource') && url.includes('/api/v1/');
    if (refused || message.text().includes('net::ERR_CONNECTION_')) return;
    problems.push(`${message.type()}: ${message.text()} ${url}`);
  });
  return { context, page, problems };
}

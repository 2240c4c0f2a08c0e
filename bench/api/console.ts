import { mkdtempSync, rmSync } from 'node:fs';
import { loadavg, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import type { Page } from 'playwright-core';
import { standInTest } from '../operations/measure.js';
import { ControllerProcess } from '../propagation/shoal.js';
import type { BenchOptions } from '../shared/arguments.js';
import { type Measurement, median } from '../shared/report.js';
import { type Delays, measureClick, tour } from './console-clicks.js';
import { fillCluster } from './console-cluster.js';
import { size } from './console-spec.js';

const { launchBrowser, openPage } = (await import(
  fileURLToPath(new URL('../../../test/dist/browser/browser.js', import.meta.url))
)) as typeof import('../../test/browser/browser.js');

/** How long a person looks at a page before the next click, ms. */
const lookMs = 500;

/** How soon the console answers clicks in a large cluster. */
export async function consoleClicks({ trials = 5, progress }: BenchOptions): Promise<Measurement> {
  const directory = mkdtempSync(join(tmpdir(), 'shoal-bench-'));
  const stops: (() => unknown)[] = [];
  try {
    const controller = await ControllerProcess.start(directory, 0);
    stops.push(() => controller.stop());
    progress('Connecting the nodes');
    await fillCluster(controller, stops);
    const browser = await launchBrowser(standInTest(directory, stops));
    const { page } = await openPage(browser);
    await logIn(page, (await controller.client.call('user.add', { name: 'ann', role: 'admin' })).url);
    const measured = new Map(tour.map((click) => [click, [] as Delays[]]));
    for (let trial = 1; trial <= trials; trial += 1) {
      progress(`Tour ${trial} of ${trials}`);
      // The console then knows no more than after a login, and has no drafts.
      await page.evaluate('sessionStorage.clear()');
      await page.reload();
      await page.locator('.map-canvas').waitFor();
      for (const [click, delays] of measured) {
        // Scrolling adds rows to a long table, which can move its columns.
        await click.on(page).scrollIntoViewIfNeeded();
        await pause(lookMs);
        delays.push(await measureClick(page, click));
      }
    }
    const figures = (['answer', 'content'] as const).flatMap((kind) =>
      [...measured]
        .filter(([{ name }]) => name !== '')
        .map(([{ name, aim = 100 }, delays]) => ({
          name: `${name}: ${kind}`,
          value: Math.round(median(delays.map((one) => one[kind]))),
          unit: 'ms',
          aim: kind === 'content' ? aim : 100,
        })),
    );
    return {
      versions: { chromium: browser.version() },
      setup: { ...size, trials, 'load in the last minute': (loadavg()[0] ?? 0).toFixed(1) },
      figures,
    };
  } finally {
    for (const stop of stops.reverse()) await stop();
    rmSync(directory, { recursive: true });
  }
}

async function logIn(page: Page, invitation: string): Promise<void> {
  const password = 'seven herrings in a row';
  await page.goto(invitation);
  await page.getByLabel('Password', { exact: true }).fill(password);
  await page.getByLabel('Repeat password').fill(password);
  await page.getByRole('button', { name: 'Set password' }).click();
  await page.getByRole('button', { name: 'Continue to login' }).click();
  await page.getByLabel('User name').fill('ann');
  await page.getByLabel('Password', { exact: true }).fill(password);
  await page.getByRole('button', { name: 'Log in' }).click();
  await page.getByRole('navigation', { name: 'Sections' }).waitFor();
}

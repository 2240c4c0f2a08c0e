import { readFile } from 'node:fs/promises';
import type { LogLine } from '@shoal/common';
import { needs } from '@shoal/common/testing/needs';
import type { Locator, Page } from 'playwright-core';
import { type Test, test } from 'tap';
import { checkLooks } from './looks.js';
import { madeUpCluster } from './made-up-cluster.js';
import { button, goTo, runStory, type Story, serve, spec } from './story.js';
import { visit } from './visit.js';

const rows = (page: Page): Locator => page.getByRole('log').locator('.log-row');
const box = (page: Page): Locator => page.getByLabel('Search logs');
const parameter = (page: Page, name: string): string | null => new URL(page.url()).searchParams.get(name);
const loaded = (page: Page, count: number): Promise<void> =>
  page.getByText(new RegExp(`^${count} lines? loaded`)).waitFor();

async function search(page: Page, text: string, count: number): Promise<void> {
  await box(page).fill(text);
  await box(page).press('Enter');
  await loaded(page, count);
}

async function begin(story: Story): Promise<void> {
  await serve(story, ['node-1', 'node-2'], spec('hello'));
  for (let n = 0; n < 220; n += 1) await story.cluster.ask(1 + (n % 2), `/shop/${n === 100 ? 'needle' : n}`);
  await goTo(story.page, 'Logs');
  await story.page.getByText('/shop/218').first().waitFor();
  await story.page.getByText('/shop/219').first().waitFor();
}

async function older(t: Test, { page }: Story): Promise<void> {
  await search(page, 'shop', 200);
  await page.getByText('220 lines', { exact: true }).waitFor();
  await button(page, 'Older lines').click();
  await loaded(page, 220);
  await page.getByText('No older lines in this time range').waitFor();
  t.equal(await page.locator('mark').first().textContent(), 'shop');
  await page.locator('.log-fields').getByRole('button', { name: 'Only node node-2' }).click();
  await loaded(page, 110);
  await page.goBack();
  await loaded(page, 200);
}

async function download(t: Test, { page }: Story): Promise<void> {
  await button(page, 'Download').click();
  const save = async (format: string): Promise<string[]> => {
    const [file] = await Promise.all([page.waitForEvent('download'), button(page, format).click()]);
    return (await readFile(await file.path(), 'utf8')).trimEnd().split('\n');
  };
  const text = await save('Text');
  t.equal(text.length, 220);
  t.match(text[0], /^\S+Z node-\d web\/access \{.*"\/shop\/\d/);
  t.equal(new Set((await save('JSON lines')).map((line) => JSON.parse(line).fields.path)).size, 220);
  await button(page, 'Close').click();
}

async function zoom(t: Test, { page }: Story): Promise<void> {
  await search(page, 'NEEDLE method=G*', 1);
  await page.getByText('1 line', { exact: true }).waitFor();
  const chart = page.getByRole('slider');
  for (const key of ['End', 'Shift+Home', 'Shift+ArrowRight', 'Enter']) await chart.press(key);
  await page.getByLabel('From', { exact: true }).waitFor();
  await page.getByText('1 line', { exact: true }).waitFor();
  const { x = 0, y = 0 } = (await chart.boundingBox()) ?? {};
  await page.mouse.move(x + 200, y + 50);
  await page.mouse.down();
  await page.mouse.move(x + 400, y + 50);
  await page.mouse.up();
  await page.getByText('No matching lines in this time range').waitFor();
  const minutes =
    (Date.parse(parameter(page, 'until') ?? '') - Date.parse(parameter(page, 'since') ?? '')) / 60_000;
  t.ok(minutes > 8 && minutes < 14, `a sixth of the hour: ${minutes} minutes`);
  await button(page, 'Search all time').click();
  await loaded(page, 1);
}

async function context(t: Test, { page }: Story): Promise<void> {
  await rows(page).getByRole('button').click();
  await button(page, 'Show context').click();
  await page.getByRole('dialog').waitFor();
  await page.reload();
  const dialog = page.getByRole('dialog');
  await dialog.getByText('Access log of web on node-1').waitFor();
  t.match(await dialog.textContent(), /shop\/98 .*shop\/needle .*shop\/102 /);
  t.notMatch(await dialog.textContent(), 'shop/99 ', 'not of the other node');
  await dialog.locator('.log-anchor').getByRole('button').click();
  await dialog.getByRole('button', { name: 'Exclude path /shop/needle' }).click();
  await loaded(page, 0);
  t.equal(await box(page).inputValue(), 'NEEDLE method=G* path!=/shop/needle');
}

runStory(
  'searching logs',
  [
    ['words are found and counted; older lines and frequent values', older],
    ['lines are downloaded as text and JSON', download],
    ['the histogram zooms by keyboard and mouse', zoom],
    ['the address keeps a line with its context; its fields filter', context],
  ],
  begin,
);

test('a slow search, late lines and stack traces', { skip: needs('chromium') }, async (t) => {
  const start = Date.now() - 60_000;
  const line = (node: string, ms: number, text: string): LogLine => ({
    ...{ node, service: 'shop', source: 'journal', at: start + ms },
    ...{ line: text, fields: { level: 'error' }, cursor: `${ms}@${node}` },
  });
  const trace = line(
    'gw-1',
    0,
    `Error: <b>boom</b>\u202e${'\n\tat a.b(C.java:1)'.repeat(9)}\nCaused by: disk`,
  );
  let isSlow = true;
  const { page, controller, problems } = await visit(
    t,
    {
      ...madeUpCluster('none'),
      'log.search': () =>
        isSlow
          ? { lines: [], truncated: true, next: `${start + 1}/~` }
          : { lines: [trace], truncated: false },
    },
    '/logs?service=shop&search=boom',
  );
  await page.getByText('Searching… Searched back to').waitFor();
  await button(page, 'Stop').click();
  await page.getByText('The search stopped.').waitFor();
  isSlow = false;
  await button(page, 'Continue').click();
  await loaded(page, 1);
  controller.publish('log.watch', line('gw-1', 3, 'third'));
  await loaded(page, 2);
  for (const late of [line('gw-2', 2, 'second'), line('gw-1', 3, 'third')])
    controller.publish('log.watch', late);
  await loaded(page, 3);
  t.match(await rows(page).allTextContents(), [/System logError: <b>boom<\/b>\\u202e/, /second$/, /third$/]);
  t.equal(await page.getByText('Caused by').count(), 0);
  await page.getByText('Show 8 more lines').click();
  await page.getByText('Caused by').waitFor();
  await button(page, 'Syntax').click();
  await checkLooks(t, page, 'logs-stack-trace');
  t.same(problems, []);
});

test('the storage dialog shows how far back each source reaches', { skip: needs('chromium') }, async (t) => {
  const hoursAgo = (hours: number): number => Date.now() - hours * 3_600_000;
  const sources = [
    { service: 'gateway', source: 'access', bytes: 2e9, lines: 41_230_118, oldestAt: hoursAgo(2) },
    { service: '', source: '', bytes: 9e7, lines: 1_900_412, oldestAt: hoursAgo(160) },
    { service: '<b>shop</b>', source: 'journal', bytes: 81_000, lines: 1204, oldestAt: hoursAgo(120) },
  ];
  const usage = { sources, maxBytes: 2 ** 31, maxAgeMs: 7 * 86_400_000 };
  const { page, problems } = await visit(t, { ...madeUpCluster('none'), 'log.usage': () => usage }, '/logs');
  await button(page, 'Storage').click();
  await page.getByText('These logs take').waitFor();
  t.match(await page.getByRole('dialog').locator('tbody tr').allTextContents(), [
    /gateway.*2 h ago.*41,230,118/,
    /Other logs/,
    /<b>shop<\/b> \/ System log/,
  ]);
  await checkLooks(t, page, 'logs-storage');
  t.same(problems, []);
});

test('output is one log type, and Back leaves the page from a time field', {
  skip: needs('chromium'),
}, async (t) => {
  const lines = ['stdout', 'output'].map(
    (source): LogLine => ({
      ...{ node: 'gw-1', service: 'shop', source, at: Date.now() - 60_000 },
      ...{ line: source, fields: {}, cursor: source },
    }),
  );
  const answers = { ...madeUpCluster('none'), 'log.search': () => ({ lines, truncated: false }) };
  const { page } = await visit(t, answers, '/services');
  const range = `since=${new Date(Date.now() - 600_000).toISOString()}&until=${new Date().toISOString()}`;
  await page.evaluate(
    `history.pushState(null, '', '/logs?source=stdout&${range}'); dispatchEvent(new PopStateEvent('popstate'))`,
  );
  await loaded(page, 2);
  const types = page.getByLabel('Log type', { exact: true });
  t.equal(await button(page, 'Only log type Output').count(), 1);
  t.same(await types.getByRole('option', { name: /output/i }).allTextContents(), ['Output']);
  t.equal(await types.inputValue(), 'output');
  await page.getByLabel('To', { exact: true }).focus();
  await page.goBack();
  await page.getByRole('heading', { name: 'Services', level: 1 }).waitFor();
  t.equal(new URL(page.url()).pathname, '/services');
});

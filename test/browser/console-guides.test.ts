import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Test, test } from 'tap';
import { root } from '../runner/repository.js';
import { checkLooks } from './looks.js';
import { button, goTo, heading, post, runStory, type Story, section, serve, spec } from './story.js';

const read = (path: string) => readFileSync(join(root, 'packages/console', path), 'utf8');

function isServed({ pathname, hash }: URL): boolean {
  if (!existsSync(join(root, 'packages/console/dist', pathname))) return false;
  return hash === '' || read(`dist${pathname}`).includes(` id="${decodeURIComponent(hash.slice(1))}"`);
}

test('each page has a guide that exists', async (t) => {
  const table = /const routes.*?= \[(.*?)\n\];/s.exec(read('src/app/shell.tsx'))?.[1] ?? '';
  const guides = [...table.matchAll(/'([^']*)',?\s*\]/g)].map(([, guide = '']) => guide);
  t.ok(guides.length >= 39);
  t.same(
    guides.filter(
      (guide) =>
        !guide.includes('.md') || !isServed(new URL(`file:///manual/${guide.replace('.md', '.html')}`)),
    ),
    [],
  );
});

test('each link and image of the served manual exists', async (t) => {
  const files = readdirSync(join(root, 'packages/console/dist'), { recursive: true, encoding: 'utf8' });
  const links = files
    .filter((file) => file.endsWith('.html'))
    .flatMap((file) =>
      [...read(`dist/${file}`).matchAll(/ (?:href|src)="(.*?)"/g)].map(
        ([, link = '']) => new URL(link, `file:///${file}`),
      ),
    );
  t.ok(links.length > 500);
  t.same(links.filter((link) => link.protocol === 'file:' && !isServed(link)).map(String), []);
});

runStory(
  'finding the way in the console',
  [
    ['the settings are grouped, and are a menu on narrow screens', settings],
    ['a page opens its guide', guide],
    ['a rollout shows its step in the form, the banner and its page', currentStep],
  ],
  (story) => serve(story, ['node-1'], spec('first')),
);

async function settings(t: Test, { page }: Story): Promise<void> {
  await goTo(page, 'Blueprints');
  const menu = page.getByRole('navigation', { name: 'Settings' });
  t.same([await menu.getByRole('list').count(), await menu.getByRole('link').count()], [5, 18]);
  await page.setViewportSize({ width: 390, height: 800 });
  t.equal(await menu.getByRole('link').count(), 0);
  await button(page, 'All settings').click();
  await section(page, 'Users').click();
  await button(page, 'All settings').click();
  await checkLooks(t, page, 'settings-groups');
}

async function guide(t: Test, { page, context }: Story): Promise<void> {
  const opened = context.waitForEvent('page');
  await section(page, 'Guide').click();
  const manual = await opened;
  await manual.locator(':target', { hasText: 'Users' }).waitFor();
  await checkLooks(t, manual, 'manual');
  await section(manual, 'Shoal manual').click();
  await section(manual, 'Use the console').click();
  await heading(manual, 'Use the console').waitFor();
  await manual.close();
}

async function currentStep(t: Test, story: Story): Promise<void> {
  const { page, cluster } = story;
  await post(story, '/spec/apply', { spec: spec('first', 'rollout: { gate: { observe: 5m } }\n') });
  await page.goto(`${cluster.url}/services/web/settings`);
  await page.getByLabel('Body').fill('second');
  await button(page, 'Review').click();
  await page.locator('button[aria-disabled="false"]', { hasText: /^Apply$/ }).click();
  const step = 'node-1: watching the traffic of web';
  const steps = page.getByRole('list', { name: 'Current steps' });
  await steps.getByText(step).waitFor();
  await checkLooks(t, page, 'step-outcome');
  await page.goto(`${cluster.url}/nodes`);
  await page.getByText(step).waitFor();
  await checkLooks(t, page, 'step-banner');
  await section(page, 'Rollout running').click();
  await steps.getByText(step).waitFor();
  await checkLooks(t, page, 'step-rollout');
}

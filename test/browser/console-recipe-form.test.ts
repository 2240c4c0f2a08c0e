import { createHash, randomBytes } from 'node:crypto';
import { gzipSync } from 'node:zlib';
import type { Test } from 'tap';
import { parse } from 'yaml';
import { checkLooks } from './looks.js';
import { apply, field, joinFakeHosts, review, uploadBuild } from './recipe-story.js';
import { button, logInFirst, runStory, type Story } from './story.js';

const build = gzipSync(randomBytes(3_000_000));
const template = `\${HOME} {{ node.name }} <img src=x>`;
const variables = `# Shop\nexport GREETING="${template}"\nSECRET_KEY=hush-one\nMOTTO=hush-two\nPORT=3000\n`;

runStory(
  'an application from an upload and a .env file',
  [
    ['an upload can be cancelled, and an empty file is refused', cancelled],
    ['a draft keeps the upload, but no variables', draft],
    ['secrets stay out of the spec, and a review stores none', reviewed],
    ['after a failed rollout, there is no second set of secrets or certificates', retried],
  ],
  async (story) => {
    await logInFirst(story);
    await joinFakeHosts(story, 'fail');
    await story.page.goto(`${story.cluster.url}/catalog?recipe=application`);
  },
);

async function stored({ context, cluster }: Story, kind: 'secrets' | 'certificates'): Promise<string[]> {
  const list = await (await context.request.get(`${cluster.url}/api/v1/${kind}`)).json();
  return list[kind].map(({ name }: { name: string }) => name).sort();
}

async function cancelled(t: Test, { page }: Story): Promise<void> {
  const choose = (buffer: Buffer) =>
    field(page, 'Build').setInputFiles({ name: 'a.zip', mimeType: 'application/zip', buffer });
  await choose(Buffer.alloc(0));
  await page.getByText('a.zip is empty').waitFor();
  await page.route('**/uploads/write', () => {});
  await choose(build);
  await button(page, 'Review…').click();
  await page.getByText('Wait until the upload has ended').waitFor();
  await checkLooks(t, page, 'recipe-uploading');
  await button(page, 'Cancel upload').click();
  await page.getByText('This is required').waitFor();
  await page.unroute('**/uploads/write');
}

async function draft(t: Test, { page }: Story): Promise<void> {
  await uploadBuild(page, 'Shop 1.0.tar.gz', build);
  await field(page, 'Variables').fill(variables);
  await field(page, 'Name').fill('shop');
  await field(page, 'Command').fill('./bin/shop');
  const storage = await page.evaluate<string>('JSON.stringify([sessionStorage, localStorage])');
  t.match(storage, './bin/shop');
  t.notMatch(storage, 'hush');
  await page.reload();
  await page.getByText('is uploaded as shop.tar.gz').waitFor();
  await page.getByText('Enter them again').waitFor();
  t.equal(await field(page, 'Command').inputValue(), './bin/shop');
}

async function reviewed(t: Test, story: Story): Promise<void> {
  const { page } = story;
  await field(page, 'Variables').fill(variables);
  await field(page, 'MOTTO').check();
  await page.getByRole('region', { name: 'YAML' }).getByText('shop-motto').waitFor();
  await checkLooks(t, page, 'recipe-variables');
  const spec = await review(page);
  t.has(parse(spec).services.shop.params, {
    upload: `shop.tar.gz@sha256:${createHash('sha256').update(build).digest('hex')}`,
    environment: { GREETING: template, SECRET_KEY: { secret: 'shop-secret-key' } },
  });
  t.notMatch(spec + (await page.content()), 'hush');
  t.equal(await page.locator('main img').count(), 0);
  t.same(await stored(story, 'secrets'), []);
}

async function retried(t: Test, story: Story): Promise<void> {
  const { page } = story;
  await apply(page);
  for (const attempt of ['second', 'third']) {
    await button(page, 'Back to the form').click();
    await page.getByText('the secrets of your failed attempt').waitFor();
    await field(page, 'Variables').fill(variables.replace('hush-one', attempt));
    await review(page);
    await apply(page);
  }
  t.same(await stored(story, 'secrets'), ['shop-db-password', 'shop-motto', 'shop-secret-key']);
  t.same(await stored(story, 'certificates'), ['shop', 'shop-db']);
}
